queue_manager:
  name: QM2
  connect: mqi
  mqi:
    library: secret.txt # any file that exists
    binding: client
    channel: ADMIN.SVRCONN
    host: mq.example.com(1414)
    user: anna
    password_file: secret.txt
    helper: alarm.sh
automation: [deploy]
samples: {size: off}
rules: [ibm-rules.yaml]
