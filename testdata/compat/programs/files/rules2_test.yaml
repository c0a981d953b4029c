rule_files: [rules2.yaml]
sample: 10s
start: 2026-01-05T08:00:00Z
tests:
  - name: a reader dies and returns
    items:
      QM2/ORDERS: {IPPROCS: 1 0 0 0 1 1, CURDEPTH: 0 1 2 3 0 0, CLWLPRTY: 5}
      QM3/ORDERS: {IPPROCS: 1, CLWLPRTY: 5}
    expect:
      - {at: 10s, item: QM2/ORDERS, actions: []}
      - {at: 20s, item: QM2/ORDERS, actions: [priority 0], would: [], state: unserved, on_trial: false}
      - {at: 30s, item: QM2/ORDERS, actions: [redistribute 3]}
      - {at: 50s, item: QM2/ORDERS, actions: [priority 5]}
  - name: the survey changes nothing
    start: 2026-01-06T08:00:00Z
    items:
      QM2/STOCK.IN: {CLUSTER: C1, IPPROCS: 1 1 1 0 0 0, CLWLPRTY: 5}
      QM3/STOCK.IN: {CLUSTER: C1, IPPROCS: 1, CLWLPRTY: 5}
    sample: 20s
    expect:
      - {at: 80s, item: QM2/STOCK.IN, actions: [], would: [priority 0]}
