# The key max_job of release 864bed4c.
version: 3
situations:
  - availability: {queue: PAY, cluster: C1, by: priority, max_wait: 1m, redistribute: {backlog: true, early: true, to_idle: true, backed_out: once, max_job: 10s}}
