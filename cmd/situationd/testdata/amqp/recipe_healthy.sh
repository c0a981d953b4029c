# The recipe leaves short jobs and idle readers alone. QM3's reader is idle all the time.
start_recipe
replace_reader python3 "$clients/job.py" ${url[QM2]} ORDERS
for n in {1..5}; do
	echo "short-$n 7" | put QM2 ORDERS@QM2
	printed "done: short-$n"
done
eventually is_empty QM2 ORDERS
[ -z "$(stops QM2; stops QM3)" ]

# A longer job is done twice: an idle reader of the same instance stays connected, and gets the message.
echo 'long 25' | put QM2 ORDERS@QM2
printed 'began: long, backouts: 0'
amqp-client get ${url[QM2]} ORDERS &
printed 'got: long 25'
printed 'done: long'
eventually has_ended $reader
prints 'AMQP orders-python-' stops QM2
has_readers QM2 ORDERS 1
has_readers QM3 ORDERS 1
