package routing

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

func TestFlowOf_FollowsEveryLever(t *testing.T) {
	t.Parallel()
	type instances = []sample.Instance // QM2 is local
	both, other := []string{"QM2", "QM3"}, []string{"QM3"}
	for _, c := range []struct {
		name   string
		change func(instances)
		around Surroundings
		want   Flow
	}{
		{"healthy", func(instances) {}, Surroundings{}, Flow{To: both}},
		{"put", func(in instances) { in[0].Put = false }, Surroundings{}, Flow{To: other}},
		{"rank", func(in instances) { in[1].ClwlRank = 1 }, Surroundings{}, Flow{To: other}},
		{"channel rank", func(in instances) { in[1].ChannelRank = 1 }, Surroundings{}, Flow{To: other}},
		{"priority", func(in instances) { in[1].ClwlPrty = 1 }, Surroundings{}, Flow{To: other, LocalStays: true}},
		{"channel priority", func(in instances) { in[0].ClwlPrty, in[1].ChannelPrty = 9, 1 }, Surroundings{}, Flow{To: other, LocalStays: true}},
		{"suspended", func(in instances) { in[0].Suspended = true }, Surroundings{}, Flow{To: other, LocalStays: true}},
		{"receivers stopped", func(instances) {}, Surroundings{Closed: true}, Flow{To: other, LocalStays: true}},
		{"the other is withdrawn", func(in instances) { in[1].Peer.Withdrawn = true }, Surroundings{}, Flow{To: both[:1]}},
		{"rank before put", func(in instances) { in[0].Put, in[0].ClwlRank = false, 1 }, Surroundings{}, Flow{}},
		{"put before rank in MQ 6", func(in instances) { in[0].Put, in[0].ClwlRank = false, 1 }, Surroundings{V6: true}, Flow{To: other}},
		{"channel state before priority", func(in instances) {
			in[1].ClwlPrty, in[1].Reachable, in[1].Peer.Known = 1, false, false
		}, Surroundings{}, Flow{To: both[:1]}},
		{"only this channel is broken", func(in instances) { in[1].Reachable = false }, Surroundings{}, Flow{To: both[:1], Unsure: other}},
		{"an idle channel and no report", func(instances) {}, Surroundings{Silent: other}, Flow{To: both, Unsure: other}},
		{"a running channel and no report", func(in instances) { in[1].Running = true }, Surroundings{Silent: other}, Flow{To: both}},
	} {
		row := sample.Row{Env: sample.Attributes{CLWLUSEQ: "QMGR"}, Instances: instances{
			{QMgr: "QM2", QMID: "2", Local: true, Put: true, Reachable: true},
			{QMgr: "QM3", QMID: "3", Put: true, Reachable: true, Peer: sample.PeerReport{Known: true}},
		}}
		c.change(row.Instances)
		if diff := cmp.Diff(c.want, FlowOf(&row, c.around), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: %s", c.name, diff)
		}
	}
}

// objects holds QM2's answers to DISPLAY, by noun and name. The attributes are written as KEY=VALUE.
var objects = map[string][]string{
	"QMGR ": {"QMNAME=QM2 QMID=2 CLWLUSEQ=LOCAL CLWLMRUC=999999999"},
	"CLUSQMGR *": {
		"CLUSQMGR=QM2 QMID=2 CLUSTER=C1 CHANNEL=TO.QM2 CLWLWGHT=20",
		"CLUSQMGR=QM3 QMID=3 CLUSTER=C1 CHANNEL=TO.QM3 CLWLWGHT=60 STATUS=RUNNING",
		"CLUSQMGR=QM4 QMID=4 CLUSTER=C1 CHANNEL=TO.QM4 CLWLWGHT=20 STATUS=INACTIVE",
	},
	"QUEUE PAY":   {"TYPE=QLOCAL CLUSTER=C1 PUT=ENABLED CLWLUSEQ=QMGR CLWLPRTY=5 DEFBIND=NOTFIXED"},
	"QUEUE ENTRY": {"TYPE=QALIAS TARGET=PAY PUT=ENABLED"},
	"QUEUE PLAIN": {"TYPE=QLOCAL PUT=ENABLED"},
	"QUEUE FAR":   {"TYPE=QREMOTE RNAME=X RQMNAME=QM9 PUT=ENABLED"},
	"QCLUSTER PAY": {
		"CLUSQMGR=QM2 QMID=2 CLUSTER=C1 PUT=ENABLED CLWLPRTY=5",
		"CLUSQMGR=QM3 QMID=3 CLUSTER=C1 PUT=ENABLED CLWLPRTY=5",
		"CLUSQMGR=QM4 QMID=4 CLUSTER=C1 PUT=ENABLED CLWLPRTY=5",
	},
}

