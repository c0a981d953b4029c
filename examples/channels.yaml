# yaml-language-server: $schema=../packaging/schema/rules.schema.json
# Channels, transmission queues and the queue manager itself.
#
#   situationd check examples/channels.yaml
#   situationd test examples/channels_test.yaml
#
# Put your cluster for C1 and your own CLUSRCVR for TO.QM2.
# On IBM MQ, DeadLetters needs this in the configuration file: mqsc: {allow: [SUSPEND, RESUME]}
version: 3
defaults:
  sample: 30s
  for: 1 sample
situations:
  # A partial repository that reaches no full repository uses its old records, and
  # cannot find any other queue. A manually defined CLUSSDR
  # counts as a channel to a full repository, even before its first answer.
  - name: RepositoryChannelDown
    description: The channel to a full repository does not run
    watch: {channel: "*", cluster: C1}
    formula: (QMTYPE == "REPOS" or DEFTYPE == "CLUSSDR") and STATUS in ["RETRYING", "STOPPED"]
    for: 2 samples
    alert:
      severity: critical
      summary: "${CHANNEL} of ${QMGR} to the full repository ${RQMNAME} is ${STATUS}"

  - name: ChannelDown
    watch: {channel: "*"}
    formula: known(STATUS) and STATUS in ["RETRYING", "STOPPED", "PAUSED"]
    for: 2 samples
    alert:
      severity: warning
      summary: "${CHANNEL} of ${QMGR} to ${CONNAME} is ${STATUS}, ${XQMSGSA} messages wait for it"

  - name: ChannelInDoubt
    description: A batch was sent and not confirmed, and the channel is not there to ask; see RESOLVE CHANNEL
    watch: {channel: "*"}
    formula: INDOUBT == "YES" and STATUS in ["RETRYING", "STOPPED"]
    for: 5m
    alert: {severity: major, summary: "${CURMSGS} messages of ${CHANNEL} on ${QMGR} are in doubt"}

  # For all transmission queues, write: watch: {queue: "*", type: transmission}
  - name: MessagesWaiting
    description: Messages for other queue managers stay on a transmission queue
    watch: {queue: [SYSTEM.CLUSTER.TRANSMIT.QUEUE, TO.PARTNER]}
    formula: CURDEPTH > 100
    recovery: CURDEPTH < 10
    for: 2 samples
    alert: {severity: warning, summary: "${CURDEPTH} messages wait on ${QUEUE} of ${QMGR}"}

  # PAUSED: a message cannot be put here, and the channel waits before it tries
  # again (MRRTY, MRTMR). Others should get more of what comes next. A receiver has an
  # instance for each sender, and a STATUS only while they agree: all must be paused.
  - name: LessToUs
    watch: {channel: TO.QM2, cluster: C1}
    formula: known(STATUS) and STATUS == "PAUSED"
    actions:
      - weight: 1
    on_clear: revert

  # Messages that cannot be delivered go to the dead-letter queue. This rule makes the
  # cluster send elsewhere while you find the cause. The action is blocked unless every cluster
  # queue of this queue manager has another instance.
  - name: DeadLetters
    watch: {qmgr: "*"}
    formula: DEADQDEPTH > 100
    recovery: DEADQDEPTH < 10
    actions:
      - suspend: C1
    on_clear: revert
    alert: {severity: critical, summary: "${DEADQDEPTH} messages on the dead-letter queue of ${QMGR}; it is suspended from C1"}

  - name: QueueManagerUnwell
    watch: {qmgr: "*"}
    formula: CHINIT != "RUNNING" or REPOSITORY == "STALE"
    for: 2 samples
    alert: {severity: critical, summary: "${QMGR}: channel initiator ${CHINIT}, full repository ${REPOSITORY}"}
