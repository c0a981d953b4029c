# The scenes of TestPaging_Scenes. QM1 only sends; QM2 and QM3 have the queues.
# One Alertmanager has today's template, and one that of the last release. Their pages are in the files new and old.
# A third one has the shipped times, and writes to the files count and count-team.
# protect has the queues APP.*, and the formulas of examples/rules.yaml have the others.
# NO_READER_QM2 and NO_READER_QM3 match the advice for a missing reader, and READER_BACK that for a recovering one.
# With SECOND, QM2 and QM3 already have standing warnings and an open page when a scene begins.
queues='APP.A APP.B APP.C EXAMPLE.PUT EXAMPLE.RANK'

# NoReader waits as long as max_wait, as it does with the defaults.
formulas() {
	sed -n '/^situations:/,/# The built-in rule/{/^situations:/d; s/for: 1m/for: 16s/; p}' examples/rules.yaml
	[ -z "$SECOND" ] || printf '  - {name: %s, watch: {queue: BACKOUT}, formula: CURDEPTH > 0, sample: 2s, severity: %s}\n' AnOldWarning warning AnOldPage critical
}

# start_alertmanager NAME PORT PROGRAM [TITLE]: only the receivers differ from the file that the program prints, and
# without a title the times.
start_alertmanager() {
	local keys= times='s/group_wait: [0-9a-z]*/group_wait: 3s/; s/group_interval: 1m/group_interval: 5s/; s/repeat_interval: 1h/repeat_interval: 5s/'
	[ $# = 3 ] || times=
	"$3" init --print alertmanager.yml | sed "
		s/Subject: |-/Subject: \&subject |-/; s/mail.example.com/127.0.0.1/
		s/receiver: pager/receiver: chat/; s/receiver: mq-team/receiver: team-chat/
		$times" >$1.yml
	[ $1 != new ] || keys=", pagerduty_configs: [{url: '$HOOK/keys', routing_key: key, description: *subject}]"
	printf "  - {name: %s, slack_configs: [{api_url: '$HOOK/%s', title: ${4:-*subject}, text: *text, send_resolved: true}]%s}\n" chat $1 "$keys" team-chat $1-team '' >>$1.yml
	background $1 prometheus-alertmanager --config.file=$1.yml --storage.path=$1.data --web.listen-address=127.0.0.1:$2 --cluster.listen-address=
	await OK curl -s --noproxy '*' 127.0.0.1:$2/-/ready
}

# start_site [PROGRAM]: the program runs the daemon of QM2.
start_site() {
	local n programs=('' situationd "${1:-situationd}" situationd)
	add_host 1
	for n in 2 3; do
		add_host $n "$(echo 'DEFINE QLOCAL(BACKOUT)'; printf 'DEFINE QLOCAL(%s) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED) CLWLRANK(5) BOQNAME(BACKOUT)\n' $queues)"
		start_readers $n
	done
	[ $# = 0 ] || ln -sf "$1-mqi" mq2/usr/libexec/situationd/situationd-mqi
	start_alertmanager new $NEW_PORT situationd
	start_alertmanager old $OLD_PORT "$PREVIOUS"
	start_alertmanager count $COUNT_PORT situationd "'{{ .CommonLabels.qmgr }} {{ if .Alerts.Resolved }}update{{ else }}new{{ end }}'"
	on 1 "${programs[2]}" init --root mq1 --yes --alertmanager=http://127.0.0.1:{$NEW_PORT,$OLD_PORT,$COUNT_PORT} "${members[@]}" >/dev/null
	for n in 1 2 3; do
		[ $n = 1 ] || on $n "${programs[2]}" init --root mq$n --yes --from mq1/site.tar >/dev/null
		echo 'startup_grace: 1s' >>mq$n/etc/situationd/situationd.yaml
		[ $n = 1 ] || { echo $'version: 3\nsituations:'; formulas; } >mq$n/etc/situationd/rules.yaml
		on $n background daemon$n "${programs[n]}" run --config mq$n/etc/situationd/situationd.yaml
	done
	for n in 1 2 3; do await '"ready": *true' on $n situationd status -o json; done
	[ -z "$SECOND" ] || add_old_faults
}

add_old_faults() {
	for n in 2 3; do situationd q -mQM$n -oBACKOUT -ap -Mold; done
	for file in keys new-team; do
		for n in 2 3; do await "(AnOld|CURDEPTH).*QM$n" cat $file; done
	done
	cut -d' ' -f1 keys | sort -u >old-keys
}

# leads TITLE FILE... waits for a notification in each file that has the title as its subject and as its first paragraph.
leads() {
	local title=$1 tab=$'\t'
	for file in "${@:2}"; do await "^(Late messages: )?$title[^$tab]*$tab[A-Z ]+  $title" cat $file; done
}

# new_incidents prints the events whose keys are not those of the old pages.
new_incidents() { grep -vFf old-keys keys || true; }

# finish checks the number of notifications. Beside older faults, the scene's pages for QM2 and QM3 must have joined their
# open incidents, and the death of QM3 must open one more.
finish() {
	[ -n "$SECOND" ] || { none_repeated; return; }
	if new_incidents | grep -v ' on QM1'; then return 1; fi
	crash QM3
	await 'Cannot connect to queue manager QM3' new_incidents
	leads 'Cannot connect to queue manager QM3' new
	[ "$(new_incidents | grep -v ' on QM1' | cut -d' ' -f1 | sort -u | wc -l)" = 1 ]
}

# ended ALERTS MEMBER waits for the end of a page. Beside an older page, that is only an update.
ended() {
	if [ -n "$SECOND" ]; then
		paged new "^(AnOldPage|CURDEPTH)[^$(printf '\t')]*$2.*No longer reported"
	else
		paged new "^Resolved: ($1|[0-9]+ alerts) on $2.*silent daemon"
	fi
}

protect() { await '^done$' on 1 sh -c "situationd protect 'APP.*' --move --max-wait 16s --yes && echo done"; }
load_rules() { { cat; formulas; } >mq$1/etc/situationd/rules.yaml && on $1 situationd reload; }
all_have() { for queue in $queues; do await "$2" mqsc QM$1 "DISPLAY QLOCAL($queue) ALL"; done; }
send() { for queue in $queues; do seq $2 | situationd q -mQM$1 -oQM$1/$queue -ap; done; }

start_readers() {
	for queue in $queues; do background reader$1$queue situationd q -I$queue -mQM$1 -w600000 "${@:2}"; done
	all_have $1 'IPPROCS\(1\)'
}

kill_readers() {
	for queue in $queues; do crash reader$1$queue; done
	all_have $1 'IPPROCS\(0\)'
}

# paged FILE PATTERN waits for a page that matches, and saves it as the file page. A tab stands for a line break.
paged() {
	await "$2" cat $1
	grep -E "$2" $1 | tail -1 | tr '\t' '\n' | tee page
}

# notified MEMBER waits for its page and its mail at the shipped times.
notified() { for file in count count-team; do await "^$1 new" cat $file; done; }

# none_repeated fails if a receiver was notified twice of one member, although no alert had ended.
none_repeated() {
	for file in count count-team; do
		if grep -o '^QM. new' $file | sort | uniq -d | grep .; then cat $file; return 1; fi
	done
}

# obey HOST START runs the page's command with that start, as printed. It has a terminal, and confirms a question.
obey() {
	local command
	command=$(sed -n "s/^ *\($2.*\)/\1/p" page | grep .)
	case $command in
	situationd*) echo y | on $1 script -qec "$command" /dev/null ;;
	*) mqsc QM$1 "$command" ;;
	esac
}

