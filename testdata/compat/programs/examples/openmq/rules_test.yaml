# yaml-language-server: $schema=../../packaging/schema/tests.schema.json
# Tests of rules.yaml on a virtual clock, without a broker: situationd test examples/openmq/rules_test.yaml
rule_files: [rules.yaml]
sample: 10s
tests:
  - name: a hanging reader is closed only when there is another one
    items:
      BROKER1/PROBE(openmq/orders): {STATE: RUNNING, IPPROCS: 1 1 2 1, HELD_FOR: 60 70 80 0, HELD_BY: "4711"}
    expect:
      - {at: 0,   item: BROKER1/PROBE(openmq/orders), active: []}
      - {at: 10s, item: BROKER1/PROBE(openmq/orders), active: [ReaderHangs], actions: []}
      - {at: 20s, item: BROKER1/PROBE(openmq/orders), active: [ReaderHangs, FreeHeldMessages], actions: [exec ./openmq.sh close 4711]}
      - {at: 30s, item: BROKER1/PROBE(openmq/orders), active: []}

  - name: messages wait without a reader
    items:
      BROKER1/PROBE(openmq/orders): {STATE: RUNNING, CURDEPTH: 5, IPPROCS: 0 0 0 1}
    expect:
      - {at: 10s, item: BROKER1/PROBE(openmq/orders), active: []}
      - {at: 20s, item: BROKER1/PROBE(openmq/orders), active: [NoReader]}
      - {at: 30s, item: BROKER1/PROBE(openmq/orders), active: []}

  - name: a queue stays paused
    items:
      BROKER1/PROBE(openmq/orders): {STATE: PRODUCERS_PAUSED PRODUCERS_PAUSED PAUSED RUNNING}
    expect:
      - {at: 20s, item: BROKER1/PROBE(openmq/orders), active: [QueuePaused]}
      - {at: 30s, item: BROKER1/PROBE(openmq/orders), active: []}

  - name: copies remain after their reader has gone
    items:
      BROKER1/PROBE(openmq/orders): {STATE: RUNNING, REMOTE: 30, LOCAL_READERS: 1 0 0 0}
    expect:
      - {at: 20s, item: BROKER1/PROBE(openmq/orders), active: []}
      - {at: 30s, item: BROKER1/PROBE(openmq/orders), active: [StaleCopies]}

  - name: the broker does not answer
    items:
      BROKER1/QMGR(BROKER1): {PROBE(openmq): 1 0 0 0 1}
    expect:
      - {at: 20s, item: BROKER1/QMGR(BROKER1), active: []}
      - {at: 30s, item: BROKER1/QMGR(BROKER1), active: [BrokerDown]}
      - {at: 40s, item: BROKER1/QMGR(BROKER1), active: []}
