queue_manager: {name: QM2, connect: runmqsc, runmqsc: {command: [runmqsc, -e], timeout: 10s}, repository: QM1}
rules: [ibm-rules.yaml]
