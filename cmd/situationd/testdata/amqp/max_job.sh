# protect --max-job with Spring Boot readers of $threads threads, and the manual's failover URL. Each part has its own queue.
start_trial
queues=(BLOCKED POISON STALLED BURSTS)
printf 'DEFINE QLOCAL(%s) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED) CLWLPRTY(5) MONQ(MEDIUM)\n' "${queues[@]}" >>"$etc/orders.mqsc"
situationd cluster reload --file "$etc/cluster.yaml"
log=host/run/jobs.log
# Spring's shutdown hook can wait for ever for a blocked listener or a failover, and the test would not end.
for qm in QM2 QM3; do
	java Jobs --mq.url="failover:(${url[$qm]})" --name=$qm --spring.main.banner-mode=off --spring.main.register-shutdown-hook=false \
		--spring.jms.listener.min-concurrency=$threads --spring.jms.listener.max-concurrency=$threads >>$log 2>&1 &
done
for queue in "${queues[@]}"; do
	for qm in QM2 QM3; do eventually has_readers $qm $queue $threads; done
done
situationd protect BLOCKED STALLED --max-job 2s --yes
situationd protect POISON --max-job 2s --max-wait 20s --yes
situationd protect BURSTS --max-job 4s --max-wait 8s --yes

now() { date +%s%3N; }

# send QM QUEUE NAME COUNT [MILLISECONDS] puts the jobs NAME-1, NAME-2 and so on.
send() { seq -f "$3-%g ${5:-150}" "$4" | tee -a "sent-$2" | put "$1" "$2"; }

# traffic QM QUEUE NAME SECONDS sends jobs that keep a reader's threads busy for a third of the time.
traffic() {
	local end=$((SECONDS + $4)) n=0
	while ((SECONDS < end)); do
		send "$1" "$2" "$3$((n += 1))" $threads
		sleep 0.4
	done
}

# readers_of EVENT JOB prints the readers that began the job, or have done it, in that order.
readers_of() { awk -v event="$1" -v job="$2" '$1 == event && $3 == job {print $2}' $log | xargs; }
was() { [[ $(readers_of "$1" "$2") == $3 ]]; }

# A freed message goes to the other instance, unless another thread of its own instance is quicker.
second='QM[23]'
((threads > 1)) || second=QM3

# completions QUEUE prints how often each of the queue's jobs was done.
completions() { awk 'NR == FNR {n[$1] = 0; next} $1 == "done" && $3 in n {n[$3]++} END {for (job in n) print n[job]}' "sent-$1" $log; }
undone() { completions "$1" | awk '$1 == 0 {n++} END {print n + 0}'; }
repeats() { completions "$1" | awk '$1 > 1 {n += $1 - 1} END {print n + 0}'; }
all_done() { [ "$(undone "$1")" = 0 ]; }
is_drained() { all_done "$1" && is_empty QM2 "$1" && is_empty QM3 "$1"; }
is_normal() { prints 'CLWLPRTY\(5\)' situationd mqsc QM2 <<<"DISPLAY QLOCAL($1) CLWLPRTY"; }

# disconnected QM QUEUE counts the readers that the daemon has disconnected.
disconnected() { stops "$1" | awk -v queue="/$2 " 'index($0, queue) {n += gsub(/AMQP jobs-/, "")} END {print n + 0}'; }
has_disconnected() { [ "$(disconnected "$1" "$2")" = "$3" ]; }

is_paged() {
	local port
	for port in 9421 9422; do
		curl -sS --cacert "$etc/ca.pem" -u "prometheus:$(cat "$etc/prometheus.password")" https://127.0.0.1:$port/metrics
	done | grep -E '^situationd_own_alerts\{alertname="MessagesLate"\} [1-9]' >/dev/null
}

# A blocked listener loses its message after the limit, and does not take it back although it reconnects.
# Without the flag, the message would stay, and those behind it would wait for 30 s.
touch block-first-held-1
began=$(now)
send QM2 BLOCKED held 1
eventually was began held-1 QM2
send QM2 BLOCKED behind $((threads + 2))
eventually all_done BLOCKED
waited=$(($(awk '$1 == "done" {last = $4} END {print last}' $log) - began))
echo "result: beside a blocked listener, the last message waited $waited ms"
((waited >= 2000 && waited < 30000)) # the benchmark has the tight limit
eventually has_disconnected QM2 BLOCKED 1
prints '/BLOCKED .*priority 0 +done .*max_job' situationd actions --qmgr QM2
[ "$(repeats BLOCKED)" = 0 ]

# The price: the listener finishes its job when it returns, and Spring then replaces the connection under the other threads.
traffic QM2 BLOCKED return 8 &
sleep 4
rm block-first-held-1
wait $!
eventually was done held-1 "$second QM2"
eventually is_drained BLOCKED
was began held-1 "QM2 $second"
echo "result: the listener's return repeated its own job and $(($(repeats BLOCKED) - 1)) others"
(($(repeats BLOCKED) <= threads))
has_disconnected QM3 BLOCKED 0
eventually has_readers QM2 BLOCKED $threads
eventually is_normal BLOCKED

# When all readers wait for one database, none has an idle peer for long.
touch block-all
traffic QM1 STALLED stalled 15
ended=$(($(disconnected QM2 STALLED) + $(disconnected QM3 STALLED)))
rm block-all
eventually is_drained STALLED
echo "result: a stall of all readers disconnected $ended of $((2 * threads)), and repeated $(repeats STALLED) of $(wc -l <sent-STALLED) jobs"
((ended <= threads))

# A message that blocks every reader takes two threads, and then pages. Its second try has no limit.
eventually eval '! is_paged'
touch block-poison-1
send QM2 POISON poison 1
eventually was began poison-1 "QM2 $second"
began=$SECONDS
traffic QM1 POISON later 10
eventually is_paged
echo "result: a message that blocks every reader paged after $((SECONDS - began)) s, with $(undone POISON) of $(wc -l <sent-POISON) jobs undone"
was began poison-1 "QM2 $second"
has_disconnected QM3 POISON 0
has_disconnected QM2 POISON 1
if ((threads == 1)); then
	[ "$(undone POISON)" = "$(wc -l <sent-POISON)" ]
else
	(($(undone POISON) <= 2)) # the blocked thread may have prefetched another message
fi
rm block-poison-1
eventually is_drained POISON

# Bursts of short jobs disconnect nobody. They use up the lowerings of to_idle, but not those of max_job.
burst_pauses_to_idle() {
	send QM2 BURSTS "burst$SECONDS" $((7 * threads)) 700
	sleep 5
	prints '"to_idle_paused": *true' eval 'situationd status --qmgr QM2 -o json || true'
}
eventually burst_pauses_to_idle
eventually is_drained BURSTS
eventually is_normal BURSTS
[ "$(repeats BURSTS)" = 0 ]
has_disconnected QM2 BURSTS 0
touch block-first-after-1
send QM2 BURSTS after 1
eventually was done after-1 "$second"
was began after-1 "QM2 $second"
rm block-first-after-1
