queue_manager:
  name: QM1
  connect: mqi
  mqi: {channel: SITD.SVRCONN, host: "127.0.0.1(1414)"}
rules: [rules.yaml, survey.yaml]
observe: true          # read `situationd actions` for some days, then write false
http: {listen: "127.0.0.1:9420", operators: []}   # a login that you add for peers can only read
