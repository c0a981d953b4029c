# Alertmanager sends one mail for each kind of alert and each queue manager.
route:
  receiver: mq-team
  group_by: [alertname, qmgr]
receivers:
  - name: mq-team
    email_configs:
      - {to: mq-team@example.com, from: situationd@example.com, smarthost: "mail.example.com:587", send_resolved: true}
