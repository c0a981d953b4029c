# The keys are those of Prometheus. The tests make cert.pem and key.pem.
tls_server_config: {cert_file: cert.pem, key_file: key.pem, client_auth_type: VerifyClientCertIfGiven, client_ca_file: cert.pem}
basic_auth_users:
  anna: $2a$10$FaNKIAm6jqyoVwiv9WRdOumie1JpYguRL4qE0IKBXZh5ntvcTCe/e
