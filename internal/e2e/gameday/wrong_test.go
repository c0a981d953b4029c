package gameday

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// These tests show that a bad watchdog misses the targets.

func outageOf(t *testing.T, id string) *outage {
	t.Helper()
	i := slices.IndexFunc(outages, func(o *outage) bool { return o.id == id })
	if i < 0 {
		t.Fatalf("there is no outage %s", id)
	}
	return outages[i]
}

// failEveryPut disables PUT for as long as requests arrive, so that none of them is late.
func failEveryPut(ctx context.Context, p *play, at *instance) {
	p.check(at.run(ctx, "ALTER QLOCAL(PAY.Q0) PUT(DISABLED)"))
	pause(ctx, quietTime/2)
	p.check(at.run(context.WithoutCancel(ctx), "ALTER QLOCAL(PAY.Q0) PUT(ENABLED)"))
}

// neverRestore works like AMQSCLM until the middle of the outage, so it never sees the reader return.
func neverRestore(ctx context.Context, p *play, at *instance) {
	calls := context.WithoutCancel(ctx)
	lastPoll := p.begin.Add(outageTime / 2)
	for pause(ctx, sampleInterval) && time.Now().Before(lastPoll) {
		p.check(at.session(calls, "wrong", func(conn local.Conn) error { return clmPoll(calls, p, at, conn) }))
	}
}

func TestTargets_CatchWrongContenders(t *testing.T) {
	slowtest.Mark(t)
	for _, wrong := range []struct {
		name, outage string
		model        func(context.Context, *play, *instance)
		want         []target
	}{
		{"fails every put", "21b", failEveryPut, []target{noDamage}},
		{"never restores", "21b", neverRestore, []target{restored}},
		{"moves everything at once", "17a", amqsclm(sampleInterval), []target{meanWait, longestWait}},
	} {
		t.Run(wrong.name, func(t *testing.T) {
			t.Parallel()
			c := &contender{name: wrong.name, targets: backlogTargets, priority: clmActive, model: wrong.model}
			g := newGame(outageOf(t, wrong.outage), 1, c)
			playAll(t, g)
			if got := g.rows[1].Misses; !slices.Equal(targetsOf(got), wrong.want) {
				t.Errorf("in outage %s it missed %v, want %v", wrong.outage, got, wrong.want)
			}
		})
	}
}

// The test data has the results of commit 43831b95, whose rule judged each instance in isolation.
func TestTargets_CatchTheRulesOf43831b95(t *testing.T) {
	text, err := os.ReadFile("testdata/43831b95.json")
	if err != nil {
		t.Fatal(err)
	}
	var rows []row
	if err := json.Unmarshal(text, &rows); err != nil {
		t.Fatal(err)
	}
	want := map[string][]target{
		"15a": {noHarm}, "15b": {restored}, "16": {meanWait, noDamage}, "17a": {meanWait, longestWait}, "18": {restored}, "25": {promise},
	}
	for plays := range slices.Chunk(rows, 3) { // no watchdog, situationd by priority, the shared queue
		id := plays[0].Outage
		got := outageOf(t, id).misses(byPriority, comparison{own: &plays[1].result, without: &plays[0].result, shared: &plays[2].result})
		if !slices.Equal(targetsOf(got), want[id]) {
			t.Errorf("in outage %s they missed %v, want %v", id, got, want[id])
		}
		delete(want, id)
	}
	if len(want) > 0 {
		t.Errorf("the file lacks the outages of %v", want)
	}
}

// targetsOf returns the targets of the misses that are not tolerated.
func targetsOf(misses []miss) (targets []target) {
	for _, m := range misses {
		if !m.Tolerated {
			targets = append(targets, m.Target)
		}
	}
	return targets
}

