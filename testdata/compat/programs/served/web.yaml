tls_server_config: {cert_file: cert.pem, key_file: key.pem}
basic_auth_users:
  ops: $2a$04$rRg/4.pnPFz9ObNVNd3MMeM.9YquXmZ3RLORrZWqgZhcevJHXvhaC
