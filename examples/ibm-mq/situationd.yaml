# yaml-language-server: $schema=../../packaging/schema/config.schema.json
# The configuration file. Only the name of the queue manager differs between the hosts.
queue_manager:
  name: QM1
  connect: mqi
  mqi: {channel: SITD.SVRCONN, host: "127.0.0.1(1414)", user: sitd, password_file: mq.password}
rules: [rules.yaml]             # add survey.yaml to observe all cluster queues
observe: false                  # with true, the daemon journals its actions and changes nothing
http: {listen: ":9420", web_config: web.yaml, operators: [admin]}
peers:
  - {file: members.yaml, basic_auth: {username: peer, password_file: peer.password}}
alertmanagers:
  - url: "http://monitor.example.com:9093"
