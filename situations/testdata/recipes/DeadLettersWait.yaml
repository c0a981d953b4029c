tests:
  - name: each dead-letter queue warns until it is empty
    items:
      QM1/SYSTEM.DEAD.LETTER.QUEUE: {CURDEPTH: 3 3 0}
      QM1/DEV.DEAD.LETTER.QUEUE: {CURDEPTH: 3 3 0}
      QM1/QM1.DLQ: {CURDEPTH: 3 3 0}
    expect:
      - {at: 10s, item: QM1/SYSTEM.DEAD.LETTER.QUEUE, alerts: [{severity: warning}]}
      - {at: 20s, item: QM1/SYSTEM.DEAD.LETTER.QUEUE, alerts: []}
      - {at: 10s, item: QM1/DEV.DEAD.LETTER.QUEUE, alerts: [{severity: warning}]}
      - {at: 20s, item: QM1/DEV.DEAD.LETTER.QUEUE, alerts: []}
      - {at: 10s, item: QM1/QM1.DLQ, alerts: [{severity: warning}]}
      - {at: 20s, item: QM1/QM1.DLQ, alerts: []}
