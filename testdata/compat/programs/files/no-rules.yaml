version: 3
situations:
