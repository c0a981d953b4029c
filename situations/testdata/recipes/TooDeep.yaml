tests:
  - name: each queue opens just above its own limit
    items:
      QM1/ORDERS: {CURDEPTH: 100x2 101x2}
      QM1/BATCH.IN: {CURDEPTH: 4000x2 4001x2}
      QM1/PAY.OUT: {CURDEPTH: 10x2 11x2}
      QM1/REPAY.IN: {CURDEPTH: 1000x2 1001x2}
    expect:
      - {at: 10s, item: QM1/ORDERS, active: []}
      - {at: 30s, item: QM1/ORDERS, active: [TooDeep]}
      - {at: 10s, item: QM1/BATCH.IN, active: []}
      - {at: 30s, item: QM1/BATCH.IN, active: [TooDeep]}
      - {at: 10s, item: QM1/PAY.OUT, active: []}
      - {at: 30s, item: QM1/PAY.OUT, active: [TooDeep]}
      - {at: 10s, item: QM1/REPAY.IN, active: []}
      - {at: 30s, item: QM1/REPAY.IN, active: [TooDeep]}
