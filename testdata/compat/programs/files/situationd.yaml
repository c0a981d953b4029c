# Every key that a daemon file could have in version 864bed4c, except those for IBM MQ and members, which are in the files beside it.
queue_manager:
  name: QM2
  connect: hosted
  hosted:
    listen: "127.0.0.1:1415"
    mqsc: [qm2.mqsc]
    workload: v6
    rest: "127.0.0.1:9443"
    web_config: web.yaml
    amqp: "127.0.0.1:5672"
    amqp_config: amqp/logins.yaml
    amqp_idle_timeout: 10m
rules: ["rules.y*ml"]
data: state
observe: false
http:
  listen: "127.0.0.1:9420"
  web_config: web.yaml
  operators: [anna, "group:mq"]
  external_url: "https://mq.example.com/qm2/"
  client_metrics: false
  proxy: {from: [127.0.0.1, 192.0.2.0/24], user_header: X-User, groups_header: X-Groups}
alertmanagers: &servers
  - url: "https://a.example.com"
    basic_auth: {username: anna, password_file: secret.txt}
    tls_config: &tls {ca_file: cert.pem, cert_file: cert.pem, key_file: key.pem, server_name: example.com, insecure_skip_verify: false}
    proxy_url: "http://proxy.example.com:3128"
    no_proxy: "localhost,.example.org"
    follow_redirects: true
    enable_http2: false
    http_headers: {X-Scope-OrgID: {values: [team]}, X-Key: {files: [secret.txt]}}
  - {url: "https://b.example.com", basic_auth: {username_file: secret.txt, password_file: secret.txt}, proxy_from_environment: true}
  - {url: "https://c.example.com", authorization: {type: Bearer, credentials_file: secret.txt}}
  - {url: "https://d.example.com", bearer_token_file: secret.txt}
  - url: "https://e.example.com"
    oauth2:
      client_id: situationd
      client_secret_file: secret.txt
      token_url: "https://login.example.com/token"
      scopes: [alerts]
      endpoint_params: {audience: mq}
      tls_config: *tls
      proxy_url: "http://proxy.example.com:3128"
      no_proxy: localhost
  - url: "https://f.example.com"
    oauth2: {client_id: situationd, client_secret_file: secret.txt, token_url: "https://login.example.com/token", proxy_from_environment: true}
alert_labels: {team: mq}
peers: *servers
webhooks: *servers
journal: {path: journal/a.jsonl, on_failure: warn, log: true}
samples: {keep: 3d, size: 100MB}
exec: {allow: [alarm.sh]}
mqsc: {allow: [ALTER]}
protect: {allow: true}
connections: {stop: true}
limits: {budget: 7, breaker: 20%, ledger_ttl: 2m}
startup_grace: 0s
log: {level: debug, format: json}
