version: 3
situations:
  - availability: {queue: APP.ORDERS, cluster: C1, by: priority, max_wait: 1m, redistribute: {early: true}}
