# yaml-language-server: $schema=../packaging/schema/tests.schema.json
# Tests of article.yaml on a virtual clock: situationd test examples/article_test.yaml
# In a row of values 1x6 is six times 1, and _ is no answer from the queue manager.
rule_files: [article.yaml]
sample: 5m
tests:
  - name: the consumer on QM2 stops and comes back
    items:
      QM2/DCQ1: {IPPROCS: 1 1 0 0 0 2, CURDEPTH: 0 0 100 0 0 0}
      QM3/DCQ1: {IPPROCS: 1x6, CURDEPTH: 0x6}
    expect:
      - {at: 5m,  item: QM2/DCQ1, active: [MQQueueEnable],  actions: []}
      - {at: 10m, item: QM2/DCQ1, active: [MQQueueDisable], actions: [put DISABLED, redistribute 100]}
      - {at: 15m, item: QM2/DCQ1, active: [MQQueueDisable], actions: []}
      - {at: 25m, item: QM2/DCQ1, active: [MQQueueEnable],  actions: [put ENABLED]}
      - {at: 25m, item: QM3/DCQ1, actions: []}

  - name: a missed sample decides nothing
    items:
      QM2/DCQ1: {IPPROCS: 1 _ _ 1, CURDEPTH: 0 _ _ 0}
      QM3/DCQ1: {IPPROCS: 1x4, CURDEPTH: 0x4}
    expect:
      - {at: 10m, item: QM2/DCQ1, active: [MQQueueEnable], actions: []}
