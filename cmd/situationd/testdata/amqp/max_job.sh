# The limits of protect --max-job, with Spring Boot readers of $threads threads. Each part has its own queue.
# readers.sh has the faults that it mends.
start_trial
queues=(POISON STALLED BURSTS)
define_queues "${queues[@]}"
for qm in QM2 QM3; do java Jobs "${url[$qm]}" $qm spring $threads "${queues[@]}" >>$log 2>&1 & done
for queue in "${queues[@]}"; do
	for qm in QM2 QM3; do eventually has_readers $qm $queue $threads; done
done
situationd protect STALLED --max-job 2s --yes
situationd protect POISON --max-job 2s --max-wait 20s --yes
situationd protect BURSTS --max-job 4s --max-wait 8s --yes

# traffic QM QUEUE NAME SECONDS sends jobs that keep a reader's threads busy for a third of the time.
traffic() {
	local end=$((SECONDS + $4)) n=0
	while ((SECONDS < end)); do
		send "$1" "$2" "$3$((n += 1))" $threads
		sleep 0.4
	done
}

is_paged() {
	local port
	for port in 9421 9422; do
		curl -sS --cacert "$etc/ca.pem" -u "prometheus:$(cat "$etc/prometheus.password")" https://127.0.0.1:$port/metrics
	done | grep -E '^situationd_own_alerts\{alertname="MessagesLate"\} [1-9]' >/dev/null
}

# When all readers wait for one database, none has an idle peer for long.
touch block-QM2 block-QM3
traffic QM1 STALLED stalled 15
ended=$(($(disconnected QM2 STALLED) + $(disconnected QM3 STALLED)))
rm block-QM2 block-QM3
eventually is_drained STALLED
echo "result: a stall of all readers disconnected $ended of $((2 * threads)), and repeated $(repeats STALLED) of $(wc -l <sent-STALLED) jobs"
((ended <= threads))

# A message that blocks every reader takes two threads, and then pages. Its second try has no limit.
eventually eval '! is_paged'
touch block-poison-1
send QM2 POISON poison 1
eventually was began poison-1 'QM2 QM3'
began=$SECONDS
traffic QM1 POISON later 10
eventually is_paged
echo "result: a message that blocks every reader paged after $((SECONDS - began)) s, with $(undone POISON) of $(wc -l <sent-POISON) jobs undone"
was began poison-1 'QM2 QM3'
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
eventually was done after-1 QM3
was began after-1 'QM2 QM3'
rm block-first-after-1
