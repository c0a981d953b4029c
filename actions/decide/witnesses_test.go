package decide

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestByWitnesses(t *testing.T) {
	t.Parallel()
	report := func(qmgr string, change func(*PeerInstance)) PeerInstance {
		p := PeerInstance{QMgr: qmgr, QMID: qmgr, Put: true, Service: sample.ServiceServed}
		if change != nil {
			change(&p)
		}
		return p
	}
	reports := func(list ...PeerInstance) []PeerInstance { return list }
	wants := func(qmgr string) []PeerIntent { return []PeerIntent{{QMgr: qmgr, QMID: qmgr}} }
	qm1, qm3 := report("QM1", nil), report("QM3", nil)
	unserved := report("QM3", func(p *PeerInstance) { p.Service = sample.ServiceBehind })
	withdrawn := report("QM3", func(p *PeerInstance) { p.Withdrawn = true })
	for _, c := range []struct {
		name   string
		need   int
		served bool
		look   PeerLook
		want   PeerResult
		why    string
	}{
		{"one witness, one silent", 1, false, PeerLook{Instances: reports(qm3)}, PeersAllow, ""},
		{"all silent", 1, false, PeerLook{Absent: []string{"refused"}}, PeersWithdraw, "reports on QM1, QM3 (refused)"},
		{"a daemon without an instance", 1, false, PeerLook{Instances: reports(report("QM9", nil))}, PeersWithdraw, "0 of 1"},
		{"the same name with another QMID", 1, false, PeerLook{Instances: reports(report("QM3", func(p *PeerInstance) { p.QMID = "new" }))}, PeersWithdraw, ""},
		{"a rival beside a witness", 1, false, PeerLook{Instances: reports(qm1, qm3), Intents: wants("QM1")}, PeersAllow, ""},
		{"two needed, lower rival", 2, false, PeerLook{Instances: reports(qm1, qm3), Intents: wants("QM1")}, PeersWithdraw, "QM1 lowers Q first"},
		{"two needed, higher rival", 2, false, PeerLook{Instances: reports(qm1, qm3), Intents: wants("QM3")}, PeersWait, "QM3 also wants"},
		{"one queue manager in two clusters", 2, false, PeerLook{Instances: reports(qm3)}, PeersWithdraw, "1 of 2"},
		{"unserved, and any witness counts", 1, false, PeerLook{Instances: reports(unserved)}, PeersAllow, ""},
		{"unserved", 1, true, PeerLook{Instances: reports(unserved)}, PeersWithdraw, "reports on QM1"},
		{"none served", 1, true, PeerLook{Instances: reports(unserved, report("QM1", func(p *PeerInstance) { p.Service = "" }))}, PeersTooFew, "has a working reader"},
		{"suspended before the repository knows", 2, false, PeerLook{Instances: reports(qm1, withdrawn)}, PeersTooFew, ""},
	} {
		row := sample.Row{Queue: "Q", InstancesKnown: true}
		for _, qmgr := range []string{"QM1", "QM2", "QM3", "QM3"} {
			row.Instances = append(row.Instances, sample.Instance{QMgr: qmgr, QMID: qmgr, Local: qmgr == "QM2", Put: true, Reachable: true})
		}
		q := WitnessQuery{QMID: "QM2", Row: &row, Lever: Lever{Lever: sample.Lever{Verb: sample.VerbPut}}, Need: c.need, ServedOnly: c.served}
		if got, why := ByWitnesses(&q, &c.look); got != c.want || !strings.Contains(why, c.why) {
			t.Errorf("%s: %d (%s), want %d (%s)", c.name, got, why, c.want, c.why)
		}
	}
}

func TestWitnesses_OldWorkloadAlgorithm_IgnoresTheRankOfTheDisabledInstance(t *testing.T) {
	t.Parallel()
	row, lower := overlapping(), put(disabled)
	row.Instances[1].ClwlRank = 9
	got, why := ByWitnesses(&WitnessQuery{Row: row, Lever: leverOf(&lower, true), Need: 1}, &PeerLook{Instances: []PeerInstance{{QMgr: "QM1", Put: true}}})
	if got != PeersAllow {
		t.Errorf("decision %d: %s", got, why)
	}
}
