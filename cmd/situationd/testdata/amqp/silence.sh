# The examples end when their connection falls silent. A frozen member closes no socket, like a dropped connection.
start_trial
page_add_queue
member=$(sed -n 's/^pid //p' "$SITUATIOND_DATA/qmgrs/QM2/lock")

amqp-client get ${url[QM2]} CARTS &
go_reader=$!
python3 examples/amqp/client.py get ${url[QM2]} CARTS &
python_reader=$!
eventually has_readers QM2 CARTS 2

kill -STOP $member
began=$SECONDS
has_noticed=yes
eventually eval "has_ended $go_reader && has_ended $python_reader" || has_noticed=no
echo "result: the readers ran for another $((SECONDS - began)) s"
kill -CONT $member
[ $has_noticed = yes ]
printed 'client.py: the connection is lost: no heartbeat for 60 s'
