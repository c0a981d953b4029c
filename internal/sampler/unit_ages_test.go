package sampler

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

func (s *pulseSite) watchUnits(queues string) {
	s.startWith(SourceOptions{}, "version: 3\nsituations:\n  - {name: Long, watch: {queue: "+queues+"}, formula: UOWAGE > 60, alert: {summary: x}}\n")
}

// wantUnitAges takes a sample. An age of nil is unknown.
func (s *pulseSite) wantUnitAges(want map[string]any) {
	s.t.Helper()
	obs := takeSample(s.t, s.source)
	for queue, age := range want {
		if r, _ := row(s.t, obs, queue); sample.ValuesOf(&r, "UOWAGE")["UOWAGE"] != age {
			s.t.Errorf("UOWAGE of %s is %v, want %v", queue, sample.ValuesOf(&r, "UOWAGE")["UOWAGE"], age)
		}
	}
}

func (s *pulseSite) putUncommitted(conn local.Conn, queue string) {
	_, err := conn.Put1(s.t.Context(), mqi.OD{ObjectName: queue}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{Options: mqi.MQPMO_SYNCPOINT})
	s.must(err)
}

func TestUnitAges_OneStuckReaderAmongBusyOnes(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q) DEFPSIST(YES)")
		s.mqsc("DEFINE QLOCAL(FAST) DEFPSIST(NO)")
		s.mqsc("DEFINE QLOCAL(BUSY) DEFPSIST(YES)")
		s.mqsc("DEFINE QALIAS(ENTRY) TARGET(Q)")
		s.watchUnits("[Q, FAST, BUSY, ENTRY]")
		s.wantUnitAges(map[string]any{"Q": 0, "ENTRY": 0})
		s.put("Q", 0)
		stuck := s.takeInHand("ENTRY")
		s.hold("FAST")
		for i := 1; i <= 3; i++ {
			s.during(38 * time.Second)
			busy := []local.Conn{s.hold("Q"), s.hold("FAST"), s.hold("BUSY")}
			s.during(2 * time.Second)
			s.wantUnitAges(map[string]any{"Q": 40 * i, "ENTRY": 40 * i, "FAST": 40 * i, "BUSY": 2})
			for _, conn := range busy {
				s.must(conn.Commit(s.t.Context()))
			}
		}
		s.must(stuck.Commit(s.t.Context()))
		s.wantUnitAges(map[string]any{"Q": 0, "FAST": 120})
	})
}

func TestUnitAges_SendersClosedHandlesAndOwnMoves(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		for _, name := range []string{"OUT", "CLOSED", "MOVED", "BUSY"} {
			s.mqsc("DEFINE QLOCAL(%s) DEFPSIST(YES)", name)
		}
		s.watchUnits("'*'")
		mover, err := s.qm.Connect(s.t.Context(), api.Appl{Tag: "situationd-0123abcd", Owner: backendtest.Token})
		s.must(err)
		backendtest.Open(s.t, mover, "MOVED", mqi.MQOO_OUTPUT)
		s.putUncommitted(mover, "MOVED")
		sender := s.connect()
		backendtest.Open(s.t, sender, "OUT", mqi.MQOO_OUTPUT)
		s.putUncommitted(sender, "OUT")
		s.during(10 * time.Second)
		s.putUncommitted(s.connect(), "CLOSED")
		s.during(50 * time.Second)
		s.hold("CLOSED")
		s.hold("BUSY")
		s.wantUnitAges(map[string]any{"OUT": 60, "CLOSED": 50, "MOVED": 0, "BUSY": 0})
	})
}

func TestUnitAges_Cost(t *testing.T) {
	onIBM(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q)")
		s.mqsc("DEFINE QLOCAL(QUIET)")
		s.watchUnits("['Q*', '!QUIET']")
		wantCommands := func(when string, want int) {
			if got := s.commandsOfSample("DISPLAY CONN"); len(got) != want {
				s.t.Errorf("%s: %q", when, got)
			}
		}
		s.hold("QUIET")
		wantCommands("no rule uses the age", 0)
		s.wantUnitAges(map[string]any{"Q": 0, "QUIET": nil})
		s.hold("Q")
		wantCommands("two units", 3)
		for range maxUnitsByID {
			s.hold("Q")
		}
		wantCommands("many units", 2)
		s.with(func() { s.commandTime = time.Second })
		wantCommands("slow", 2)
		s.with(func() { s.commandTime = 0 })
		wantCommands("after a slow look", 0)
		s.during(40 * time.Second)
		s.with(func() { s.refuses = "DISPLAY CONN" })
		wantCommands("refused", 1)
		wantCommands("after a refusal", 0)
		s.wantUnitAges(map[string]any{"Q": nil})
		if problems := s.source.Latest().Problems; !slices.ContainsFunc(problems, func(p string) bool { return strings.Contains(p, "UOWAGE") }) {
			s.t.Errorf("problems: %q", problems)
		}
	})
}

// On IBM MQ, an empty get starts a unit too, which the engine cannot show.
func TestUnitAges_DoubtfulUnits(t *testing.T) {
	t.Parallel()
	start := time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)
	newUnit := func(id string, began time.Duration, hasMessages bool, queue string, inCall bool) *connUnit {
		return &connUnit{unit: unit{conn: id}, began: start.Add(began), hasMessages: hasMessages, inCall: map[string]bool{queue: inCall}}
	}
	waiting, idle := newUnit("a", -time.Hour, false, "Q", true), newUnit("a", -time.Hour, false, "Q", false)
	working, elsewhere := newUnit("b", -2*time.Second, true, "Q", false), newUnit("c", -time.Hour, true, "OTHER", false)
	const unknown = -1
	type look struct {
		units      []*connUnit
		uncom, age int
	}
	for name, looks := range map[string][]look{ // one each minute
		"an idle reader beside a busy one":          {{[]*connUnit{idle, working}, 1, 2}},
		"a nonpersistent message after a long wait": {{[]*connUnit{waiting, working}, 2, 2}, {[]*connUnit{idle}, 1, 0}, {[]*connUnit{idle}, 1, 60}},
		"MQPUT1 of the only unit":                   {{[]*connUnit{elsewhere}, 1, 3600}},
		"MQPUT1 of one of two units":                {{[]*connUnit{elsewhere, newUnit("d", 0, true, "OTHER", false)}, 1, unknown}},
		"a unit that has just ended, or is hidden":  {{[]*connUnit{working}, 1, 2}, {nil, 1, 0}, {nil, 1, unknown}},
		"an unknown time zone":                      {{[]*connUnit{{inCall: working.inCall}}, 1, unknown}},
	} {
		var s sightings
		for i, l := range looks {
			age, isKnown := s.judge(l.units, map[string]int{"Q": l.uncom}, start.Add(time.Duration(i)*time.Minute))["Q"]
			if !isKnown {
				age = unknown
			}
			if age != l.age {
				t.Errorf("%s, look %d: %d, want %d", name, i, age, l.age)
			}
		}
	}
}
