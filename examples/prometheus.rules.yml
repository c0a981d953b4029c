# Alerts on the daemons themselves, for Prometheus (rule_files). A daemon that is
# dead or blind cannot tell of it, and the alerts that it sent resolve by
# themselves. The job of the scrapes is called situationd:
#
#   scrape_configs:
#     - job_name: situationd
#       file_sd_configs: [{files: [members.yaml]}]
#
# What each is about is in docs/metrics.md.
# prometheus.rules_test.yml holds the tests: promtool test rules FILE.
groups:
  - name: situationd
    rules:
      - alert: SituationdDown
        expr: up{job="situationd"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} does not answer"
          description: "Nothing is lowered or put back there, and the alerts that it sent resolve by themselves."

      - alert: SituationdNotScraped
        expr: absent(up{job="situationd"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus scrapes no situationd"
          description: "There is no target of the job situationd: none of its other alerts can come."

      - alert: SituationdRestarts
        expr: changes(process_start_time_seconds{job="situationd"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} was started {{ $value }} times in 30 minutes"
          description: "Its log says why it ends."

      # IBM's exporter has this metric, too; only that of a daemon is meant.
      - alert: SituationdBlind
        expr: ibmmq_qmgr_status == 0 and on (job, instance) situationd_build_info
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} does not reach {{ $labels.qmgr }}"
          description: "Nothing is decided, nothing is put back. Does the queue manager run?"

      # 15 minutes are three of the default interval. More than one's longest
      # sample has to be allowed.
      - alert: SituationdNotSampling
        expr: |
          (time() - situationd_last_sample_timestamp_seconds > 900 or situationd_ready == 0)
            unless on (job, instance) ibmmq_qmgr_status == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} takes no samples"
          description: "The queue manager is there, and no sample has come of it for 15 minutes, or since the start."

      - alert: SituationdItemsUnknown
        expr: situationd_items_unknown > 0 unless on (job, instance) ibmmq_qmgr_status == 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot judge {{ $value }} items"
          description: "situationd status shows which; situationd explain situation says which value is missing."

      - alert: SituationdWarning
        expr: situationd_warnings > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} has a part that does nothing: {{ $labels.code }} {{ $labels.situation }}"
          description: "A rule finds nothing to watch, an alert has no receiver, or a changed daemon file waits for a restart; situationd status says which."

      # One alert for the peer, however many daemons ask it.
      - alert: SituationdPeerDown
        expr: count by (job, peer, peer_qmgr) (situationd_peer_up == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the daemon at {{ $labels.peer }} does not answer {{ $value }} of its peers"
          description: "It is no witness for them, and its instances count as served. situationd doctor on a peer shows the cause."

      # A queue that is only observed or on hold is a person's choice, and so is a limit of its rule.
      - alert: SituationdQueueUnprotected
        expr: |
          situationd_queue_protected == 0
            and on (job, instance, queue) situationd_queue_protection_gap{level=~"missing|unknown"}
            unless on (job, instance, queue) situationd_queue_protection_gap{level="off"}
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} on {{ $labels.qmgr }} is not protected"
          description: "Its rule cannot work as written. situationd doctor shows the reason and the fix."

      - alert: SituationdReloadFailed
        expr: situationd_config_last_reload_successful == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a rule file or members file of {{ $labels.instance }} has errors"
          description: "The previous version stays in force; situationd check shows the errors."

      - alert: SituationdObserveOnly
        expr: situationd_observe_only == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "situationd at {{ $labels.instance }} has only observed for a day"
          description: "It changes nothing until it runs without --observe."

      # A counter begins with its first failure, which increase does not see.
      - alert: SituationdActionsFailing
        expr: |
          increase(situationd_actions_total{result="failed"}[15m]) > 0
            or (situationd_actions_total{result="failed"} unless situationd_actions_total{result="failed"} offset 15m)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.action }} fails at {{ $labels.instance }}"
          description: "situationd actions says of which queue, and why. It is tried again."

      - alert: SituationdJournalNotWritable
        expr: situationd_journal_writable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot write its journal"
          description: "With on_failure: refuse it lowers nothing, with warn nobody will know what it does. Is the disk full? Is the folder there, and the daemon's?"

      - alert: SituationdJournalLinesLost
        expr: increase(situationd_journal_lost_lines_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "situationd at {{ $labels.instance }} could not write lines of its journal"
          description: "Its log has what they would have said."

      - alert: SituationdStateNotWritable
        expr: increase(situationd_state_errors_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot write its state"
          description: "What it does now it would not know of after a restart. Is the disk full?"

      # Guards that end by themselves are no matter for an alert, nor is a person's hold.
      - alert: SituationdActionsHeld
        expr: situationd_actions_held{guard=~"breaker|conflict|peers|repository stale|unknown"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} actions at {{ $labels.instance }} wait: {{ $labels.guard }}"
          description: "docs/operations.md lists the guards and what each waits for."

      # That nobody reads anywhere is a matter for the alert of a rule; this tells
      # that the daemon has something to lower, and must not.
      - alert: SituationdLastInstance
        expr: situationd_actions_held{guard="last_instance"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} queues at {{ $labels.instance }} would be lowered, and are the last instance"
          description: "No other instance could be chosen: messages go on coming where nobody takes them."

      - alert: SituationdMoveStuck
        expr: |
          situationd_redistribution_remaining_messages > 0
            and on (job, instance) increase(situationd_moved_messages_total[15m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} messages of {{ $labels.queue }} on {{ $labels.qmgr }} do not move"
          description: "situationd status shows the move. Is there room, and a channel, to an instance that is served?"

      - alert: SituationdAlertsNotSent
        expr: |
          increase(situationd_alert_posts_failed_total[10m]) > 0
            unless increase(situationd_alerts_sent_total[10m]) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "situationd at {{ $labels.instance }} cannot send its alerts to {{ $labels.alertmanager }}"
          description: "Its log says what the Alertmanager answers."

      - alert: SituationdAlertsLost
        expr: |
          increase(situationd_alerts_dropped_total[15m]) > 0
            or increase(situationd_alerts_rejected_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "alerts of situationd at {{ $labels.instance }} are lost on the way to {{ $labels.alertmanager }}"
          description: "More are open than it can queue, or the Alertmanager refuses them; its log says which."
