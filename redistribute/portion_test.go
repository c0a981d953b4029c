package redistribute

import (
	"testing"
	"time"
)

// paceBench drives a Pace with a manual clock. Its target has one reader.
type paceBench struct {
	*Pace
	now time.Time
}

func newPaceBench(maxWait time.Duration, size, depth int) *paceBench {
	b := &paceBench{Pace: NewPace(maxWait), now: time.Unix(1_000_000, 0)}
	b.size = size
	b.observe(0, depth, -1)
	return b
}

func (b *paceBench) deliver(n int) {
	b.Sent(b.now, n)
	b.Arrived(b.now)
}

// observe advances the clock by after seconds and passes a Look to the Pace. A negative age means unknown.
func (b *paceBench) observe(after float64, depth, age int) {
	b.now = b.now.Add(time.Duration(after * float64(time.Second)))
	b.Arrived(b.now) // a real run does this whenever it reads its state
	b.Observe(Look{At: b.now, Depth: depth, Readers: 1, Oldest: time.Duration(max(age, 0)) * time.Second, AgeKnown: age >= 0})
}

func TestPace_NextPortion(t *testing.T) {
	t.Parallel()
	type look struct {
		after      float64
		depth, age int
	}
	waits := func(n int, last look) (looks []look) {
		for i := range n {
			looks = append(looks, look{1, 50, i + 1})
		}
		return append(looks, last)
	}
	const short, long = 6 * time.Second, time.Minute
	taken := look{1, 10, -1}
	for name, tt := range map[string]struct {
		maxWait    time.Duration
		size, sent int // the target's depth before the portion is 10
		looks      []look
		want       int
	}{
		"one message shows no rate":                {long, 1, 1, []look{taken}, 2},
		"taken by the first look":                  {short, 8, 8, []look{taken}, 16},
		"the rate allows more":                     {long, 8, 8, []look{taken}, 35},
		"an early look does not raise the rate":    {long, 8, 8, []look{{0.5, 10, -1}}, 35},
		"a repeated look":                          {long, 8, 8, []look{{0.4, 10, -1}}, 0},
		"taken within a twelfth of max_wait":       {long, 8, 8, waits(4, taken), 16},
		"taken within a sixth of max_wait":         {long, 8, 8, waits(9, taken), 8},
		"slower than a sixth of max_wait":          {long, 8, 8, waits(10, taken), 4},
		"taken by the second look":                 {short, 8, 8, waits(1, taken), 8},
		"one late look finds the portion waiting":  {short, 8, 8, []look{{4, 50, -1}, taken}, 8},
		"taken by the third look":                  {short, 8, 8, waits(2, taken), 4},
		"never less than one":                      {short, 1, 1, waits(2, taken), 1},
		"a late first look shows nothing":          {short, 8, 8, []look{{3, 10, -1}}, 8},
		"a partial portion does not grow the size": {short, 8, 1, []look{taken}, 8},
		"the rest of a portion":                    {short, 8, 3, []look{{1, 13, -1}}, 5},
		"three quarters taken":                     {long, 8, 8, []look{{1, 12, -1}}, 25},
		"less than three quarters taken":           {long, 8, 8, []look{{1, 13, -1}}, 0},
		"only younger messages":                    {short, 8, 8, []look{{1, 50, 0}}, 16},
		"perhaps as old as the portion":            {short, 8, 8, []look{{1.9, 50, 1}}, 0},
	} {
		b := newPaceBench(tt.maxWait, tt.size, 10)
		b.deliver(tt.sent)
		for _, l := range tt.looks {
			b.observe(l.after, l.depth, l.age)
		}
		if got := b.Allowance(); got != tt.want {
			t.Errorf("%s: the next portion has %d messages, want %d", name, got, tt.want)
		}
	}
}

func TestPace_LookBeforeTheArrival_ProvesNothing(t *testing.T) {
	t.Parallel()
	b := newPaceBench(time.Minute, 4, 0)
	b.Sent(b.now, 4)
	if b.Observe(Look{At: b.now.Add(time.Second)}); b.Allowance() != 0 || b.Unseen() != 4 || !b.InTransit() {
		t.Errorf("in transit: %+v", b.Pace)
	}
	b.Arrived(b.now.Add(3 * time.Second))
	if b.Observe(Look{At: b.now.Add(2 * time.Second)}); b.Allowance() != 0 || b.Unseen() != 4 || b.InTransit() {
		t.Errorf("after a look that is older than the arrival: %+v", b.Pace)
	}
}

