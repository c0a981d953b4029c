//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// siteAlertmanager starts Alertmanager with the shipped routes. Only the receivers and the times differ.
const siteAlertmanager = `
cd examples/ibm-mq
sed -i '/^receivers:/,$d; s/group_wait: [0-9a-z]*/group_wait: 1s/; s/group_interval: [0-9a-z]*/group_interval: 1s/; s/^route:/&\n  group_wait: 1s/' alertmanager.yml
echo "receivers: [{name: pager, webhook_configs: [{url: '$HOOK/pager'}]}, {name: mq-team, webhook_configs: [{url: '$HOOK/team'}]}]" >>alertmanager.yml
prometheus-alertmanager --config.file=alertmanager.yml --storage.path=am --web.listen-address=127.0.0.1:@alertmanager --cluster.listen-address= 2>am.log &
cd ../..
`

// sitePrometheus starts Prometheus with the shipped files. Only addresses, the login and the times differ.
// Every alert fires after five seconds, so a healthy site is tested harder than in production.
// Prometheus needs about as long to find its targets, so it gets the rules after its first scrape.
const sitePrometheus = `
cd $top/examples/ibm-mq
cp $top/mq1/host/etc/situationd/{members.yaml,ca.pem} .
cp $top/mq1/host/etc/situationd/peer.password prometheus.password
sed -i 's/monitor.example.com:9093/127.0.0.1:@alertmanager/; s/username: prometheus/username: peer/; $a global: {scrape_interval: 1s, evaluation_interval: 1s}' prometheus.yml
sed -i 's/^\( *for:\) .*/\1 5s/' ../prometheus.rules.yml
mv ../prometheus.rules.yml rules.later
echo 'groups: []' >../prometheus.rules.yml
prometheus --config.file=prometheus.yml --storage.tsdb.path=tsdb --web.listen-address=127.0.0.1:@prometheus 2>prometheus.log &
prometheus=$!
query() { curl -s --noproxy '*' 127.0.0.1:@prometheus/api/v1/query --data-urlencode "query=$1"; }
holds() { await '"value"' query "$1"; }
holds up
mv rules.later ../prometheus.rules.yml
kill -HUP $prometheus
got() { await "^$2" cat $top/$1; }
none() { if grep -E "$2" $top/$1; then return 1; fi; }
read_on() { $STANDINS/dmpmqmsg -m QM$1 -I ORDERS -w 600 >$top/read$1 & reader[$1]=$!; }
`

const sitePlays = `
echo 'A healthy site has no alert. QM1 lacks the queue.'
holds 'count(count_over_time(situationd_ready[1m]) > 15) == 3'
holds 'sum(situationd_queue_protected) == 2'
none team .
none pager .

echo 'A handled outage reaches only the team.'
kill ${reader[2]}
await 'IPPROCS\(0\)' sh -c "echo 'DISPLAY QLOCAL(ORDERS) IPPROCS' | $STANDINS/runmqsc QM2"
echo stranded | $STANDINS/amqsput ORDERS QM2
await stranded cat $top/read3
got team 'firing alertname=ORDERS.idle .*qmgr=QM2'
none pager .

echo 'A total outage pages.'
kill ${reader[3]}
await 'IPPROCS\(0\)' sh -c "echo 'DISPLAY QLOCAL(ORDERS) IPPROCS' | $STANDINS/runmqsc QM3"
echo late | $STANDINS/amqsput ORDERS QM3
got pager 'firing alertname=MessagesLate '
read_on 3
got pager 'resolved alertname=MessagesLate '

echo 'Patching a host pages nobody.'
holds 'ibmmq_queue_depth{qmgr="QM2", queue="ORDERS"} == 0'
SITUATIOND_DATA=$top/mq situationd endmqm QM2
holds 'situationd_qmgr_planned_stop == 1'
holds 'count_over_time((ibmmq_qmgr_status{qmgr="QM2"} == 0)[1m:1s]) > 10'
kill $(cat $top/host/run/QM2.pid)
got team 'firing alertname=PeerSilent .*peer_qmgr=QM2'
holds 'count_over_time((up == 0)[1m:1s]) > 10'
none pager Situationd

echo 'A full disk pages once.'
prlimit --pid $(cat $top/host/run/QM3.pid) --fsize=1:
got pager 'firing alertname=CannotAct qmgr=QM3'
holds 'count_over_time((situationd_journal_writable == 0)[1m:1s]) > 10'
prlimit --pid $(cat $top/host/run/QM3.pid) --fsize=unlimited:
got pager 'resolved alertname=CannotAct qmgr=QM3'

echo 'A dead daemon pages.'
kill -KILL $(cat $top/host/run/QM3.pid)
got pager 'firing alertname=SituationdDown .*\(QM3\) does not answer'
none pager 'Blind|Writable|NeedsPerson|QM2\) does not'
`

