tests:
  - name: one reader is stuck among busy ones
    items:
      QM1/ORDERS: {IPPROCS: 4, UNCOM: 4x9 3x2, UOWAGE: 300 310 320 330 340 350 360 370 380 1x2}
    expect:
      - {at: 60s, item: QM1/ORDERS, active: []}
      - {at: 80s, item: QM1/ORDERS, active: [LongTransaction]}
      - {at: 100s, item: QM1/ORDERS, active: []}
  - name: all readers are busy
    items:
      QM1/ORDERS: {IPPROCS: 4, UNCOM: 4x60, UOWAGE: 2}
    expect:
      - {at: 9m, item: QM1/ORDERS, active: []}
