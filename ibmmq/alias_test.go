package ibmmq

import (
	"strings"
	"testing"
)

func aliasQueue(name, target, cluster string) string {
	return "AMQ8409I: Display Queue details.\n   QUEUE(" + name + ")\n   TYPE(QALIAS)\n   TARGET(" + target + ")\n   CLUSTER(" + cluster +
		")\n   PUT(DISABLED)\n   CLWLRANK(7)\n"
}

// An alias has its own levers, but takes its depth, readers and CLWLUSEQ from its base queue.
func TestSample_ClusteredAlias_HasTheCountsOfItsBase(t *testing.T) {
	t.Parallel()
	run := &script{answers: map[string]string{
		"DISPLAY QALIAS(PAY)":               aliasQueue("PAY", "APP.ORDERS", "C2"),
		"DISPLAY QLOCAL(APP.ORDERS)":        strings.Replace(ordersQueue, "OPPROCS(1)", "OPPROCS( )", 1),
		"DISPLAY QSTATUS(APP.ORDERS) UNCOM": "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)\n   UNCOM(4)\n   CURFSIZE(9)\n",
		"DISPLAY QSTATUS(APP.ORDERS) TYPE(HANDLE)": "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)\n" +
			"   APPLTAG(ours)\n   INPUT(SHARED)\n   OUTPUT(YES)\n",
		"DISPLAY QCLUSTER(PAY)": "AMQ8409I: Display Queue details.\n   QUEUE(PAY)\n   CLUSQMGR(QM3)\n   CLUSQT(QMGR)\n   CLUSTER(C2)\n   QMID(QM3_x)\n",
	}}
	c := open(t, run, Options{Owner: "token", Tag: "ours"})
	for _, calls := range []int{2, 1} { // the second sample already knows the base queue
		run.asked = nil
		s := takeSample(t, c, Need{Queues: []string{"PAY"}, Measures: true, Handles: true, Cluster: true})
		if names(s) != "APP.ORDERS PAY" || len(run.asked) != calls {
			t.Fatalf("queues %q after the calls %q", names(s), run.asked)
		}
		q := s.Queues[1]
		if a := q.Attributes; q.Type != "QALIAS" || q.Base != "APP.ORDERS" || a.Put || a.ClwlRank != 7 || a.Clusters[0] != "C2" || a.ClwlUseQ != "QMGR" {
			t.Errorf("definition %+v, %+v", q, a)
		}
		if q.CurDepth != 17 || q.Uncom != 4 || q.Measures["CURFSIZE"] != 9 || !strings.Contains(strings.Join(q.Missing, " "), "OPPROCS") {
			t.Errorf("counts %+v", q)
		}
		if len(q.Readers) != 2 || q.Readers[0].Owner != "token" || len(q.OwnOut) != 1 {
			t.Errorf("readers %+v, own output %+v", q.Readers, q.OwnOut)
		}
		// The queue manager alias on QM3 is not a queue instance.
		if in := s.Instances; len(in) != 2 || in[1].Queue != "PAY" || in[1].Type != "QALIAS" || !in[1].Local || in[1].Put {
			t.Errorf("instances %+v", in)
		}
	}
}

func TestSample_Alias_IsListedIfClusteredAndLocal(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ asked, aliases, want string }{
		"in no cluster":            {"PAY", aliasQueue("PAY", "APP.ORDERS", " "), ""},
		"in no cluster, with base": {"*", aliasQueue("PAY", "APP.ORDERS", " "), "APP.ORDERS"},
		"clustered by a namelist":  {"PAY", aliasQueue("PAY", "APP.ORDERS", " ") + "   CLUSNL(BOTH)\n", "APP.ORDERS PAY"},
		"without a base":           {"PAY", aliasQueue("PAY", "GONE", "C1"), ""},
		"of another alias":         {"*", aliasQueue("PAY", "PAY2", "C1") + aliasQueue("PAY2", "APP.ORDERS", "C1"), "APP.ORDERS PAY2"},
	} {
		c := open(t, &script{answers: map[string]string{
			"DISPLAY QALIAS(" + tt.asked + ")": tt.aliases, "DISPLAY QLOCAL(APP.ORDERS)": ordersQueue, "DISPLAY QLOCAL(*)": ordersQueue,
			"DISPLAY NAMELIST": "AMQ8550I: Display namelist details.\n   NAMELIST(BOTH)\n   NAMES(C1)\n",
		}}, Options{})
		s := takeSample(t, c, Need{Queues: []string{tt.asked}})
		if names(s) != tt.want {
			t.Errorf("%s: queues %q, want %q", name, names(s), tt.want)
		}
		for _, q := range s.Queues {
			if len(q.Attributes.Clusters) != 1 {
				t.Errorf("%s: %s is in the clusters %q", name, q.Name, q.Attributes.Clusters)
			}
		}
	}
}
