# promtool test rules examples/prometheus.rules_test.yml
rule_files: [prometheus.rules.yml]
evaluation_interval: 1m
tests:
  - name: a daemon in order is silent, whatever else is going on
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'process_start_time_seconds{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_build_info{job="situationd", instance="a", version="1"}', values: '1x60'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x60'}
      - {series: 'situationd_ready{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'situationd_last_sample_timestamp_seconds{job="situationd", instance="a"}', values: '0+60x60'}
      - {series: 'situationd_items_unknown{job="situationd", instance="a"}', values: '0x10 1x10 0x40'}
      - {series: 'situationd_config_last_reload_successful{job="situationd", instance="a"}', values: '1x30 0x3 1x30'}
      - {series: 'situationd_observe_only{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_actions_total{job="situationd", instance="a", action="put", result="done"}', values: '0+1x60'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="grace"}', values: '1x60'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="hold"}', values: '1x60'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="peers"}', values: '1x5 _x60'}
      - {series: 'situationd_state_errors_total{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_journal_writable{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'situationd_journal_lost_lines_total{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_redistribution_remaining_messages{job="situationd", instance="a", qmgr="QM2", queue="Q"}', values: '900-10x60'}
      - {series: 'situationd_moved_messages_total{job="situationd", instance="a"}', values: '0+10x60'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a", alertmanager="m"}', values: '0+1x60'}
      - {series: 'situationd_alert_posts_failed_total{job="situationd", instance="a", alertmanager="m"}', values: '0+1x60'}
      - {series: 'situationd_alerts_dropped_total{job="situationd", instance="a", alertmanager="m"}', values: '0x60'}
      - {series: 'situationd_alerts_rejected_total{job="situationd", instance="a", alertmanager="m"}', values: '0x60'}
      # IBM's exporter of another queue manager, which is down, and another job's dead target.
      - {series: 'ibmmq_qmgr_status{job="mq", instance="b", qmgr="QM9"}', values: '0x60'}
      - {series: 'up{job="other", instance="c"}', values: '0x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 9m}
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 20m}
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 33m}
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 60m}

  - name: down, and for longer than a restart takes
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a"}', values: '1x5 0 1x5 0x10'}
    alert_rule_test:
      - {alertname: SituationdDown, eval_time: 7m}
      - {alertname: SituationdDown, eval_time: 13m}
      - alertname: SituationdDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a does not answer
              description: Nothing is lowered or put back there, and the alerts that it sent resolve by themselves.

  - name: no target of the job at all
    interval: 1m
    input_series:
      - {series: 'up{job="other", instance="c"}', values: '1x10'}
    alert_rule_test:
      - {alertname: SituationdNotScraped, eval_time: 4m}
      - alertname: SituationdNotScraped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd}
            exp_annotations:
              summary: Prometheus scrapes no situationd
              description: "There is no target of the job situationd: none of its other alerts can come."

  - name: it starts again and again
    interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="situationd", instance="a"}', values: '0x5 300x5 600x5 900x5'}
    alert_rule_test:
      - {alertname: SituationdRestarts, eval_time: 16m}
      - alertname: SituationdRestarts
        eval_time: 19m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a was started 3 times in 30 minutes
              description: Its log says why it ends.

  - name: blind, since the queue manager is down; that its samples are old and items unknown follows, and is not told
    interval: 1m
    input_series:
      - {series: 'situationd_build_info{job="situationd", instance="a", version="1"}', values: '1x60'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x5 0x60'}
      - {series: 'situationd_ready{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'situationd_last_sample_timestamp_seconds{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_items_unknown{job="situationd", instance="a"}', values: '0x5 2x60'}
      - {series: 'ibmmq_qmgr_status{job="mq", instance="b", qmgr="QM2"}', values: '0x60'}
    alert_rule_test:
      - {alertname: SituationdBlind, eval_time: 7m}
      - alertname: SituationdBlind
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, qmgr: QM2}
            exp_annotations:
              summary: situationd at a does not reach QM2
              description: Nothing is decided, nothing is put back. Does the queue manager run?
      - {alertname: SituationdNotSampling, eval_time: 60m}
      - {alertname: SituationdItemsUnknown, eval_time: 60m}

  - name: the queue manager is there and is not sampled, not any more and not yet
    interval: 1m
    input_series:
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x60'}
      - {series: 'situationd_ready{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'situationd_last_sample_timestamp_seconds{job="situationd", instance="a"}', values: '600x60'}
      - {series: 'situationd_ready{job="situationd", instance="b"}', values: '0x60'}
    alert_rule_test:
      - alertname: SituationdNotSampling
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: b}
            exp_annotations: &silence
              summary: situationd at b takes no samples
              description: The queue manager is there, and no sample has come of it for 15 minutes, or since the start.
      - alertname: SituationdNotSampling
        eval_time: 31m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: b}
            exp_annotations: *silence
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a takes no samples
              description: The queue manager is there, and no sample has come of it for 15 minutes, or since the start.

  - name: items that cannot be judged, wrong rules, and a daemon that was left observing
    interval: 1m
    input_series:
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x1500'}
      - {series: 'situationd_items_unknown{job="situationd", instance="a"}', values: '3x1500'}
      - {series: 'situationd_config_last_reload_successful{job="situationd", instance="a"}', values: '1x9 0x1500'}
      - {series: 'situationd_observe_only{job="situationd", instance="a"}', values: '1x1500'}
    alert_rule_test:
      - {alertname: SituationdItemsUnknown, eval_time: 19m}
      - alertname: SituationdItemsUnknown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a cannot judge 3 items
              description: situationd status shows which; situationd explain situation says which value is missing.
      - {alertname: SituationdReloadFailed, eval_time: 14m}
      - alertname: SituationdReloadFailed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a}
            exp_annotations:
              summary: a rule file or members file of a has errors
              description: The previous version stays in force; situationd check shows the errors.
      - {alertname: SituationdObserveOnly, eval_time: 23h}
      - alertname: SituationdObserveOnly
        eval_time: 24h
        exp_alerts:
          - exp_labels: {severity: info, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a has only observed for a day
              description: It changes nothing until it runs without --observe.

  - name: actions fail, the first time and again; long ago is over
    interval: 1m
    input_series:
      - {series: 'situationd_actions_total{job="situationd", instance="a", action="put", result="failed"}', values: '_x5 1x60'}
      - {series: 'situationd_actions_total{job="situationd", instance="a", action="exec", result="failed"}', values: '4x30 5x30'}
    alert_rule_test:
      - {alertname: SituationdActionsFailing, eval_time: 26m}
      - alertname: SituationdActionsFailing
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, action: put, result: failed}
            exp_annotations:
              summary: put fails at a
              description: situationd actions says of which queue, and why. It is tried again.
          - exp_labels: {severity: warning, job: situationd, instance: a, action: exec, result: failed}
            exp_annotations:
              summary: exec fails at a
              description: situationd actions says of which queue, and why. It is tried again.
      - alertname: SituationdActionsFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, action: exec, result: failed}
            exp_annotations:
              summary: exec fails at a
              description: situationd actions says of which queue, and why. It is tried again.

  - name: neither the journal nor the state can be written
    interval: 1m
    input_series:
      - {series: 'situationd_journal_writable{job="situationd", instance="a"}', values: '1x5 0x10 1x60'}
      - {series: 'situationd_journal_lost_lines_total{job="situationd", instance="a"}', values: '0x6 3x60'}
      - {series: 'situationd_state_errors_total{job="situationd", instance="a"}', values: '0x5 1x60'}
    alert_rule_test:
      - alertname: SituationdJournalNotWritable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a cannot write its journal
              description: "With on_failure: refuse it lowers nothing, with warn nobody will know what it does. Is the disk full? Is the folder there, and the daemon's?"
      - {alertname: SituationdJournalNotWritable, eval_time: 30m}
      - {alertname: SituationdJournalLinesLost, eval_time: 5m}
      - alertname: SituationdJournalLinesLost
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a could not write lines of its journal
              description: Its log has what they would have said.
      - {alertname: SituationdJournalLinesLost, eval_time: 30m}
      - alertname: SituationdStateNotWritable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a cannot write its state
              description: What it does now it would not know of after a restart. Is the disk full?
      - {alertname: SituationdStateNotWritable, eval_time: 30m}

  - name: guards that wait for a person, and the last instance
    interval: 1m
    input_series:
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="repository stale"}', values: '1x60'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="breaker"}', values: '4x60'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="last_instance"}', values: '1x60'}
    alert_rule_test:
      - {alertname: SituationdActionsHeld, eval_time: 9m}
      - {alertname: SituationdLastInstance, eval_time: 14m}
      - alertname: SituationdActionsHeld
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, guard: repository stale}
            exp_annotations:
              summary: "1 actions at a wait: repository stale"
              description: docs/operations.md lists the guards and what each waits for.
          - exp_labels: {severity: warning, job: situationd, instance: a, guard: breaker}
            exp_annotations:
              summary: "4 actions at a wait: breaker"
              description: docs/operations.md lists the guards and what each waits for.
      - alertname: SituationdLastInstance
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, guard: last_instance}
            exp_annotations:
              summary: 1 queues at a would be lowered, and are the last instance
              description: "No other instance could be chosen: messages go on coming where nobody takes them."

  - name: a move that stands still
    interval: 1m
    input_series:
      - {series: 'situationd_redistribution_remaining_messages{job="situationd", instance="a", qmgr="QM2", queue="Q"}', values: '700-100x5 200x60'}
      - {series: 'situationd_moved_messages_total{job="situationd", instance="a"}', values: '0+100x5 500x60'}
    alert_rule_test:
      - {alertname: SituationdMoveStuck, eval_time: 20m}
      - alertname: SituationdMoveStuck
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, qmgr: QM2, queue: Q}
            exp_annotations:
              summary: 200 messages of Q on QM2 do not move
              description: situationd status shows the move. Is there room, and a channel, to an instance that is served?

  - name: of two Alertmanagers one takes nothing, the other loses something
    interval: 1m
    input_series:
      - {series: 'situationd_alert_posts_failed_total{job="situationd", instance="a", alertmanager="dead"}', values: '0+2x60'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a", alertmanager="dead"}', values: '7x60'}
      - {series: 'situationd_alert_posts_failed_total{job="situationd", instance="a", alertmanager="m"}', values: '0x60'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a", alertmanager="m"}', values: '0+1x60'}
      - {series: 'situationd_alerts_rejected_total{job="situationd", instance="a", alertmanager="m"}', values: '0x5 1x60'}
      - {series: 'situationd_alerts_dropped_total{job="situationd", instance="a", alertmanager="dead"}', values: '0x5 9x60'}
    alert_rule_test:
      - alertname: SituationdAlertsNotSent
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, alertmanager: dead}
            exp_annotations:
              summary: situationd at a cannot send its alerts to dead
              description: Its log says what the Alertmanager answers.
      - alertname: SituationdAlertsLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, alertmanager: dead}
            exp_annotations:
              summary: alerts of situationd at a are lost on the way to dead
              description: More are open than it can queue, or the Alertmanager refuses them; its log says which.
          - exp_labels: {severity: warning, job: situationd, instance: a, alertmanager: m}
            exp_annotations:
              summary: alerts of situationd at a are lost on the way to m
              description: More are open than it can queue, or the Alertmanager refuses them; its log says which.
      - {alertname: SituationdAlertsLost, eval_time: 30m}

  - name: a rule that finds nothing for longer than a change of the rules takes
    interval: 1m
    input_series:
      - {series: 'situationd_warnings{job="situationd", instance="a", code="watches-nothing", situation="Deep"}', values: '1x30 _x30'}
    alert_rule_test:
      - {alertname: SituationdWarning, eval_time: 10m}
      - alertname: SituationdWarning
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, code: watches-nothing, situation: Deep}
            exp_annotations:
              summary: "situationd at a has a part that does nothing: watches-nothing Deep"
              description: "A rule finds nothing to watch, an alert has no receiver, or a changed daemon file waits for a restart; situationd status says which."
      - {alertname: SituationdWarning, eval_time: 50m}

  - name: a peer that is down gives one alert, and a restart gives none
    interval: 1m
    input_series:
      - {series: 'situationd_peer_up{job="situationd", instance="a", peer="http://c:9420", peer_qmgr="QM3"}', values: '1 0 0 1 1 0x10'}
      - {series: 'situationd_peer_up{job="situationd", instance="b", peer="http://c:9420", peer_qmgr="QM3"}', values: '1 0 0 1 1 0x10'}
      - {series: 'situationd_peer_up{job="situationd", instance="a", peer="http://b:9420", peer_qmgr="QM2"}', values: '1x15'}
    alert_rule_test:
      - {alertname: SituationdPeerDown, eval_time: 9m}
      - alertname: SituationdPeerDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, peer: "http://c:9420", peer_qmgr: QM3}
            exp_annotations:
              summary: the daemon at http://c:9420 does not answer 2 of its peers
              description: It is no witness for them, and its instances count as served. situationd doctor on a peer shows the cause.

  - name: an unprotected queue, beside one that is only observed and one with a limit
    interval: 1m
    input_series:
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="PAY"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="PAY", level="missing"}', values: '1x40'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="SURVEYED"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="SURVEYED", level="missing"}', values: '1x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="SURVEYED", level="off"}', values: '1x40'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="ORDERED"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="ORDERED", level="limit"}', values: '1x40'}
    alert_rule_test:
      - {alertname: SituationdQueueUnprotected, eval_time: 29m}
      - alertname: SituationdQueueUnprotected
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, qmgr: QM2, queue: PAY}
            exp_annotations:
              summary: PAY on QM2 is not protected
              description: Its rule cannot work as written. situationd doctor shows the reason and the fix.
