sample: 1m
tests:
  - name: it grows with pauses, and then stays level
    items:
      QM1/ORDERS: {CURDEPTH: 200x6 300 300 400 400 500 500 600 600 700 700 800x12}
    expect:
      - {at: 15m, item: QM1/ORDERS, alerts: []}
      - {at: 16m, item: QM1/ORDERS, alerts: [{severity: warning}]}
      - {at: 25m, item: QM1/ORDERS, alerts: [{severity: warning}]}
      - {at: 26m, item: QM1/ORDERS, alerts: []}
  - name: one batch that stays
    items:
      QM1/ORDERS: {CURDEPTH: 0x6 900x20}
    expect:
      - {at: 16m, item: QM1/ORDERS, alerts: []}
