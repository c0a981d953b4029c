# yaml-language-server: $schema=../packaging/schema/config.schema.json
# A daemon beside the queue manager QM2, with the usual keys and their defaults.
# docs/reference/daemon-file.md has all keys.
queue_manager:
  name: QM2
  connect: local                # local: an embedded queue manager in another process, `situationd strmqm QM2`
  # connect: hosted             # an embedded queue manager in the daemon's own process, with
  # hosted: {listen: "127.0.0.1:1414", mqsc: [qm2.mqsc], workload: modern}   # or listen: none; mqsc runs once
rules: [rules.yaml]             # files or globs, relative to this file
# data: /var/lib/situationd     # default: SITUATIOND_DATA, else this for root, else the user's state folder
http: {listen: "127.0.0.1:9420", web_config: ""}    # console, API and metrics; without `http` no port is opened
# Further keys of http, without a default:
#   operators: [alice, "group:mqops"]      # who may change things; others may look
#   tls: off                               # on a closed network: other hosts need neither TLS nor a login
#   external_url: https://mq.example.com/  # where browsers find the console behind a proxy
#   proxy: {from: [10.0.0.5], user_header: X-Forwarded-User, groups_header: X-Forwarded-Groups}
alertmanagers: []               # - url: "http://127.0.0.1:9093"; all of them get every alert
peers: []                       # - url: "http://127.0.0.1:9421"; the other daemons of the cluster
# Both take basic_auth, authorization, tls_config, proxy_url and the other keys of Prometheus's clients.
# webhooks: [{url: "https://hooks.example.com/", basic_auth: {username: mq, password_file: pw}}]   # the same for webhook actions
journal: {path: actions.jsonl, on_failure: refuse}  # relative to the daemon's folder under data
exec: {allow: []}               # programs and folders that rules may run
mqsc: {allow: []}               # verbs that a rule's mqsc action may use, [ALTER, START, STOP]
limits: {breaker: off, ledger_ttl: 10m}   # and budget: lowerings a minute, by default 1000 (60 for rules of version 1)
# startup_grace: 10s            # by default two samples (10s for rules of version 1, or 5m on IBM MQ)
log: {level: info, format: text}
