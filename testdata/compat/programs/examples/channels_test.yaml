# yaml-language-server: $schema=../packaging/schema/tests.schema.json
# Tests of channels.yaml on a virtual clock: situationd test examples/channels_test.yaml
# An item is a queue, a channel in CHANNEL( ), or the queue manager by its bare name.
rule_files: [channels.yaml]
sample: 30s
tests:
  - name: the channel to the full repository goes away and comes back
    items:
      QM2/CHANNEL(TO.QM1): {QMTYPE: REPOS, STATUS: RUNNING RETRYING RETRYING STOPPED RUNNING, RQMNAME: QM1}
    expect:
      - {at: 30s,  item: QM2/CHANNEL(TO.QM1), active: [], alerts: []}
      - {at: 1m,   item: QM2/CHANNEL(TO.QM1), active: [RepositoryChannelDown, ChannelDown]}
      - {at: 1m,   item: QM2/CHANNEL(TO.QM1), alerts: [{alertname: RepositoryChannelDown, severity: critical, channel: TO.QM1, qmgr: QM2, cluster: C1}, {alertname: ChannelDown}]}
      - {at: 90s,  item: QM2/CHANNEL(TO.QM1), active: [RepositoryChannelDown, ChannelDown]}
      - {at: 2m,   item: QM2/CHANNEL(TO.QM1), active: [], alerts: []}

  - name: an inactive channel is no trouble, and one that is gone ends
    items:
      QM2/CHANNEL(TO.QM1): {STATUS: "INACTIVE RETRYING RETRYING - -"}
      QM2/CHANNEL(TO.QM3): {STATUS: INACTIVE}
    expect:
      - {at: 1m,   item: QM2/CHANNEL(TO.QM1), active: [ChannelDown]}
      - {at: 90s,  item: QM2/CHANNEL(TO.QM1), active: [ChannelDown]}
      - {at: 2m,   item: QM2/CHANNEL(TO.QM1), active: [], alerts: []}
      - {at: 2m,   item: QM2/CHANNEL(TO.QM3), active: []}

  - name: messages wait on the shared transmission queue
    items:
      QM2/SYSTEM.CLUSTER.TRANSMIT.QUEUE: {CURDEPTH: 0 200 200 50 5, USAGE: XMITQ}
    expect:
      - {at: 1m,   item: QM2/SYSTEM.CLUSTER.TRANSMIT.QUEUE, active: [MessagesWaiting]}
      - {at: 90s,  item: QM2/SYSTEM.CLUSTER.TRANSMIT.QUEUE, active: [MessagesWaiting]}
      - {at: 2m,   item: QM2/SYSTEM.CLUSTER.TRANSMIT.QUEUE, active: []}

  - name: while messages cannot be put here the channel weighs less
    items:
      QM2/CHANNEL(TO.QM2): {CHLTYPE: CLUSRCVR, STATUS: RUNNING PAUSED PAUSED RUNNING, CLWLWGHT: 50}
      QM2/DCQ1: {CLUSTER: C1}
      QM3/DCQ1: {CLUSTER: C1}
    expect:
      - {at: 30s,  item: QM2/CHANNEL(TO.QM2), active: [LessToUs], actions: [weight 1], skipped: []}
      - {at: 1m,   item: QM2/CHANNEL(TO.QM2), actions: []}
      - {at: 90s,  item: QM2/CHANNEL(TO.QM2), actions: [weight 50]}

  - name: dead letters suspend the queue manager, and their end resumes it
    items:
      QM2: {DEADQDEPTH: 0 500 500 0 0, CLUSTER: C1}
      QM2/DCQ1: {CLUSTER: C1}
      QM3/DCQ1: {CLUSTER: C1}
    expect:
      - {at: 30s,  item: QM2, active: [DeadLetters], actions: [suspend C1], alerts: [{alertname: DeadLetters, qmgr: QM2}]}
      - {at: 1m,   item: QM2, actions: []}
      - {at: 90s,  item: QM2, active: [], actions: [resume], alerts: []}

  - name: nobody else has the queue, so nothing is suspended
    items:
      QM2: {DEADQDEPTH: 0 500, CLUSTER: C1}
      QM2/DCQ1: {CLUSTER: C1}
    expect:
      - {at: 30s,  item: QM2, active: [DeadLetters], actions: [], skipped: [suspend C1 (no other instance of DCQ1 could be chosen; suspend takes all queues of QM2 away)]}

  - name: what is not known decides nothing
    items:
      QM2/CHANNEL(TO.QM1): {QMTYPE: "?", DEFTYPE: CLUSSDRA, STATUS: RETRYING RETRYING RETRYING}
      QM2: {DEADQDEPTH: "?"}
    expect:
      - {at: 1m,   item: QM2/CHANNEL(TO.QM1), active: [ChannelDown]}
      - {at: 1m,   item: QM2, active: [], stale: false}
