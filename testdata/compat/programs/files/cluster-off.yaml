# The value off of the key tls.
version: 1
cluster: C1
tls: off
members:
  - {name: QM1, listen: "qm1.example.com:1414", repository: full}
