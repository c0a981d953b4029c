# The keys that version 2 of rule files adds in release 864bed4c.
version: 2
defaults: {for: 2 samples, clear_for: 2 samples, max_wait: 2m}
situations:
  - availability: {queue: ORDERS, cluster: C1, by: priority, max_wait: 1m, behind: lower, redistribute: true}
  - availability: {queue: PAY.IN, by: put, behind: ignore, clear_for: 3 samples, guard: {min_available: 1, dwell: 2 samples}, alert: never}
  - availability: {queue: SHOP.ALIAS, by: rank, redistribute: {address: true, confirm: peer}}
  - availability: {name: survey, queue: "STOCK.*", cluster: "*", by: priority, observe: true}
  - availability: {queue: BILLS, by: priority, redistribute: {backlog: true, backed_out: true}}
  - availability: {queue: QUOTES, by: priority, redistribute: {early: true, backed_out: once}}
  - availability: {queue: TRADES, by: priority, redistribute: {backlog: true, early: true, to_idle: true}}
  - availability: {queue: REFUNDS, by: priority, redistribute: {backed_out: false}}
  - {name: All, watch: {queue: RETURNS}, formula: IPPROCS == 0, actions: [{priority: 0}, {redistribute: {backed_out: true}}], on_clear: revert}
  - {name: Once, watch: {queue: CLAIMS}, formula: IPPROCS == 0, actions: [{priority: 0}, {redistribute: {backed_out: once}}], on_clear: revert}
  - {name: None, watch: {queue: LOANS}, formula: IPPROCS == 0, actions: [{priority: 0}, {redistribute: {backed_out: false}}], on_clear: revert}
  - name: Deep
    observe: true
    watch: {queue: INVOICES}
    formula: CURDEPTH > 1000
    actions: [{put: DISABLED}, {redistribute: {address: true, confirm: peer}}]
    on_clear: revert
