# The three examples as the page has them, first without and then with TLS and a login.
start_trial
page_protect
page_add_queue
page_spring
printed 'got: order of three books'
page_python
printed 'got: from Python'
prints 'AMQP checkout-' situationd consumers CARTS
prints 'AMQP orders-python-' situationd consumers CARTS
prints 'AMQP orders-go-' situationd consumers ORDERS

# Both producers' messages outlast the restart. DEFPSIST also keeps one with proton's defaults.
echo 'DEFINE QLOCAL(KEPT) DEFPSIST(YES)' | situationd mqsc QM2
echo go | put QM2 KEPT
echo python | python3 examples/amqp/client.py put ${url[QM2]} KEPT
sed 's/, durable=True//' examples/amqp/client.py >defaults.py
echo defaults | python3 defaults.py put ${url[QM2]} KEPT
page_add_login
page_restart_member
situationd q -mQM2 -iKEPT | diff - <(printf '%s\n' go python defaults)

page_use_login
printed 'got: order of a safe'

tls=amqps://localhost:5673
for client in amqp-client 'python3 examples/amqp/client.py'; do
	refused 'auth' "${login[@]}" MQ_PASSWORD=wrong $client put $tls CARTS
	refused 'auth' env SSL_CERT_FILE="$etc/ca.pem" $client put $tls CARTS
	refused 'certificate' env -u SSL_CERT_FILE MQ_USER=shop MQ_PASSWORD=secret $client put $tls CARTS
	refused 2035 "${login[@]}" $client put $tls SYSTEM.ADMIN.COMMAND.QUEUE
done
situationd consumers CARTS
prints 'AMQP checkout-.*shop' situationd consumers CARTS
prints 'AMQP orders-go-.*shop' situationd consumers ORDERS
