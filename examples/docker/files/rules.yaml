# yaml-language-server: $schema=../../../packaging/schema/rules.schema.json
# IBM's sample amqsphac sends nonpersistent messages, which move only if the rule allows it.
version: 3
situations:
  - availability: {queue: APP.TRIAL, cluster: C1, by: priority, max_wait: 30s, redistribute: {early: true, nonpersistent: true}}
