# The recipe frees the message of a frozen reader, although it is the queue's only message.
start_recipe
kill -STOP $reader
began=$SECONDS
echo 'the only one' | put QM2 ORDERS
printed 'got: the only one'
echo "result: the only message waited $((SECONDS - began)) s"
prints 'AMQP orders-go-' stops QM2
has_readers QM2 ORDERS 0
eventually is_empty QM2 ORDERS
kill -CONT $reader
eventually has_ended $reader
