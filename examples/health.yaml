# yaml-language-server: $schema=../packaging/schema/rules.schema.json
# Rules that look further than "no reader": a reader that hangs or is too slow, a wrong one, a dead program, a failing
# health check, a saturated host. The tests are in health_test.yaml. LGETAGE needs ALTER QMGR MONQ(LOW).
version: 3
defaults: {sample: 1m, for: 1 sample}
lists:
  payments: [PAY.IN, PAY.RETRY]
macros:
  # The depth includes uncommitted puts, which no reader can get. UNCOM also counts uncommitted gets, so a reader that
  # hangs with two messages in hand is found once three more wait.
  waiting: CURDEPTH > UNCOM
probes:
  - {name: shop, http: "http://127.0.0.1:8080/health", every: 10s, timeout: 3s}

situations:
  # Only for readers that take every message. With selectors, one message that no reader wants would keep the
  # queue disabled. The availability rule tells these cases apart, so prefer it.
  - name: ReaderHangs
    description: The queue is open for input, messages wait, and for two minutes no application has got one.
    watch: {queue: "ORDERS*"}
    formula: $waiting and IPPROCS > 0 and LGETAGE > 120
    # Without this line the instance would be enabled again as soon as the hanging reader is gone.
    recovery: IPPROCS > 0 and not ($waiting and LGETAGE > 120)
    for: 2 samples
    # With DEFBIND(NOTFIXED), the messages move once a person has ended the reader. On the embedded engine, the rule can end it: put
    # {stop_connection: {idle: 60s}} before redistribute, and allow that with connections: {stop: true}.
    # The messages that the reader has got count as backed out. To move them too, write redistribute: {backed_out: true}.
    actions: [{put: DISABLED}, {redistribute: true}]
    on_clear: revert
    alert: {severity: critical, summary: "${QUEUE} is open for input, but no application reads it"}

  - name: ReaderTooSlow
    description: Messages are read, but more arrive.
    watch: {queue: "ORDERS*"}
    formula: CURDEPTH > 1000 and CHANGE(CURDEPTH) > 0 and IPPROCS > 0 and LGETAGE <= 120
    for: 3 samples
    alert: {severity: warning, summary: "${QUEUE} grows although it is read; ${CURDEPTH} messages wait"}

  - name: WrongReader
    description: Only the payment program may read the payment queues.
    watch: {queue: $payments}
    formula: READERS("*") > READERS("payd")
    alert: {severity: critical, summary: "${QUEUE} is read by another program than payd"}

  - name: PaymentProgramDead
    watch: {process: payd}
    formula: COUNT == 0
    for: 2 samples
    alert: {severity: critical, summary: "payd does not run on this host"}

  - name: ShopUnhealthy
    description: The program reads its queue, but its own health check fails. New messages go to the other instances.
    watch: {queue: SHOP.IN}
    formula: not PROBE("shop")
    for: 3 samples
    actions: [{put: DISABLED}]
    on_clear: revert

  - name: HostSaturated
    watch: {host: "*"}
    formula: CPU > 90 or MEMORY > 95
    for: 3 samples
    alert: {severity: warning, summary: "${HOST} is busy: ${CPU} % of its CPUs and ${MEMORY} % of its memory are in use"}

  - name: ShopTroubleOnBusyHost
    description: Two situations together.
    watch: {queue: SHOP.IN}
    formula: SITUATION("ShopUnhealthy") and SITUATION("HostSaturated")
    alert: {severity: critical, summary: "The shop fails its health check, and this host is busy"}
