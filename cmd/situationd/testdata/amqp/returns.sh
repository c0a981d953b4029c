# Real clients return a message in each way that the manual lists. Its class decides whether it moves.
# Each way has a queue. The rules start last, so that no move disturbs the check of the backout counts.
export QM2=${url[QM2]} QM3=${url[QM3]}
start_trial
ln -s "$(readlink -f "$program")" amqpclient

# The readers take HABIT QMGR QUEUE.
jms() { exec java -Xmx64m Returns "$@"; }
proton() { exec python3 "$clients/returns.py" "$1" "${url[$2]}" "$3"; }
goamqp() { exec ./amqpclient -habit "$1" "${url[$2]}" "$3"; }

# define QUEUE [ATTRIBUTES]
define() {
	for qm in QM2 QM3; do
		echo "DEFINE QLOCAL($1) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED) CLWLPRTY(5) MONQ(MEDIUM) BOTHRESH(5) BOQNAME(BACKOUT) ${2:-}" |
			situationd mqsc $qm >/dev/null
	done
}

# contents QMGR QUEUE prints the messages with their backout counts, as in "bad:1 behind:0".
contents() { python3 "$clients/browse.py" "${url[$1]}" "$2"; }
is_settled() { prints 'UNCOM\(NO\)' queue_status "$1" "$2" && has_readers "$1" "$2" 0; }

# holds QMGR QUEUE PATTERN
holds() {
	eventually is_settled "$1" "$2"
	local got=$(contents "$1" "$2")
	[[ $got =~ ^$3$ ]] || { echo "$2 on $1 holds '$got', want '$3'"; return 1; }
}

# meet QUEUE PATTERN READER...: the reader on QM2 gets three messages, and ends. It leaves those of the pattern.
meet() {
	printf '%s\n' before bad behind | put QM2 "$1"
	("${@:3}" QM2 "$1") >"first.$1" 2>&1 || true # some readers crash
	holds QM2 "$1" "$2" || { cat "first.$1"; return 1; }
}

moving=() staying=()
declare -A second_reader

# moves QUEUE ATTRIBUTES PATTERN READER...
moves() {
	define "$1" "$2"
	meet "$1" "${@:3}"
	moving+=("$1")
	amqp-client get ${url[QM3]} "$1" >"second.$1" &
}

# stays QUEUE ATTRIBUTES READER...: QM3 has the same reader, which would not survive the bad message either.
stays() {
	define "$1" "$2"
	meet "$1" 'bad:1 behind:0' "${@:3}"
	staying+=("$1")
	"${@:3}" QM3 "$1" >"second.$1" &
	second_reader[$1]=$!
}

# Suspects. A restart makes one of a failed message.
define R.RESTART
meet R.RESTART 'bad:1 behind:0' jms rollBack
page_restart_member
staying+=(R.RESTART)
proton throw QM3 R.RESTART >second.R.RESTART &
second_reader[R.RESTART]=$!
stays R.JMS.TRANSACTED '' jms throwInTransaction
stays R.JMS.ACKNOWLEDGE '' jms throwBeforeAcknowledge
stays R.JMS.HALT '' jms halt
stays R.GO.DEFER 'DEFREADA(YES)' goamqp panic
stays R.PROTON.FINALLY '' proton throw
stays R.PROTON.END '' proton release_and_end

# A failed message stays under `backed_out: false`.
stays KEPT '' jms rollBack

# Innocent messages.
printf '%s\n' 'DEFINE QLOCAL(FULL) MAXDEPTH(0)' 'DEFINE QLOCAL(DISABLED) PUT(DISABLED)' | situationd mqsc QM2
moves R.GO.RELEASE '' 'bad:0 behind:0' goamqp release
moves R.PROTON.UNSEEN '' 'bad:0 behind:0' proton release_unseen
moves R.JMS.UNSEEN '' 'bad:0 behind:0' jms closeBeforeBad
moves R.JMS.LISTENER '' 'bad:0 behind:0' jms throwInListener
moves R.JMS.FULL '' 'bad:0 behind:0' jms forwardToFull
moves R.JMS.DISABLED '' 'bad:0 behind:0' jms forwardToDisabled

# Failed messages.
moves R.JMS.ROLLBACK '' 'bad:1 behind:0' jms rollBack
moves R.PROTON.RELEASE '' 'bad:[2-4]' proton release_and_go_on
define R.ONCE
meet R.ONCE 'bad:1 behind:0' jms rollBack
jms rollBackTwo QM3 R.ONCE >second.R.ONCE &
once=$!

# An expired request is not set aside, as the last lines check.
define EXPIRED
(jms outwait QM2 EXPIRED)
holds QM2 EXPIRED ''

for queue in "${moving[@]}" "${staying[@]}" R.ONCE; do eventually has_readers QM3 $queue 1; done
cat >>"$etc/rules.yaml" <<'END'
  - availability: {queue: KEPT, cluster: C1, by: priority, max_wait: 6s, redistribute: {backed_out: false}}
END
page_restart_daemons
eventually site_answers
situationd protect 'R.*' --move --max-wait 6s --yes >protect.out

for queue in "${moving[@]}"; do
	eventually grep -qx 'got: bad' second.$queue
	eventually is_empty QM2 $queue
done
for queue in "${staying[@]}"; do eventually grep -qx 'got: behind' second.$queue; done

# Both messages of R.ONCE fail on QM3, but only "behind" does so for the first time. QM2 has a reader again.
wait $once
amqp-client get ${url[QM2]} R.ONCE >third.R.ONCE &
eventually grep -qx 'got: behind' third.R.ONCE

# A move of the other messages would have been due by now. One more shows that each rule has run since.
for queue in "${staying[@]}"; do echo last | put QM2 $queue; done
echo last | put QM3 R.ONCE
for queue in "${staying[@]}"; do
	eventually grep -qx 'got: last' second.$queue
	holds QM2 $queue bad:1
	kill -0 ${second_reader[$queue]}
	kill ${second_reader[$queue]}
done
eventually grep -qx 'got: last' third.R.ONCE
holds QM3 R.ONCE "bad:2" # the move has kept its backout from QM2

for queue in "${moving[@]}"; do [ -z "$(sort second.$queue | uniq -d)" ]; done
for place in QM{2,3}' '{BACKOUT,SYSTEM.DEAD.LETTER.QUEUE}; do is_empty $place; done
echo "result: ${#moving[@]} returned messages moved, ${#staying[@]} stayed, and one moved only once"