// Messages left over from one portion must not raise the base depth, or the target would gradually fill up.
func TestPace_LeftoversDoNotAccumulate(t *testing.T) {
	t.Parallel()
	b := newPaceBench(6*time.Second, 8, 0)
	b.deliver(8)
	b.observe(1, 2, -1)
	b.deliver(16)
	if b.observe(1, 6, -1); b.Allowance() != 0 {
		t.Errorf("a depth of 6 counts as taken: %+v", b.Pace)
	}
}

// Time spent behind the target's own backlog does not count against a portion, up to a sixth of max_wait.
func TestPace_BehindABacklog(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ depth, age, took, want int }{{10, 8, 13, 16}, {10, 8, 14, 8}, {10, 20, 21, 4}, {0, 8, 13, 4}} {
		b := newPaceBench(time.Minute, 8, 0)
		b.observe(1, tt.depth, tt.age)
		b.deliver(8)
		for range tt.took - 1 {
			b.observe(1, 50, -1)
		}
		if b.observe(1, tt.depth, -1); b.Allowance() != tt.want {
			t.Errorf("%+v: the next portion has %d messages", tt, b.Allowance())
		}
	}
}

func TestPace_PortionInSeveralParts(t *testing.T) {
	t.Parallel()
	b := newPaceBench(time.Minute, 20, 0)
	b.deliver(10)
	b.now = b.now.Add(time.Second)
	b.deliver(10)
	if b.observe(1, 0, -1); b.Allowance() != 47 {
		t.Errorf("the rate counts from the first part: %+v", b.Pace)
	}
	b = newPaceBench(6*time.Second, 20, 0)
	b.deliver(10)
	b.observe(1, 10, -1)
	b.deliver(10)
	if b.observe(1, 0, -1); b.Allowance() != 40 {
		t.Errorf("the looks count from the last part: %+v", b.Pace)
	}
}

// Other senders have filled the target, but the age of its oldest message shows that the portion was read.
func TestPace_TakenByAge_SetsANewBase(t *testing.T) {
	t.Parallel()
	b := newPaceBench(6*time.Second, 8, 0)
	if NewPace(time.Minute).InTransit() {
		t.Error("nothing was sent, and something is in transit")
	}
	b.deliver(8)
	b.observe(1, 50, 0)
	b.deliver(16)
	if b.observe(1, 50, -1); b.Allowance() != 32 {
		t.Errorf("%+v", b.Pace)
	}
}

func TestPace_Helps(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		target, source int // ages of the oldest messages; negative if unknown
		want           bool
	}{{15, 30, true}, {16, 30, false}, {0, 0, true}, {-1, 0, true}, {99, -1, true}, {30, 60, true}, {31, 309, false}, {31, 310, true}} {
		b := newPaceBench(time.Minute, 1, 0)
		b.observe(1, 5, tt.target)
		if got := b.Helps(Look{Oldest: time.Duration(tt.source) * time.Second, AgeKnown: tt.source >= 0}); got != tt.want {
			t.Errorf("%+v", tt)
		}
	}
}

func TestPace_MakesLate(t *testing.T) {
	t.Parallel()
	for ages, want := range map[[2]int]bool{{45, 10}: false, {46, 10}: true, {59, 0}: false, {59, 1}: true, {60, 10}: false} {
		b := newPaceBench(time.Minute, 1, 0)
		if b.observe(1, 5, ages[1]); b.MakesLate(Look{Oldest: time.Duration(ages[0]) * time.Second, AgeKnown: true}) != want {
			t.Errorf("ages here and there %v: want %v", ages, want)
		}
	}
}

func TestPlan_PausedByItsTargets(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	free := State{Depth: 9, Readers: 1, Ready: 1, ReadyKnown: true, BindShown: true}
	paused := func(reason string) State {
		s := free
		s.PausedUntil, s.PauseReason = now.Add(time.Second), reason
		return s
	}
	rules := Rules{Backlog: true, MaxPause: 20 * time.Second}
	p, end := Begin(now, rules, paused(""))
	if prevented := Prevented(rules, free, Routes{Share: map[string]float64{"QM3": 1}}); end != nil || prevented != nil {
		t.Fatalf("beside a reader: %+v, %+v", end, prevented)
	}
	if _, _, ok := p.Next(now.Add(time.Hour)); ok || p.Wait(now) != time.Second || p.Wait(now.Add(time.Hour)) != minPause {
		t.Errorf("a paused run issues a unit (%v), or waits %v", ok, p.Wait(now))
	}
	p.SawAt(now.Add(19*time.Second), free, nil)
	p.SawAt(now.Add(20*time.Second), paused(""), nil)
	if p.SawAt(now.Add(39*time.Second), paused(""), nil); p.Over(now) {
		t.Error("two pauses add up")
	}
	p.SawAt(now.Add(40*time.Second), paused("QM3 is slow"), nil)
	if end := p.Finish(free, nil); !p.Over(now) || end.Outcome != Waiting || end.Reason != "QM3 is slow" {
		t.Errorf("after a long pause: %+v", end)
	}
}

