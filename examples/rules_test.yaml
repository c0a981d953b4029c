# yaml-language-server: $schema=../packaging/schema/tests.schema.json
# Tests of rules.yaml on a virtual clock: situationd test examples/rules_test.yaml
# One column is one sample, here a second. 1x6 is six times 1, and _ is no answer from the queue manager.
rule_files: [rules.yaml]
tests:
  - name: TogglePut acts once, and restores only when the reader is back
    items:
      QM2/EXAMPLE.PUT: {IPPROCS: 1 1 0 0 0 0 1, CURDEPTH: 0 0 10 20 0 0 0}
      QM3/EXAMPLE.PUT: {IPPROCS: 1, CURDEPTH: 0}
    expect:
      - {at: 2s, item: QM2/EXAMPLE.PUT, active: [], actions: []}
      - {at: 3s, item: QM2/EXAMPLE.PUT, actions: [put DISABLED, redistribute 20], alerts: [{severity: warning}]}
      - {at: 4s, item: QM2/EXAMPLE.PUT, active: [TogglePut], actions: []}
      - {at: 5s, item: QM2/EXAMPLE.PUT, active: [TogglePut], actions: []}
      - {at: 6s, item: QM2/EXAMPLE.PUT, active: [], actions: [put ENABLED], alerts: []}

  - name: ToggleRank acts once, and restores only when the reader is back
    items:
      QM2/EXAMPLE.RANK: {IPPROCS: 1 1 0 0 0 0 1, CURDEPTH: 0 0 10 20 0 0 0, CLWLRANK: 5}
      QM3/EXAMPLE.RANK: {IPPROCS: 1, CURDEPTH: 0, CLWLRANK: 5}
    expect:
      - {at: 2s, item: QM2/EXAMPLE.RANK, active: [], actions: []}
      - {at: 3s, item: QM2/EXAMPLE.RANK, actions: [rank 0, redistribute 20], alerts: [{severity: warning}]}
      - {at: 4s, item: QM2/EXAMPLE.RANK, active: [ToggleRank], actions: []}
      - {at: 5s, item: QM2/EXAMPLE.RANK, active: [ToggleRank], actions: []}
      - {at: 6s, item: QM2/EXAMPLE.RANK, active: [], actions: [rank 5], alerts: []}

  - name: the formulas ignore an empty queue without a reader, and miss a reader that hangs
    items:
      QM2/EXAMPLE.PUT: {IPPROCS: 0x3 1x3, CURDEPTH: 0x3 10 20 30}
      QM2/EXAMPLE.RANK: {IPPROCS: 0x3 1x3, CURDEPTH: 0x3 10 20 30, CLWLRANK: 5}
    expect:
      - {at: 2s, item: QM2/EXAMPLE.PUT, active: []}
      - {at: 2s, item: QM2/EXAMPLE.RANK, active: []}
      - {at: 5s, item: QM2/EXAMPLE.PUT, active: []}
      - {at: 5s, item: QM2/EXAMPLE.RANK, active: []}

  - name: NoReader pages after a minute if no instance has a reader
    items:
      QM2/EXAMPLE.PUT: {IPPROCS: 0x62 1, CURDEPTH: 10}
      QM3/EXAMPLE.PUT: {IPPROCS: 0, CURDEPTH: 10}
    expect:
      - {at: 59s, item: QM2/EXAMPLE.PUT, alerts: [{severity: warning}]}
      - {at: 60s, item: QM2/EXAMPLE.PUT, alerts: [{severity: warning}, {severity: critical}]}
      - {at: 62s, item: QM2/EXAMPLE.PUT, alerts: []}

  - name: a rescue pages nobody
    items:
      QM2/EXAMPLE.RANK: {IPPROCS: 1 1 0x70, CURDEPTH: 0 0 10 20 0x68, CLWLRANK: 5}
      QM3/EXAMPLE.RANK: {IPPROCS: 1, CURDEPTH: 0, CLWLRANK: 5}
    expect:
      - {at: 70s, item: QM2/EXAMPLE.RANK, active: [ToggleRank], alerts: [{severity: warning}]}

  # The other tests are for the built-in rule.
  - name: the reader on QM2 stops and comes back
    items:
      QM2/DCQ1: {IPPROCS: 1 1 0 0 0 0 1 1, CURDEPTH: 0 0 50 100 100 0 0 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1x8, CURDEPTH: 0x8, CLWLPRTY: 5}
    expect:
      - {at: 2s, item: QM2/DCQ1, active: [], actions: []}
      - {at: 3s, item: QM2/DCQ1, active: [DCQ1.idle], actions: [priority 0], alerts: []}
      - {at: 4s, item: QM2/DCQ1, actions: [redistribute 100], alerts: [{severity: warning}]}
      - {at: 7s, item: QM2/DCQ1, active: [], actions: [priority 5], alerts: []}
      - {at: 7s, item: QM3/DCQ1, active: [], actions: []}

  - name: the quick check finds a steady reader's death, and its return
    pulse: true
    items:
      QM2/DCQ1: {IPPROCS: 1x4 0 0 1, CURDEPTH: 0x4 50 100 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1, CURDEPTH: 0, CLWLPRTY: 5}
    expect:
      - {at: 5s, item: QM2/DCQ1, actions: [priority 0, redistribute 100], alerts: []}
      - {at: 6s, item: QM2/DCQ1, active: [], actions: [priority 5]}

  - name: a quick restart of the reader changes nothing
    items:
      QM2/DCQ1: {IPPROCS: 1 0 1 1, CURDEPTH: 0 10 0 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1x4, CURDEPTH: 0x4, CLWLPRTY: 5}
    expect:
      - {at: 1s, item: QM2/DCQ1, active: [], actions: []}
      - {at: 2s, item: QM2/DCQ1, active: [], actions: []}

  - name: a missed sample decides nothing
    items:
      QM2/DCQ1: {IPPROCS: 1 _ _ 1, CURDEPTH: 0 _ _ 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1x4, CURDEPTH: 0x4, CLWLPRTY: 5}
    expect:
      - {at: 2s, item: QM2/DCQ1, active: [], actions: []}

  - name: a slow reader is lowered while the other keeps up, and returns when it has caught up
    items:
      QM2/DCQ1: {IPPROCS: 1, CURDEPTH: 0 10 20 30 20 10 0 0, MSGAGE: 0 1 2 3 3 2 0 0, LGETAGE: 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1, CURDEPTH: 0, CLWLPRTY: 5}
    expect:
      - {at: 1s, item: QM2/DCQ1, state: keeps_up}
      - {at: 2s, item: QM2/DCQ1, state: busy, actions: []}
      - {at: 3s, item: QM2/DCQ1, state: behind, actions: [priority 0, redistribute 30]}
      - {at: 5s, item: QM2/DCQ1, state: busy, active: [DCQ1.idle], actions: [redistribute 10]}
      - {at: 7s, item: QM2/DCQ1, state: keeps_up, actions: [priority 5]}

  - name: a peak on both instances changes nothing
    items:
      QM2/DCQ1: {IPPROCS: 1, CURDEPTH: 0 10 20 30 40, MSGAGE: 0 1 2 3 4, LGETAGE: 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1, CURDEPTH: 0 10 20 30 40, MSGAGE: 0 1 2 3 4, LGETAGE: 0, CLWLPRTY: 5}
    expect:
      - {at: 3s, item: QM2/DCQ1, state: behind, active: [], actions: []}
      - {at: 4s, item: QM3/DCQ1, state: behind, active: [], actions: []}

  - name: the lowered instance is put back when the other reader stops too
    items:
      QM2/DCQ1: {IPPROCS: 1 0 0 0 0 0, CURDEPTH: 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1 1 1 0 0 0, CURDEPTH: 0, CLWLPRTY: 5}
    expect:
      - {at: 2s, item: QM2/DCQ1, state: unserved, actions: [priority 0]}
      - {at: 4s, item: QM2/DCQ1, active: [DCQ1.idle], actions: [priority 5]}
      - {at: 4s, item: QM3/DCQ1, active: [DCQ1.idle], actions: [], skipped: [priority 0]}

  - name: a reader hangs, is tried after max_wait, and works again
    items:
      QM2/DCQ1: {IPPROCS: 1, CURDEPTH: 0 10x10 0, MSGAGE: 0 1 2 3 4 5 6 7 8 9 10 0, LGETAGE: 0 1 2 3 4 5 6 7 8 9 10 0, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1, CURDEPTH: 0, CLWLPRTY: 5}
    expect:
      - {at: 3s, item: QM2/DCQ1, state: unserved, on_trial: false, actions: [priority 0, redistribute 10]}
      - {at: 10s, item: QM2/DCQ1, state: unserved, on_trial: true, actions: [priority 5], alerts: [{severity: warning}]}
      - {at: 11s, item: QM2/DCQ1, state: keeps_up, on_trial: false, active: [], alerts: []}

  - name: old messages that the reader passes over are no backlog
    items:                                  # QTIME is in microseconds
      QM2/DCQ1: {IPPROCS: 1, CURDEPTH: 2, MSGAGE: 60 61 62 63 64, LGETAGE: 0, QTIME: 20000, CLWLPRTY: 5}
      QM3/DCQ1: {IPPROCS: 1, CURDEPTH: 0, CLWLPRTY: 5}
    expect:
      - {at: 4s, item: QM2/DCQ1, state: keeps_up, active: []}