func TestTargets_Limits(t *testing.T) {
	prompt, slowly := result{LongestWait: 10}, result{Late: 9, LongestWait: 100, MeanWait: 50}
	late := func(f faults) result { return result{Late: 1, LongestWait: 61, faults: f} }
	named, mixed := outage{}, outage{mixed: true}
	for name, c := range map[string]struct {
		outage               outage
		targets              targetSet
		own, without, shared result
		want                 []target
	}{
		"at the limits":                       {named, backlogTargets, result{Late: 99, LongestWait: 130, MeanWait: 60}, slowly, slowly, nil},
		"above the limits":                    {named, backlogTargets, result{LongestWait: 130.1, MeanWait: 60.1}, slowly, slowly, []target{meanWait, longestWait}},
		"a tenth more":                        {named, backlogTargets, result{LongestWait: 1100}, result{LongestWait: 1000}, slowly, nil},
		"max_wait itself":                     {named, backlogTargets, result{LongestWait: 60}, prompt, prompt, nil},
		"one late":                            {named, priorityTargets, late(faults{}), prompt, prompt, []target{noHarm, longestWait, promise}},
		"the shared queue waits":              {named, backlogTargets, late(faults{}), slowly, result{LongestWait: 10.1}, nil},
		"a hang, by priority":                 {named, priorityTargets, late(faults{Lingering: true}), slowly, prompt, nil},
		"a hang, with backlog":                {named, backlogTargets, late(faults{Lingering: true}), slowly, prompt, []target{promise}},
		"daemon disturbed in a named row":     {named, backlogTargets, late(faults{DaemonDisturbed: true, FailedReaders: 2}), slowly, prompt, []target{promise}},
		"daemon disturbed, two readers die":   {mixed, backlogTargets, late(faults{DaemonDisturbed: true, FailedReaders: 2}), slowly, prompt, nil},
		"daemon disturbed, one reader dies":   {mixed, backlogTargets, late(faults{DaemonDisturbed: true, FailedReaders: 1}), slowly, prompt, []target{promise}},
		"daemon disturbed, with dead letters": {mixed, backlogTargets, result{DeadLetters: 1, faults: faults{DaemonDisturbed: true, FailedReaders: 2}}, slowly, prompt, []target{noDamage}},
		"by put":                              {outage{noneLate: true}, putTargets, late(faults{}), prompt, prompt, []target{noneLate}},
		"by put without a witness":            {outage{noneLate: true, noWitness: true}, putTargets, late(faults{}), prompt, prompt, nil},
		"needless changes":                    {outage{nothingMoves: true}, putTargets, result{Moved: 1, Premature: 1}, prompt, prompt, []target{leftAlone, leftAlone}},
		"a lost request":                      {named, putTargets, result{LostOrTwice: 1}, prompt, prompt, []target{nothingLost}},
	} {
		if got := c.outage.misses(&contender{targets: c.targets}, comparison{own: &c.own, without: &c.without, shared: &c.shared}); !slices.Equal(targetsOf(got), c.want) {
			t.Errorf("%s: missed %v, want %v", name, got, c.want)
		}
	}
}

func TestTargets_OfQuickRules(t *testing.T) {
	prompt := result{LongestWait: 1}
	inHand := result{Late: 1, LongestWait: 61, NotBackedOut: &waitFigures{LongestWait: 3}, alertCounts: alertCounts{Pages: 1}}
	delayed := outage{within: quickWait, site: site{publishDelay: time.Second}}
	for name, c := range map[string]struct {
		outage       outage
		who          *contender
		own, without result
		want         []target
	}{
		"a request in hand":          {outage{simpleDeath: true, within: quickWait}, asProtect, inHand, prompt, nil},
		"a request in hand, once":    {outage{simpleDeath: true, within: quickWait}, backedOutOnce, inHand, prompt, []target{noHarm, longestWait, promise, noPage}},
		"slower than the model":      {outage{simpleDeath: true}, asProtect, result{LongestWait: 9.1}, prompt, []target{quick}},
		"slower without early":       {outage{simpleDeath: true, within: quickWait}, withBacklog, result{LongestWait: 29}, prompt, nil},
		"within the delay":           {delayed, asProtect, result{LongestWait: 4}, prompt, nil},
		"beyond the delay":           {delayed, asProtect, result{LongestWait: 4.1}, prompt, []target{quick}},
		"a short max_wait":           {outage{site: site{maxWait: 6 * time.Second}}, asProtect, result{LongestWait: 6.1}, prompt, []target{longestWait}},
		"an early move at a restart": {outage{nothingMoves: true}, asProtect, result{Moved: 1}, prompt, nil},
		"too many ALTERs":            {outage{maxAlters: 2}, asProtect, result{Alters: 3}, prompt, []target{leftAlone}},
		"one hop":                    {outage{}, backedOutOnce, result{Late: 9, PoisonHops: 1, DeadReaders: 2}, result{DeadReaders: 1}, nil},
		"two hops":                   {outage{}, backedOutOnce, result{PoisonHops: 2, DeadReaders: 3}, result{DeadReaders: 1}, []target{noDamage, oneHop}},
		"a hop without the key":      {outage{}, asProtect, result{PoisonHops: 1, DeadReaders: 2}, result{DeadReaders: 1}, []target{noDamage}},
		"an aim":                     {outage{aim: maxWait}, asProtect, result{Late: 9, LongestWait: 99}, prompt, nil},
		"an aim, and a false page":   {outage{aim: maxWait}, asProtect, result{alertCounts: alertCounts{FalsePages: 1}}, prompt, []target{noFalsePage}},
		"late with a warning":        {outage{warns: true}, asProtect, result{Late: 9, alertCounts: alertCounts{Warnings: 1}}, prompt, nil},
		"late without a warning":     {outage{warns: true}, asProtect, result{Late: 9}, prompt, []target{warned}},
	} {
		got := c.outage.misses(c.who, comparison{own: &c.own, without: &c.without, shared: &prompt, model: &result{LongestWait: 9}})
		if !slices.Equal(targetsOf(got), c.want) {
			t.Errorf("%s: missed %v, want %v", name, got, c.want)
		}
	}
}

func TestLedger_ExcusesOnlyUnreachableRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		time.Sleep(2 * maxWait)
		now := time.Now()
		l := ledger{maxWait: maxWait, requests: []request{
			{put: begin, to: "QM2", reads: 1, read: now, backedOut: true},
			{put: begin, to: "QM2", dead: true},
			{put: begin, to: "QM2", expiry: maxWait / 6},
			{put: begin, to: "QM2", reads: 1, read: now, backedOut: true, held: true},
			{put: begin, to: "QM2", gone: true},
		}}
		got := l.summarize(begin, begin, now, 0)
		if got.Late != 3 || got.Excused != 2 || got.LongestWait != 120 {
			t.Errorf("%d late, %d excused, the longest wait is %v s; want 3, 2 and 120 s", got.Late, got.Excused, got.LongestWait)
		}
		if rest := got.withoutBackedOut(); rest.Late != 2 || rest.LongestWait != 10 {
			t.Errorf("without the backed-out request: %d late, the longest wait is %v s; want 2 and 10 s", rest.Late, rest.LongestWait)
		}
	})
}

func TestLedger_JudgesAPageForALongJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, now := ledger{maxWait: maxWait}, time.Now()
		put := now.Add(-3 * maxWait)
		for name, c := range map[string]struct {
			request  request
			deserves bool
		}{
			"a healthy reader works on it": {request{put: put, taken: put}, false},
			"a reader hangs with it":       {request{put: put, held: true}, true},
			"it was taken late":            {request{put: put, taken: now}, true},
			"it was late long ago":         {request{put: put, committed: now.Add(-maxWait)}, false},
		} {
			c.request.to = "QM2"
			if got := l.deservesPage(c.request); got != c.deserves {
				t.Errorf("%s: deserves a page: %v, want %v", name, got, c.deserves)
			}
		}
	})
}

func TestLedger_JudgesAPageForAPreloadedMessage(t *testing.T) {
	for name, c := range map[string]struct {
		correlID      mqi.MsgId
		wait          time.Duration
		read, isFalse bool
	}{
		"it is late":            {requestID, maxWait + time.Second, false, false},
		"it was read late":      {requestID, maxWait + time.Second, true, false},
		"it is not late yet":    {requestID, maxWait, false, true},
		"it was read in time":   {requestID, maxWait, true, true},
		"no reader asks for it": {unselected, 2 * maxWait, false, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			l, msg := ledger{logger: hclog.NewNullLogger(), maxWait: maxWait}, newMessage(c.correlID, "old")
			l.preload(msg, "QM2")
			time.Sleep(c.wait)
			if c.read {
				l.read(msg, time.Now(), "QM2")
				time.Sleep(sampleInterval)
			}
			l.alerted(notify.AlertLate, "QM2")
			if (l.alerts.FalsePages > 0) != c.isFalse {
				t.Errorf("%s: the alerts are %+v, want a false page: %v", name, l.alerts, c.isFalse)
			}
		})
	}
}
