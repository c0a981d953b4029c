tests:
  - name: old dead letters raise nothing, and a new one warns for 15 minutes
    items:
      QM1: {DEADQDEPTH: 5x6 6x100}
    expect:
      - {at: 50s, item: QM1, alerts: []}
      - {at: 1m, item: QM1, alerts: [{severity: warning}]}
      - {at: 16m, item: QM1, alerts: [{severity: warning}]}
      - {at: 16m10s, item: QM1, alerts: []}
