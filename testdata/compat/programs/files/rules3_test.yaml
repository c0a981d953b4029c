rule_files: [rules3.yaml]
tests:
  - name: a window closes a remote queue
    start: 2027-01-04T01:59:00Z
    items:
      QM2/PARTNER.OUT: {TYPE: QREMOTE, DEFPRTY: 0x62}
    expect:
      - {at: 0, item: QM2/PARTNER.OUT, active: []}
      - {at: 1m, item: QM2/PARTNER.OUT, actions: [put DISABLED]}
      - {at: 61m, item: QM2/PARTNER.OUT, actions: [put ENABLED]}
  - name: true or unknown is true
    items:
      QM2/ORDERS: {CURDEPTH: 0 11, MSGAGE: "0 ?"}
    expect:
      - {at: 1m, item: QM2/ORDERS, active: [Either]}
  - name: a rule opens while the queue manager is down
    items:
      QM2: {STATUS: RUNNING _}
    expect:
      - {at: 1m, item: QM2, active: [Down]}
