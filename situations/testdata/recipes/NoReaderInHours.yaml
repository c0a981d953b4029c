sample: 5m
tests:
  - name: no reader from Monday to the Saturday after Christmas
    start: 2030-12-23T00:00:00
    items:
      QM1/BILLING.IN: {IPPROCS: 0x1600}
    expect:
      - {at: 8h, item: QM1/BILLING.IN, alerts: [], note: "Monday 08:00"}
      - {at: 8h5m, item: QM1/BILLING.IN, alerts: [{severity: critical}], note: "08:05"}
      - {at: 17h55m, item: QM1/BILLING.IN, alerts: [{severity: critical}], note: "17:55"}
      - {at: 18h, item: QM1/BILLING.IN, alerts: [], note: "18:00"}
      - {at: 36h, item: QM1/BILLING.IN, alerts: [], note: "noon on 24 December"}
      - {at: 84h, item: QM1/BILLING.IN, alerts: [], note: "noon on 26 December"}
      - {at: 96h10m, item: QM1/BILLING.IN, alerts: [], note: "just after the holidays"}
      - {at: 104h5m, item: QM1/BILLING.IN, alerts: [{severity: critical}], note: "Friday 08:05"}
      - {at: 132h, item: QM1/BILLING.IN, alerts: [], note: "noon on Saturday"}
  - name: New Year's Day is a Wednesday
    start: 2031-01-01T00:00:00
    items:
      QM1/BILLING.IN: {IPPROCS: 0x400}
    expect:
      - {at: 12h, item: QM1/BILLING.IN, alerts: [], note: "noon"}
      - {at: 24h10m, item: QM1/BILLING.IN, alerts: [], note: "just after midnight"}
      - {at: 32h5m, item: QM1/BILLING.IN, alerts: [{severity: critical}], note: "Thursday 08:05"}
