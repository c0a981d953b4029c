# yaml-language-server: $schema=../../packaging/schema/rules.schema.json
# Rules for one OpenMQ broker; README.md explains them. The tests are in rules_test.yaml.
version: 3
defaults: {sample: 10s, for: 1 sample}
lists:
  system: ["mq.sys.*"]
probes:
  - name: openmq
    command: [./openmq.sh, sample, "10"]
    items: stream
    attributes: [CURDEPTH, REMOTE, IPPROCS, LOCAL_READERS, HELD_FOR, "HELD_BY:text", "STATE:text"]
    every: 10s     # starts the program again after a failure
    timeout: 1m    # a frozen broker never answers

situations:
  - name: BrokerDown
    watch: {qmgr: "*"}
    formula: not PROBE("openmq")
    for: 3 samples
    alert: {severity: critical, summary: "${QMGR} does not answer; its messages wait until it is back"}

  - name: ReaderHangs
    watch: {probe: openmq, item: ["*", "!$system"]}
    formula: HELD_FOR > 60
    alert: {severity: major, summary: "Connection ${HELD_BY} holds messages of ${ITEM} and acknowledges none"}

  - name: FreeHeldMessages
    description: Closes the connection of a hanging reader if another reader can take its messages.
    watch: {probe: openmq, item: ["*", "!$system"]}
    formula: HELD_FOR > 60 and IPPROCS > 1
    act_again: {after: 1m}    # several readers may hang
    actions:
      - exec: [./openmq.sh, close, "${HELD_BY}"]

  - name: NoReader
    description: No reader in the whole cluster; with isLocalOnly, none at this broker.
    watch: {probe: openmq, item: ["*", "!$system"]}
    formula: CURDEPTH > 0 and IPPROCS == 0
    for: 3 samples
    alert: {severity: major, summary: "${CURDEPTH} messages wait on ${ITEM}, and nobody reads them"}

  - name: QueuePaused
    watch: {probe: openmq, item: ["*", "!$system"]}
    formula: STATE != "RUNNING"
    for: 3 samples
    alert: {severity: warning, summary: "${ITEM} is ${STATE}; imqcmd resume dst ends the pause"}

  - name: StaleCopies
    description: Copies of other brokers' messages remain after their reader has gone, and count for maxNumMsgs.
    watch: {probe: openmq, item: ["*", "!$system"]}
    formula: REMOTE > 0 and LOCAL_READERS == 0
    for: 3 samples
    alert: {severity: minor, summary: "${ITEM} has ${REMOTE} stale copies; restarting ${QMGR} removes them"}
