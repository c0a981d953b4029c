rule_files: [pulse.yaml]
pulse: true
tests:
  - name: a steady reader dies, and returns
    items:
      QM2/PAY: &dies {IPPROCS: 1x4 0 1, CURDEPTH: 0x4 7 0, CLWLPRTY: 5}
      QM3/PAY: &works {IPPROCS: 1, CURDEPTH: 0, CLWLPRTY: 5}
    expect:
      - {at: 40s, item: QM2/PAY, actions: []}
      - {at: 41s, item: QM2/PAY, actions: [priority 0, redistribute 7], alerts: []}
      - {at: 42s, item: QM2/PAY, active: [PAY.idle], actions: []}
      - {at: 50s, item: QM2/PAY, actions: [priority 5]}
  - name: the same by samples
    pulse: false
    items: {QM2/PAY: *dies, QM3/PAY: *works}
    expect:
      - {at: 50s, item: QM2/PAY, active: [], actions: []}
  - name: a reader that was not steady
    items:
      QM2/PAY: {IPPROCS: 1 1 0 0, CURDEPTH: 0 0 7 7, CLWLPRTY: 5}
      QM3/PAY: *works
    expect:
      - {at: 21s, item: QM2/PAY, actions: []}
      - {at: 30s, item: QM2/PAY, actions: [priority 0]}
  - name: half full is behind
    items:
      QM2/PAY: &fills {IPPROCS: 1, CURDEPTH: 0 2500, MSGAGE: 0 2, LGETAGE: 0, CLWLPRTY: 5}
      QM3/PAY: *works
    expect:
      - {at: 10s, item: QM2/PAY, state: behind, active: [PAY.idle]}
  - name: not beside an instance that fills too
    items:
      QM2/PAY: *fills
      QM3/PAY: {IPPROCS: 1, CURDEPTH: 0 1000, MSGAGE: 0 1, LGETAGE: 0, CLWLPRTY: 5}
    expect:
      - {at: 10s, item: QM2/PAY, state: behind, active: []}
  - name: the same by samples
    pulse: false
    items: {QM2/PAY: *fills, QM3/PAY: *works}
    expect:
      - {at: 10s, item: QM2/PAY, state: keeps_up, active: []}
