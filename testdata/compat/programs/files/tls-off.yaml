# The keys that a daemon file gained in release 7e98f8a3.
queue_manager: {name: QM2, connect: hosted, hosted: {listen: "127.0.0.1:1415", tls: off}}
rules: [steering.yaml]
http: {listen: "127.0.0.1:9420", tls: off}
