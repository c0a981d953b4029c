# The value optional of the key tls.
version: 1
cluster: C1
tls: optional
members:
  - {name: QM1, listen: "qm1.example.com:1414", repository: full}
