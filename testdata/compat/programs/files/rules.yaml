# Every key that a rule file of version 1 could have in release 864bed4c.
version: 3
timezone: Europe/Zurich
defaults:
  sample: {every: "*/5 * * * *", on_change: true}
  distribution: [QM2, "QM3*"]
  act_on: each_item
  act_at: managed_system
  act_again: after_false
lists:
  payments: ["PAY.*", "!PAY.OLD"]
macros:
  waiting: CURDEPTH > 0
probes:
  - {name: health, http: "http://127.0.0.1:9/health", every: 10s, timeout: 3s}
  - {name: database, tcp: "127.0.0.1:9"}
  - {name: broker, command: [./alarm.sh, once], items: once, attributes: [DEPTH, "HELD_BY:text"]}
  - {name: feed, command: [./alarm.sh, stream], items: stream, attributes: [DEPTH]}
situations:
  - name: Idle
    description: No application is ready to take messages from this queue
    enabled: true
    watch: {queue: [ORDERS, $payments], cluster: C1}
    sample: 5m
    distribution: all
    act_on: first_item
    act_at: managed_system
    act_again: {after: 30m}
    formula: IPPROCS == 0 and not (READERS("ORDERS*") > 0) and percent(CURDEPTH, MAXDEPTH) >= 0
    recovery: IPPROCS > 0
    for: 2 samples
    clear_for: 90s
    served: ["Mon-Fri 06:00-20:00", "Sat 22:00-06:00"]
    until: {after: 1h}
    maintenance:
      - {cron: "0 3 * * 0", for: 2h, suppress: act}
      - {cron: "@daily", for: 20m, suppress: notify}
    guard: {min_available: 50%, dwell: 3 samples}
    max_wait: 1h
    renamed_from: Unread
    actions:
      - put: DISABLED
        allow_last: true
        only_if: CURDEPTH >= 0
        retry: 10s
        timeout: 30s
      - redistribute: {only_if: READY_ELSEWHERE > 0, retry: 5m, timeout: 1h, even_if_bound: true, rate: 100, limit: 500, nonpersistent: true}
      - exec: [./alarm.sh, "${QUEUE}", "&{Queue_Data.Current_Depth}"]
      - mqsc: ALTER QLOCAL(${QUEUE}) DESCR('idle')
      - webhook: http://127.0.0.1:9/hook
      - event: nobody reads ${QUEUE}
    on_clear: revert
    alert: {severity: critical, summary: "${QUEUE} has no reader", description: "${CURDEPTH} messages wait", runbook: "http://127.0.0.1/wiki", labels: {team: pay}}
  - name: Missing
    watch: {queue: "STOCK.*"}
    expect: [STOCK.IN, STOCK.OUT]
    severity: minor
    until: {situation: Idle}
  - name: Full
    watch: {queue: INVOICES}
    act_again: every_sample
    formula: known(MSGAGE) and MSGAGE > 60
    actions:
      - priority: 0
        useq: any
    on_clear:
      - priority: 1
  - name: SlowChannel
    watch: {channel: "TO.*"}
    formula: STATUS in ["RETRYING", "STOPPED"]
    actions:
      - weight: 1
      - rank: 3
      - stop_channel: QUIESCE
      - start_channel: true
  - name: Drain
    watch: {qmgr: QM2}
    formula: DESCR startsWith "drain"
    actions: [{suspend: true}]
    on_clear: [{resume: C1}]
  - availability: {queue: DCQ1, cluster: C1, by: put, name: Pair, sample: 1m, distribution: [QM2], alert: {severity: warning}, allow_last: true, redistribute: never, for: 2 samples, served: "06:00-20:00"}
  - availability: {queue: DCQ2, by: rank}
  - availability: {queue: DCQ3, by: priority, redistribute: {rate: 10}}
  - name: Hangs
    watch: {queue: SHOP.IN}
    formula: $waiting and LGETAGE > 60 and PROBE("health") and PROBE("database") and not SITUATION("Busy")
    actions: [{stop_connection: {idle: 60s}}, {redistribute: true}]
  - {name: Port, watch: {listener: "L*"}, formula: STATUS != "RUNNING", severity: major}
  - {name: Dead, watch: {process: payd}, formula: COUNT == 0, severity: fatal}
  - {name: Stuck, watch: {probe: broker, item: ["orders.*", "!orders.test"]}, formula: DEPTH > 0, actions: [{event: "${HELD_BY} holds ${ITEM}"}]}
  - {name: Fed, watch: {probe: feed}, formula: DEPTH > 0, severity: harmless}
  - {name: Busy, watch: {host: "*"}, formula: CPU > 90, severity: informational}
