# Three hosts with tls: required. All listen on loopback, so --qmgr chooses each host's member.
sed -i '/name: QM4,/d; s/name: QM2,/& repository: full,/; 2a tls: required' cluster.yaml
for n in 1 2 3; do
	on mq$n
	cp cluster.yaml *.mqsc "$SITUATIOND_CONFIG_DIR"
	cp examples/amqp/orders@.service "$units"
	cp bin/amqp-client "$HOME/host/usr/local/bin"
	if [ $n = 1 ]; then
		"$program" init --yes --qmgr QM1 --member QM1=127.0.0.1:9420 --member QM2=127.0.0.1:9421 --member QM3=127.0.0.1:9422 >init.out
	else
		"$program" init --yes --qmgr QM$n --from site.tar >init.out
	fi
	[ "$(grep -o 'cluster start .*' init.out)" = "cluster start --file $SITUATIOND_CONFIG_DIR/cluster.yaml QM$n" ]
	if grep '^missing' init.out; then false; fi
	systemctl enable situationd-cluster@QM$n situationd
done
on mq2; systemctl enable orders@5673
on mq3; systemctl enable orders@5674
on mq1
is_calm() { situationd status --site >status && grep -q '^Nothing needs you.*observed' status; }
eventually is_calm
if "$program" init --yes --without QM3 2>refusal; then false; fi
grep 'QM3 is still in cluster.yaml' refusal
situationd protect ORDERS --move --yes
seq 10 | amqp-client put amqp://localhost:5672 ORDERS
eventually grep -x 'got: 10' mq?/host/run/orders@*.log
echo 'DISPLAY CHSTATUS(*) SECPROT' | situationd mqsc QM1 >channels
grep TLSV13 channels
if grep 'SECPROT(NONE)' channels; then false; fi
