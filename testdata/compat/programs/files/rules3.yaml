# The keys and attributes that version 3 of rule files adds in release 864bed4c.
version: 3
timezone: UTC
defaults: {sample: 1m, for: 1 sample}
situations:
  - {name: Window, watch: {queue: "PARTNER.*", type: remote}, during: "Mon-Fri 02:00-03:00", actions: [{put: DISABLED, allow_last: true}], on_clear: revert}
  - {name: Closed, watch: {queue: "WAY.*", type: [local, alias, remote, transmission]}, during: ["Sat 08:00-12:00", "Sun 08:00-12:00"], formula: PUT == "DISABLED", severity: info}
  - {name: Either, watch: {queue: ORDERS}, formula: CURDEPTH > 10 or MSGAGE > 60, severity: warning}
  - {name: Crowded, watch: {channel: APP.SVRCONN}, formula: INSTANCES >= MAXINST, severity: warning}
  - {name: Space, watch: {qmgr: "*"}, formula: LOGINUSE > 80 or QMFSUSE > 80 or LOGFSUSE > 80 or DATFSUSE > 80, severity: warning}
  - name: Down
    watch: {qmgr: "*"}
    formula: STATUS in ["DOWN", "ENDED"]
    actions: [{exec: [./alarm.sh], while_down: true, attempts: 3, retry: 10s}]
    on_clear: [{exec: [./alarm.sh], while_down: true, attempts: 2}]
