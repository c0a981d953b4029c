package sampler

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/rule"
)

// applications is a site on which each application has a cluster queue with a reader, and other queues beside it.
type applications struct {
	count, others int
	prefixes      []string // APP by default
	rule          string   // by default, each cluster queue has its own
	othersAreRead bool
}

func (a applications) queue(i int, suffix string) string {
	prefix := "APP"
	if len(a.prefixes) > 0 {
		prefix = a.prefixes[i%len(a.prefixes)]
	}
	return fmt.Sprintf("%s.%03d.%s", prefix, i, suffix)
}

func (a applications) defineOthers(s *pulseSite) {
	for i := range a.others {
		name := a.queue(i%a.count, fmt.Sprint("OUT", i/a.count))
		s.mqsc("DEFINE QLOCAL(%s)", name)
		if a.othersAreRead {
			s.read(name, mqi.MQOO_INPUT_SHARED)
		}
	}
}

// start returns a function that ends all readers of the cluster queues.
func (a applications) start(s *pulseSite) (stopReaders func()) {
	var rules []string
	var stops []func()
	for i := range a.count {
		name := a.queue(i, "IN")
		s.mqsc("DEFINE QLOCAL(%s) CLUSTER(C1) BOTHRESH(3) BOQNAME(%s)", name, a.queue(i, "OUT0"))
		stops = append(stops, s.read(name, mqi.MQOO_INPUT_SHARED))
		rules = append(rules, "queue: "+name)
	}
	if a.rule != "" {
		rules = []string{a.rule}
	}
	a.defineOthers(s)
	s.start(SourceOptions{}, rules...)
	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// cost is the work of the command server.
type cost struct{ commands, replies int }

func (s *pulseSite) wantCost(what string, most cost, work func()) {
	s.t.Helper()
	var got cost
	s.with(func() { s.commands, s.replies = nil, 0 })
	work()
	s.with(func() { got = cost{len(s.commands), s.replies} })
	s.t.Logf("%s: %+v", what, got)
	if got.commands == 0 || got.commands > most.commands || got.replies > most.replies {
		s.t.Errorf("%s: want at most %+v", what, most)
	}
}

func (s *pulseSite) wantCosts(ofSample, ofPulse cost) {
	s.t.Helper()
	s.wantCost("sample", ofSample, func() { takeSample(s.t, s.source) })
	s.wantCost("pulse", ofPulse, func() { s.source.TryPulse(s.t.Context()) })
	s.wantObstacle("")
}

func TestNames_CostDoesNotDependOnOtherQueues(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for name, tt := range map[string]struct {
		applications
		sample, pulse cost
	}{
		"5 among 3000":     {applications{count: 5, others: 3000}, cost{30, 35}, cost{5, 5}},
		"40 among 3000":    {applications{count: 40, others: 3000}, cost{165, 165}, cost{40, 40}},
		"300 among 3000":   {applications{count: 300, others: 3000}, cost{1205, 1205}, cost{300, 300}},
		"40 among 40":      {applications{count: 40, others: 40}, cost{25, 300}, cost{4, 40}},
		"several prefixes": {applications{count: 40, others: 400, prefixes: strings.Fields("A B C D E")}, cost{165, 165}, cost{40, 40}},
		"inner wildcard":   {applications{count: 5, others: 400, rule: `name: in, queue: "APP.*.IN"`}, cost{30, 35}, cost{5, 5}},
		"only a cluster":   {applications{count: 5, others: 400, rule: `queue: "APP.*", cluster: C1`}, cost{30, 35}, cost{5, 5}},
		"others are read":  {applications{count: 40, others: 400, othersAreRead: true}, cost{165, 165}, cost{4, 8}},
	} {
		t.Run(name, func(t *testing.T) {
			onIBM(t, func(s *pulseSite) {
				s.wantCost("first sample", cost{2 * tt.sample.commands, 2 * tt.sample.replies}, func() { tt.start(s) })
				s.during(1500 * time.Millisecond)
				s.wantCosts(tt.sample, tt.pulse)
				if n := len(s.source.Latest().Observation.Rows); n != tt.count {
					t.Errorf("the sample has %d queues", n)
				}
			})
		})
	}
}

func TestNames_RescueOfManyQueuesReadsNoOthers(t *testing.T) {
	onIBM(t, func(s *pulseSite) {
		site := applications{count: 40, others: 600}
		stopReaders := site.start(s)
		s.during(steadyAfter)
		stopReaders()
		for i := range site.count {
			s.put(site.queue(i, "IN"), 0)
		}
		s.wantCost("pulses and woken sample", cost{300, 300}, func() {
			if obs := s.woken(3 * time.Second); obs == nil || len(obs.Rows) != site.count {
				t.Errorf("woken: %s", pulseMarks(obs))
			}
		})
		looker := backend.NewLooker(s.source.link)
		s.wantCost("looks of the moves", cost{85, 125}, func() {
			for i := range site.count {
				if look, ok := looker.Look(s.t.Context(), site.queue(i, "IN"), nil); !ok || look.Depth != 1 {
					t.Errorf("look %d: %+v", i, look)
				}
			}
		})
	})
}

func TestNames_FollowTheQueueManager(t *testing.T) {
	onIBM(t, func(s *pulseSite) {
		applications{count: 40, others: 40}.start(s)
		s.during(20 * time.Second)
		for i := range 400 {
			s.mqsc("DEFINE QLOCAL(APP.%03d.NEW%d)", i%40, i)
		}
		s.during(15 * time.Second)
		s.wantCosts(cost{165, 165}, cost{40, 40})

		s.mqsc("DEFINE QLOCAL(BASE)")
		s.source.SetWants(Wants{Needs: withQueue(s.source.wants.Load().needs(), "APP.LATE")})
		s.mqsc("DEFINE QLOCAL(APP.LATE)")
		takeSample(t, s.source)
		s.mqsc("DELETE QLOCAL(APP.LATE)")
		s.mqsc("DEFINE QALIAS(APP.LATE) TARGET(BASE) CLUSTER(C1)")
		if r, _ := row(t, takeSample(t, s.source), "APP.LATE"); r.Base != "BASE" || r.Indirect {
			t.Errorf("the alias that has replaced a queue: %+v", r)
		}
	})
}

func withQueue(needs rule.Needs, queue string) func() rule.Needs {
	needs.Queues = append(needs.Queues, queue)
	return func() rule.Needs { return needs }
}

func TestNames_PatternFindsLaterQueues(t *testing.T) {
	onIBM(t, func(s *pulseSite) {
		applications{count: 2, others: 300, rule: `queue: "APP.*", cluster: C1`}.start(s)
		s.mqsc("DEFINE QLOCAL(APP.NEW) CLUSTER(C1)")
		row(t, takeSample(t, s.source), "APP.NEW")
		s.mqsc("ALTER QLOCAL(APP.000.OUT7) CLUSTER(C1)")
		s.mqsc("SET AUTHREC PROFILE('APP.NEW') OBJTYPE(QUEUE) GROUP('sitd') AUTHADD(INQ)")
		s.during(clusterListAge)
		obs := takeSample(t, s.source)
		row(t, obs, "APP.000.OUT7")
		if r, _ := row(t, obs, "APP.NEW"); !slices.Contains(r.Missing, "CURDEPTH") || len(obs.Rows) != 4 {
			t.Errorf("%d rows; the hidden queue lacks %v", len(obs.Rows), r.Missing)
		}
	})
}

func TestNames_WithoutTheList_PrefixesAndARemark(t *testing.T) {
	t.Parallel()
	for reason, err := range map[string]error{"refuses": nil, "too long": errors.New("too long")} {
		t.Run(reason, func(t *testing.T) {
			onIBM(t, func(s *pulseSite) {
				s.listsNoNames, s.namesErr = true, err
				applications{count: 40, others: 200}.start(s)
				latest := s.source.Latest()
				if n, text := len(latest.Observation.Rows), fmt.Sprint(latest.Slowdowns); n != 240 || !strings.Contains(text, reason) {
					t.Errorf("%d rows, slowdowns %s", n, text)
				}
				s.with(func() { s.listsNoNames = false })
				s.during(time.Minute + 2*choiceDelay)
				s.wantCosts(cost{205, 205}, cost{40, 40})
				if list := s.source.Latest().Slowdowns; len(list) > 0 {
					t.Errorf("slowdowns %v", list)
				}
			})
		})
	}
}
