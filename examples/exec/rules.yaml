# yaml-language-server: $schema=../../packaging/schema/rules.schema.json
# Both actions are shell scripts, as in rules for IBM Tivoli Monitoring. Copy them to
# /opt/MQScripts and allow that folder in the configuration file:
#   exec: {allow: [/opt/MQScripts]}
# runmqsc and q are found on the scripts' PATH: links to situationd.
version: 3
defaults:
  sample: 5m
  for: 1 sample
  distribution: [QM2, QM3]
situations:
  - name: MQQueueDisable
    description: No application is ready to take messages from this queue
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions:
      - exec: [/opt/MQScripts/queueDisable.sh, "&{Queue_Data.Queue_Name}", "&{Queue_Data.MQ_Manager_Name}"]
  - name: MQQueueEnable
    description: At least one application has the queue open for input
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS > 0
    actions:
      - exec: [/opt/MQScripts/queueEnable.sh, "&{Queue_Data.Queue_Name}", "&{Queue_Data.MQ_Manager_Name}"]
