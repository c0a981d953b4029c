version: 3
defaults: {sample: 200ms, for: 1 sample}
situations:
  - name: Idle
    watch: {queue: ORDERS}
    formula: IPPROCS == 0
    actions: [{put: DISABLED, allow_last: true}]
    on_clear: revert
    alert: {severity: critical, summary: nobody reads, description: messages wait, runbook: "http://127.0.0.1/wiki"}
  - {name: Hook, watch: {queue: ORDERS}, formula: IPPROCS == 0 and PUT == "DISABLED", actions: [{webhook: "@RECEIVER@/hook"}]}
