# yaml-language-server: $schema=../packaging/schema/rules.schema.json
# The rules to start from: an instance of DCQ1 that nobody reads leaves the
# balancing of cluster C1, its waiting messages go to an instance that is
# served, and everything is put back when a reader returns.
# `situationd protect --move` writes the same rule. Leave out backlog if readers use selectors or get by id.
# The tests are in rules_test.yaml.
version: 3
situations:
  - availability:
      queue: DCQ1
      cluster: C1
      by: priority        # needs CLWLPRTY above 0 on all instances: ALTER QLOCAL(DCQ1) CLWLPRTY(5)
      max_wait: 6s        # short, for the demo; the default is 1m
      redistribute: {backlog: true, early: true}   # move messages from dead, hanging and slow readers
