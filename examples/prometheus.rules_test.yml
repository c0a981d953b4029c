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
      - {series: 'situationd_needs_person{job="situationd", instance="a", qmgr="QM2"}', values: '0x60'}
      - {series: 'situationd_qmgr_planned_stop{job="situationd", instance="a"}', values: '0x60'}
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
              description: "If a reader fails on that host, its messages stay there and no alert reports them."
              next_step: "Check that the host is up. Run systemctl status situationd there, and start the daemon. If it runs, check its port and Prometheus' login."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationddown"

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
              description: "The job situationd has no target, so a dead daemon would raise no alert."
              next_step: "Check the name of the scrape job, and that Prometheus can read the members file."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdnotscraped"

  - name: the alert about vanished targets keeps their namespace
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a", namespace="mq"}', values: '1 1 stale'}
    promql_expr_test:
      - expr: ALERTS{alertname="SituationdNotScraped"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="SituationdNotScraped", alertstate="firing", job="situationd", namespace="mq", severity="critical"}', value: 1}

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
              description: "The daemon does not act for a while after each start."
              next_step: "Read the reason in its log: journalctl -u situationd."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdrestarts"

  - name: blind, since the queue manager is down; that its samples are old and items unknown follows, and is not told
    interval: 1m
    input_series:
      - {series: 'situationd_build_info{job="situationd", instance="a", version="1"}', values: '1x60'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x5 0x60'}
      - {series: 'situationd_ready{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'situationd_last_sample_timestamp_seconds{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_items_unknown{job="situationd", instance="a"}', values: '0x5 2x60'}
      - {series: 'ibmmq_qmgr_status{job="mq", instance="b", qmgr="QM2"}', values: '0x60'}
      - {series: 'situationd_qmgr_planned_stop{job="situationd", instance="a"}', values: '0x60'}
      - {series: 'situationd_qmgr_connection_error{job="situationd", instance="a", reason="MQRC_Q_MGR_NOT_AVAILABLE (2059)"}', values: '_x6 1x60'}
    alert_rule_test:
      - {alertname: SituationdBlind, eval_time: 7m}
      - alertname: SituationdBlind
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, qmgr: QM2}
            exp_annotations:
              summary: "situationd at a does not reach QM2: MQRC_Q_MGR_NOT_AVAILABLE (2059)"
              description: "The daemon cannot act. If the queue manager is down, its messages wait until it is back."
              next_step: "Start the queue manager. If it runs, situationd doctor on that host shows the cause."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdblind"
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
              description: "The queue manager runs, but the daemon has had no sample for 15 minutes, or since its start. It cannot act."
              next_step: "Run situationd status on that host. If it shows no cause, save the log and restart the daemon."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdnotsampling"
      - alertname: SituationdNotSampling
        eval_time: 31m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: b}
            exp_annotations: *silence
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a takes no samples
              description: "The queue manager runs, but the daemon has had no sample for 15 minutes, or since its start. It cannot act."
              next_step: "Run situationd status on that host. If it shows no cause, save the log and restart the daemon."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdnotsampling"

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
              summary: situationd at a cannot evaluate its rules for 3 objects
              description: "A value that their rules need is missing."
              next_step: "On that host, situationd status lists the objects, and situationd explain situation NAME shows the value."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationditemsunknown"
      - {alertname: SituationdReloadFailed, eval_time: 14m}
      - alertname: SituationdReloadFailed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a}
            exp_annotations:
              summary: a file of situationd at a has errors
              description: "The previous version stays in force."
              next_step: "Run situationd check on that host. It shows the errors."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdreloadfailed"
      - {alertname: SituationdObserveOnly, eval_time: 23h}
      - alertname: SituationdObserveOnly
        eval_time: 24h
        exp_alerts:
          - exp_labels: {severity: info, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a has only observed for a day
              description: "It has rules that should act, but it changes nothing."
              next_step: "Remove --observe, or write observe: false in the configuration file, and restart the daemon."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdobserveonly"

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
              description: "The daemon tries again."
              next_step: "Run situationd actions on that host. It shows the queue and the reason."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsfailing"
          - exp_labels: {severity: warning, job: situationd, instance: a, action: exec, result: failed}
            exp_annotations:
              summary: exec fails at a
              description: "The daemon tries again."
              next_step: "Run situationd actions on that host. It shows the queue and the reason."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsfailing"
      - alertname: SituationdActionsFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, action: exec, result: failed}
            exp_annotations:
              summary: exec fails at a
              description: "The daemon tries again."
              next_step: "Run situationd actions on that host. It shows the queue and the reason."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsfailing"

  - name: a daemon of an earlier release can write neither the journal nor the state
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
              description: "The daemon lowers and moves nothing, unless its file has on_failure: warn."
              next_step: "Free disk space on that host, or check the journal's directory and its owner. The daemon then continues by itself."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdjournalnotwritable"
      - {alertname: SituationdJournalNotWritable, eval_time: 30m}
      - {alertname: SituationdJournalLinesLost, eval_time: 5m}
      - alertname: SituationdJournalLinesLost
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a could not write lines of its journal
              description: "The daemon adds up to 1,000 of them when there is room, unless it ends before."
              next_step: "Free disk space on that host. The daemon's log has all lines: journalctl -u situationd."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdjournallineslost"
      - {alertname: SituationdJournalLinesLost, eval_time: 30m}
      - alertname: SituationdStateNotWritable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a cannot write its state
              description: "The daemon lowers, restores and moves nothing."
              next_step: "Free disk space on that host, or check the data directory and its owner. The daemon then continues by itself."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdstatenotwritable"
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
              description: "A safety check blocks them."
              next_step: "Run situationd status on that host. It shows what each action waits for."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsheld"
          - exp_labels: {severity: warning, job: situationd, instance: a, guard: breaker}
            exp_annotations:
              summary: "4 actions at a wait: breaker"
              description: "A safety check blocks them."
              next_step: "Run situationd status on that host. It shows what each action waits for."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdactionsheld"
      - alertname: SituationdLastInstance
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, guard: last_instance}
            exp_annotations:
              summary: 1 queues at a would be lowered, and are the last instance
              description: "No other instance is available, so messages keep arriving where no reader takes them."
              next_step: "Start a reader on any instance."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdlastinstance"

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
              description: "A move needs a served instance with room, and a running channel to it."
              next_step: "Run situationd status on that host. It shows what the move waits for."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdmovestuck"

  - name: a dead Alertmanager pages nobody after the other has got the last alert
    interval: 1m
    input_series:
      - {series: 'situationd_alert_posts_failed_total{job="situationd", instance="a", alertmanager="dead"}', values: '0+2x60'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a", alertmanager="dead"}', values: '0x60'}
      - {series: 'situationd_alert_posts_failed_total{job="situationd", instance="a", alertmanager="m"}', values: '0x60'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a", alertmanager="m"}', values: '0 1 2x58'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertmanager="dead"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="SituationdAlertmanagerDown"}', value: 1}]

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
      - {alertname: SituationdAlertsNotSent, eval_time: 10m}
      - alertname: SituationdAlertmanagerDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, alertmanager: dead}
            exp_annotations:
              summary: situationd at a cannot send its alerts to dead
              description: "Another Alertmanager accepts them."
              next_step: "Read the Alertmanager's answer in the daemon's log."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertmanagerdown"
      - alertname: SituationdAlertsLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: a, alertmanager: dead}
            exp_annotations:
              summary: alerts of situationd at a are lost on the way to dead
              description: "More alerts are open than the daemon can queue, or the Alertmanager rejects them."
              next_step: "Read the reason in the daemon's log."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertslost"
          - exp_labels: {severity: warning, job: situationd, instance: a, alertmanager: m}
            exp_annotations:
              summary: alerts of situationd at a are lost on the way to m
              description: "More alerts are open than the daemon can queue, or the Alertmanager rejects them."
              next_step: "Read the reason in the daemon's log."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertslost"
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
              summary: situationd at a has the warning watches-nothing for Deep
              description: "The daemon has reported this fault for a while, and cannot repair it."
              next_step: "Run situationd status on that host. It has the full text."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdwarning"
      - {alertname: SituationdWarning, eval_time: 50m}

  - name: a peer that is down gives one alert, and a restart gives none
    interval: 1m
    input_series:
      - {series: 'situationd_peer_up{job="situationd", namespace="mq", instance="a", peer="http://c:9420", peer_qmgr="QM3"}', values: '1 0 0 1 1 0x10'}
      - {series: 'situationd_peer_up{job="situationd", namespace="mq", instance="b", peer="http://c:9420", peer_qmgr="QM3"}', values: '1 0 0 1 1 0x10'}
      - {series: 'situationd_peer_up{job="situationd", instance="a", peer="http://b:9420", peer_qmgr="QM2"}', values: '1x15'}
    alert_rule_test:
      - {alertname: SituationdPeerDown, eval_time: 9m}
      - alertname: SituationdPeerDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, namespace: mq, peer: "http://c:9420", peer_qmgr: QM3}
            exp_annotations:
              summary: the daemon at http://c:9420 does not answer 2 of its peers
              description: "It cannot confirm their actions, and it is unknown whether its readers work."
              next_step: "Start that daemon. If it runs, situationd doctor on a peer shows the cause."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdpeerdown"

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
              description: "If its reader fails, the rule cannot run all its actions."
              next_step: "Run situationd doctor on that host. It shows the reason and the fix."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdqueueunprotected"

  - name: the outage of one instance does not make the other unprotected, and hides no other gap
    interval: 1m
    input_series:
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="SERVED"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="SERVED", level="missing", reason="none_served"}', values: '1x40'}
      - {series: 'situationd_item_open{job="situationd", instance="b", qmgr="QM3", queue="SERVED"}', values: '1x40'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="PUT"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="PUT", level="missing", reason="none_available"}', values: '1x40'}
      - {series: 'situationd_item_open{job="situationd", instance="b", qmgr="QM3", queue="PUT"}', values: '1x40'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="BACK"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="BACK", level="missing", reason="lowered"}', values: '1x40'}
      - {series: 'situationd_item_open{job="situationd", instance="b", qmgr="QM3", queue="BACK"}', values: '0x40'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="BOUND"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="BOUND", level="missing", reason="defbind"}', values: '1x40'}
      - {series: 'situationd_item_open{job="situationd", instance="b", qmgr="QM3", queue="BOUND"}', values: '1x40'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="BYHAND"}', values: '0x40'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="BYHAND", level="missing", reason="none_available"}', values: '1x40'}
      - {series: 'situationd_item_open{job="situationd", instance="b", qmgr="QM3", queue="BYHAND"}', values: '0x40'}
    promql_expr_test:
      - expr: count by (queue) (ALERTS{alertname="SituationdQueueUnprotected", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{queue="BOUND"}', value: 1}, {labels: '{queue="BYHAND"}', value: 1}]

  - name: a needed person is paged here only if the daemon reaches no Alertmanager
    interval: 1m
    input_series:
      - {series: 'situationd_needs_person{job="situationd", instance="a", qmgr="QM2"}', values: '0x5 1x10 0x10'}
      - {series: 'situationd_alert_posts_failed_total{job="situationd", instance="a", alertmanager="m"}', values: '0x5 1+2x20'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a", alertmanager="m"}', values: '0x30'}
      - {series: 'situationd_needs_person{job="situationd", instance="b", qmgr="QM3"}', values: '0x5 1x10 0x10'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="b", alertmanager="m"}', values: '0x5 1+1x20'}
    alert_rule_test:
      - alertname: SituationdNeedsPerson
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, qmgr: QM2}
            exp_annotations:
              summary: messages are late on QM2, or its daemon cannot act
              description: "The daemon at a has a critical alert, but reaches no Alertmanager."
              next_step: "Run situationd status on that host. It shows the cause and the fix."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdneedsperson"
      - {alertname: SituationdNeedsPerson, eval_time: 17m}
      - alertname: SituationdAlertsNotSent
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, alertmanager: m}
            exp_annotations:
              summary: situationd at a cannot send its alerts to m
              description: "The daemon has alerts, and no Alertmanager accepts them."
              next_step: "Run situationd status on that host to see what is open. The daemon's log has the Alertmanager's answer."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdalertsnotsent"
      - {alertname: SituationdAlertmanagerDown, eval_time: 10m}

  - name: a full disk pages (a), unless the host is a standby (b), or the daemon sends CannotAct and later ends (c)
    interval: 1m
    input_series:
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="CannotAct"}', values: '0x5 1x20 0x10'}
      - {series: 'situationd_journal_writable{job="situationd", instance="a"}', values: '1x5 0x20 1x10'}
      - {series: 'situationd_state_errors_total{job="situationd", instance="a"}', values: '0x5 6+6x20 126x10'}
      - {series: 'situationd_own_alerts{job="situationd", instance="b", alertname="CannotAct"}', values: '0x40'}
      - {series: 'situationd_journal_writable{job="situationd", instance="b"}', values: '0x40'}
      - {series: 'situationd_state_errors_total{job="situationd", instance="b"}', values: '0+6x40'}
      - {series: 'situationd_own_alerts{job="situationd", instance="c", alertname="CannotAct"}', values: '0x5 1x5 0 stale'}
      - {series: 'situationd_state_errors_total{job="situationd", instance="c"}', values: '0x5 6+6x5 36 stale'}
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="c", alertmanager="m"}', values: '0x5 1+1x6 stale'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing", instance="c"}[30m])', eval_time: 30m}
    alert_rule_test:
      - alertname: SituationdStateNotWritable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a cannot write its state
              description: "The daemon lowers, restores and moves nothing."
              next_step: "Free disk space on that host, or check the data directory and its owner. The daemon then continues by itself."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdstatenotwritable"
      - alertname: SituationdJournalNotWritable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a}
            exp_annotations:
              summary: situationd at a cannot write its journal
              description: "The daemon lowers and moves nothing, unless its file has on_failure: warn."
              next_step: "Free disk space on that host, or check the journal's directory and its owner. The daemon then continues by itself."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdjournalnotwritable"
      - {alertname: SituationdStateNotWritable, eval_time: 27m}
      - {alertname: SituationdJournalNotWritable, eval_time: 27m}
      - alertname: SituationdDiskFault
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: b}
            exp_annotations:
              summary: situationd at b cannot write its state or journal
              description: "The daemon is on standby and could not take over, or it acts without a journal (on_failure: warn)."
              next_step: "Free disk space on that host, or check the directories and their owner."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationddiskfault"

  - name: a failover raises no alert, although the old host keeps its last sample
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'situationd_build_info{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x5 0x4 4x50'}
      - {series: 'situationd_last_sample_timestamp_seconds{job="situationd", instance="a"}', values: '300x60'}
      - {series: 'situationd_items_unknown{job="situationd", instance="a"}', values: '0x5 2x55'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", qmgr="QM2", queue="Q"}', values: '1x5 0x55'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", qmgr="QM2", queue="Q", level="unknown"}', values: '_x6 1x55'}
      - {series: 'up{job="situationd", instance="b"}', values: '1x60'}
      - {series: 'situationd_build_info{job="situationd", instance="b"}', values: '1x60'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="b", qmgr="QM2"}', values: '4x5 2x55'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h}

  - name: a dead standby host only warns, until the queue manager runs nowhere
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a"}', values: '1x60'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x40 4x20'}
      - {series: 'up{job="situationd", instance="b"}', values: '1x5 0x55'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="b", qmgr="QM2"}', values: '4x5 stale'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing", severity="critical"}[40m])', eval_time: 40m}
    alert_rule_test:
      - alertname: SituationdStandbyDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: situationd, instance: b, qmgr: QM2}
            exp_annotations:
              summary: the standby of QM2 at b is down
              description: "The queue manager runs on another host. Here its standby instance or the daemon does not answer."
              next_step: "Start both before the next failover."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdstandbydown"
      - alertname: SituationdDown
        eval_time: 44m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: b}
            exp_annotations:
              summary: situationd at b (QM2) does not answer
              description: "If a reader fails on that host, its messages stay there and no alert reports them."
              next_step: "Check that the host is up. Run systemctl status situationd there, and start the daemon. If it runs, check its port and Prometheus' login."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationddown"

  - name: another queue manager of the same name is no standby
    interval: 1m
    input_series:
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x20'}
      - {series: 'up{job="situationd", instance="b"}', values: '1x5 0x15'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="b", qmgr="QM2"}', values: '2x5 stale'}
    alert_rule_test:
      - alertname: SituationdDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: b}
            exp_annotations:
              summary: situationd at b (QM2) does not answer
              description: "If a reader fails on that host, its messages stay there and no alert reports them."
              next_step: "Check that the host is up. Run systemctl status situationd there, and start the daemon. If it runs, check its port and Prometheus' login."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationddown"

  - name: patching raises no alert (endmqm, reboot, daemon, strmqm), and a later crash does
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a"}', values: '1x15 0x9 1x34'}
      - {series: 'situationd_build_info{job="situationd", instance="a"}', values: '1x15 stale _x9 1x34'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x5 0x9 stale _x9 0x9 2x9 0x14'}
      - {series: 'situationd_qmgr_planned_stop{job="situationd", instance="a"}', values: '0x5 1x9 stale _x19 0x24'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[45m])', eval_time: 45m}
    alert_rule_test:
      - alertname: SituationdBlind
        eval_time: 48m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, qmgr: QM2}
            exp_annotations:
              summary: situationd at a does not reach QM2
              description: "The daemon cannot act. If the queue manager is down, its messages wait until it is back."
              next_step: "Start the queue manager. If it runs, situationd doctor on that host shows the cause."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdblind"

  - name: a drained host raises no alert for missing readers or a reboot, until it has been away for an hour
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", instance="a"}', values: '1x20 0x79'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x20 stale'}
      - {series: 'situationd_qmgr_planned_stop{job="situationd", instance="a"}', values: '0x20 stale'}
      - {series: 'situationd_qmgr_drained{job="situationd", instance="a", qmgr="QM2"}', values: '1x20 stale'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="last_instance"}', values: '1x20 stale'}
      - {series: 'situationd_peer_up{job="situationd", instance="b", peer="a", peer_qmgr="QM2"}', values: '1x20 0x79'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[75m])', eval_time: 75m}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 90m
        exp_samples: [{labels: '{alertname="SituationdDown"}', value: 1}, {labels: '{alertname="SituationdPeerDown"}', value: 1}]

  - name: a planned stop that is forgotten pages after an hour
    interval: 1m
    input_series:
      - {series: 'situationd_build_info{job="situationd", instance="a"}', values: '1x80'}
      - {series: 'ibmmq_qmgr_status{job="situationd", instance="a", qmgr="QM2"}', values: '2x5 0x75'}
      - {series: 'situationd_qmgr_planned_stop{job="situationd", instance="a"}', values: '0x5 1x75'}
    alert_rule_test:
      - {alertname: SituationdBlind, eval_time: 64m}
      - alertname: SituationdBlind
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: critical, job: situationd, instance: a, qmgr: QM2}
            exp_annotations:
              summary: situationd at a does not reach QM2
              description: "The daemon cannot act. If the queue manager is down, its messages wait until it is back."
              next_step: "Start the queue manager. If it runs, situationd doctor on that host shows the cause."
              runbook_url: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#situationdblind"

  - name: the survey is meant to observe
    interval: 1m
    input_series:
      - {series: 'situationd_observe_only{job="situationd", instance="a"}', values: '1x1500'}
      - {series: 'situationd_items{job="situationd", instance="a", state="inactive"}', values: '0x1500'}
    alert_rule_test:
      - {alertname: SituationdObserveOnly, eval_time: 25h}

  - name: no rule repeats an alert that the daemon delivers
    interval: 1m
    input_series:
      - {series: 'situationd_alerts_sent_total{job="situationd", instance="a"}', values: '0+1x40 40x30'}
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="StillDrained"}', values: '1x70'}
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="Blind"}', values: '1x70'}
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="RulesNotLoaded"}', values: '1x70'}
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="ActionBlocked"}', values: '1x70'}
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="ActionFailed"}', values: '1x70'}
      - {series: 'situationd_own_alerts{job="situationd", instance="a", alertname="RepositoryStale"}', values: '1x70'}
      - {series: 'situationd_warnings{job="situationd", instance="a", code="old-drain"}', values: '1x70'}
      - {series: 'situationd_warnings{job="situationd", instance="a", code="alertmanager-down"}', values: '1x70'}
      - {series: 'situationd_items_unknown{job="situationd", instance="a"}', values: '1x70'}
      - {series: 'situationd_config_last_reload_successful{job="situationd", instance="a"}', values: '0x70'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="peers"}', values: '1x70'}
      - {series: 'situationd_actions_held{job="situationd", instance="a", guard="last_instance"}', values: '1x70'}
      - {series: 'situationd_actions_total{job="situationd", instance="a", result="failed"}', values: '0+1x70'}
      - {series: 'situationd_queue_protected{job="situationd", instance="a", queue="Q"}', values: '0x70'}
      - {series: 'situationd_queue_protection_gap{job="situationd", instance="a", queue="Q", level="missing", reason="no_repository"}', values: '1x70'}
    promql_expr_test:
      - {expr: 'count(ALERTS{instance="a"})', eval_time: 40m}
      # The daemon reaches no Alertmanager any more.
      - {expr: 'count(ALERTS{instance="a"})', eval_time: 70m, exp_samples: [{labels: "{}", value: 7}]}

  - name: the alerts that merge series keep the labels of the targets
    interval: 1m
    input_series:
      - {series: 'up{job="situationd", team="mq", instance="a"}', values: '1x5 stale'}
      - {series: 'situationd_peer_up{job="situationd", team="mq", instance="a", peer="c", peer_qmgr="QM3"}', values: '0x30'}
      - {series: 'situationd_peer_up{job="situationd", team="mq", instance="b", peer="c", peer_qmgr="QM3"}', values: '0x30'}
      - {series: 'ibmmq_qmgr_status{job="situationd", team="mq", instance="a", qmgr="QM1", platform="UNIX"}', values: '2x30'}
      # A restarted daemon lacks the description and the host until it connects.
      - {series: 'ibmmq_qmgr_status{job="situationd", team="mq", instance="b", qmgr="QM1", platform="UNIX", description="One", hostname="h"}', values: '4x2 stale'}
      - {series: 'ibmmq_qmgr_status{job="situationd", team="mq", instance="b", qmgr="QM1", platform="UNIX", description="-"}', values: '_x3 0x27'}
    promql_expr_test:
      - expr: count by (alertname, team) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="SituationdNotScraped", team="mq"}', value: 1}
          - {labels: '{alertname="SituationdPeerDown", team="mq"}', value: 1}
          - {labels: '{alertname="SituationdStandbyDown", team="mq"}', value: 1}
