# The login of a person, for --http-config.
basic_auth: {username: admin, password_file: admin.password}
tls_config: {ca_file: ca.pem}
