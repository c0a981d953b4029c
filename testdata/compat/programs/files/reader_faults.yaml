version: 2
situations:
  - availability: {queue: Q, cluster: C1, by: priority, max_wait: 6s, redistribute: {backlog: true}}
