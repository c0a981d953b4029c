# yaml-language-server: $schema=../packaging/schema/tests.schema.json
# Tests of rules.yaml on a virtual clock: situationd test examples/rules_test.yaml
# One column is one sample, here a second. 1x6 is six times 1, and _ is no answer from the queue manager.
rule_files: [rules.yaml]
tests:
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
