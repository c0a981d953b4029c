//go:build integration

package main

import (
	"fmt"
	"testing"
	"time"
)

// pagingHosts has the functions for hosts over the stand-in for IBM's library.
const pagingHosts = `
top=$MANUAL_ROOT
export MQSTANDIN_QMGRS=$top/mq/qmgrs SITUATIOND_DATA=$top/mq
ports=(0 @q1 @q2 @q3 @q4 @q5 @q6 @q7) http=(0 @h1 @h2 @h3 @h4 @h5 @h6 @h7)
await() {
	local want=$1 end=$((SECONDS + 240)); shift
	until grep -qE "$want" <<<"$("$@" 2>&1 || true)"; do
		[ $SECONDS -lt $end ] || { echo "no $want from $*"; "$@"; return 1; }
		sleep 0.5
	done
}
background() { local name=$1; shift; "$@" </dev/null >>$top/host/run/$name.log 2>&1 & echo $! >$top/host/run/$name.pid; }
crash() { local name; for name; do kill -KILL $(cat $top/host/run/$name.pid); rm $top/host/run/$name.pid; done; }
on() { local root=$top/mq$1; shift; SITUATIOND_CONFIG_DIR=$root/etc/situationd SITUATIOND_DATA=$root/var/lib/situationd "$@"; }
mqsc() { echo "$2" | situationd mqsc $1; }

# add_host NUMBER [MQSC]
add_host() {
	local n=$1 mq=$top/mq$1/opt/mqm
	mkdir -p $mq/bin $mq/lib64 mq$n/usr/libexec/situationd
	ln -s $LIBRARY $mq/lib64/libmqm_r.so
	ln -s $HELPER mq$n/usr/libexec/situationd/situationd-mqi
	printf '#!/bin/sh\necho "QMNAME(QM%s) STATUS(RUNNING) INSTPATH(%s)"\n' $n $mq >$mq/bin/dspmq
	printf '#!/bin/sh\nSITUATIOND_DATA=%s exec situationd mqsc "$@"\n' $top/mq >$mq/bin/runmqsc
	chmod +x $mq/bin/*
	{
		echo "DEFINE CHANNEL(C1.QM$n) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(${ports[n]})') CLUSTER(C1) SHORTTMR(5) SHORTRTY(999)"
		[ $n = 1 ] || echo "DEFINE CHANNEL(C1.QM1) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(@q1)') CLUSTER(C1)"
		[ $n != 1 ] || echo "ALTER QMGR REPOS(C1)"
		printf '%s\n' 'DEFINE QLOCAL(SITD.DAEMON)' "${2:-}"
	} >qm$n.mqsc
	background QM$n situationd strmqm QM$n --listen 127.0.0.1:${ports[n]} --create --mqsc qm$n.mqsc
	await "CLUSQMGR.QM$n" mqsc QM1 'DISPLAY CLUSQMGR(*)'
	members+=(--member QM$n=127.0.0.1:${http[n]})
}
`

// pagingSite sets up seven hosts with init. Each has a reader of ORDERS.
const pagingSite = pagingHosts + `
hosts=$(seq 7)
read_on() { background reader$1 situationd q -IORDERS -mQM$1 -w600000; }
for n in $hosts; do
	add_host $n "$(printf 'DEFINE QLOCAL%s\n' '(ERRORS)' '(ORDERS) CLUSTER(C1) DEFPSIST(YES)')"
	await "CLUSQMGR.QM$n" mqsc QM1 'DISPLAY QCLUSTER(ORDERS) CLUSQMGR'
	read_on $n
done

mkdir monitor
echo '{route: {receiver: nobody}, receivers: [{name: nobody}]}' >monitor/alertmanager.yml
background alertmanager prometheus-alertmanager --config.file=$top/monitor/alertmanager.yml --storage.path=am --web.listen-address=127.0.0.1:@alertmanager --cluster.listen-address=
await OK curl -s --noproxy '*' 127.0.0.1:@alertmanager/-/ready
on 1 situationd init --root mq1 --yes --alertmanager http://127.0.0.1:@alertmanager "${members[@]}" | tee printed
echo '{version: 3, situations: [{name: Errors, watch: {queue: ERRORS}, formula: CURDEPTH > 0, sample: 5s, severity: fatal}]}' >mq1/etc/situationd/rules.yaml
for n in $hosts; do
	[ $n = 1 ] || on $n situationd init --root mq$n --yes --from mq1/site.tar >/dev/null
	on $n background daemon$n situationd run --config mq$n/etc/situationd/situationd.yaml
done
await 'ORDERS is (already )?(partly )?protected' on 1 situationd protect ORDERS --yes
await 'Prometheus: .*nobody would be alerted' on 2 situationd doctor
`

