# The recipe frees all messages of a transacted reader that is blocked in its work, but sends heartbeats.
start_recipe
replace_reader java Blocked ${url[QM2]} ORDERS
eventually prints 'nothing is lowered' situationd lowered --qmgr QM2
began=$SECONDS
seq 10 | put QM2 ORDERS
printed 'holds: 1'
for n in {1..10}; do printed "got: $n"; done
echo "result: the last message waited $((SECONDS - began)) s"
prints AMQP stops QM2
eventually is_empty QM2 ORDERS
[ "$(grep -c '^got: [0-9]' out)" = 10 ]
