package triage

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// stage is a site on which QM1 sends, and QM2 and QM3 have 30 protected queues.
type stage struct {
	now     time.Time
	queues  []string
	facts   map[string]*Facts
	killed  map[string]bool // daemons
	silence string          // the error of a killed member, unless its connection is refused
}

var stageMembers = []string{"QM1", "QM2", "QM3"}

const stageRules = `version: 3
timezone: UTC
situations:
  - {availability: {queue: "APP.*", by: priority, redistribute: true}}
  - {name: MaxDepthTooLow, watch: {queue: "APP.*"}, formula: MAXDEPTH < 1000, alert: {severity: warning}}
`

func newStage(t testing.TB) *stage {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(stageRules)})
	if rules == nil {
		t.Fatal(problems)
	}
	s := &stage{now: time.Date(2026, 1, 1, 16, 40, 0, 0, time.UTC), facts: map[string]*Facts{}}
	for _, qmgr := range stageMembers {
		s.facts[qmgr] = &Facts{Rules: rules}
	}
	s.resize(30)
	return s
}

// resize starts again with a number of healthy queues.
func (s *stage) resize(queues int) {
	s.queues = []string{"APP.PAY"}
	for i := 1; i < queues; i++ {
		s.queues = append(s.queues, fmt.Sprintf("APP.Q%02d", i))
	}
	s.heal()
}

func otherOf(qmgr string) string { return map[string]string{"QM2": "QM3", "QM3": "QM2"}[qmgr] }

func (s *stage) heal() {
	s.killed = map[string]bool{}
	for qmgr, f := range s.facts {
		*f = Facts{QMgr: qmgr, Rules: f.Rules, Journal: true, OnIBM: true, Alertmanagers: 1, ConfigFile: "d.yaml", Sample: &sample.Observation{Repository: true}}
		f.Actions.Items = map[rule.Key]actions.ItemState{}
		if qmgr != "QM1" {
			s.addQueues(f)
		}
	}
	s.advance(0)
}

func (s *stage) addQueues(f *Facts) {
	for _, queue := range s.queues {
		local := sample.Instance{QMgr: f.QMgr, Cluster: "C1", Local: true, Put: true, Reachable: true, ClwlPrty: 5, Readers: 1, ReadersKnown: true}
		other := local
		other.QMgr, other.Local = otherOf(f.QMgr), false
		other.Peer.Known = true
		f.Sample.Rows = append(f.Sample.Rows, sample.Row{
			Queue: queue, Clusters: []string{"C1"}, Env: stageQueue(queue, 1, 0), InstancesKnown: true, Instances: []sample.Instance{local, other},
		})
		item := situations.ItemStatus{Key: rule.Key{Situation: f.Rules.Situations[0].Name, QMgr: f.QMgr, Queue: queue}, Verdict: formula.False}
		item.Service.State = sample.StateKeepsUp
		f.Runner.Items = append(f.Runner.Items, item)
		f.Protection = append(f.Protection, apitype.Protection{Queue: queue, State: "protected"})
		f.Actions.Jobs = append(f.Actions.Jobs, actions.Job{Target: decide.Target{QMgr: f.QMgr, Queue: queue}})
	}
}

func stageQueue(queue string, readers, depth int) sample.Attributes {
	return sample.Attributes{QUEUE: queue, CLUSTER: "C1", PUT: sample.Enabled, CLWLUSEQ: "ANY", IPPROCS: readers, CURDEPTH: depth}
}

// advance lets time pass, in which the messages of unserved instances wait.
func (s *stage) advance(d time.Duration) {
	s.now = s.now.Add(d)
	for _, f := range s.facts {
		if f.At = s.now; f.Runner.SampleErr != "" {
			continue
		}
		f.Sample.At, f.Runner.SampledAt = s.now, s.now
		if f.Way != nil {
			f.Way.At = s.now
		}
		for i := range f.Sample.Rows {
			if depth, _ := WaitingMessages(&f.Sample.Rows[i]); depth > 0 && f.Runner.Items[i].Phase == situations.Open {
				f.Runner.Items[i].Wait += d
			}
		}
	}
}

// fail makes the instance of queue i unserved.
func (s *stage) fail(qmgr string, i, readers, depth int) *situations.ItemStatus {
	f, peer := s.facts[qmgr], s.facts[otherOf(qmgr)]
	f.Sample.Rows[i].Env = stageQueue(s.queues[i], readers, depth)
	if f.ReadersAskedAt == nil {
		f.ReadersAskedAt = map[string]time.Time{}
	}
	f.ReadersAskedAt[s.queues[i]] = time.Time{}
	it := &f.Runner.Items[i]
	*it = situations.ItemStatus{
		Key: it.Key, Phase: situations.Open, Verdict: formula.True, Since: s.now, Opened: s.now, Alerting: true,
		Reason: "no reader takes the messages", Values: map[string]any{"IPPROCS": readers},
	}
	it.Service.State = sample.StateUnserved
	seen := &peer.Sample.Rows[i].Instances[1]
	seen.Readers, seen.Peer.State = readers, sample.StateUnserved
	peer.Protection[i].State = "unprotected"
	peer.Protection[i].Gaps = []apitype.Gap{{Reason: "none_served", Level: "missing", Text: "the instance on " + qmgr + " is not served"}}
	return it
}

// rescue lowers an instance, and moves its messages except the backed-out ones.
func (s *stage) rescue(qmgr string, i, moved, backedOut int) {
	f := s.facts[qmgr]
	f.Sample.Rows[i].Instances[0].ClwlPrty = 0
	job := &f.Actions.Jobs[i]
	job.At, job.Moved, job.Left.BackedOut, job.State = s.now, moved, backedOut, actions.RunEmpty
	if backedOut > 0 {
		job.State = actions.RunLeft
	}
	var value decide.Standing
	value.Target, value.Attr, value.Before, value.After, value.Action = job.Target, "CLWLPRTY", "5", "0", "priority 0"
	value.Rules = []string{f.Runner.Items[i].Key.Situation}
	if n := len(f.Lowered); n == 0 || f.Lowered[n-1].Target != value.Target {
		f.Lowered = append(f.Lowered, value)
	}
}

func (s *stage) openCustom(qmgr string, i int) {
	f := s.facts[qmgr]
	f.Runner.Items = append(f.Runner.Items, situations.ItemStatus{
		Key: rule.Key{Situation: "MaxDepthTooLow", QMgr: qmgr, Queue: s.queues[i]}, Phase: situations.Open, Verdict: formula.True,
		Opened: s.now, Alerting: true, Summary: s.queues[i] + " on " + qmgr + " has MAXDEPTH(900)",
	})
}

func (s *stage) site() *Site {
	var members []SiteMember
	for _, qmgr := range stageMembers {
		m := OwnMember(Judge(s.facts[qmgr], nil))
		if s.killed[qmgr] {
			m = SiteMember{QMgr: qmgr, Silence: cmp.Or(s.silence, "mq:9464: connection refused")}
		}
		members = append(members, m)
	}
	return JudgeSite(members)
}

// screen returns the site's headline and its incidents in full.
func (s *stage) screen() string { return s.layOut(false) }

// shortScreen returns them as a plain status does.
func (s *stage) shortScreen() string { return s.layOut(true) }

func (s *stage) layOut(isShort bool) string {
	site := s.site()
	lines := incident.Screen{Now: s.now, Width: 80, IsShort: isShort}.Lines(site.Incidents, site.Standing)
	return strings.TrimSpace(site.Headline.Text+". "+site.Headline.More) + "\n\n" + strings.Join(append(lines, site.Coverage), "\n") + "\n"
}
