# yaml-language-server: $schema=../../packaging/schema/config.schema.json
queue_manager:
  name: QM2
  connect: hosted
  hosted: {listen: "127.0.0.1:1415", mqsc: [qm2.mqsc]}
rules: [../rules.yaml]
http: {listen: "127.0.0.1:9420"}
peers: [{url: "http://127.0.0.1:9421"}]   # so that each daemon knows whether the other instance is served
