#!/bin/bash
# Runs one step for trial.sh, which limits its time and reports its last line. Each step checks its own starting point,
# and counts only messages and journal lines from after its mark, so that it cannot pass on an earlier step's work.
set -euo pipefail
export LC_ALL=C
: "${REPORT:?run trial.sh instead}"
max_wait=60 # the default of protect

fail() {
	echo "$*"
	exit 1
}

inside() { docker compose exec -T "$@"; }

mqsc() { echo "$1" | inside qm3 runmqsc QM3; }

# prints PATTERN COMMAND...: the command succeeds, and its output matches.
prints() {
	local out status=0
	out=$("${@:2}") || status=$?
	echo "$out"
	[ $status = 0 ] && grep -Eq "$1" <<<"$out"
}

# await TEXT COMMAND...: repeats the command until it succeeds. It prints each new output, for the diagnosis.
await() {
	local out before=''
	echo "waiting until $1"
	until out=$("${@:2}" 2>&1); do
		[ "$out" = "$before" ] || printf '%s\nwaiting until %s\n' "$out" "$1"
		before=$out
		sleep 1
	done
	[ -z "$out" ] || echo "$out"
}

# mark starts a measurement. It reads the containers' clock, which can differ from this machine's.
mark() {
	since=$(inside qm1 date -u +%Y-%m-%dT%H:%M:%SZ)
	SECONDS=0
}

# messages SERVICE...: prints a line for each message: the service, the time of the put, and the time of the log line.
messages() {
	local service
	for service; do
		docker compose logs --no-color --no-log-prefix --timestamps "$service" | sed -n "s/^\([^ ]*\) .*message <\(.*\)>.*/$service \2 \1/p"
	done
}

has_new() { messages "$1" | awk -v since="$since" -v want="${2:-1}" '$2 > since { n++ } END { exit n < want }'; }

both_read() {
	mark
	await "reader2 gets a new message" has_new reader2
	await "reader3 gets a new message" has_new reader3
}

# tally FROM TO MISSING: compares the messages that were put in that time with those received. MISSING may be absent.
tally() { messages sender reader2 reader3 | awk -v from="$1" -v to="$2" -v allowed="$3" -f tally.awk; }

attributes() { mqsc 'DISPLAY QLOCAL(APP.TRIAL) CLWLPRTY DEFBIND MONQ' | grep -Eo '(CLWLPRTY|DEFBIND|MONQ)\([^)]*\)' | sort | xargs; }

lowered() { prints 'CLWLPRTY.0. DEFBIND.NOTFIXED. MONQ.MEDIUM' attributes; }

prepared() { prints 'CLWLPRTY.5. DEFBIND.NOTFIXED. MONQ.MEDIUM' attributes; }

protected() { prints 'APP.TRIAL: protected' inside "$1" situationd doctor; }

journal() { inside "$1" situationd actions --since "$since" --queue APP.TRIAL -o jsonl; }

in_service() {
	mark # fails at once without containers
	await "QM3 has the attributes that protect sets" prepared
	both_read
}

