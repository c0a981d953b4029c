package rulefile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

func loadWatching(version int, watch, rest string) (*rule.Set, []yamlfile.Problem) {
	text := fmt.Sprintf("version: %d\nsituations:\n  - {name: R, severity: minor, watch: {%s}, formula: %s}\n", version, watch, rest)
	return Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
}

var queuesOfEachType = []formula.Row{
	{Queue: "ALIAS", Type: "QALIAS", Indirect: true},
	{Queue: "CLUSTERED", Type: "QALIAS", Clusters: []string{"C1"}},
	{Queue: "LOCAL", Type: "QLOCAL"},
	{Queue: "REMOTE", Type: "QREMOTE", Indirect: true, IndirectClusters: []string{"C1"}},
	{Queue: "SYSTEM.CLUSTER.TRANSMIT.A", Type: "QLOCAL", System: true, Dynamic: true, Transmission: true},
	{Queue: "SYSTEM.DEFAULT.REMOTE.QUEUE", Type: "QREMOTE", System: true, Indirect: true},
	{Queue: "XMIT", Type: "QLOCAL", Transmission: true},
}

func TestWatch_QueueTypes_Match(t *testing.T) {
	t.Parallel()
	const all, put, depth = `queue: "*"`, `PUT == "DISABLED"`, "CURDEPTH > 0"
	for _, c := range []struct {
		version                    int
		watch, rest, want, unfound string
	}{
		{2, all, put, "CLUSTERED LOCAL", ""},
		{2, "queue: ALIAS", put, "", "ALIAS has the type alias; a rule needs version: 3"},
		{2, "queue: [LOCAL, REMOTE]", put, "LOCAL", "REMOTE has the type remote"},
		{3, all, put, "ALIAS CLUSTERED LOCAL REMOTE", ""},
		{3, all + ", cluster: C1", put, "CLUSTERED REMOTE", ""},
		{3, all, `GET == "DISABLED"`, "ALIAS CLUSTERED LOCAL", ""},
		{3, all, depth, "CLUSTERED LOCAL", ""},
		{3, all, put + ", recovery: " + depth, "CLUSTERED LOCAL", ""},
		{3, all, put + ` and READERS("a") == 0`, "CLUSTERED LOCAL", ""},
		{3, all, put + ", actions: [put: ENABLED]", "CLUSTERED LOCAL", ""},
		{3, "queue: [ALIAS, XMIT]", depth, "ALIAS XMIT", ""},
		{3, `queue: "A*"`, depth, "", "write in watch: type: alias"},
		{3, all + ", type: transmission", depth, "SYSTEM.CLUSTER.TRANSMIT.A XMIT", ""},
		{3, all + ", type: [local, remote]", put, "LOCAL REMOTE", ""},
		{3, all + ", type: alias", depth, "ALIAS CLUSTERED", ""},
		{3, "queue: LOCAL, type: alias", depth, "", "LOCAL has the type local, but"},
	} {
		rules, problems := loadWatching(c.version, c.watch, c.rest)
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
		unfound := rules.Unfound(&formula.Observation{QMgr: "QM1", Complete: true, Rows: queuesOfEachType})
		isExplained := (len(unfound) == 0) == (c.unfound == "") && strings.Contains(fmt.Sprint(unfound), c.unfound)
		if !isExplained {
			t.Errorf("%+v: unfound %v", c, unfound)
		}
	}
}

// The daemon asks its peers for the absent queues, and warns only if none has them.
func TestUnfound_GatewayWithARemoteQueue_LooksForInstancesElsewhere(t *testing.T) {
	t.Parallel()
	rules, _ := Load(yamlfile.File{Data: []byte("version: 2\nsituations: [{availability: {queue: ORDERS, by: priority}}]")})
	rows := []formula.Row{{Queue: "ORDERS", Type: "QREMOTE", Indirect: true}}
	unfound := rules.Unfound(&formula.Observation{QMgr: "QM1", Complete: true, Rows: rows})
	if absent := rule.AbsentQueues(unfound); len(absent) != 1 || !unfound[0].WatchesElsewhere("QM2", "ORDERS", "C1") {
		t.Errorf("unfound %v, absent %v", unfound, absent)
	}
}

func TestWatch_QueueTypes_Problems(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version              int
		watch, formula, want string
	}{
		{2, "queue: A, type: alias", "CURDEPTH > 0", "needs version 3"},
		{3, "queue: A, type: remot", "CURDEPTH > 0", "did you mean remote?"},
		{3, "channel: A, type: remote", "MSGS > 0", "no effect beside channel"},
		{3, `queue: "*", type: remote`, "CURDEPTH > 0", "a remote queue has no CURDEPTH"},
		{3, `queue: "*"`, `USAGE == "XMITQ" and CURDEPTH > 0`, "type: transmission"},
		{3, `queue: "*", type: local`, `TYPE == "QALIAS"`, "type: alias"},
		{2, "queue: A", `TYPE == "QREMOTE"`, "version: 3"},
		{3, `queue: "*"`, `TYPE == "QREMOTE"`, ""},
		{3, "queue: A", `USAGE == "XMITQ"`, ""},
		{3, `queue: "SYSTEM.CLUSTER.TRANSMIT.*", type: transmission`, "CURDEPTH > 0", ""},
	} {
		_, problems := loadWatching(c.version, c.watch, c.formula)
		if text := string(yamlfile.FormatText(problems)); len(problems) != min(len(c.want), 1) || !strings.Contains(text, c.want) {
			t.Errorf("%+v:\n%s", c, text)
		}
	}
}
