# Readers with much credit under protect --max-job 1s: rhea works on many messages at once, and proton on one.
start_trial
for qm in QM1 QM2 QM3 QM4; do echo 'startup_grace: 0s' >>"$etc/$qm.yaml"; done
page_restart_daemons
eventually site_answers
queues=(RHEA PROTON)
define_queues "${queues[@]}"
start_reader() {
	case $1 in
	RHEA) node "$clients/jobs.js" "${url[QM2]}" QM2 RHEA >>$log & ;;
	PROTON) python3 "$clients/prefetching.py" "${url[QM2]}" QM2 PROTON >>$log & ;;
	esac
	eventually has_readers QM2 "$1" 1
}
"$clients/go-jobs" "${url[QM3]}" QM3 "${queues[@]}" >>$log &

# most_at_once NAME prints the most jobs NAME-* that QM2 had begun and not done.
most_at_once() { awk -v jobs="$1-" '$2 == "QM2" && index($3, jobs) == 1 {n += ($1 == "began") - ($1 == "done"); if (n > most) most = n} END {print most}' $log; }

# A reader that closes its receiver first, and then accepts its job, leaves nothing behind.
for queue in "${queues[@]}"; do
	start_reader $queue
	send QM2 $queue@QM2 last-$queue 1 500
	wait $!
	is_empty QM2 $queue
	was done last-$queue-1 QM2
	start_reader $queue
done
situationd protect "${queues[@]}" --max-job 1s --yes

# A backlog of jobs that take most of the limit disconnects nobody.
send QM2 RHEA@QM2 many 200 700
send QM2 PROTON@QM2 single 12 700
for queue in "${queues[@]}"; do
	eventually is_drained $queue
	has_disconnected QM2 $queue 0
	[ "$(repeats $queue)" = 0 ]
done
echo "result: rhea had up to $(most_at_once many) jobs at once"
(($(most_at_once many) >= 20))

# One blocked job is found among busy ones.
eventually is_normal RHEA
touch block-blocked-1
send QM2 RHEA blocked 1
for n in {1..30}; do
	send QM2 RHEA@QM2 busy$n 1 20
	! was done blocked-1 QM3 || break
	sleep 0.2
done
was done blocked-1 QM3
has_disconnected QM2 RHEA 1

# The limit also ends a job that outlasts its receiver.
eventually is_normal PROTON
send QM2 PROTON last-long 1 30000
eventually eval "was began last-long-1 'QM2 QM3' || was done last-long-1 QM2"
has_disconnected QM2 PROTON 1
echo "result: a job without its receiver moved after $(awk '$3 == "last-long-1" {if (!first) first = $4; last = $4} END {print last - first}' $log) ms"
