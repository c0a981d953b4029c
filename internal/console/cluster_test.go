package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
)

// recordsOf returns the records of a queue manager. Each is "CLUSTER.QMGR [STATUS [WAITING]]", which is also the name of
// the channel. QM1 and QM4 are full repositories.
func recordsOf(qmgr string, records ...string) clusterRecords {
	out := clusterRecords{qmgr: qmgr}
	for _, text := range records {
		m, waiting := Member{}, 0
		_, _ = fmt.Sscan(text, &m.Channel, &m.Status, &waiting) // the last two are optional
		m.Cluster, m.QMgr, _ = strings.Cut(m.Channel, ".")
		m.Waiting, m.Local, m.Full = &waiting, m.QMgr == qmgr, m.QMgr != "QM2" && m.QMgr != "QM3"
		out.members = append(out.members, m)
	}
	return out
}

func TestClusterSections_JudgeEachCluster(t *testing.T) {
	t.Parallel()
	qm1 := recordsOf("QM1", "C1.QM1", "C1.QM2 RUNNING", "C1.QM3 RUNNING")
	qm2 := func(toQM3, toQM4 string) clusterRecords {
		return recordsOf("QM2", "C1.QM1 RUNNING", "C1.QM2", "C1.QM3 "+toQM3, "C2.QM2", "C2.QM3 RUNNING", "C2.QM4 "+toQM4)
	}
	for name, c := range map[string]struct {
		all    []clusterRecords
		silent string
		want   string
	}{
		"healthy": {all: []clusterRecords{qm1, qm2("RUNNING", "RUNNING")}, want: "C1 ok QM1 (reached) QM2 QM3 | C2 ok QM2 QM3 QM4 (reached)"},
		"one of two channels of a peer is stopped": {
			all:  []clusterRecords{qm1, qm2("STOPPED 7", "RUNNING")},
			want: "C1 critical C1.QM3 is STOPPED on QM2; 7 messages wait. QM1 (reached) QM2 QM3 | C2 ok QM2 QM3 QM4 (reached)",
		},
		"no message waits for it": {
			all:  []clusterRecords{qm2("STOPPED", "RUNNING")},
			want: "C1 warning C1.QM3 is STOPPED on QM2. QM1 (reached) QM2 QM3 | C2 ok QM2 QM3 QM4 (reached)",
		},
		"one cluster has lost its repository": {
			all: []clusterRecords{qm2("RUNNING", "RETRYING")},
			want: "C2 critical No full repository can be reached from QM2, so the data there may be old. C2.QM4 is RETRYING on QM2. " +
				"QM2 QM3 QM4 (not reached from QM2) | C1 ok QM1 (reached) QM2 QM3",
		},
		"an idle channel proves nothing": {
			all:  []clusterRecords{qm2("RUNNING", "INACTIVE")},
			want: "C2 unknown No daemon and no running channel shows the state of QM4. QM2 QM3 QM4 (unknown whether it runs) | C1 ok QM1 (reached) QM2 QM3",
		},
		"a silent member": {
			all: []clusterRecords{qm1}, silent: "QM3", want: "C1 unknown No answer from QM3. QM1 (reached) QM2 QM3",
		},
		"the repository has never answered": {
			all:  []clusterRecords{recordsOf("QM2", "C1.QM2", "C1.SYSTEM.TEMPQMGR.mq1(1414) INACTIVE")},
			want: "C1 critical No full repository can be reached from QM2, so the data there may be old. QM2",
		},
	} {
		v, whole := newClusterView(Head{}), &siteState{members: []triage.SiteMember{{QMgr: c.silent, Silence: "connection refused"}}}
		v.addSections(clustersOf(c.all), c.all, whole)
		var got []string
		for _, s := range v.Sections {
			got = append(append(got, "|", s.Cluster, s.Status), s.Reasons...)
			for _, m := range s.Members {
				got = append(got, m.QMgr+textIf(m.Full, " ("+m.Reach()+")"))
			}
		}
		if got := strings.Join(got[1:], " "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

// The peer answers as release 0.12.0 does, without sections and without the names in its list of channels.
func TestCluster_ShowsAPeersStoppedChannel(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	w.displays = map[string][]map[string]string{}
	for _, m := range recordsOf("QM2", "C1.QM1 RUNNING", "C1.QM2", "C1.QM3 RUNNING", "C2.QM2", "C2.QM3 RUNNING", "C2.QM4 RETRYING").members {
		w.displays["CLUSQMGR"] = append(w.displays["CLUSQMGR"], map[string]string{
			"CLUSQMGR": m.QMgr, "CLUSTER": m.Cluster, "CHANNEL": m.Channel, "STATUS": m.Status,
			"QMTYPE": cmp.Or(textIf(m.Full, "REPOS"), "NORMAL"), "DEFTYPE": cmp.Or(textIf(m.Local, "CLUSRCVR"), "CLUSSDRA"),
		})
	}
	answer, err := json.Marshal(map[string]any{
		"qmgr": "QM3", "now": time.Now(), "members": recordsOf("QM3", "C1.QM1 RUNNING", "C1.QM2 STOPPED 7", "C1.QM3", "C2.QM2 RUNNING", "C2.QM3", "C2.QM4 RUNNING").members,
	})
	if err != nil {
		t.Fatal(err)
	}
	w.peer = func(string) json.RawMessage { return answer }
	text := visibleText(load(t, w.handler(""), "/cluster"))
	for _, want := range []string{"C1 : critical C1.QM2 is STOPPED on QM3; 7 messages wait.", "3 members.", "QM3 partial no answers STOPPED C1.QM2 to QM2", "START CHANNEL('C1.QM2') on QM3"} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q: %s", want, text)
		}
	}
	var v ClusterView
	if w.view(t, "/api/v1/cluster?cluster=C2", &v); v.Repository != "stale" || len(v.Members) != 3 || len(v.Sections) != 1 || len(v.Channels) != 2 || len(v.Channels[1].To) != 2 {
		t.Errorf("C2 alone: %+v", v)
	}
}
