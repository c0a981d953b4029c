# Critical and fatal alerts wake the person on call: messages are late, or a daemon cannot act.
# All other alerts go to the team's mailbox, and can wait for the morning.
route:
  receiver: mq-team
  group_by: [alertname, qmgr]
  routes:
    - matchers: ['severity =~ "critical|fatal"']
      receiver: pager
      group_wait: 10s
      group_interval: 1m
      repeat_interval: 1h
      routes:
        # The daemon and Prometheus both report a queue manager that is down. Either may be first, or end last.
        - {matchers: ['alertname =~ "QueueManagerNotRunning|SituationdBlind|Blind"'], group_by: [qmgr]}
    # One mail for the readers of a queue manager, however many queues they serve.
    # To get no mail for a routine restart, raise group_wait above its duration.
    - {matchers: ['alertname =~ ".+[.]idle|MessagesHeld"'], group_by: [qmgr], group_wait: 30s, group_interval: 1m}
    # One mail for a silent daemon, however many peers report it.
    - {matchers: [alertname = PeerSilent], group_by: [alertname, peer_qmgr]}

# The source of each rule already reports what its targets would.
inhibit_rules:
  - source_matchers: [alertname = MessagesLate]
    target_matchers: ['alertname =~ ".+[.]idle|ActionBlocked|SituationdMoveStuck"', severity = warning]
    equal: [qmgr, queue]
  - source_matchers: [alertname = CannotAct]
    target_matchers: ['alertname =~ "ActionFailed|ActionBlocked|SituationdQueueUnprotected"']
    equal: [qmgr]
  # The page of a rule reports its failed action. Only the daemon's own alerts have the label situation.
  - source_matchers: ['severity =~ "critical|fatal"', 'situation = ""', 'alertname !~ "Situationd.*|RuleMissing"']
    target_matchers: [alertname = ActionFailed]
    equal: [qmgr, queue, channel, listener, process, probe, host]
  - source_matchers: [alertname = SituationdStateNotWritable]
    target_matchers: ['alertname =~ "Situationd(JournalNotWritable|JournalLinesLost|NeedsPerson)"']
    equal: [instance]
  - source_matchers: [alertname = SituationdJournalNotWritable]
    target_matchers: ['alertname =~ "Situationd(JournalLinesLost|NeedsPerson)"']
    equal: [instance]
  - source_matchers: [alertname = SituationdNeedsPerson]
    target_matchers: [alertname = SituationdAlertsNotSent]
    equal: [instance]
  - source_matchers: [alertname = QueueManagerNotRunning, 'severity =~ "critical|fatal"']
    target_matchers: ['alertname =~ "SituationdBlind|Blind"']
    equal: [qmgr]
  - source_matchers: [alertname = SituationdBlind]
    target_matchers: [alertname = Blind]
    equal: [qmgr]
  - source_matchers: [alertname = PeerSilent]
    target_matchers: [alertname = SituationdPeerDown]
    equal: [peer_qmgr]

