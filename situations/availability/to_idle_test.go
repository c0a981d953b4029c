package availability

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

var (
	messageDue = presence.IdleMarks{Looked: true, Due: true}
	readerBusy = presence.IdleMarks{Looked: true}
	readerIdle = presence.IdleMarks{Looked: true, ReaderIdle: true}
)

// pacedInstance is an instance under a rule with `to_idle`, which is sampled each second.
type pacedInstance struct {
	*Tracker
	stage    Stage
	rule     Rule
	at       time.Time
	sinceGet time.Duration
	readers  int
	inHand   int
	priority int // of the other instances; its own is 5
}

func newPacedInstance() *pacedInstance {
	r := Rule{Limits: LimitsOf(time.Minute, false), Lever: sample.Lever{Verb: sample.VerbPriority}, Quick: true, MovesToIdle: true}
	r.Overdue = r.Behind
	return &pacedInstance{Tracker: NewTracker(Memory{}), rule: r, at: time.Unix(1e9, 0), priority: 5, readers: 1, inHand: 1, sinceGet: time.Hour}
}

// sample reports whether the instance is lowered by to_idle afterwards.
func (p *pacedInstance) sample(marks presence.IdleMarks, peers ...presence.Capacity) bool {
	p.at = p.at.Add(time.Second)
	row := &sample.Row{InstancesKnown: true, Instances: []sample.Instance{{QMgr: "QM", Local: true, Put: true, ClwlPrty: 5}}}
	for i, c := range peers {
		name := string(rune('A' + i))
		report := sample.PeerReport{Capacity: c}
		if marks.Overran {
			report = reporting(keepsUp)
			report.Capacity = c
		}
		row.Instances = append(row.Instances, sample.Instance{QMgr: name, QMID: name, Put: true, Reachable: true, ClwlPrty: p.priority, Peer: report})
	}
	s := &Sample{Row: row, Scheduled: true, DueAt: p.at, Interval: time.Second, ReadersExpected: true, Suspected: true}
	s.Reading = Reading{At: p.at, Readers: p.readers, Uncommitted: p.inHand, Monitored: true, SinceGet: p.sinceGet, Idle: marks}
	if marks.Due {
		s.Depth = 1
		s.OldestAge = 5 * time.Second
	}
	p.Observe(s, &p.rule)
	if p.Judge(s, &p.rule).Verdict == formula.True {
		p.stage = p.NextStage(p.stage, Relapses{}, s, &p.rule)
	} else {
		p.stage = Stage{}
	}
	return p.Newest.ToIdle.IsOn()
}

// lasts returns the number of equal samples that end a lowering, or 600.
func (p *pacedInstance) lasts(marks presence.IdleMarks, peers ...presence.Capacity) int {
	n := 1
	for n < 600 && p.sample(marks, peers...) {
		n++
	}
	return n
}

func (p *pacedInstance) restart(t *testing.T) {
	t.Helper()
	var m Memory
	data, _ := json.Marshal(p.Newest.StoredFacts())
	if err := json.Unmarshal(data, &m.Facts); err != nil {
		t.Fatal(err)
	}
	p.Tracker = NewTracker(m)
}

func TestToIdle_BeginsOnlyBesideASafeIdleInstance(t *testing.T) {
	t.Parallel()
	for peers, want := range map[[2]presence.Capacity]bool{
		{presence.Idle, presence.Working}:    true,
		{presence.Working, presence.Working}: false,
		{presence.Idle, presence.Rejecting}:  false,
		{presence.Idle, presence.Queueing}:   true,
		{presence.Idle, ""}:                  false,
	} {
		if got := newPacedInstance().sample(messageDue, peers[:]...); got != want {
			t.Errorf("beside %q: %v", peers, got)
		}
	}
	for name, change := range map[string]func(*pacedInstance){
		"beside a reserve":      func(p *pacedInstance) { p.priority = 1 },
		"in a general overload": func(p *pacedInstance) { p.sinceGet = 0 },
		"without the key":       func(p *pacedInstance) { p.rule.MovesToIdle = false },
		"with behind: ignore":   func(p *pacedInstance) { p.rule.AgesCount = false },
	} {
		p := newPacedInstance()
		if change(p); p.sample(messageDue, presence.Idle, presence.Queueing) {
			t.Errorf("lowered %s", name)
		}
	}
}

