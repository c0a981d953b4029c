# QM1's REST API gets TLS and the login shop, whose password is "secret".
cat >"$etc/rest.yaml" <<'END'
basic_auth_users: {shop: "$2a$04$rRg/4.pnPFz9ObNVNd3MMeM.9YquXmZ3RLORrZWqgZhcevJHXvhaC"}
tls_server_config: {cert_file: member-QM1.pem, key_file: member-QM1.pem}
END
sed -i 's/name: QM1,/& web_config: rest.yaml,/' "$etc/cluster.yaml"
systemctl restart situationd-cluster@QM1
export MQ_USER=shop MQ_PASSWORD=secret SSL_CERT_FILE=$etc/ca.pem

eventually situationd explain routing ORDERS --from QM1
echo 'from Python' | python3 examples/client/client.py put https://127.0.0.1:9443 QM1 ORDERS
eventually grep 'from Python' host/run/orders@*.log

echo 'DEFINE QLOCAL(INVOICES)' | situationd mqsc QM1
echo 'from Go' | ./mq-client put QM1 INVOICES
python3 examples/client/client.py get https://127.0.0.1:9443 QM1 INVOICES >python.out &
eventually grep 'from Go' python.out

echo no | MQ_PASSWORD=wrong python3 examples/client/client.py put https://127.0.0.1:9443 QM1 ORDERS 2>refused || true
grep 'Error 401' refused
