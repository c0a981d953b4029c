# yaml-language-server: $schema=../packaging/schema/rules.schema.json
# Alerts for any queue manager. They change nothing, and name no object: add this file to `rules` as it is.
# OldMessage needs ALTER QMGR MONQ(LOW). The manual's rules.md explains each rule.
version: 3
macros:
  # Dead-letter and backout queues need no reader. Add your own names to this list of whole name parts.
  set_aside: QUEUE matches "(?i)(^|[._])(DLQ|DEAD|DEADQ|DEADLETTER|BACKOUT|BKOUT|BOQ|BO)([._]|$)"
situations:
  - name: QueueFull
    watch: {queue: "*", type: local}
    formula: CURDEPTH > 0 and percent(CURDEPTH, MAXDEPTH) > 80
    recovery: percent(CURDEPTH, MAXDEPTH) < 50
    alert: {severity: critical, summary: "${QUEUE} on ${QMGR} has ${CURDEPTH} of ${MAXDEPTH} messages",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#queuefull"}

  - name: OldMessage
    watch: {queue: "*", type: local}
    formula: |
      known(MSGAGE) and MSGAGE > 600
      and not $set_aside
    alert: {summary: "A message has waited ${MSGAGE} s on ${QUEUE} of ${QMGR}",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#oldmessage"}

  - name: DeadLettersArrive
    watch: {qmgr: "*"}
    formula: CHANGE(DEADQDEPTH) > 0
    clear_for: 15m
    alert: {summary: "Dead letters arrive on ${QMGR}; ${DEADQ} has ${DEADQDEPTH}",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#deadlettersarrive"}

  - name: NoGet
    watch: {queue: "*", type: local}
    formula: |
      CURDEPTH > 0 and (IPPROCS == 0 or (LGETAGE ?? 0) > 60)
      and not $set_aside
    for: 10m
    alert: {summary: "${CURDEPTH} messages on ${QUEUE} of ${QMGR} are not being read",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#noget"}

  - name: ChannelNotRunning
    watch: {channel: "*"}
    formula: CHLTYPE in ["SDR", "SVR", "CLUSSDR"] and STATUS not in ["RUNNING", "INACTIVE"]
    for: 2m
    alert: {summary: "${CHANNEL} of ${QMGR} is ${STATUS}",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#channelnotrunning"}

  - name: TransmissionBacklog
    watch: {queue: "*", type: transmission}
    formula: CURDEPTH > 100
    for: 5m
    alert: {summary: "${CURDEPTH} messages wait on ${QUEUE} of ${QMGR}",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#transmissionbacklog"}

  - name: ListenerDown
    watch: {listener: "*"}
    formula: CONTROL != "MANUAL" and STATUS != "RUNNING"
    for: 1m
    alert: {severity: critical, summary: "Listener ${LISTENER} of ${QMGR} is ${STATUS}",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#listenerdown"}

  - name: QueueManagerNotRunning
    watch: {qmgr: "*"}
    formula: STATUS in ["DOWN", "ENDED"] or not (known(STATUS) or known(QMID))
    for: 2m
    alert: {severity: critical, summary: "The status of ${QMGR} is ${STATUS}",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#queuemanagernotrunning"}

  - name: LogOrDiskFull
    watch: {qmgr: "*"}
    formula: (LOGINUSE ?? 0) > 80 or max(LOGFSUSE ?? 0, DATFSUSE ?? 0, QMFSUSE ?? 0) > 90
    for: 1m
    alert: {severity: critical, summary: "${QMGR} uses ${LOGINUSE} % of its log, ${LOGFSUSE} % of the log disk, ${DATFSUSE} % of the data disk, ${QMFSUSE} % of all its disk space",
      runbook: "https://github.com/situationd/situationd/blob/main/docs/alerts.md#logordiskfull"}
