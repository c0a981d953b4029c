queue_manager: {name: QM2}
peers:
  - {file: members.yaml, scheme: https, basic_auth: {username: peer, password_file: secret.txt}, tls_config: {ca_file: cert.pem}}
rules: [rules2.yaml]
