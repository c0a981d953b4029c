# Every key that a cluster file could have in version 864bed4c.
version: 1
cluster: C1
tls: required
mqsc: [qm2.mqsc]
members:
  - {name: QM1, listen: "qm1.example.com:1414", repository: full, rest: "qm1.example.com:9443", web_config: web.yaml}
  - {name: QM2, listen: "qm2.example.com:1414", repository: partial, mqsc: [member.mqsc], amqp: "qm2.example.com:5672", amqp_config: amqp/logins.yaml, amqp_idle_timeout: 10m}
