queue_manager:
  name: QM2
  connect: mqweb
  repository: QM1
  mqweb:
    url: "https://mq.example.com:9443"
    user: anna
    password_file: secret.txt
    gateway: QM1
    tls_config: {ca_file: cert.pem, cert_file: cert.pem, key_file: key.pem, server_name: example.com, insecure_skip_verify: false}
    proxy_url: "http://proxy.example.com:3128"
    no_proxy: localhost
    proxy_from_environment: false
rules: [ibm-rules.yaml]
