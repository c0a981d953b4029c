# yaml-language-server: $schema=../../packaging/schema/rules.schema.json
# The daemon lowers the priority of an unserved instance, moves its messages to a served instance,
# and sends an alert. It restores the priority when a reader returns.
version: 3
situations:
  - availability: {queue: APP.TRIAL, cluster: C1, by: priority, max_wait: 30s, redistribute: {early: true}}