// pagingMonitor follows the steps that init has printed. The site adds only its receivers and its scrape interval.
const pagingMonitor = `
cd monitor
grep '^  situationd init --print' ../printed | sh -e
read -r folder files < <(sed -nE 's/.* copy (.*), (.*) and (.*) from (.*) there\.$/\4 \1 \2 \3/p' ../printed)
for file in $files; do cp $folder/$file .; done
echo 'global: {scrape_interval: 5s, evaluation_interval: 5s}' >prometheus.yml
sed -n '/^rule_files:/,/^$/p' ../printed >>prometheus.yml
sed -i '/^receivers:/,$d' alertmanager.yml
echo "receivers: [{name: pager, webhook_configs: [{url: '$HOOK/pager'}]}, {name: mq-team, webhook_configs: [{url: '$HOOK/team'}]}]" >>alertmanager.yml
kill -HUP $(cat $top/host/run/alertmanager.pid)
background prometheus prometheus --config.file=prometheus.yml --storage.tsdb.path=tsdb --web.listen-address=127.0.0.1:@prometheus
cd ..
holds() { await '"value"' curl -s --noproxy '*' 127.0.0.1:@prometheus/api/v1/query --data-urlencode "query=$1"; }
holds 'count(ibmmq_qmgr_status == 2) == 7'
await '^ok: Prometheus' on 2 situationd doctor
`

// pagingPlays gives each host its own fate. The drained ones stop first, so their pages would precede the awaited ones.
const pagingPlays = `
echo 'The rule of docs/paging.md pages, and its removal resolves the page. QM2 is the stopped daemon of that test.'
echo "$TEST_RULE" >>mq6/etc/situationd/rules.yaml
on 6 situationd reload
await '^firing alertname=PagingTest .*A test of the paging from QM6' cat pager
sed -i '/- name: PagingTest/,$d' mq6/etc/situationd/rules.yaml
on 6 situationd reload

for n in 4 5; do on $n situationd drain --yes --timeout 2m; done
situationd endmqm QM4
crash daemon5 QM5
holds 'count(ibmmq_qmgr_status == 0) + count(up == 0) == 2'
crash daemon2 QM2 QM3 reader6
await 'IPPROCS\(0\)' mqsc QM6 'DISPLAY QLOCAL(ORDERS) IPPROCS'
situationd q -oQM6/ORDERS -mQM6 -Mlate
situationd q -oERRORS -mQM1 -Mfatal
prlimit --pid $(cat host/run/daemon7.pid) --fsize=1:
await '^firing alertname=SituationdDown .*QM2' cat pager
await '^firing alertname=SituationdBlind .*QM3' cat pager

echo 'The end of an alert uncovers no other.'
read_on 6
prlimit --pid $(cat host/run/daemon7.pid) --fsize=unlimited:
await '^resolved alertname=PagingTest ' cat pager
await '^resolved alertname=MessagesLate ' cat pager
await '^resolved alertname=CannotAct ' cat pager
holds 'count(ALERTS{severity="critical"}) == 2'
sed -nE 's/^firing alertname=(\S+) [^Q]*(QM.)?.*/\2 \1/p' pager | sort -u >pages
diff pages - <<END
QM1 Errors
QM2 SituationdDown
QM3 SituationdBlind
QM6 MessagesLate
QM6 PagingTest
QM7 CannotAct
END
`

// With Prometheus and Alertmanager set up as init prints it, each problem pages under one name, and a drained member
// pages nobody. The rules and routes keep their times, so the test takes five minutes.
func TestPaging_AfterInit_EachProblemPagesOnce(t *testing.T) {
	t.Parallel()
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	m := newManual(t)
	m.limit = 9 * time.Minute
	ports := []string{"@prometheus", "@alertmanager"}
	for n := 1; n <= 7; n++ {
		ports = append(ports, fmt.Sprint("@q", n), fmt.Sprint("@h", n))
	}
	m.choosePorts(ports...)
	variables := fmt.Sprintf("LIBRARY=%s HELPER=%s HOOK=%s", library, helper, receivers(t, m.root))
	variables += " TEST_RULE='" + fenced(t, "../../docs/paging.md", "yaml")[1] + "'"
	m.run(variables + m.ports.Replace(pagingSite+pagingMonitor+pagingPlays))
}
