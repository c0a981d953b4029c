# Shared by the plays of protect --max-job. A message is "JOB MILLISECONDS". Each reader writes "began" and "done" to $log,
# with its member, the job and the time. All jobs of a member block while the file block-MEMBER exists.
# A JMS reader also blocks for block-JOB, and in a job's first try for block-first-JOB.
log=host/run/jobs.log

now() { date +%s%3N; }

define_queues() {
	printf 'DEFINE QLOCAL(%s) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED) CLWLPRTY(5) MONQ(MEDIUM)\n' "$@" >>"$etc/orders.mqsc"
	situationd cluster reload --file "$etc/cluster.yaml"
}

# send QM ADDRESS NAME COUNT [MILLISECONDS] puts the jobs NAME-1, NAME-2 and so on.
send() {
	seq -f "$3-%g $(now)" "$4" >>"sent-${2%@*}"
	seq -f "$3-%g ${5:-150}" "$4" | put "$1" "$2"
}

# readers_of EVENT JOB prints the readers that began the job, or have done it, in that order.
readers_of() { awk -v event="$1" -v job="$2" '$1 == event && $3 == job {print $2}' $log | xargs; }
was() { [[ $(readers_of "$1" "$2") == $3 ]]; }

# completions QUEUE prints how often each of the queue's jobs was done.
completions() { awk 'NR == FNR {n[$1] = 0; next} $1 == "done" && $3 in n {n[$3]++} END {for (job in n) print n[job]}' "sent-$1" $log; }
undone() { completions "$1" | awk '$1 == 0 {n++} END {print n + 0}'; }
repeats() { completions "$1" | awk '$1 > 1 {n += $1 - 1} END {print n + 0}'; }
all_done() { [ "$(undone "$1")" = 0 ]; }
is_drained() { all_done "$1" && is_empty QM2 "$1" && is_empty QM3 "$1"; }
is_normal() { prints 'CLWLPRTY\(5\)' situationd mqsc QM2 <<<"DISPLAY QLOCAL($1) CLWLPRTY"; }

# longest_wait QUEUE prints the milliseconds from a job's send to its first end.
longest_wait() {
	awk 'NR == FNR {sent[$1] = $2; next}
		$1 == "done" && $3 in sent {if ($4 - sent[$3] > longest) longest = $4 - sent[$3]; delete sent[$3]}
		END {print longest + 0}' "sent-$1" $log
}

# disconnected QM QUEUE counts the readers that the daemon has disconnected.
disconnected() { stops "$1" | awk -v queue="/$2 " 'index($0, queue) {n += gsub(/AMQP /, "")} END {print n + 0}'; }
has_disconnected() { [ "$(disconnected "$1" "$2")" = "$3" ]; }
