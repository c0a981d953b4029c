# The Spring example forwards CARTS to ORDERS, which must get each confirmed message once. The Go and Python
# examples read JOBS, and must print each at least once. Producers send to all members, and never resend.
RANDOM=${SITUATIOND_SEED:-1}
page_services
systemctl stop orders@5673 orders@5674
page_add_queue
sed -i '/CARTS/{p;s/CARTS/JOBS/}' "$etc/orders.mqsc"
sed -i 's/$/ MAXDEPTH(999999)/' "$etc/orders.mqsc"
situationd cluster reload --file "$etc/cluster.yaml"
declare -A client=([QM1]=amqp-client [QM2]=amqp-client [QM3]='python3 examples/amqp/client.py')

start_forwarder() {
	java -jar "$clients/spring/target/checkout.jar" --mq.url=${url[$1]} >>"host/run/forwarder@$1.log" 2>&1 &
	echo $! >"host/run/forwarder@$1.pid"
}
start_reader() {
	${client[$1]} get ${url[$1]} JOBS >>"read.$1" &
	echo $! >"host/run/reader@$1.pid"
}
is_served() { has_readers "$1" CARTS 1 && has_readers "$1" JOBS 1; }
for qm in QM2 QM3; do start_forwarder $qm; start_reader $qm; done
for qm in QM2 QM3; do eventually is_served $qm; done
eventually site_answers
situationd protect CARTS JOBS --move --backed-out-once --max-wait 12s --yes

# send QMGR QUEUE: the producer prints each message that was confirmed.
send() { ${client[$1]} put ${url[$1]} "$2" >>"sent.${2%@*}.$BASHPID"; }
traffic() {
	local n=0
	until [ -e enough ] || has_ended $$; do
		echo "steady-$((n += 1))"
		sleep 0.1
	done
}
traffic | send QM1 CARTS &
carts_producer=$!
traffic | send QM1 JOBS &
jobs_producer=$!

# make_busy QMGR NAME: gives the readers a backlog, so that a kill hits them at work.
make_busy() {
	local readers=$(cat host/run/{forwarder,reader}@$1.pid) forwarded=$(depth $1 ORDERS)
	kill -STOP $readers
	for queue in CARTS JOBS; do seq -f "$2-%g" 500 | send $1 $queue@$1; done
	kill -CONT $readers
	eventually has_forwarded $1 $((forwarded + 20 + RANDOM % 100))
}
has_at_most() { [ "$(depth "$1" CARTS)" -le "$2" ]; }
has_forwarded() { [ "$(depth "$1" ORDERS)" -ge "$2" ]; }

# The daemon is killed as soon as the messages of a dead forwarder begin to move.
kill -STOP "$(cat host/run/forwarder@QM2.pid)"
seq -f 'stranded-%g' 1000 | send QM2 CARTS
crash forwarder@QM2
eventually prints 'redistribute +started' situationd actions --qmgr QM2
crash situationd@QM2
systemctl start situationd@QM2
# The move must finish. The message that the forwarder has backed out may stay.
eventually has_at_most QM2 1
start_forwarder QM2
eventually is_served QM2

for round in {1..6}; do
	qm=QM$((2 + round % 2))
	make_busy $qm "backlog-$round"
	if ((round <= 2)); then
		crash reader@$qm
		crash forwarder@$qm
		start_forwarder $qm
	else
		# This producer is at work when its queue manager dies. Spring reconnects by itself.
		seq -f "cut-$round-%.0f" 999999 | send $qm CARTS || true &
		producer=$!
		eventually eval "grep -qx 'sent: cut-$round-50' sent.CARTS.*"
		crash situationd-cluster@$qm
		wait $producer
		await reader@$qm
		systemctl start situationd-cluster@$qm
	fi
	start_reader $qm
	eventually is_served $qm
done

touch enough
wait $carts_producer
wait $jobs_producer
confirmed() { sed 's/^sent: //' sent.$1.* | sort; }
forwarded() { for qm in QM2 QM3; do situationd q -m$qm -iORDERS; done | sed 's/^order of //' | sort; }
lost() {
	comm -23 <(confirmed CARTS) <(forwarded) | sed 's/^/lost cart: /'
	comm -23 <(confirmed JOBS) <(sed 's/^got: //' read.* | sort) | sed 's/^/lost job: /'
}
all_arrived() {
	for place in QM{1,2,3}' SYSTEM.CLUSTER.TRANSMIT.QUEUE' QM{2,3}' '{CARTS,JOBS}; do is_empty $place || return; done
	[ -z "$(lost)" ]
}
eventually all_arrived || { lost | head -20; false; }
forwarded | uniq -d | diff /dev/null -
echo "result: each of $(confirmed CARTS | wc -l) confirmed carts was forwarded once, as were $(comm -13 <(confirmed CARTS) <(forwarded) | wc -l) unconfirmed ones"
echo "result: each of $(confirmed JOBS | wc -l) confirmed jobs was read, $(sort read.* | uniq -d | wc -l) of them twice"
