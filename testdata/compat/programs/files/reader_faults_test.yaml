rule_files: [reader_faults.yaml]
tests:
  - name: a failing reader does not relieve a slow one
    items:
      QM2/Q: {IPPROCS: 1, CURDEPTH: 0 30 29 28 27 26, MSGAGE: 0 0 1 2 3 4, LGETAGE: 0, BOQDEPTH: 0, CLWLPRTY: 5}
      QM3/Q: {IPPROCS: 1, CURDEPTH: 0, MSGAGE: 0, LGETAGE: 0 0 1 2 3 4, BOQDEPTH: 0 30x5, CLWLPRTY: 5}
    expect:
      - {at: 4s, item: QM2/Q, state: behind, actions: [], fails: false}
      - {at: 4s, item: QM3/Q, state: keeps_up, fails: true}
  - name: a shared backout queue only warns
    items:
      QM2/Q: {IPPROCS: 1, CURDEPTH: 0 30 29 28 27 26, MSGAGE: 0 0 1 2 3 4, LGETAGE: 0, BOQDEPTH: 0, CLWLPRTY: 5}
      QM3/Q: {IPPROCS: 1, CURDEPTH: 0, MSGAGE: 0, LGETAGE: 0 0 1 2 3 4, BOQDEPTH: 0 30x5, BOQUSERS: 2, CLWLPRTY: 5}
    expect:
      - {at: 4s, item: QM2/Q, actions: [priority 0, redistribute 27]}
      - {at: 4s, item: QM3/Q, state: keeps_up, fails: true}
  - name: it takes over from a dead reader
    items:
      QM2/Q: {IPPROCS: 1 1 1 0 0, CURDEPTH: 0, MSGAGE: 0, LGETAGE: 0 0 0 1 2, BOQDEPTH: 0, CLWLPRTY: 5}
      QM3/Q: {IPPROCS: 1, CURDEPTH: 0, MSGAGE: 0, LGETAGE: 0, BOQDEPTH: 0 10 20 30 40, CLWLPRTY: 5}
    expect:
      - {at: 4s, item: QM2/Q, actions: [priority 0]}
  - name: a client's host dies after short jobs
    items:
      QM2/Q: {IPPROCS: 8, CURDEPTH: 0, UNCOM: 0 0 8x8, HOLDERS: 0 0 8x8, MSGAGE: 0 0 0 1 2 3 4 5 6 7, LGETAGE: 0 0 0 1 2 3 4 5 6 7}
    expect:
      - {at: 8s, item: QM2/Q, held: none}
      - {at: 9s, item: QM2/Q, held: pages}
