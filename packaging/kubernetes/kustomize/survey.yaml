# The survey watches every cluster queue of this queue manager and changes nothing. It opens no
# queue and sends no alert. After some days, `situationd report` shows which queues deserve a rule.
version: 3
situations:
  - availability: {name: survey, queue: "*", cluster: "*", by: priority, observe: true}
