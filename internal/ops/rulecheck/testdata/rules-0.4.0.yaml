# yaml-language-server: $schema=/usr/share/situationd/schema/rules.schema.json
#
# Your rules. `situationd report -o rules` proposes them from the survey. Example:
#
#   situations:
#     - availability: {queue: ORDERS, cluster: C1, by: priority, max_wait: 1m, redistribute: true}
#
# This rule lowers an instance of ORDERS that no application reads, moves its waiting messages to a
# served instance, and restores it when a reader returns. With observe: true it only journals that.
# A priority can only be lowered if it is above 0. Give all instances the same one:
#   ALTER QLOCAL(ORDERS) CLWLPRTY(5) MONQ(MEDIUM)
#
# More examples: /usr/share/doc/situationd/examples
version: 3
situations: []