func TestToIdle_GivesUpOnceTheReaderIsJudged(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		marks  presence.IdleMarks
		peers  []presence.Capacity
		spared bool
	}{
		"outnumbered": {readerBusy, []presence.Capacity{presence.Queueing, presence.Overloaded}, true},
		"overloaded":  {readerBusy, []presence.Capacity{presence.Overloaded}, true},
		"rejecting":   {readerBusy, []presence.Capacity{presence.Idle, presence.Rejecting}, true},
		"alone":       {readerBusy, nil, true},
		"silent":      {readerBusy, []presence.Capacity{""}, false},
		"no looks":    {presence.IdleMarks{}, []presence.Capacity{presence.Idle}, false},
		"key off":     {presence.IdleMarks{}, []presence.Capacity{""}, false},
	} {
		for _, recovers := range []bool{false, true} {
			p := newPacedInstance()
			p.sample(messageDue, presence.Idle)
			p.rule.MovesToIdle = name != "key off"
			for range 20 {
				if !p.sample(tt.marks, tt.peers...) || (p.Spared != "") != tt.spared {
					t.Fatalf("%s: %v; spared: %q", name, &p.Newest, p.Spared)
				}
			}
			want := 5
			if recovers {
				p.inHand = 0
				want = 1
			}
			got := p.lasts(tt.marks, tt.peers...)
			if got != want || p.Newest.IsServed() != recovers || p.stage.Alerts() == recovers {
				t.Errorf("%s, recovers %v: after %d s, %v; %+v", name, recovers, got, &p.Newest, p.stage)
			}
		}
	}
}

func TestToIdle_EndsWithoutHSTATE(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		inHand, later, trialAfter int
		gets, alerts              bool
	}{
		"a commit":                 {1, 0, 15, true, false},
		"a commit, and no traffic": {1, 0, 15, false, false},
		"outside syncpoint":        {0, 0, 15, true, false},
		"no sign at all":           {0, 0, 15, false, true},
		"a unit that never ends":   {1, 1, 625, true, true},
	} {
		p := newPacedInstance()
		p.inHand = tt.inHand
		p.sample(messageDue, presence.Idle)
		p.inHand = tt.later
		for range tt.trialAfter {
			p.sample(readerBusy, presence.Idle)
		}
		if !p.Trial.On {
			t.Errorf("%s: no trial", name)
		}
		if tt.gets {
			p.sinceGet = 0
		}
		alerts := p.stage.Alerts()
		for range 61 {
			p.sample(readerBusy, presence.Idle)
			alerts = alerts || p.stage.Alerts()
		}
		if !p.Newest.IsServed() || alerts != tt.alerts {
			t.Errorf("%s: %v; alerts: %v", name, &p.Newest, alerts)
		}
	}
}

func TestToIdle_ALongMinLengthAlertsOnlyForASlowReader(t *testing.T) {
	t.Parallel()
	for sinceGet, isSlow := range map[time.Duration]bool{time.Second: true, 5 * time.Second: false} {
		p, alerts := newPacedInstance(), false
		p.sinceGet = sinceGet
		for range LoweringBudget {
			p.sample(messageDue, presence.Idle)
			for p.sample(readerIdle, presence.Idle) {
				alerts = alerts || p.stage.Alerts()
			}
		}
		if goesOn := p.sample(messageDue, presence.Idle); alerts != isSlow || goesOn != isSlow {
			t.Errorf("slow: %v; alerts: %v; lowered again: %v", isSlow, alerts, goesOn)
		}
	}
}

func TestToIdle_AHangInAUnitOfWorkNeedsNoEarlyTrial(t *testing.T) {
	t.Parallel()
	p := newPacedInstance()
	p.sample(messageDue, presence.Idle)
	p.lasts(readerBusy, presence.Queueing)
	if p.Newest.Reason != HungReader || p.Trial.On || !p.Newest.ToIdle.IsOn() {
		t.Errorf("%v; trial %+v", &p.Newest, p.Trial)
	}
	if p.sample(readerIdle, presence.Idle); !p.HasJustEndedToIdle() || !p.Newest.IsServed() {
		t.Errorf("with an idle reader: %v", &p.Newest)
	}
}

