# Alerts on the daemons themselves, for Prometheus (rule_files). A dead daemon cannot report
# its own death, and the alerts that it sent resolve by themselves. The scrape job must be
# called situationd:
#
#   scrape_configs:
#     - job_name: situationd
#       file_sd_configs: [{files: [members.yaml]}]
#
# An alert is critical only if messages are late, or if a daemon cannot act or alert.
# Each alert keeps the labels of its targets, because routes may depend on them.
# ibm-mq/alertmanager.yml has the routes, and docs/alerts.md explains the alerts.
# prometheus.rules_test.yml has the tests: promtool test rules FILE.
#
# ibmmq_qmgr_status is 2 for a running queue manager, 4 for a standby, and 0 without a connection.
groups:
  - name: situationd
    rules:
      # The hosts of a queue manager that has had a standby within a day, and runs on another host.
      - record: instance:situationd_spare_host
        expr: |
          group without (description, hostname, platform) (last_over_time(ibmmq_qmgr_status{job="situationd"}[1d]))
            and on (job, qmgr) ibmmq_qmgr_status == 2
            and on (job, qmgr) max_over_time(ibmmq_qmgr_status{job="situationd"}[1d]) == 4
            unless on (job, instance) ibmmq_qmgr_status == 2

      # The hosts whose queue manager was drained or ended in order, and ran less than an hour ago, with empty queues.
      # The last value outlasts a reboot. Raise all ranges of 1h if patching a host takes longer.
      - record: instance:situationd_planned_stop
        expr: |
          (last_over_time(situationd_qmgr_planned_stop[1h]) == 1 or on (job, instance) last_over_time(situationd_qmgr_drained[1h]) == 1)
            and on (job, instance) max_over_time(ibmmq_qmgr_status{job="situationd"}[1h]) > 0

      # The daemons that can act, or that send CannotAct themselves. An inhibition would not do: CannotAct
      # ends before Prometheus sees that, and the person would get a second page.
      - record: instance:situationd_disk_covered
        expr: |
          situationd_own_alerts{alertname="CannotAct"} == 0
            or (situationd_own_alerts{alertname="CannotAct"} and on (job, instance) increase(situationd_alerts_sent_total[3m]) > 0)

      # The alerts that a daemon delivers itself. The rules below do not repeat them under another name.
      - record: instance:situationd_sent
        expr: situationd_own_alerts > 0 and on (job, instance) increase(situationd_alerts_sent_total[3m]) > 0

      # A daemon that reaches an Alertmanager sends MessagesLate or CannotAct itself, with the details.
      - alert: SituationdNeedsPerson
        expr: situationd_needs_person == 1 unless on (job, instance) increase(situationd_alerts_sent_total[3m]) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "messages are late on {{ $labels.qmgr }}, or its daemon cannot act"
          description: "The daemon at {{ $labels.instance }} has a critical alert, but reaches no Alertmanager."
          next_step: "Run situationd status on that host. It shows the cause and the fix."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdneedsperson"

      - alert: SituationdDown
        expr: |
          up{job="situationd"} == 0
            unless on (job, instance) (instance:situationd_spare_host or instance:situationd_planned_stop)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            situationd at {{ $labels.instance }}
            {{- with printf "last_over_time(ibmmq_qmgr_status{instance=%q}[1d])" $labels.instance | query }} ({{ . | first | label "qmgr" }}){{ end }}
            does not answer
          description: "If a reader fails on that host, its messages stay there and no alert reports them."
          next_step: "Check that the host is up. Run systemctl status situationd there, and start the daemon. If it runs, check its port and Prometheus' login."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationddown"

      - alert: SituationdStandbyDown
        expr: instance:situationd_spare_host unless on (job, instance) ibmmq_qmgr_status == 4
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the standby of {{ $labels.qmgr }} at {{ $labels.instance }} is down"
          description: "The queue manager runs on another host. Here its standby instance or the daemon does not answer."
          next_step: "Start both before the next failover."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdstandbydown"

      # The alert keeps the labels of the vanished targets for a day. After that, it has only those in absent.
      - alert: SituationdNotScraped
        expr: |
          (group without (instance) (last_over_time(up{job="situationd"}[1d])) unless on (job) up{job="situationd"})
            or on (job) absent(up{job="situationd"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus scrapes no situationd"
          description: "The job situationd has no target, so a dead daemon would raise no alert."
          next_step: "Check the name of the scrape job, and that Prometheus can read the members file."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdnotscraped"

      - alert: SituationdRestarts
        expr: changes(process_start_time_seconds{job="situationd"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} was started {{ $value }} times in 30 minutes"
          description: "The daemon does not act for a while after each start."
          next_step: "Read the reason in its log: journalctl -u situationd."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdrestarts"

      # IBM's exporter has this metric, too; only that of a daemon is meant.
      - alert: SituationdBlind
        expr: |
          ibmmq_qmgr_status == 0 and on (job, instance) situationd_build_info
            unless on (job, instance) (instance:situationd_spare_host or instance:situationd_planned_stop)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            situationd at {{ $labels.instance }} does not reach {{ $labels.qmgr }}
            {{- with printf "situationd_qmgr_connection_error{instance=%q}" $labels.instance | query }}: {{ . | first | label "reason" }}{{ end }}
          description: "The daemon cannot act. If the queue manager is down, its messages wait until it is back."
          next_step: "Start the queue manager. If it runs, situationd doctor on that host shows the cause."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdblind"

      # 15 minutes are three default intervals. The limit must be above the longest sample of your rules.
      - alert: SituationdNotSampling
        expr: |
          (time() - situationd_last_sample_timestamp_seconds > 900 or situationd_ready == 0)
            unless on (job, instance) ibmmq_qmgr_status != 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} takes no samples"
          description: "The queue manager runs, but the daemon has had no sample for 15 minutes, or since its start. It cannot act."
          next_step: "Run situationd status on that host. If it shows no cause, save the log and restart the daemon."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdnotsampling"

      - alert: SituationdItemsUnknown
        expr: |
          situationd_items_unknown > 0 unless on (job, instance) ibmmq_qmgr_status != 2
            unless on (job, instance) instance:situationd_sent{alertname="Blind"}
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot evaluate its rules for {{ $value }} objects"
          description: "A value that their rules need is missing."
          next_step: "On that host, situationd status lists the objects, and situationd explain situation NAME shows the value."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationditemsunknown"

      # Some warnings have an alert of their own, in this file or from the daemon.
      - alert: SituationdWarning
        expr: |
          situationd_warnings > 0
            unless situationd_warnings{code=~"alerts-not-sent|alertmanager-down|bad-members|bad-web-config"}
            unless (situationd_warnings{code=~"unwatched|bad-stored-rules|rule-missing"} and on (job, instance) instance:situationd_sent{alertname="RuleMissing"})
            unless (situationd_warnings{code="starved"} and on (job, instance) instance:situationd_sent{alertname="Starved"})
            unless (situationd_warnings{code=~"lowered-while-observing|lowered-by-disabled-rule"} and on (job, instance) instance:situationd_sent{alertname="StillLowered"})
            unless (situationd_warnings{code="rule-cannot-act"} and on (job, instance) instance:situationd_sent{alertname="RuleCannotAct"})
            unless (situationd_warnings{code="rule-cannot-work"} and on (job, instance) instance:situationd_sent{alertname="RuleCannotWork"})
            unless (situationd_warnings{code="backout-queue"} and on (job, instance) instance:situationd_sent{alertname="BackoutQueue"})
            unless (situationd_warnings{code="disk-full"} and on (job, instance) instance:situationd_sent{alertname="DiskFull"})
            unless (situationd_warnings{code="channels-refused"} and on (job, instance) instance:situationd_sent{alertname="ChannelsRefused"})
            unless (situationd_warnings{code="peers-refused"} and on (job, instance) instance:situationd_sent{alertname="PeersRefused"})
            unless (situationd_warnings{code="memory-full"} and on (job, instance) instance:situationd_sent{alertname="MemoryFull"})
            unless (situationd_warnings{code="old-drain"} and on (job, instance) instance:situationd_sent{alertname="StillDrained"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} has the warning {{ $labels.code }}{{ with $labels.situation }} for {{ . }}{{ end }}"
          description: "The daemon has reported this fault for a while, and cannot repair it."
          next_step: "Run situationd status on that host. It has the full text."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdwarning"

      # One alert for the peer from all daemons whose targets have the same labels. A drained peer may be away for an hour.
      - alert: SituationdPeerDown
        expr: |
          group without (instance) (situationd_peer_up == 0)
            * on (job, namespace, peer, peer_qmgr) group_left count by (job, namespace, peer, peer_qmgr) (situationd_peer_up == 0)
            unless on (job, peer_qmgr) label_replace(last_over_time(situationd_qmgr_drained[1h]) == 1, "peer_qmgr", "$1", "qmgr", "(.+)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the daemon at {{ $labels.peer }} does not answer {{ $value }} of its peers"
          description: "It cannot confirm their actions, and it is unknown whether its readers work."
          next_step: "Start that daemon. If it runs, situationd doctor on a peer shows the cause."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdpeerdown"

      # A queue that is only observed or on hold is a person's choice, and so is a limit of its rule.
      # An outage of one instance leaves the others without a spare reader, and has its own alert.
      - alert: SituationdQueueUnprotected
        expr: |
          situationd_queue_protected == 0
            and on (job, instance, queue) (
              situationd_queue_protection_gap{level=~"missing|unknown"}
                unless (situationd_queue_protection_gap{reason="no_repository"} and on (job, instance) instance:situationd_sent{alertname="RepositoryStale"})
                unless situationd_queue_protection_gap{reason="lowered"}
                unless (situationd_queue_protection_gap{reason=~"none_served|none_available"} and on (job, queue) situationd_item_open == 1)
                unless (situationd_queue_protection_gap{reason="starved"} and on (job, instance) instance:situationd_sent{alertname="Starved"})
            )
            unless on (job, instance, queue) situationd_queue_protection_gap{level="off"}
            unless on (job, instance) ibmmq_qmgr_status != 2
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} on {{ $labels.qmgr }} is not protected"
          description: "If its reader fails, the rule cannot run all its actions."
          next_step: "Run situationd doctor on that host. It shows the reason and the fix."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdqueueunprotected"

      - alert: SituationdReloadFailed
        expr: |
          situationd_config_last_reload_successful == 0
            unless on (job, instance) instance:situationd_sent{alertname="RulesNotLoaded"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a file of situationd at {{ $labels.instance }} has errors"
          description: "The previous version stays in force."
          next_step: "Run situationd check on that host. It shows the errors."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdreloadfailed"

      # During the survey all rules observe, so they have no items that count here.
      - alert: SituationdObserveOnly
        expr: situationd_observe_only == 1 unless on (job, instance) sum by (job, instance) (situationd_items) == 0
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "situationd at {{ $labels.instance }} has only observed for a day"
          description: "It has rules that should act, but it changes nothing."
          next_step: "Remove --observe, or write observe: false in the configuration file, and restart the daemon."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdobserveonly"

      # A counter begins with its first failure, which increase does not see.
      - alert: SituationdActionsFailing
        expr: |
          (increase(situationd_actions_total{result="failed"}[15m]) > 0
            or (situationd_actions_total{result="failed"} unless situationd_actions_total{result="failed"} offset 15m))
            unless on (job, instance) last_over_time(instance:situationd_sent{alertname="ActionFailed"}[15m])
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.action }} fails at {{ $labels.instance }}"
          description: "The daemon tries again."
          next_step: "Run situationd actions on that host. It shows the queue and the reason."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsfailing"

      - alert: SituationdJournalNotWritable
        expr: situationd_journal_writable == 0 unless on (job, instance) instance:situationd_disk_covered
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot write its journal"
          description: "The daemon lowers and moves nothing, unless its file has on_failure: warn."
          next_step: "Free disk space on that host, or check the journal's directory and its owner. The daemon then continues by itself."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdjournalnotwritable"

      # increase outlasts a daemon that ends, and the metric itself does not.
      - alert: SituationdStateNotWritable
        expr: |
          increase(situationd_state_errors_total[5m]) > 0 and situationd_state_errors_total
            unless on (job, instance) instance:situationd_disk_covered
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot write its state"
          description: "The daemon lowers, restores and moves nothing."
          next_step: "Free disk space on that host, or check the data directory and its owner. The daemon then continues by itself."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdstatenotwritable"

      - alert: SituationdDiskFault
        expr: |
          (situationd_journal_writable == 0 or increase(situationd_state_errors_total[5m]) > 0)
            and on (job, instance) situationd_own_alerts{alertname="CannotAct"} == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot write its state or journal"
          description: "The daemon is on standby and could not take over, or it acts without a journal (on_failure: warn)."
          next_step: "Free disk space on that host, or check the directories and their owner."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationddiskfault"

      - alert: SituationdJournalLinesLost
        expr: increase(situationd_journal_lost_lines_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} could not write lines of its journal"
          description: "The daemon adds up to 1,000 of them when there is room, unless it ends before."
          next_step: "Free disk space on that host. The daemon's log has all lines: journalctl -u situationd."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdjournallineslost"

      # A guard that ends by itself needs no alert, and neither does a person's hold.
      - alert: SituationdActionsHeld
        expr: |
          situationd_actions_held{guard=~"bound|breaker|conflict|peers|repository stale|unknown"} > 0
            unless on (job, instance) instance:situationd_sent{alertname=~"ActionBlocked|Conflict"}
            unless on (job, instance) ibmmq_qmgr_status != 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} actions at {{ $labels.instance }} wait: {{ $labels.guard }}"
          description: "A safety check blocks them."
          next_step: "Run situationd status on that host. It shows what each action waits for."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsheld"

      - alert: SituationdLastInstance
        expr: |
          situationd_actions_held{guard="last_instance"} > 0 unless on (job, instance) situationd_qmgr_drained == 1
            unless on (job, instance) instance:situationd_sent{alertname="ActionBlocked"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} queues at {{ $labels.instance }} would be lowered, and are the last instance"
          description: "No other instance is available, so messages keep arriving where no reader takes them."
          next_step: "Start a reader on any instance."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdlastinstance"

      - alert: SituationdMoveStuck
        expr: |
          situationd_redistribution_remaining_messages > 0
            and on (job, instance) increase(situationd_moved_messages_total[15m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} message{{ if ne $value 1.0 }}s{{ end }} of {{ $labels.queue }} on {{ $labels.qmgr }} do{{ if eq $value 1.0 }}es{{ end }} not move"
          description: "A move needs a served instance with room, and a running channel to it."
          next_step: "Run situationd status on that host. It shows what the move waits for."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdmovestuck"

      # An Alertmanager without failed posts has all alerts, even if the last one was sent long ago.
      - alert: SituationdAlertsNotSent
        expr: |
          increase(situationd_alert_posts_failed_total[10m]) > 0
            unless on (job, instance) (increase(situationd_alerts_sent_total[10m]) > 0 or increase(situationd_alert_posts_failed_total[10m]) == 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot send its alerts to {{ $labels.alertmanager }}"
          description: "The daemon has alerts, and no Alertmanager accepts them."
          next_step: "Run situationd status on that host to see what is open. The daemon's log has the Alertmanager's answer."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertsnotsent"

      - alert: SituationdAlertmanagerDown
        expr: |
          (increase(situationd_alert_posts_failed_total[10m]) > 0 unless increase(situationd_alerts_sent_total[10m]) > 0)
            and on (job, instance) (increase(situationd_alerts_sent_total[10m]) > 0 or increase(situationd_alert_posts_failed_total[10m]) == 0)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot send its alerts to {{ $labels.alertmanager }}"
          description: "Another Alertmanager accepts them."
          next_step: "Read the Alertmanager's answer in the daemon's log."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertmanagerdown"

      - alert: SituationdAlertsLost
        expr: |
          increase(situationd_alerts_dropped_total[15m]) > 0
            or increase(situationd_alerts_rejected_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "alerts of situationd at {{ $labels.instance }} are lost on the way to {{ $labels.alertmanager }}"
          description: "More alerts are open than the daemon can queue, or the Alertmanager rejects them."
          next_step: "Read the reason in the daemon's log."
          runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertslost"
