queue_manager:
  name: QM2
  connect: mqi
  mqi: {library: secret.txt, ccdt: "https://mq.example.com/ccdt.json", key_repository: key.pem, key_repository_password_file: secret.txt, certificate_label: situationd}
rules: [ibm-rules.yaml]