// queueManager returns QM2 with some attributes changed. A change is NOUN NAME/ROW/ATTRIBUTES.
func queueManager(changes ...string) QueueManager {
	return QueueManager{
		Sampled: func(string) ([]sample.Instance, bool) { return nil, false },
		Display: func(_ context.Context, noun, name string) (rows []map[string]string, _ error) {
			for i, text := range objects[noun+" "+name] {
				for _, change := range changes {
					if more, ok := strings.CutPrefix(change, fmt.Sprintf("%s %s/%d/", noun, name, i)); ok {
						text += " " + more
					}
				}
				row := map[string]string{}
				for field := range strings.FieldsSeq(text) {
					key, value, _ := strings.Cut(field, "=")
					row[key] = value
				}
				rows = append(rows, row)
			}
			return rows, nil
		},
	}
}

func TestExplain_FollowsDefinitionsAndLevers(t *testing.T) {
	t.Parallel()
	type shares = map[string]float64
	const useAny = "QUEUE PAY/0/CLWLUSEQ=ANY"
	byWeight, without := shares{"QM2": 0.2, "QM3": 0.6, "QM4": 0.2}, shares{"QM3": 0.75, "QM4": 0.25}
	for _, c := range []struct {
		from, queue string
		changes     []string
		want        shares
		text        string // in the reason, the notes or the gaps
	}{
		{"QM2", "PAY", nil, shares{"QM2": 1}, "handles that are bound"},
		{"QM2", "PAY", []string{useAny}, byWeight, "round robin"},
		{"QM2", "PAY", []string{"QMGR /0/CLWLUSEQ=ANY CLWLEXIT=balance"}, byWeight, "workload exit balance"},
		{"QM2", "PAY", []string{useAny, "QMGR /0/CLWLMRUC=2"}, byWeight, "CLWLMRUC(2)"},
		{"QM2", "PAY", []string{"QUEUE PAY/0/CLWLPRTY=0"}, shares{"QM2": 1}, "channel states of other members"},
		{"QM2", "PAY", []string{useAny + " CLWLPRTY=0"}, without, ""},
		{"QM2", "PAY", []string{"QUEUE PAY/0/PUT=DISABLED"}, without, ""},
		{"QM2", "PAY", []string{"QUEUE PAY/0/PUT=DISABLED CLWLRANK=1"}, shares{}, "2268"},
		{"QM2", "PAY", []string{useAny, "CLUSQMGR */0/SUSPEND=YES"}, shares{"QM2": 0.2, "QM3": 0.6, "QM4": 0.2}, ""},
		{"QM2", "PAY", []string{useAny, "CLUSQMGR */1/SUSPEND=YES"}, shares{"QM2": 0.5, "QM4": 0.5}, ""},
		{"QM2", "PAY", []string{useAny, "CLUSQMGR */1/STATUS=RETRYING"}, shares{"QM2": 0.5, "QM4": 0.5}, ""},
		{"QM2", "PAY", []string{"CLUSQMGR */1/STATUS=RETRYING CLWLRANK=1"}, shares{"QM3": 1}, "channel to QM3 does not run"},
		{"QM2", "ENTRY", []string{useAny}, byWeight, ""},
		{"QM2", "ENTRY", []string{"QUEUE ENTRY/0/PUT=DISABLED"}, shares{}, "2051"},
		{"QM2", "PLAIN", nil, shares{"QM2": 1}, ""},
		{"QM2", "FAR", nil, shares{"QM9": 1}, "may resolve the name again"},
		{"QM1", "PAY", nil, byWeight, "whether QM1 is a member"},
		{"QM1", "PAY", []string{"QUEUE PAY/0/CLWLPRTY=0"}, without, "those of QM2 are used instead"},
		{"QM3", "PAY", nil, shares{"QM3": 1}, "CLWLUSEQ on QM3"},
	} {
		x, err := queueManager(c.changes...).Explain(t.Context(), c.from, api.ExplainReq{Queue: c.queue})
		if err != nil {
			t.Fatal(err)
		}
		text := fmt.Sprint(x.Reason, x.Notes, x.Unknown)
		if !maps.Equal(x.Share, c.want) || (x.Chosen == nil) != (len(c.want) == 0) || !strings.Contains(text, c.text) {
			t.Errorf("%s on %s with %q: %v, %s; want %v with %q", c.queue, c.from, c.changes, x.Share, text, c.want, c.text)
		}
	}
}

// With the configuration key "repository", a sample includes instances that the queue manager has never asked for.
func TestExplain_FallsBackOnTheSample(t *testing.T) {
	t.Parallel()
	q := queueManager()
	for _, name := range []string{"ORDERS", "P*"} {
		if _, err := q.Explain(t.Context(), "QM2", api.ExplainReq{Queue: name}); !errors.Is(err, mqi.MQRC_UNKNOWN_OBJECT_NAME) {
			t.Errorf("%s: %v", name, err)
		}
	}
	q.Sampled = func(string) ([]sample.Instance, bool) {
		return []sample.Instance{{QMgr: "QM3", QMID: "3", Cluster: "C1", Put: true}}, true
	}
	if x, err := q.Explain(t.Context(), "QM2", api.ExplainReq{Queue: "ORDERS"}); err != nil || x.Share["QM3"] != 1 {
		t.Errorf("%+v, %v", x, err)
	}
}
