rule_files: [formulas.yaml]
tests:
  - name: each formula is true for one queue and false for the other
    items:
      QM2/PAY.IN: {CURDEPTH: 0 51, IPPROCS: 0 0, MSGAGE: "0 ?"}
      QM2/ORDERS: {CURDEPTH: 0 61, IPPROCS: 1 1, MSGAGE: 0 0}
    expect:
      - {at: 0, item: QM2/PAY.IN, active: []}
      - {at: 1m, item: QM2/PAY.IN, active: [Table, Choice, Range, Loop, NoAge, Log2, Merge]}
      - {at: 1m, item: QM2/ORDERS, active: []}
