# Both example producers send to QM1, while the processes of QM2 and QM3 are killed. Each reader puts its
# messages to the queue DONE in the transaction of the get, so DONE must have each message once.
RANDOM=${SITUATIOND_SEED:-1}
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

has_reader() { echo 'DISPLAY QSTATUS(ORDERS) TYPE(HANDLE) APPLTAG' | situationd mqsc "$1" | grep 'APPLTAG(client)' >/dev/null; }
has_done() { [ "$(depth "$1" DONE)" -ge "$2" ]; }
works() { eventually has_done "$1" $(($(depth "$1" DONE) + 20 + RANDOM % 100)); }
is_lowered() { situationd lowered --qmgr "$1" | grep ORDERS >/dev/null; }
is_rescued() { [ "$(depth "$1" ORDERS)" -le 1 ]; } # a backed-out message stays
send() { seq -f "$2-%g" "$3" | tee -a sent.directly | ./mq-client put "$1" ORDERS; }

# crash_in_rescue QMGR UNIT: kills the reader, and then the unit as soon as the stranded messages begin to move.
crash_in_rescue() {
	local stranded
	works "$1"
	crash "orders@$1"
	send "$1" "$2" 1000
	eventually is_lowered "$1"
	stranded=$(depth "$1" ORDERS)
	eventually eval "is_rescued $1 || [ \$(depth $1 ORDERS) -lt $stranded ]"
	crash "$2"
	systemctl start "$2"
	eventually is_rescued "$1"
	systemctl start "orders@$1"
	eventually eval "! is_lowered $1"
}

for qm in QM2 QM3; do
	crash_in_rescue $qm situationd@$qm
	crash_in_rescue $qm situationd-cluster@$qm
done

# These kills come last, because each relapse of a reader doubles the wait for the restore.
for round in {1..20}; do
	qm=QM$((2 + round % 2))
	reader=$(cat host/run/orders@$qm.pid)
	# A backlog keeps the reader busy, so that the kill hits a transaction.
	kill -STOP "$reader"
	send $qm "backlog-$round" 300
	kill -CONT "$reader"
	if ((round % 5 == 0)); then
		crash situationd-cluster@$qm
		await orders@$qm
		systemctl start situationd-cluster@$qm
	else
		crash orders@$qm
	fi
	systemctl start orders@$qm
	eventually has_reader $qm
done

touch enough
wait $go_producer
wait $python_producer
sort sent.* >expected
is_idle() { [ "$(depth "$1" SYSTEM.CLUSTER.TRANSMIT.QUEUE)$(depth "$1" ORDERS)" = 00 ]; }
all_arrived() { is_idle QM2 && is_idle QM3 && [ $(($(depth QM2 DONE) + $(depth QM3 DONE))) -ge "$(wc -l <expected)" ]; }
eventually all_arrived || true # diff names the missing messages
for qm in QM2 QM3; do situationd q -m$qm -iDONE; done | sort | diff expected - | head -20
echo "result: each of $(wc -l <expected) messages was committed once"