func TestPlan_PausedWhileAReaderEmptiesTheQueue_Ends(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	s := State{Depth: 9, Readers: 1, Ready: 1, ReadyKnown: true, BindShown: true, PausedUntil: now}
	p, _ := Begin(now, Rules{Backlog: true}, s)
	s.Depth, s.PausedUntil = 0, time.Time{}
	if p.SawAt(now, s, nil); !p.Over(now) || p.Finish(s, nil).Outcome != Empty || p.Refused() != 0 {
		t.Errorf("%+v", p)
	}
}

func TestPace_TargetThatKeepsUp_GetsAPortionEachTwelfth(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		ageBefore int
		after     float64
		age, want int
	}{
		"it keeps up":               {8, 5, 10, 4},
		"too early":                 {8, 4, 10, 0},
		"it is busy":                {8, 5, 15, 0},
		"the portion alone is slow": {0, 5, 5, 0},
		"its age is unknown":        {8, 5, -1, 0},
	} {
		b := newPaceBench(time.Minute, 4, 0)
		b.observe(1, 10, tt.ageBefore)
		b.deliver(4)
		if b.observe(tt.after, 14, tt.age); b.Allowance() != tt.want {
			t.Errorf("%s: the next portion has %d messages, want %d", name, b.Allowance(), tt.want)
		}
	}
}

// The same message is still the oldest, so the target may hang.
func TestPace_FirstPortions_MustBeTaken(t *testing.T) {
	t.Parallel()
	b := newPaceBench(time.Minute, 2, 0)
	b.observe(1, 10, 8)
	b.deliver(2)
	if b.observe(5, 12, 13); b.Allowance() != 0 {
		t.Errorf("the next portion has %d messages", b.Allowance())
	}
}

// A busy target's own messages keep a small portion waiting. Their progress shows that its reader works.
func TestPace_SmallPortion_FollowsTheTargetsProgress(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ size, ageBefore, age, want int }{
		"its oldest message is gone":        {2, 8, 7, 2},
		"within the rounding of ages":       {2, 8, 8, 0},
		"its oldest message is still there": {2, 8, 9, 0},
		"it is busy":                        {2, 16, 15, 0},
		"its age was unknown":               {2, -1, 1, 0},
		"a larger portion":                  {3, 8, 7, 0},
	} {
		b := newPaceBench(time.Minute, tt.size, 0)
		b.observe(1, 10, tt.ageBefore)
		b.deliver(tt.size)
		if b.observe(1, 12, tt.age); b.Allowance() != tt.want {
			t.Errorf("%s: the next portion has %d messages, want %d", name, b.Allowance(), tt.want)
		}
	}
}

// The target has also taken the 40 messages that were ahead of the portion, so they count for its rate.
func TestPace_RateIncludesTheTargetsOwnMessages(t *testing.T) {
	t.Parallel()
	for after, want := range map[float64]int{2: 100, 8: 25} {
		b := newPaceBench(time.Minute, 1, 40)
		b.deliver(1)
		if b.observe(after, 50, 0); b.Allowance() != want {
			t.Errorf("taken in %v s: the next portion has %d messages, want %d", after, b.Allowance(), want)
		}
	}
}

func TestPace_Stuck(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		ages []int // at looks that are a second apart
		want bool
	}{
		"a young message":                   {[]int{4}, false},
		"an old message at the first look":  {[]int{5}, true},
		"the age is unknown":                {[]int{-1}, false},
		"the old message stays":             {[]int{8, 9, 10}, true},
		"the old message is gone":           {[]int{8, 7}, false},
		"progress in steps of a second":     {[]int{8, 8, 8}, false},
		"four seconds without progress":     {[]int{8, 7, 8, 9, 10, 11}, false},
		"five seconds without progress":     {[]int{8, 7, 8, 9, 10, 11, 12}, true},
		"progress after the age was hidden": {[]int{-1, 8, 7}, false},
	} {
		b := newPaceBench(time.Minute, 1, 0)
		for _, age := range tt.ages {
			b.observe(1, 3, age)
		}
		if b.Stuck() != tt.want {
			t.Errorf("%s: Stuck is %t", name, b.Stuck())
		}
	}
}
