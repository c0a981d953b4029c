# yaml-language-server: $schema=../packaging/schema/tests.schema.json
# Tests of health.yaml on a virtual clock: situationd test examples/health_test.yaml
rule_files: [health.yaml]
sample: 1m
tests:
  - name: a reader is connected but does not read
    items:
      QM2/ORDERS: {CLUSTER: C1, IPPROCS: 1 1 1 1 0 1, CURDEPTH: 0 5 5 5 5 0, LGETAGE: 5 100 160 220 280 0}
      QM3/ORDERS: {CLUSTER: C1, IPPROCS: 1}
    expect:
      - {at: 2m, item: QM2/ORDERS, active: []}
      - {at: 3m, item: QM2/ORDERS, active: [ReaderHangs], actions: [put DISABLED]}
      - {at: 4m, item: QM2/ORDERS, active: [ReaderHangs], actions: [redistribute 5]}
      - {at: 5m, item: QM2/ORDERS, active: [], actions: [put ENABLED]}

  - name: a sender has not committed yet
    items:
      QM2/ORDERS: {IPPROCS: 1, CURDEPTH: 1, UNCOM: 1, LGETAGE: 200 260 320}
    expect:
      - {at: 2m, item: QM2/ORDERS, active: []}

  - name: the queue manager restarts, and a healthy reader finds an empty queue
    items:
      QM2/ORDERS: {CLUSTER: C1, IPPROCS: 1, CURDEPTH: 5 5 _ 0, MSGAGE: 200 260 _ 0, LGETAGE: "200 260 _ ?"}
      QM3/ORDERS: {CLUSTER: C1, IPPROCS: 1}
    expect:
      - {at: 1m, item: QM2/ORDERS, actions: [put DISABLED]}
      - {at: 3m, item: QM2/ORDERS, active: [], actions: [put ENABLED]}

  - name: messages arrive faster than they are read
    items:
      QM2/ORDERS: {IPPROCS: 1, CURDEPTH: 900 1100 1300 1500 1200, LGETAGE: 0}
    expect:
      - {at: 2m, item: QM2/ORDERS, active: []}
      - {at: 3m, item: QM2/ORDERS, active: [ReaderTooSlow], actions: []}
      - {at: 4m, item: QM2/ORDERS, active: []}

  - name: a test program reads payments
    items:
      QM2/PAY.IN: {IPPROCS: 1, APPLTAG: payd payd-test payd}
    expect:
      - {at: 0,  item: QM2/PAY.IN, active: []}
      - {at: 1m, item: QM2/PAY.IN, active: [WrongReader]}
      - {at: 2m, item: QM2/PAY.IN, active: []}

  - name: the payment program dies and is started again
    items:
      QM2/PROCESS(payd): {COUNT: 1 0 0 1}
    expect:
      - {at: 1m, item: QM2/PROCESS(payd), active: []}
      - {at: 2m, item: QM2/PROCESS(payd), active: [PaymentProgramDead]}
      - {at: 3m, item: QM2/PROCESS(payd), active: []}

  - name: the health check fails while the host is busy
    items:
      QM2/SHOP.IN: {CLUSTER: C1, PROBE(shop): 1 0 0 0 0 1, IPPROCS: 1}
      QM3/SHOP.IN: {CLUSTER: C1, PROBE(shop): 1, IPPROCS: 1}
      QM2/HOST(node2): {CPU: 20 95 95 95 40 40, MEMORY: 50}
    expect:
      - {at: 2m, item: QM2/SHOP.IN, active: []}
      - {at: 3m, item: QM2/SHOP.IN, active: [ShopUnhealthy, ShopTroubleOnBusyHost], actions: [put DISABLED]}
      - {at: 3m, item: QM2/HOST(node2), active: [HostSaturated]}
      - {at: 4m, item: QM2/SHOP.IN, active: [ShopUnhealthy]}
      - {at: 5m, item: QM2/SHOP.IN, active: [], actions: [put ENABLED]}
