queue_manager:
  name: QM2
  connect: mqi
  time_zone: Europe/Berlin
  mqi:
    library: secret.txt # any file that exists
    binding: client
    channel: ADMIN.SVRCONN
    host: mq.example.com(1414)
    user: anna
    grant_to: PRINCIPAL('anna')
    password_file: secret.txt
    model_queue: SITD.MODEL
    helper: alarm.sh
automation: [deploy]
samples: {size: off}
rules: [ibm-rules.yaml]