# paged_as_late waits for MessagesLate. NoReader can page a sample sooner, and a rescue then leaves no page of APP.* to end.
paged_as_late() { for file in new old; do await $'^Late messages: [^\t]*QM2' cat $file; done; }

rescued() {
	all_have 2 'CURDEPTH\(0\)'
	ended 'MessagesLate|NoReader' QM2
	paged old 'No longer reported: .*APP'
}

outage() {
	kill_readers 2
	send 2 3
	notified QM2
}

scene_freeze() {
	start_site
	protect
	on 2 situationd hold '*' --allow-restore --for 4h --reason CHG12
	on 2 situationd hold PAY --reason INC77
	outage
	paged old 'APP.A, APP.B and APP.C.*CHG12.*'"$NO_READER_QM2"
	paged new 'NEEDS YOU  No readers for 5 queues on QM2.*15 messages wait.*CHG12.*Next: '"$NO_READER_QM2"
	leads 'No readers for 5 queues on QM2' new new-team
	paged_as_late
	obey 2 'situationd release'
	rescued
	await INC77 on 2 situationd status --all
}

scene_drain() {
	start_site
	protect
	on 3 situationd drain --yes --timeout 2m
	outage
	paged old 'APP.A, APP.B and APP.C.*QM3 is drained'
	paged new 'No readers for 5 queues on QM2.*QM3 is drained.*Next: '"$NO_READER_QM2"
	leads 'No readers for 5 queues on QM2' new new-team
	paged_as_late
	obey 3 'situationd drain'
	rescued
}

