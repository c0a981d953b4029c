# init --clients wrote the state beside this file. Its keys and passwords serve only the tests.
members:
  - {qmgr: QM1, conname: "a,b(1415)", address: d1, cert_names: console, queues: ORDERS, group: g, shared_host: true, grants: [drain, ping],
     password_file: mq.password, key_repository: key.kdb, certificate_label: l, subject: CN=d, issuer: CN=i, qmgr_subject: CN=q}
