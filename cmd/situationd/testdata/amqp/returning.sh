# A message that is released for ever pages under either kind of rule. The page lasts while the reader holds the message.
start_trial
echo 'DEFINE QLOCAL(FORMULA) CLUSTER(C1) DEFBIND(NOTFIXED) MONQ(OFF)' >queues.mqsc
echo 'DEFINE QLOCAL(BUILTIN) CLUSTER(C1) DEFBIND(NOTFIXED) MONQ(MEDIUM) CLWLPRTY(5)' >>queues.mqsc
for qm in QM2 QM3; do
	situationd mqsc $qm <queues.mqsc >/dev/null
	for queue in FORMULA BUILTIN; do
		python3 "$clients/returns.py" release_for_ever ${url[$qm]} $queue >/dev/null &
		eventually has_readers $qm $queue 1
	done
done
cat >>"$etc/rules.yaml" <<'END'
  - availability: {queue: BUILTIN, cluster: C1, by: priority, max_wait: 40s, redistribute: {backlog: true}}
  - name: TogglePut
    watch: {queue: FORMULA}
    formula: IPPROCS == 0
    sample: 1s
    actions: [{put: DISABLED}, {redistribute: true}]
    on_clear: revert
    alert: {summary: no reader}
END
page_restart_daemons
eventually site_answers
for queue in FORMULA BUILTIN; do echo bad | put QM2 $queue; done

both_page() {
	prints '^situationd_own_alerts\{alertname="MessagesLate"\} 2$' \
		curl -sS --cacert "$etc/ca.pem" -u "prometheus:$(cat "$etc/prometheus.password")" https://127.0.0.1:9421/metrics
}
eventually both_page

pages_and_holds() {
	both_page || { echo "a page has ended"; exit 1; }
	prints "UNCOM\($1\)" queue_status QM2 FORMULA
}
for held in 1 NO 1 NO 1 NO; do eventually pages_and_holds $held; done
prints 'CLWLPRTY\(5\)' eval 'echo "DISPLAY QLOCAL(BUILTIN) CLWLPRTY" | situationd mqsc QM2'
echo "result: both pages lasted, and the instance stayed in use"