scene_channel() {
	start_site
	protect
	situationd q -mQM2 -oQM3/APP.A -Mfirst
	await RUNNING mqsc QM2 'DISPLAY CHSTATUS(C1.QM3)'
	mqsc QM2 'STOP CHANNEL(C1.QM3)'
	outage
	paged old 'APP.A, APP.B and APP.C.*C1.QM3'
	paged new 'No readers for 5 queues on QM2.*C1.QM3.*Next: '"$NO_READER_QM2"
	leads 'No readers for 5 queues on QM2' new new-team
	paged_as_late
	obey 2 'START CHANNEL'
	rescued
}

scene_full() {
	start_site
	protect
	load_rules 3 <examples/alerts.yaml
	mqsc QM3 'DEFINE QLOCAL(BATCH.IN) CLUSTER(C1) MAXDEPTH(10)'
	mqsc QM3 'DEFINE QLOCAL(DLQ)'
	mqsc QM3 'ALTER QMGR DEADQ(DLQ)'
	seq 40 | situationd q -mQM1 -oQM3/BATCH.IN -ap -p40
	# The daemon cannot browse unconfirmed messages, and the engine's channel has four batches open.
	seq -f behind%g 400 | situationd q -mQM1 -oQM3/APP.A -ap -p100
	paged old 'BATCH.IN on QM3 has 10 of 10'
	paged new 'Messages for QM3 wait on QM1'
	paged new 'BATCH.IN on QM3.*is full.*Next: .*MAXDEPTH'
	leads 'QueueFull: BATCH.IN on QM3' new
	for member in QM1 QM3; do await "^$member new" cat count; done
	mqsc QM3 'ALTER QLOCAL(BATCH.IN) MAXDEPTH(100)'
	await behind400 cat host/run/reader3APP.A.log
	paged new '^Resolved: MessagesLate on QM1'
}

scene_formula() {
	start_site
	for n in 2 3; do
		load_rules $n <<-'END'
			version: 3
			situations:
			  - name: PagePut
			    watch: {queue: "APP.*", cluster: C1}
			    formula: IPPROCS == 0 and CURDEPTH > 0
			    recovery: IPPROCS > 0
			    sample: 2s
			    actions: [{put: DISABLED}, {redistribute: true}]
			    on_clear: revert
			    alert: {severity: critical, summary: "${QUEUE} on ${QMGR} has no reader"}
		END
	done
	outage
	paged new 'No readers for 5 queues on QM2.*Moved 15 messages'
	leads 'No readers for 5 queues on QM2' new
	# Beside an older warning, the team's group is open already. Its mail may then leave before PagePut has sampled.
	leads 'No readers for [A-Za-z0-9., ]+ on QM2' new-team
	kill_readers 3
	send 3 2
	notified QM3
	paged old 'Start the .* on QM3'
	paged new 'No readers for 5 queues on QM3.*10 messages wait.*does not disable put.*Next: '"$NO_READER_QM3"
	all_have 3 'PUT\(ENABLED\)'
	start_readers 3
	ended 'PagePut|NoReader' QM3
}

scene_recovery() {
	queues='APP.A EXAMPLE.PUT EXAMPLE.RANK'
	start_site
	protect
	kill_readers 3
	kill_readers 2
	send 2 60
	paged new 'No readers for 3 queues on QM2'
	leads 'No readers for 3 queues on QM2' new new-team
	notified QM2
	start_readers 2 -W500
	paged old 'recovering'
	paged new 'is recovering on QM2.*Next: '"$READER_BACK"
	rescued
	if grep -iE 'stalled|behind' new new-team; then return 1; fi
}

# The daemon of QM2 is of the last release. Today's template and today's peers show its obstacle.
scene_earlier() {
	start_site "$PREVIOUS"
	protect
	on 2 "$PREVIOUS" hold '*' --for 4h --reason CHG12
	outage
	paged new 'APP.A.*APP.B.*APP.C.*Next: .*situationd release'
	paged_as_late
	await 'release' on 3 situationd status --all
	on 2 "$PREVIOUS" release '*'
	rescued
}
