version: 3
situations:
  - availability: {queue: DCQ1, cluster: C1, by: put}
