# The parts of expr's language that formulas could have in release 864bed4c.
version: 3
defaults: {sample: 1m, for: 1 sample}
situations:
  - {name: Table, watch: {queue: "*"}, formula: 'CURDEPTH > ({"PAY.IN": 50}[QUEUE] ?? 1000)', severity: warning}
  - {name: Choice, watch: {queue: "*"}, formula: 'let limit = IPPROCS > 0 ? 500 : 50; CURDEPTH > limit', severity: warning}
  - {name: Range, watch: {queue: "*"}, formula: CURDEPTH in 51..60, severity: warning}
  - {name: Loop, watch: {queue: "*"}, formula: 'any(["pay.", "bill."], lower(QUEUE) startsWith #) and max(CURDEPTH, 1) > 50', severity: warning}
  - {name: NoAge, watch: {queue: "*"}, formula: MSGAGE == nil, severity: warning}
  - {name: Log2, watch: {queue: "*"}, formula: log2(CURDEPTH + 13) == 6, severity: warning}
  - {name: Merge, watch: {queue: "*"}, formula: 'CURDEPTH > merge({"PAY.IN": 1000, "ORDERS": 1000}, {"PAY.IN": 50})[QUEUE]', severity: warning}
