basic_auth: {username: peer, password_file: secret.txt}
tls_config: {ca_file: cert.pem}
