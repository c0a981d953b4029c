# Every key that a clients file could have in release 864bed4c, except those in kubernetes.yaml.
defaults: {queues: ["APP.**", ORDERS], library: /opt/client/lib64/libmqm_r.so, key_repository: key.kdb}
members:
  - qmgr: QM1
    name: first
    address: "sitd1.example.com:9421"
    cert_names: [console.example.com]
    shared_host: true
    conname: "mq1a.example.com(1414),mq1b.example.com(1415)"
    channel: WATCH.SVRCONN
    admit: ["192.0.2.*"]
    user: watcher
    password_file: mq.password
    certificate_label: situationd
    subject: "CN=situationd,O=Example"
    issuer: CN=ca
    qmgr_subject: CN=qm1
    cipher: ANY_TLS13
    group: watchers
    grants: [drain, ping, accept]
  - {qmgr: QM2, address: sitd2.example.com, ccdt: ccdt.json, key_repository: key.p12, key_repository_password_file: mq.password, subject: CN=situationd}
