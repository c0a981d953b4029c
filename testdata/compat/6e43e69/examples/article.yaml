# The two situations of the article, one for one. An interval of five minutes is
# its choice; it should be well under the longest wait that your users accept.
version: 1
defaults:
  sample: 5m                  # a duration, a cron line "*/5 * * * *", or {every: 5m, on_change: true}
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
        allow_last: true      # to the letter of the article: even the last enabled instance; putters then get 2268
      - redistribute: {only_if: READY_ELSEWHERE > 0}
    alert: {severity: critical, summary: "${QUEUE} on ${QMGR} has no consumer, ${CURDEPTH} messages waiting"}
  - name: MQQueueEnable
    description: At least one application has the queue open for input
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS > 0
    actions:
      - put: ENABLED
