# One column of the table of ordinary readers under protect --max-job 3s. Each row is a program on QM2 with a queue of
# its own, and QM3 has idle readers. $fault is one of:
#
#   none
#   long     one job takes 4 s
#   blocked  all jobs on QM2 block for 25 s
#   frozen   the programs on QM2 stop for 25 s
#
# Some rows also read QUEUE.B, which has no rule. It gets a healthy job of 8 s just after the fault begins, and a short
# one after its end.
rows=(SPRING SPRING10 CACHED SESSIONS SESSION ASKS PRODUCES BATCH PROTON TURNS RHEA GO)
rows_with_two=(CACHED SESSIONS SESSION ASKS PRODUCES TURNS)
others=("${rows_with_two[@]/%/.B}")
declare -A threads=([SPRING10]=10 [CACHED]=2 [CACHED.B]=2)
fault_seconds=25
longest_allowed=15000 # far below the fault's length; the benchmark has the tight limit

# program NAME COMMAND...: runs a reader, and starts it again a second after its end, as a service manager would.
program() (
	trap - ERR EXIT
	trap 'kill -KILL $!; exit' TERM
	set +em
	for _ in {1..50}; do
		"${@:2}" >>$log 2>>host/run/readers.log &
		echo $! >"pid-$1"
		wait $!
		sleep 1
	done
)

start_trial
for qm in QM1 QM2 QM3 QM4; do echo 'startup_grace: 0s' >>"$etc/$qm.yaml"; done
page_restart_daemons
eventually site_answers
define_queues "${rows[@]}" "${others[@]}" PRICES AUDIT
at=("${url[QM2]}" QM2)
program SPRING java Jobs "${at[@]}" spring 1 SPRING &
program SPRING10 java Jobs "${at[@]}" spring 10 SPRING10 &
program CACHED java Jobs "${at[@]}" cached 2 CACHED CACHED.B &
program SESSIONS java Jobs "${at[@]}" sessions 1 SESSIONS SESSIONS.B &
program SESSION java Jobs "${at[@]}" session 1 SESSION SESSION.B &
program ASKS java Jobs "${at[@]}" asks 1 ASKS ASKS.B &
program PRODUCES java Jobs "${at[@]}" produces 1 PRODUCES PRODUCES.B &
program PRICES java Jobs "${at[@]}" answers 1 PRICES &
program BATCH java Jobs "${at[@]}" batch 1 BATCH &
program PROTON python3 "$clients/jobs.py" "${at[@]}" PROTON &
program TURNS python3 "$clients/jobs.py" "${at[@]}" TURNS TURNS.B &
program RHEA node "$clients/jobs.js" "${at[@]}" RHEA &
program GO "$clients/go-jobs" "${at[@]}" GO &
for row in "${rows[@]}"; do program idle-$row "$clients/go-jobs" "${url[QM3]}" QM3 $row $row $row & done

await_readers() {
	local queue
	for queue in "${rows[@]}" "${others[@]}"; do eventually has_readers QM2 $queue ${threads[$queue]:-1}; done
}
await_readers
eventually has_readers QM2 PRICES 1
situationd protect "${rows[@]}" --max-job 3s --yes

# traffic QUEUE sends a job each second, until the file quiet exists.
traffic() {
	local n
	for n in {1..600}; do
		[ ! -e quiet ] || break
		echo "$1-$n $(now)" >>"sent-$1"
		echo "$1-$n 100"
		sleep 1
	done | put QM1 "$1"
}
senders=()
for row in "${rows[@]}"; do traffic $row & senders+=($!); done
for row in "${rows[@]}"; do eventually grep -q "^done QM2 $row-" $log; done

length=100
case $fault in
long) length=4000 ;;
blocked) touch block-QM2 ;;
frozen) kill -STOP $(cat "${rows[@]/#/pid-}") ;;
esac
for row in "${rows[@]}"; do send QM2 $row $row-first 1 $length; done
for queue in "${others[@]}"; do send QM2 $queue@QM2 $queue 1 8000; done
sleep $fault_seconds
rm -f block-QM2
[ $fault != frozen ] || kill -CONT $(cat "${rows[@]/#/pid-}")
sleep 10 # of traffic while the programs come back
for queue in "${others[@]}"; do send QM2 $queue@QM2 $queue-later 1 100; done
touch quiet
wait "${senders[@]}"

# has_no_limit ROW: one thread may hold messages of two queues, and no transaction shows which of them it works on.
has_no_limit() { [[ $1 == TURNS || $1.$fault == SESSION.frozen ]]; }
is_paused() { prints "max_job is paused for .*\b$1\b" eval 'situationd status --all --qmgr QM2 || true'; }

failures=0
expect() { (($2)) || { echo "$row, $fault: $1"; failures=$((failures + 1)); }; }
for queue in "${rows[@]}" "${others[@]}"; do eventually is_drained $queue; done
for row in "${rows[@]}"; do
	waited=$(longest_wait $row)
	ended=$(disconnected QM2 $row)
	echo "result: $row: the longest wait is $waited ms, with $ended disconnected and $(repeats $row) repeated"
	if [ $fault = none ]; then
		expect 'a healthy reader was disconnected' "ended + $(repeats $row) == 0"
	elif ! has_no_limit $row; then
		expect 'no reader was disconnected' 'ended > 0'
	fi
	has_no_limit $row || is_paused $row || expect 'a message waited too long' 'waited <= longest_allowed'
done
for row in "${others[@]}"; do
	expect "the other queue's job did not begin just once" "$(readers_of began $row-1 | wc -w) == 1"
	sed -i "/^$row-1 /d" "sent-$row"
	expect 'the connection was deaf to the other queue' "$(longest_wait $row) <= longest_allowed"
done

# Every thread still works: as many jobs as there are threads all begin before the first of them ends.
await_readers
for row in "${rows[@]}" "${others[@]}"; do
	[[ $row = *.B ]] || eventually is_normal $row
	count=${threads[$row]:-1}
	send QM2 $row@QM2 $row-last $count $((count > 1 ? 2000 : 100))
	eventually all_done $row
	together=$(awk -v jobs="$row-last-" 'index($3, jobs) == 1 {if ($1 == "done") exit; n += ($2 == "QM2")} END {print n + 0}' $log)
	expect "only $together of $count threads work" 'together == count'
done
((failures == 0))