// A site that follows docs/by-hand.md, with the shipped rules and routes, pages a person only when messages are
// late or a daemon cannot act. With -v the test prints the alerts as that person would read them.
func TestIntegration_Site_PagesOnlyWhenNeeded(t *testing.T) {
	t.Parallel()
	const rule, act = "Write the rule", "6. Allow changes"
	steps := productionSteps(t)
	steps[rule] = strings.Replace(steps[rule], "max_wait: 6s", "max_wait: 15s", 1) // on a busy machine, the move must still be in time
	steps[act] = `sed -i 's|^alertmanagers: \[\]|alertmanagers: [{url: "http://127.0.0.1:@alertmanager"}]|' situationd.yaml` + "\n" + steps[act]
	m := newManual(t)
	m.choosePorts("@1414", "@1415", "@1416", "@mq1", "@mq2", "@mq3", "@prometheus", "@alertmanager")
	m.run(m.ports.Replace("HOOK=" + receivers(t, m.root) + siteAlertmanager + productionSetup(t, steps) + sitePrometheus + sitePlays))
}

// receivers starts a server for the webhooks /pager and /team, and returns its URL. It writes one line for each
// alert to the file with the webhook's name.
func receivers(t *testing.T, dir string) string {
	t.Helper()
	var mu sync.Mutex
	var seen []string
	mux, digits := http.NewServeMux(), regexp.MustCompile(`\d+`)
	for _, name := range []string{"pager", "team"} {
		file, err := os.Create(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { file.Close() })
		mux.HandleFunc("/"+name, func(_ http.ResponseWriter, r *http.Request) {
			var note struct{ Alerts []reportedAlert }
			if err := json.NewDecoder(io.LimitReader(r.Body, 1<<20)).Decode(&note); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			mu.Lock()
			defer mu.Unlock()
			for _, a := range note.Alerts {
				line := fmt.Sprintf("%s %s %s", a.Status, sortedPairs(a.Labels), a.Annotations["summary"])
				fmt.Fprintln(file, line)
				if key := digits.ReplaceAllString(line, ""); a.Status == "firing" && !slices.Contains(seen, key) {
					seen = append(seen, key)
					t.Logf("%s: %s\n%s\n%s\n%s", name, line, a.Annotations["description"], a.Annotations["done"], a.Annotations["next_step"])
				}
				if name == "pager" && a.Annotations["next_step"] == "" {
					t.Errorf("a page has no next step: %s", line)
				}
			}
		})
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// patchingPrometheus starts Prometheus with the shipped rules, whose alerts fire after five seconds here. It scrapes less
// often than a drain takes, so only drain's wait lets it see the drain. Each host stays down until an alert could fire.
const patchingPrometheus = `
sed 's/^\( *for:\) .*/\1 5s/' examples/prometheus.rules.yml >rules.later
echo 'groups: []' >shipped.yml
cat >prometheus.yml <<END
global: {scrape_interval: 20s, evaluation_interval: 1s}
rule_files: [shipped.yml]
alerting: {alertmanagers: [{static_configs: [{targets: ["127.0.0.1:@alertmanager"]}]}]}
scrape_configs: [{job_name: situationd, file_sd_configs: [{files: [members.yaml]}]}]
END
background prometheus prometheus --config.file=prometheus.yml --storage.tsdb.path=tsdb --web.listen-address=127.0.0.1:@prometheus
holds() { await '"value"' curl -s --noproxy '*' 127.0.0.1:@prometheus/api/v1/query --data-urlencode "query=$1"; }
holds 'count(ibmmq_qmgr_status == 2) == 5'
mv rules.later shipped.yml
kill -HUP $(cat host/run/prometheus.pid)
while_down() { holds "count_over_time((up{instance=\"127.0.0.1:${http[n]}\"} == 0)[1m:1s]) > 10"; }
`

// With the shipped rules and routes, the script of docs/patching.md pages nobody.
func TestIntegration_Patching_PagesNobody(t *testing.T) {
	t.Parallel()
	m := newManual(t)
	m.limit = 8 * time.Minute
	patchCluster(t, m, "ALERTMANAGER=http://127.0.0.1:@alertmanager HOOK="+receivers(t, m.root)+siteAlertmanager, patchingPrometheus)
	if pages, err := os.ReadFile(filepath.Join(m.root, "pager")); err != nil || len(pages) > 0 {
		t.Errorf("the pager has got %s (%v)", pages, err)
	}
}
