# yaml-language-server: $schema=../packaging/schema/rules.schema.json
# Three rules for a cluster queue whose reader fails, each on its own queue. Each rule sends new messages
# to the other instances, moves the waiting ones, alerts, and restores the queue when a reader returns.
# A fourth rule pages when the two formulas cannot help.
# The formulas do not act on a reader that hangs. To get the warning LongWait for it, turn MONQ on:
# ALTER QLOCAL(EXAMPLE.PUT) MONQ(MEDIUM)
# Put in your own queue and cluster, and delete the rules that you do not need.
# `situationd demo` plays this file. The tests are in rules_test.yaml.
version: 3
situations:
  # A formula that toggles PUT. It would refuse the messages of bound senders, so it waits until all instances have
  # DEFBIND(NOTFIXED). Stop the senders while you set that:
  # ALTER QLOCAL(EXAMPLE.PUT) DEFBIND(NOTFIXED)
  - name: TogglePut
    watch: {queue: EXAMPLE.PUT, cluster: C1}
    formula: IPPROCS == 0 and CURDEPTH > 0   # no reader, and messages wait
    recovery: IPPROCS > 0                    # the outage ends only when a reader returns
    sample: 1s
    actions: [{put: DISABLED}, {redistribute: true}]   # once for each outage
    on_clear: revert
    alert: {summary: "${QUEUE} on ${QMGR} has no reader"}

  # A formula that toggles CLWLRANK, so no put fails. All instances need the same rank above 0:
  # ALTER QLOCAL(EXAMPLE.RANK) CLWLRANK(5) DEFBIND(NOTFIXED)
  - name: ToggleRank
    watch: {queue: EXAMPLE.RANK, cluster: C1}
    formula: IPPROCS == 0 and CURDEPTH > 0
    recovery: IPPROCS > 0
    sample: 1s
    actions: [{rank: 0, useq: any}, {redistribute: true}]   # with useq, this also covers senders on this queue manager
    on_clear: revert
    alert: {summary: "${QUEUE} on ${QMGR} has no reader"}

  # The formulas only warn. This rule pages if messages stay without a reader, as when no instance has one. It misses a reader that hangs.
  - name: NoReader
    watch: {queue: [EXAMPLE.PUT, EXAMPLE.RANK], cluster: C1}
    formula: IPPROCS == 0 and CURDEPTH > 0
    sample: 1s
    for: 1m
    alert: {severity: critical, summary: "Messages wait on ${QUEUE} of ${QMGR}, which has no reader"}

  # The built-in rule also finds readers that hang or are slow. For that it needs ALTER QLOCAL(DCQ1) MONQ(MEDIUM).
  # `situationd protect DCQ1 --move --max-wait 6s` writes this rule, and sets both attributes and DEFBIND(NOTFIXED).
  # Leave out backlog if readers use selectors or get by id.
  - availability:
      queue: DCQ1
      cluster: C1
      by: priority        # needs CLWLPRTY above 0 on all instances: ALTER QLOCAL(DCQ1) CLWLPRTY(5)
      max_wait: 6s        # short, for the demo; the default is 1m
      redistribute: {backlog: true, early: true}   # move messages from dead, hanging and slow readers
