# The keys for Kubernetes that a clients file could have in release 864bed4c.
kubernetes: {namespace: mq, image: "example.com/situationd-client:1", pull_secret: images, storage_class: fast, openshift: true, service_monitor: true}
defaults: {queues: "APP.**", key_repository: key.kdb}
members:
  - {qmgr: QM1, sidecar: qm1-0, conname: "127.0.0.1(1414)", unauthenticated: true, admit: 127.0.0.1, key_repository: ""}
  - {qmgr: QM2, conname: "qm2-ibm-mq(1414)", subject: CN=situationd-qm2}
