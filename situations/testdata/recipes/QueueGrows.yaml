tests:
  - name: it grows with pauses, and then stays level
    sample: 1m
    items:
      QM1/ORDERS: {CURDEPTH: 200 300 300 400 400 500 500 600 600 700 800x11}
    expect:
      - {at: 5m, item: QM1/ORDERS, alerts: []}
      - {at: 10m, item: QM1/ORDERS, alerts: [{severity: warning}]}
      - {at: 15m, item: QM1/ORDERS, alerts: [{severity: warning}]}
      - {at: 20m, item: QM1/ORDERS, alerts: []}
  - name: one batch, and a queue that is nearly empty
    items:
      QM1/ORDERS: {CURDEPTH: 0 900 500 0 1 2 3}
    expect:
      - {at: 10m, item: QM1/ORDERS, alerts: []}
      - {at: 30m, item: QM1/ORDERS, alerts: []}
