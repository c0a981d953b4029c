# Both example producers send to QM1, while the processes of QM2 and QM3 are killed. Each reader puts its
# messages to the queue DONE in the transaction of the get, so DONE must have each message once.
RANDOM=${SITUATIOND_SEED:-1}
rounds=12
situationd protect ORDERS --move --max-wait 12s --yes

traffic() {
	local n=0
	until [ -e enough ]; do
		seq -f "$1-$((n += 1))-%g" 10
		sleep 0.1
	done | tee "sent.$1"
}
traffic go | ./mq-client put QM1 ORDERS &
go_producer=$!
traffic python | python3 examples/client/client.py put http://127.0.0.1:9443 QM1 ORDERS &
python_producer=$!

has_ended() { ! grep -qs '^State:[[:space:]]*[^ZX]' "/proc/$1"/task/*/status; }
await() { eventually has_ended "$(cat "host/run/$1.pid")"; rm "host/run/$1.pid"; }
crash() { kill -KILL "$(cat "host/run/$1.pid")"; await "$1"; }
depth() { echo "DISPLAY QLOCAL($2) CURDEPTH" | situationd mqsc "$1" | sed -n 's/.*CURDEPTH(\([0-9]*\)).*/\1/p'; }
has_done() { [ "$(depth "$1" DONE)" -ge "$2" ]; }
works() { eventually has_done "$1" $(($(depth "$1" DONE) + 20 + RANDOM % 100)); }
is_lowered() { situationd lowered --qmgr "$1" | grep ORDERS >/dev/null; }
is_rescued() { [ "$(depth "$1" ORDERS)" -le 1 ]; } # a backed-out message stays

for ((round = 0; round < rounds; round++)); do
	victim=QM$((2 + round % 2)) other=QM$((3 - round % 2))
	echo "round $round: $victim"
	for burst in 1 2 3 4 5; do
		works $victim
		# The backlog keeps the reader busy, so that it dies within a transaction.
		kill -STOP "$(cat host/run/orders@$victim.pid)"
		seq -f "burst-$round-$burst-%g" 300 >burst
		./mq-client put $victim ORDERS <burst
		cat burst >>sent.bursts
		kill -CONT "$(cat host/run/orders@$victim.pid)"
		crash orders@$victim
		systemctl start orders@$victim
	done
	works $victim
	case $((round % 3)) in
	0) # the queue manager dies beside a working reader
		crash situationd-cluster@$victim
		await orders@$victim
		works $other
		systemctl start situationd-cluster@$victim
		;;
	*) # the daemon or the queue manager dies during a rescue
		[ $((round % 3)) = 1 ] && unit=situationd@$victim || unit=situationd-cluster@$victim
		crash orders@$victim
		seq -f "stranded-$round-%g" 2000 | tee -a sent.bursts | ./mq-client put $victim ORDERS
		eventually is_lowered $victim
		stranded=$(depth $victim ORDERS)
		eventually eval 'is_rescued $victim || [ "$(depth $victim ORDERS)" -lt $stranded ]'
		crash $unit
		systemctl start $unit
		eventually is_rescued $victim
		;;
	esac
	systemctl start orders@$victim
done

touch enough
wait $go_producer
wait $python_producer
sort sent.* >expected
is_idle() { [ "$(depth "$1" SYSTEM.CLUSTER.TRANSMIT.QUEUE)$(depth "$1" ORDERS)" = 00 ]; }
all_arrived() { is_idle QM2 && is_idle QM3 && [ $(($(depth QM2 DONE) + $(depth QM3 DONE))) -ge "$(wc -l <expected)" ]; }
eventually all_arrived || true # diff names the missing messages
for qm in QM2 QM3; do situationd q -m$qm -iDONE; done | sort | diff expected - | head -20
eventually eval '! is_lowered QM2 && ! is_lowered QM3'
echo "result: each of $(wc -l <expected) messages was committed once, in $rounds rounds"
