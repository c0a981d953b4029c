version: 1
situations:
  # from rules.yaml:3, availability DCQ1
  - name: "DCQ1.idle"
    description: "no application is ready to take messages from this queue"
    watch: {queue: DCQ1, cluster: C1}
    sample: 5m
    distribution: all
    act_on: each_item
    act_at: managed_system
    act_again: after_false
    formula: "IPPROCS == 0"
    for: 1 sample
    clear_for: 1 sample
    actions:
      - rank: 0
      - redistribute: {only_if: "READY_ELSEWHERE > 0"}
  # from rules.yaml:3, availability DCQ1
  - name: "DCQ1.read"
    description: "at least one application has the queue open for input"
    watch: {queue: DCQ1, cluster: C1}
    sample: 5m
    distribution: all
    act_on: each_item
    act_at: managed_system
    act_again: after_false
    formula: "IPPROCS > 0"
    for: 1 sample
    clear_for: 1 sample
    actions:
      - rank: 9
