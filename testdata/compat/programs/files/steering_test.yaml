rule_files: [steering.yaml]
tests:
  - name: a change is measured over its period
    items:
      QM2/STOCK: {CURDEPTH: 10 10 10 16 22}
    expect:
      - {at: 3m, item: QM2/STOCK, active: []}
      - {at: 4m, item: QM2/STOCK, active: [Grows]}
