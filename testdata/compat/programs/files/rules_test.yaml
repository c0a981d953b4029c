# Every key that a rule-test file could have in release 864bed4c, except those in the tests beside it.
rule_files: [rules.yaml]
sample: 1m
startup_grace: 30s
tests:
  - name: a missing queue is reported
    sample: 5m
    items:
      QM2/STOCK.IN: {IPPROCS: 1 1, CURDEPTH: 0x2}
      QM2/STOCK.OUT: {IPPROCS: _ _}
      QM2: {STATUS: RUNNING _}
      QM2/CHANNEL(TO.QM1): {STATUS: RUNNING RUNNING}
    expect:
      - {at: 5m, item: QM2/STOCK.OUT, actions: [], skipped: [], stale: true, note: it does not exist}
      - {at: 5m, item: QM2/STOCK.IN, active: [], alerts: []}
  - name: a program dies
    items:
      QM2/PROCESS(payd): {COUNT: 1 0}
    expect:
      - {at: 0, item: QM2/PROCESS(payd), active: []}