func TestToIdle_ASlowReaderStaysLoweredLonger_AcrossRestarts(t *testing.T) {
	t.Parallel()
	p := newPacedInstance()
	p.sinceGet = time.Second
	want := []int{1, 15, 30, 60, 120, 120, 120, 120}
	var got []int
	for range want {
		p.sample(messageDue, presence.Idle)
		p.restart(t)
		got = append(got, p.lasts(readerIdle, presence.Idle))
		p.restart(t)
	}
	if !slices.Equal(got, want) {
		t.Errorf("lowered for %v s, want %v", got, want)
	}
}

func TestToIdle_IsBounded_AcrossRestarts(t *testing.T) {
	t.Parallel()
	for peer, want := range map[presence.Capacity]int{presence.Idle: 6, presence.Queueing: 2} {
		p, count := newPacedInstance(), 0
		for range 10 {
			if p.sample(messageDue, presence.Idle) {
				count++
			}
			p.sample(readerIdle, peer)
			p.restart(t)
			p.at = p.at.Add(2 * time.Minute)
		}
		p.at = p.at.Add(30 * time.Minute)
		p.sample(presence.IdleMarks{})
		if resumes := p.sample(messageDue, presence.Idle); count != want || !resumes {
			t.Errorf("the peer is then %s: %d lowerings, want %d; resumes: %v", peer, count, want, resumes)
		}
	}
}

func TestToIdle_ALoweringThatDoesNotHelpEndsDespiteABacklog(t *testing.T) {
	t.Parallel()
	p := newPacedInstance()
	p.sample(messageDue, presence.Idle)
	p.sinceGet = 0
	p.sample(readerBusy, presence.Overloaded)
	p.Newest.State = busy
	p.Newest.Backlog.Wait = 20 * time.Second
	polled := sample.Instance{QMgr: "A", Put: true, Reachable: true, ClwlPrty: 5}
	polled.Peer.State = keepsUp
	s := &Sample{Row: &sample.Row{Instances: []sample.Instance{polled}}, Confirmed: true}
	if got := p.Judge(s, &p.rule).Verdict; got != formula.False {
		t.Errorf("verdict %v", got)
	}
}

func TestMaxJob_HasItsOwnBudget(t *testing.T) {
	t.Parallel()
	overran := presence.IdleMarks{Looked: true, Overran: true}
	for name, order := range map[string][]presence.IdleMarks{"bursts first": {messageDue, overran}, "overruns first": {overran, messageDue}} {
		p := newPacedInstance()
		p.rule.MaxJob = time.Second
		for _, marks := range order {
			lowerings := 0
			for lowerings < 2*LoweringBudget && p.sample(marks, presence.Idle) {
				lowerings++
				if p.stage.Overran != marks.Overran || p.stage.Backouts != marks.Overran {
					t.Fatalf("%s: the stage after %+v is %+v", name, marks, p.stage)
				}
				p.lasts(readerIdle, presence.Idle)
				p.restart(t)
			}
			if lowerings != LoweringBudget {
				t.Errorf("%s: %d lowerings for %+v", name, lowerings, marks)
			}
			if marks == order[0] && p.Interest(true, &p.rule) == presence.NoInterest {
				t.Errorf("%s: the looks have ended", name)
			}
		}
	}
}

func TestMaxJob_NeedsAnIdleTarget(t *testing.T) {
	t.Parallel()
	overran := presence.IdleMarks{Looked: true, Overran: true}
	p := newPacedInstance()
	p.rule.MaxJob = time.Second
	if p.sample(overran, presence.Idle, presence.Rejecting) {
		t.Error("lowered beside a reader that fails")
	}
	p.sample(messageDue, presence.Idle)
	p.priority = 1
	p.sample(overran, presence.Idle)
	if p.stage.Overran {
		t.Error("a reader is disconnected in favour of a reserve")
	}
}
