# The keys and forms that a rule file gained in release 7e98f8a3.
version: 3
defaults: {sample: 1m}
situations:
  - availability: {queue: PAY.IN, by: put, even_if_bound: true}
  - &idle
    name: Bound
    watch: {queue: ORDERS}
    formula: IPPROCS == 0
    actions: [{put: DISABLED, even_if_bound: true}]
    on_clear: revert
  - <<: *idle
    name: Local
    watch: {queue: BILLS}
    actions: [{priority: 0, useq: keep}]
  - {name: Grows, watch: {queue: STOCK}, formula: 'CHANGE(CURDEPTH, "2m") > 10 and PCTCHANGE(CURDEPTH, "2m") > 50', for: 1 sample, severity: warning}