# Write your addresses and mail server into both receivers. The templates are inline, because Alertmanager
# accepts a missing template file, and then sends no mail.
receivers:
  - name: mq-team
    email_configs:
      - to: mq-team@example.com
        from: situationd@example.com
        smarthost: "mail.example.com:587"
        send_resolved: true
        html: ""
        headers: &headers
          Subject: |-
            {{- $first := index (or .Alerts.Firing .Alerts) 0 }}
            {{- $name := $first.Labels.alertname }}
            {{- $title := or $first.Annotations.incident $first.Annotations.summary $name }}
            {{- if eq $name "QueueManagerNotRunning" "SituationdBlind" }}
              {{- $title = print "Cannot connect to queue manager " $first.Labels.qmgr }}
            {{- else if not .Alerts.Firing }}
              {{- $title = or .CommonLabels.alertname (print (len .Alerts) " alerts") }}
              {{- with or .CommonLabels.peer_qmgr .CommonLabels.qmgr }}{{ $title = print $title " on " . }}{{ end }}
            {{- else if and (eq $name "MessagesLate") (not (match `\b[Ll]ate\b` $title)) }}
              {{- $title = print "Late messages: " $title }}
            {{- end }}
            {{- $more := "" }}
            {{- range .Alerts.Firing }}
              {{- if ne (or .Annotations.incident .Annotations.summary) (or $first.Annotations.incident $first.Annotations.summary) }}
                {{- $more = " (and more)" }}
              {{- end }}
            {{- end }}
            {{- if not .Alerts.Firing }}Resolved: {{ end }}
            {{- printf "%.200s" $title | reReplaceAll `[\pC\pZ]+` " " }}{{ $more }}
        text: &text |-
          {{- /* Control characters become blanks, so that a foreign text cannot add lines. */}}
          {{- define "line" }}{{ with . }}{{ reReplaceAll `[\pC\pZ]` " " . | println }}{{ end }}{{ end }}
          {{- define "names" }}{{ reReplaceAll `[\pC\pZ]` " " . | reReplaceAll `(.{60}\S*) ` "$1\n" | println }}{{ end }}
          {{- define "links" }}
            {{- with .GeneratorURL }}Details: {{ template "line" . }}{{ end }}
            {{- with .Annotations.runbook_url }}Runbook: {{ template "line" . }}{{ end }}
            {{- println }}
          {{- end }}
          {{- define "advice" }}
            {{- template "line" .Annotations.description }}
            {{- with .Annotations.blind }}Note: {{ template "line" . }}{{ end }}
            {{- with .Annotations.done }}Done: {{ template "line" . }}{{ end }}
            {{- with .Annotations.next_step }}Next: {{ template "line" . }}{{ end }}
            {{- with .Annotations.backed_out }}Also, {{ template "line" . }}{{ end }}
            {{- template "links" . }}
          {{- end }}

          {{- /* Queues with the same brief, runbook and flags share a paragraph and a command. */}}
          {{- $firing := .Alerts.Firing }}
          {{- $move := `^situationd redistribute( \S+)(.*)` }}
          {{- $printed := "" }}
          {{- $paragraphs := "" }}
          {{- range $i, $_ := $firing }}
            {{- if and .Annotations.brief (not (match (printf "<%d>" $i) $printed)) }}
              {{- $brief := .Annotations.brief }}
              {{- $runbook := .Annotations.runbook_url }}
              {{- $flags := reReplaceAll $move "$2" .Annotations.command }}
              {{- /* Only 20 paragraphs search all alerts, because Alertmanager abandons a slow mail. Later ones have one queue each. */}}
              {{- $paragraphs = print $paragraphs "." }}
              {{- $candidates := $firing }}
              {{- if gt (len $paragraphs) 20 }}{{ $candidates = slice (slice $firing $i) 0 1 }}{{ end }}
              {{- $queues := "" }}
              {{- $arguments := "" }}
              {{- range $k, $_ := $candidates }}
                {{- if and (eq .Annotations.runbook_url $runbook) (eq .Annotations.brief $brief) (eq (reReplaceAll $move "$2" .Annotations.command) $flags) }}
                  {{- $printed = printf "%s<%d>" $printed $k }}
                  {{- $isListed := match (printf " %s( |$)" (reReplaceAll `[[:punct:]]` `\$0` .Labels.queue)) $queues }}
                  {{- if not $isListed }}
                    {{- $queues = print $queues " " .Labels.queue }}
                    {{- $arguments = print $arguments (reReplaceAll $move "$1" .Annotations.command) }}
                  {{- end }}
                {{- end }}
              {{- end }}
              {{- template "names" slice $queues 1 }}
              {{- reReplaceAll `[\pC\pZ]` " " $brief | reReplaceAll `^(.*) Next: ` "$1\nNext: " | println }}
              {{- if $arguments }}  situationd redistribute{{ template "line" print $arguments $flags }}{{ end }}
              {{- with .Annotations.blind }}Note: {{ template "line" . }}{{ end }}
              {{- if .Annotations.last_reader }}Last reader of {{ template "line" print .Labels.queue ": " .Annotations.last_reader }}{{ end }}
              {{- template "links" . }}
            {{- end }}
          {{- end }}

          {{- /* Each other alert has its summary. Neighbours with the same advice share a paragraph. */}}
          {{- $head := "" }}
          {{- $advice := "" }}
          {{- range $firing }}
            {{- if not .Annotations.brief }}
              {{- $own := "" }}
              {{- with .Annotations }}{{ $own = println .description .blind .done .next_step .backed_out .runbook_url }}{{ end }}
              {{- if ne $own $advice }}
                {{- with $head }}{{ template "advice" . }}{{ end }}
                {{- $head = . }}
                {{- $advice = $own }}
              {{- end }}
              {{- template "line" or .Annotations.summary (print .Labels.alertname " " (or .Labels.queue .Labels.qmgr .Labels.instance)) }}
            {{- end }}
          {{- end }}
          {{- with $head }}{{ template "advice" . }}{{ end }}

          {{- /* The texts of a resolved alert are outdated, so only its object is named. */}}
          {{- $resolved := "" }}
          {{- range .Alerts.Resolved }}
            {{- with .Labels }}
              {{- $resolved = print $resolved " " (or .queue .channel .listener .process .probe .host .peer_qmgr .qmgr .instance .alertname) }}
              {{- if not (or $.GroupLabels.alertname (match `[.]idle$` .alertname)) }}{{ $resolved = print $resolved " (" .alertname ")" }}{{ end }}
            {{- end }}
          {{- end }}
          {{- with $resolved }}{{ template "names" print "Resolved:" . }}{{ end }}

  # Most paging services take mail. Alertmanager also has pagerduty_configs, opsgenie_configs and webhook_configs.
  - name: pager
    email_configs:
      - to: mq-on-call@example.com
        from: situationd@example.com
        smarthost: "mail.example.com:587"
        send_resolved: true
        html: ""
        headers: *headers
        text: *text
