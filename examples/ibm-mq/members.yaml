# The daemon of each queue manager. The daemons, Prometheus and --members all read this file.
# A queue manager that moves between hosts has one target for each host.
- {targets: ["mq1.example.com:9420"], labels: {__qmgr: QM1, site: zurich}}
- {targets: ["mq2.example.com:9420"], labels: {__qmgr: QM2, site: zurich}}
- {targets: ["mq3.example.com:9420"], labels: {__qmgr: QM3, site: geneva}}
