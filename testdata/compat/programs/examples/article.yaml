# yaml-language-server: $schema=../packaging/schema/rules.schema.json
# Two situations that disable a queue without readers and enable it again, with their
# times and options written out. The interval should be well under the longest wait that your users accept.
# `situationd demo --rules examples/article.yaml` plays them; the tests are in article_test.yaml.
version: 3
defaults:
  sample: 5m                  # a duration, a cron line "*/5 * * * *", or {every: 5m, on_change: true}
  for: 1 sample               # act at the first sample that finds the condition
  clear_for: 1 sample
  distribution: [QM2, QM3]    # names, patterns, or `all`; others skip these situations
  act_on: each_item           # or first_item
  act_at: managed_system      # the daemon acts only on its own queue manager
  act_again: after_false      # don't take action twice in a row; or every_sample, or {after: 30m}
situations:
  - name: MQQueueDisable
    description: No application is ready to take messages from this queue
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions:
      - put: DISABLED
        allow_last: true      # even the last enabled instance; applications that put then get 2268
      - redistribute: {only_if: READY_ELSEWHERE > 0}
    alert: {severity: critical, summary: "${QUEUE} on ${QMGR} has no consumer, ${CURDEPTH} messages waiting"}
  - name: MQQueueEnable
    description: At least one application has the queue open for input
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS > 0
    actions:
      - put: ENABLED
