# The daemon of each queue manager, including this one. The file is the same on all hosts, and is
# also a file for Prometheus' file_sd_configs. A daemon reads it again when it changes.
# Replace the first member, and write its host as the other hosts reach it.
- {targets: ["localhost:9420"], labels: {__qmgr: QM1}}
# - {targets: ["mq2a.example.com:9420", "mq2b.example.com:9420"], labels: {__qmgr: QM2, site: zurich}}
