# A restarted reader gets the backed-out message before it moves, and hangs too. The recipe must act again.
start_recipe
replace_reader python3 "$clients/job.py" ${url[QM2]} ORDERS
echo 'endless 999' | put QM2 ORDERS@QM2
printed 'began: endless, backouts: 0'
eventually has_readers QM2 ORDERS 0
python3 "$clients/job.py" ${url[QM2]} ORDERS &
printed 'began: endless, backouts: 1'
eventually has_readers QM2 ORDERS 0
[ "$(depth QM2 ORDERS)" = 1 ]
eventually prints "AMQP orders-python-$! " stops QM2
