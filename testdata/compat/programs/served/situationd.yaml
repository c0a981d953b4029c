# The daemon that gets the requests of requests.txt. The test fills in the addresses.
queue_manager: {name: QM1, connect: hosted, hosted: {listen: none, mqsc: [qm1.mqsc], rest: "@REST@"}}
rules: [rules.yaml]
alertmanagers: [{url: "@RECEIVER@"}]
webhooks: [{url: "@RECEIVER@"}]
observe: false
startup_grace: 0s
protect: {allow: true}
http: {listen: "@HTTP@", web_config: web.yaml, operators: [ops]}