# outage VERB HELD: applies a verb of Compose to reader3, which can keep HELD messages in its hand.
outage() {
	local from times counts
	in_service
	mark
	from=$since
	docker compose "$1" reader3
	await "QM3 is lowered" lowered
	times="lowered after $SECONDS s"
	await "d3 has moved messages" prints '"moved":[1-9]' journal d3
	times="$times, moved after $SECONDS s"
	mark
	await "the sender has put more messages" has_new sender 4
	mark
	await "reader2 has the messages of the outage" tally "$from" "$since" "$2"
	counts=$(tally "$from" "$since" "$2" | tail -n 1)
	[ "$2" = 0 ] || local note="; the reader may hold $2"
	echo "$times; $counts${note:-}"
	local longest=${counts##*wait }
	[ "${longest% s}" -le $max_wait ] || fail "later than max_wait: $times; $counts"
}

# recovery COMMAND...: ends an outage, even one that the daemon has missed, because the next steps need the reader.
recovery() {
	local was_lowered=yes
	lowered || was_lowered=''
	"$@"
	[ -n "$was_lowered" ] || fail "QM3 was not lowered, so there is nothing to restore"
	in_service
	echo "QM3 is restored, and both readers get new messages"
}

step_build() {
	docker version
	docker compose version
	docker compose build
	echo "the images are built"
}

step_start() {
	docker compose down --volumes --remove-orphans
	docker compose up -d --wait
	both_read
	inside qm3 dspmqver | grep '^Version'
}

step_protect() {
	prints 'CLWLPRTY.0. DEFBIND.OPEN' attributes || fail "QM3 does not show an unprepared APP.TRIAL"
	await "protect succeeds" inside d1 situationd protect APP.TRIAL --move --yes --http-config site/operator/admin.yaml
	await "d2 reports the queue as protected" protected d2
	await "d3 reports the queue as protected" protected d3
	in_service
	echo "doctor reports APP.TRIAL as protected on QM2 and QM3"
}

# This step lasts over half of max_wait. The daemon acts within seconds only for a reader that it has seen for so long.
step_healthy() {
	local lines
	in_service
	await "the sender has put 32 messages" has_new sender 32
	lines=$(journal d2 && journal d3)
	[ -z "$lines" ] || fail "a daemon has acted on a healthy queue: $lines"
	echo "both readers get messages, and the daemons change nothing"
}

step_dead_reader() { outage kill 0; }

step_reader_returns() { recovery docker compose start reader3; }

step_hanging_reader() { outage pause 1; }

step_reader_wakes() { recovery docker compose unpause reader3; }

step_restart_qmgr() {
	local from how='the attributes have survived'
	in_service
	from=$since
	docker compose restart qm3
	await "QM3 is ready" inside qm3 chkmqready
	in_service
	await "d3 reports the queue as protected" protected d3
	prepared || fail "QM3 has lost its attributes again"
	since=$from
	if prints 'prepared again' journal d3; then how='d3 has prepared the queue again'; fi
	echo "protected; $how"
}

step_restart_daemon() {
	docker compose restart d3
	await "d3 reports the queue as protected" protected d3
	echo "protected; d3 has kept its rule"
}

drain() { inside d3 situationd drain --yes --timeout 90s "$@"; }

# IBM MQ may allow only administrators to suspend a queue manager. This step then follows the advice of drain.
drain_was_refused() { grep -q 'as an MQ administrator' "$REPORT/drain.txt"; }

# change_authority AUTHADD|AUTHRMV: the authority of the grant drain. The daemon has it only for drain and undo.
change_authority() { mqsc "SET AUTHREC OBJTYPE(QMGR) PRINCIPAL('sitd') $1(CHG)"; }

step_drain() {
	local took who='the daemon'
	in_service
	change_authority AUTHADD
	SECONDS=0
	if ! drain; then
		drain_was_refused
		who='an administrator'
		mqsc 'SUSPEND QMGR CLUSTER(C1)'
		drain
	fi
	took=$SECONDS
	mark
	await "reader2 gets new messages" has_new reader2 5
	messages reader3 | awk -v since="$since" '$2 > since { late = 1 } END { exit late }' || fail "reader3 has got a message after 'safe to stop'"
	echo "safe to stop after $took s, suspended by $who; only reader2 gets new messages"
}

undo() {
	if drain_was_refused; then mqsc 'RESUME QMGR CLUSTER(C1)'; fi
	drain --undo
}

step_undo() { recovery undo; }

# Both answers pass. This step takes the authority back, because it runs even if drain or undo was killed.
step_suspend_authority() {
	change_authority AUTHRMV
	if drain_was_refused; then
		echo "CHG does not suffice for SUSPEND; an administrator must suspend"
		return
	fi
	grep 'suspended in C1' "$REPORT/drain.txt" || fail "drain has not reached this question"
	echo "CHG suffices for SUSPEND"
}

# The longest wait is not judged here: it includes the message that the hanging reader held, and the restart of QM3.
step_messages() {
	docker compose stop sender
	mark
	until tally '' "$since" 0; do
		[ $SECONDS -lt $max_wait ]
		sleep 2
	done
}

step_authorities() {
	local logs
	logs=$(docker compose logs --no-color qm1 qm2 qm3)
	[ -n "$logs" ] || fail "the queue managers have logged nothing"
	if grep -E 'AMQ(8077|8245|9776|9777)[WE]:' <<<"$logs"; then exit 1; fi
	echo "the queue managers have logged no refused authority or channel"
}

# accept FLAG...: runs accept.sh, and ends with the counts and the names of the failed steps.
accept() {
	local out=$REPORT/$name.txt summary status=0
	./accept.sh "$@" || status=$?
	summary=$(grep -Eo '[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped' "$out") || fail "accept has ended without a report, with exit code $status"
	echo "$summary$(sed -n 's/^failed: \([^:]*\):.*/; failed: \1/p' "$out" | tr -d '\n')"
	return $status
}

# With a local binding, accept is an administrator, who may suspend the queue manager.
step_accept_local() {
	accept --suspend --config local.yaml --restart=
	grep -q '^passed: suspending and resuming' "$REPORT/$name.txt" || fail "accept has skipped the suspension"
}

# This run has the daemon's connection and user. It comes second, because its restart could leave QM3 stopped.
step_accept_client() { accept; }

# This step comes after all other tests, because its failure can leave d2 without a connection.
step_mutual_tls() {
	docker compose run --rm -T --entrypoint sh init tls.sh
	docker compose stop d2
	inside qm2 sh -c 'runmqsc QM2 <site/tls/QM2.mqsc'
	prints 'SSLPEER.CN=daemon' inside qm2 runmqsc QM2 <<<'DISPLAY CHANNEL(SITD.SVRCONN) SSLPEER'
	docker compose restart d2 # start would run init again, without TLS
	await "d2 runs" inside d2 situationd healthcheck
	inside d2 situationd doctor --config site/members/QM2/situationd.yaml || true # for the diagnosis
	await "d2 has connected" inside d2 situationd healthcheck --ready
	echo "d2 has connected with mutual TLS and a channel table"
}

# step_logs saves whatever exists. Its commands also work on stopped containers.
step_logs() {
	local service missing='' logs=$REPORT/logs
	mkdir -p "$logs"
	docker compose ps --all || true
	for service in init qm1 qm2 qm3 d1 d2 d3 sender reader2 reader3; do
		docker compose logs --no-color --no-log-prefix --timestamps $service >"$logs/$service.log" 2>&1 || missing="$missing $service"
	done
	docker compose cp d3:/var/lib/situationd/daemon/QM3/accept "$REPORT" || missing="$missing accept"
	for service in qm1 qm2 qm3; do
		docker compose cp "$service:/mnt/mqm/data/qmgrs/QM${service#qm}/errors" "$logs/$service-qmgr" || missing="$missing $service-qmgr"
	done
	for service in qm1 qm2 qm3 d1 d2 d3; do
		docker compose cp $service:/mnt/mqm/data/errors "$logs/$service-system" || missing="$missing $service-system"
	done
	for service in d2 d3; do
		docker compose cp "$service:/var/lib/situationd/daemon/QM${service#d}/actions.jsonl" "$logs/$service-journal.jsonl" || missing="$missing $service-journal"
	done
	[ -z "$missing" ] || fail "not saved:$missing"
	echo "saved in $logs"
}

# The report is meant to be passed on, so this step removes each line with one of init's passwords or keys.
step_secrets() {
	local secrets file found=''
	# Only long words count: an empty line from Compose would match the whole report.
	secrets=$(docker compose run --rm -T --entrypoint sh init -c \
		"grep -h . site/operator/*.password && sed -n '/BEGIN.*PRIVATE/,/END/p' site/members/*/member.pem" | grep -E '^[^ ]{16,}$') ||
		fail "cannot read the passwords and keys, so the report is unchecked"
	while read -r file; do
		grep -avFf <(echo "$secrets") "$file" >"$file.clean" || true
		mv -f "$file.clean" "$file"
		found="$found $file"
	done < <(grep -rlFf <(echo "$secrets") report | sort)
	[ -z "$found" ] || fail "removed lines with a secret from$found"
	echo "the report has no password and no key"
}

step_remove() {
	docker compose down --volumes --rmi local
	echo "the containers, volumes and images are removed"
}

name=$1
"step_${name//-/_}"
