version: 2
situations:
  - availability: {queue: PAY, cluster: C1, by: priority, max_wait: 1m, redistribute: {early: true}}
