# The users of the daemon's port, in the format of Prometheus' web configuration. Append a user with
#
#   htpasswd -nBC 10 alice | sed 's/\(.*\):/  \1: /' >> web.yaml      (package apache2-utils or httpd-tools)
#
# A user can only read, unless `operators` in situationd.yaml names it. The file is read again for each
# request. Nobody knows the password of the first user, which keeps the port closed until you add one.
#
# Without TLS, the port refuses other hosts, also its peers. With it, `peers` needs tls_config.
# tls_server_config: {cert_file: cert.pem, key_file: key.pem}
basic_auth_users:
  nobody: "$2b$10$mM4NUco0DAjb7fAN9lVhVOHfVOx8pQXTNULZG5oCJZSaknHb3jusC"
