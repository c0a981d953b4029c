package rulefile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func loadWatching(watch, rest string) (*rule.Set, []yamlfile.Problem) {
	text := fmt.Sprintf("version: 3\nsituations:\n  - {name: R, severity: minor, watch: {%s}, formula: %s}\n", watch, rest)
	return Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
}

var queuesOfEachType = []sample.Row{
	{Queue: "ALIAS", Type: "QALIAS", Indirect: true},
	{Queue: "CLUSTERED", Type: "QALIAS", Clusters: []string{"C1"}},
	{Queue: "LOCAL", Type: "QLOCAL"},
	{Queue: "REMOTE", Type: "QREMOTE", Indirect: true, IndirectClusters: []string{"C1"}},
	{Queue: "SYSTEM.CLUSTER.TRANSMIT.A", Type: "QLOCAL", System: true, Dynamic: true, Transmission: true},
	{Queue: "SYSTEM.DEAD.LETTER.QUEUE", Type: "QLOCAL", System: true},
	{Queue: "SYSTEM.DEFAULT.REMOTE.QUEUE", Type: "QREMOTE", System: true, Indirect: true},
	{Queue: "XMIT", Type: "QLOCAL", Transmission: true},
}

func TestWatch_QueueTypes_Match(t *testing.T) {
	t.Parallel()
	const all, put, depth = `queue: "*"`, `PUT == "DISABLED"`, "CURDEPTH > 0"
	const acts = ", actions: [exec: [/bin/true]]"
	for _, c := range []struct {
		watch, rest, want, unfound string
	}{
		{all, put, "ALIAS CLUSTERED LOCAL REMOTE", ""},
		{all + ", cluster: C1", put, "CLUSTERED REMOTE", ""},
		{all, `GET == "DISABLED"`, "ALIAS CLUSTERED LOCAL", ""},
		{all, depth, "CLUSTERED LOCAL", ""},
		{all, put + ", recovery: " + depth, "CLUSTERED LOCAL", ""},
		{all, put + " or " + depth, "CLUSTERED LOCAL REMOTE", ""},
		{all, put + " or not known(MSGAGE)", "CLUSTERED LOCAL", ""},
		{all, `USAGE == "XMITQ" and CHANGE(CURDEPTH) > 0`, "CLUSTERED LOCAL SYSTEM.CLUSTER.TRANSMIT.A XMIT", ""},
		{all, `USAGE != "XMITQ" and ` + depth, "CLUSTERED LOCAL", ""},
		{all, `TYPE == "QALIAS" and ` + depth, "ALIAS CLUSTERED LOCAL", ""},
		{`queue: "SYSTEM.*"`, depth, "SYSTEM.CLUSTER.TRANSMIT.A SYSTEM.DEAD.LETTER.QUEUE", ""},
		{`queue: "*DEAD*"`, depth, "SYSTEM.DEAD.LETTER.QUEUE", ""},
		// A rule with actions gains no object.
		{all, put + " or " + depth + acts, "CLUSTERED LOCAL", ""},
		{all, `USAGE == "XMITQ"` + acts, "CLUSTERED LOCAL", ""},
		{`queue: [LOCAL, "SYSTEM.*", "*DEAD*"]`, depth + acts, "LOCAL", ""},
		{all, put + ` and READERS("a") == 0`, "CLUSTERED LOCAL", ""},
		{all, put + ", actions: [put: ENABLED]", "CLUSTERED LOCAL", ""},
		{"queue: [ALIAS, XMIT]", depth, "ALIAS XMIT", ""},
		{`queue: "A*"`, depth, "", "write in watch: type: alias"},
		{all + ", type: transmission", depth, "SYSTEM.CLUSTER.TRANSMIT.A XMIT", ""},
		{all + ", type: [local, remote]", put, "LOCAL REMOTE", ""},
		{all + ", type: alias", depth, "ALIAS CLUSTERED", ""},
		{"queue: LOCAL, type: alias", depth, "", "LOCAL has the type local, but"},
	} {
		rules, problems := loadWatching(c.watch, c.rest)
		if rules == nil {
			t.Fatal(c, problems)
		}
		var matched []string
		for i := range queuesOfEachType {
			if row := &queuesOfEachType[i]; rules.Situations[0].Watch.Match(row) {
				matched = append(matched, row.Queue)
			}
		}
		if got := strings.Join(matched, " "); got != c.want {
			t.Errorf("%+v matches %s", c, got)
		}
		unfound := rules.Unfound(&sample.Observation{QMgr: "QM1", Complete: true, Rows: queuesOfEachType})
		isExplained := (len(unfound) == 0) == (c.unfound == "") && strings.Contains(fmt.Sprint(unfound), c.unfound)
		if !isExplained {
			t.Errorf("%+v: unfound %v", c, unfound)
		}
	}
}

// The daemon asks its peers for the absent queues, and warns only if none has them.
func TestUnfound_GatewayWithARemoteQueue_LooksForInstancesElsewhere(t *testing.T) {
	t.Parallel()
	rules, _ := Load(yamlfile.File{Data: []byte("version: 3\nsituations: [{availability: {queue: ORDERS, by: priority}}]")})
	rows := []sample.Row{{Queue: "ORDERS", Type: "QREMOTE", Indirect: true}}
	unfound := rules.Unfound(&sample.Observation{QMgr: "QM1", Complete: true, Rows: rows})
	if absent := rule.AbsentQueues(unfound); len(absent) != 1 || !unfound[0].WatchesElsewhere("QM2", "ORDERS", "C1") {
		t.Errorf("unfound %v, absent %v", unfound, absent)
	}
}

func TestWatch_QueueTypes_Problems(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		watch, formula, want string
	}{
		{"queue: A, type: remot", "CURDEPTH > 0", "did you mean remote?"},
		{"channel: A, type: remote", "MSGS > 0", "no effect with channel"},
		{`queue: "*", type: remote`, "CURDEPTH > 0", "a remote queue has no CURDEPTH"},
		{`queue: "*"`, `USAGE == "XMITQ" and CHANGE(CURDEPTH) * 2 > 0, actions: [event: x]`, "type: transmission"},
		{`queue: "*"`, `USAGE == "XMITQ" and CURDEPTH > 0`, ""},
		{`queue: "*", type: remote`, `PUT == "DISABLED" or CURDEPTH > 0`, ""},
		{`queue: "*", type: local`, `TYPE == "QALIAS"`, "type: alias"},
		{`queue: "*"`, `TYPE == "QREMOTE"`, ""},
		{"queue: A", `USAGE == "XMITQ"`, ""},
		{`queue: "SYSTEM.CLUSTER.TRANSMIT.*", type: transmission`, "CURDEPTH > 0", ""},
	} {
		_, problems := loadWatching(c.watch, c.formula)
		if text := string(yamlfile.FormatText(problems)); len(problems) != min(len(c.want), 1) || !strings.Contains(text, c.want) {
			t.Errorf("%+v:\n%s", c, text)
		}
	}
}
