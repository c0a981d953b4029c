# yaml-language-server: $schema=../../packaging/schema/rules.schema.json
# Writes a line into the journal when more than two orders wait.
version: 3
situations:
  - name: OrdersPileUp
    watch: {queue: ORDERS.IN}
    sample: 5s
    for: 1 sample
    formula: CURDEPTH > 2
    actions:
      - event: "${QUEUE} has ${CURDEPTH} messages and ${IPPROCS} readers"
