- targets: ["mq2a.example.com:9420", "mq2b.example.com:9420"]
  labels: {__qmgr: QM2, site: zurich}
- targets: ["mq3.example.com:9420"]
  labels: {__qmgr: QM3, site: geneva}
