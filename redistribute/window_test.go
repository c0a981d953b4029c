package redistribute

import (
	"testing"
	"time"
)

const unknownAge = -1

// paceStep delivers messages to a target, and then looks at it.
type paceStep struct {
	sent       int
	after      float64 // seconds between the arrival and the look
	depth, age int
}

// paceBench is a Pace with a max_wait of one minute, and its clock.
type paceBench struct {
	*Pace
	now time.Time
}

func playPace(steps ...paceStep) *paceBench {
	b := &paceBench{Pace: NewPace(time.Minute), now: time.Unix(1_000_000, 0)}
	for _, s := range steps {
		if s.sent > 0 {
			b.Sent(s.sent)
			b.Arrived(b.now)
		}
		b.now = b.now.Add(time.Duration(s.after * float64(time.Second)))
		look := lookWithAge(s.depth, s.age)
		look.At = b.now
		b.Observe(look)
	}
	return b
}

func lookWithAge(depth, age int) Look {
	return Look{Depth: depth, Readers: 1, Oldest: time.Duration(max(age, 0)) * time.Second, AgeKnown: age >= 0, ReusedFor: QuickLook}
}

// The first look at an empty target, and a later one that shows it has taken 100 messages.
var empty, took100 = paceStep{}, paceStep{100, 1, 0, 0}

func TestPace_Window(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		steps []paceStep
		want  int
	}{
		"an empty target gets one":          {[]paceStep{empty}, 1},
		"it doubles while all is taken":     {[]paceStep{empty, {1, 0.1, 0, 0}, {2, 0.1, 0, 0}, {4, 0.1, 0, 0}}, 8},
		"the message is not taken":          {[]paceStep{empty, {1, 1, 1, 1}}, 0},
		"held messages fill the window":     {[]paceStep{empty, {100, 1, 30, 1}}, 41},
		"so do new ones":                    {[]paceStep{empty, took100, {0, 0.1, 60, 0}}, 39},
		"it fades within a twelfth":         {[]paceStep{empty, took100, {0, 5, 0, 0}}, 38},
		"a late look shows a low rate":      {[]paceStep{empty, {100, 50, 0, 0}}, 11},
		"a repeated look":                   {[]paceStep{empty, {1, 0.01, 0, 0}}, 0},
		"a backlog that has not moved":      {[]paceStep{{0, 0, 10, 3}, {0, 1, 10, 4}}, 0},
		"its own messages show its speed":   {[]paceStep{{0, 0, 100, 20}, {0, 1, 20, 20}}, 61},
		"new messages hide its work":        {[]paceStep{{0, 0, 40, 8}, {0, 2, 40, 8}}, 11},
		"within the rounding of ages":       {[]paceStep{{0, 0, 40, 8}, {0, 1, 40, 8}}, 0},
		"progress in steps of a second":     {[]paceStep{{0, 0, 40, 8}, {0, 1, 40, 8}, {0, 1, 40, 8}}, 11},
		"it works, but does not keep up":    {[]paceStep{{0, 0, 40, 15}, {0, 2, 40, 15}}, 0},
		"no age: the depth may be standing": {[]paceStep{{0, 0, 10, unknownAge}}, 1},
		"no age: it grew before the move":   {[]paceStep{{0, 0, 10, unknownAge}, {0, 1, 20, unknownAge}}, 1},
		"no age: the message is taken":      {[]paceStep{{0, 0, 10, unknownAge}, {1, 1, 10, unknownAge}}, 2},
		"no age: the message stays":         {[]paceStep{{0, 0, 10, unknownAge}, {1, 1, 11, unknownAge}, {0, 1, 11, unknownAge}}, 0},
	} {
		if got := playPace(tt.steps...).Allowance(); got != tt.want {
			t.Errorf("%s: the target may get %d messages, want %d", name, got, tt.want)
		}
	}
}

// A slow channel must not look like a fast reader.
func TestPace_LookBeforeTheArrival_ProvesNothing(t *testing.T) {
	t.Parallel()
	b := playPace(empty)
	at := func(seconds time.Duration) time.Time { return b.now.Add(seconds * time.Second) }
	b.Sent(1)
	b.Observe(Look{At: at(1), AgeKnown: true})
	if !b.InTransit() || b.Allowance() != 0 {
		t.Errorf("in transit: %+v", b.Pace)
	}
	b.Arrived(at(3))
	b.Observe(Look{At: at(2), AgeKnown: true})
	if b.InTransit() || b.Unseen() != 1 || b.Allowance() != 0 {
		t.Errorf("after a look from before the arrival: %+v", b.Pace)
	}
	b.Observe(Look{At: at(4), AgeKnown: true})
	if b.Unseen() != 0 || b.Allowance() != 2 {
		t.Errorf("after a later look: %+v", b.Pace)
	}
}

func TestPace_NextLook(t *testing.T) {
	t.Parallel()
	kept := paceStep{0, 1, 90, 9}
	for name, tt := range map[string]struct {
		steps []paceStep
		want  time.Duration
	}{
		"after the first look":       {[]paceStep{{0, 0, 90, 9}}, QuickLook},
		"it took half":               {[]paceStep{empty, {100, 1, 50, 1}}, QuickLook},
		"it has work left":           {[]paceStep{empty, {100, 1, 51, 1}}, 2 * QuickLook},
		"new messages hide its work": {[]paceStep{{0, 0, 9, 0}, {0, 1, 12, 0}}, QuickLook},
		"it takes nothing":           {[]paceStep{kept, kept, kept, kept, kept, kept}, LookInterval},
		"it takes messages again":    {[]paceStep{kept, kept, kept, kept, {0, 1, 0, 0}}, QuickLook},
	} {
		if b := playPace(tt.steps...); b.NextLook().Sub(b.now) != tt.want {
			t.Errorf("%s: the next look is due after %v, want %v", name, b.NextLook().Sub(b.now), tt.want)
		}
	}
	b := playPace(empty, paceStep{after: 1}, paceStep{after: 1})
	b.Sent(1)
	b.Arrived(b.now.Add(time.Second))
	if got := b.NextLook().Sub(b.now); got != time.Second+QuickLook {
		t.Errorf("an idle target is looked at %v after a message left that took a second to arrive", got)
	}
	b = playPace()
	b.Observe(Look{At: b.now})
	if got := b.NextLook().Sub(b.now); got != LookInterval {
		t.Errorf("a daemon of release 0.4.0 is asked again after %v", got)
	}
}

func TestPace_StuckAndFilling(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		steps          []paceStep
		stuck, filling bool
	}{
		"idle":                         {[]paceStep{empty, {0, 60, 0, 0}}, false, false},
		"a message after a long rest":  {[]paceStep{empty, {0, 60, 1, 0}}, false, false},
		"nine seconds without a get":   {[]paceStep{empty, {1, 9, 1, 9}}, false, false},
		"ten seconds without a get":    {[]paceStep{empty, {1, 10, 1, 10}}, true, false},
		"only moved messages add up":   {[]paceStep{empty, took100, {50, 2, 50, 2}}, false, false},
		"it has stalled":               {[]paceStep{empty, {0, 1, 5, 1}, {0, 10, 50, 11}}, true, true},
		"it works, but too slowly":     {[]paceStep{empty, {0, 1, 5, 1}, {0, 10, 50, 5}}, false, true},
		"new messages have not waited": {[]paceStep{empty, {0, 1, 5, 0}}, false, false},
		"one look shows no rise":       {[]paceStep{{0, 0, 50, 9}}, false, false},
		"it catches up":                {[]paceStep{{0, 0, 50, 9}, {0, 5, 30, 6}}, false, false},
	} {
		b := playPace(tt.steps...)
		if filling := b.IsFilling(lookWithAge(9, 59)); b.Stuck() != tt.stuck || filling != tt.filling {
			t.Errorf("%s: stuck %t, filling %t", name, b.Stuck(), filling)
		}
		if b.IsFilling(lookWithAge(9, 60)) {
			t.Errorf("%s: a rising depth holds back messages that are late", name)
		}
	}
}

func TestPace_ToLevel(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ source, target, sent, want int }{
		{100, 0, 0, 50}, {100, 20, 0, 40}, {100, 20, 30, 10}, {20, 100, 0, 0}, {3, 0, 0, 3}, {1, 3, 0, 0},
	} {
		b := playPace(paceStep{depth: tt.target})
		b.Sent(tt.sent)
		if got := b.ToLevel(Look{Depth: tt.source}); got != tt.want {
			t.Errorf("%+v: got %d", tt, got)
		}
	}
}

func TestPace_Helps(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		target, source int // ages of the oldest messages
		want           bool
	}{
		{15, 30, true}, {16, 30, false}, {0, 0, true}, {4, 1, true}, {5, 9, false}, {unknownAge, 0, true}, {99, unknownAge, true},
		{30, 60, true}, {31, 309, false}, {31, 310, true},
	} {
		if playPace(paceStep{depth: 5, age: tt.target}).Helps(lookWithAge(5, tt.source)) != tt.want {
			t.Errorf("%+v", tt)
		}
	}
}

func TestPace_MayMakeLate(t *testing.T) {
	t.Parallel()
	for ages, want := range map[[2]int]bool{{40, 10}: false, {41, 10}: true, {59, 0}: false, {54, 1}: true, {60, 10}: false} {
		if playPace(paceStep{depth: 5, age: ages[1]}).MayMakeLate(lookWithAge(5, ages[0])) != want {
			t.Errorf("ages here and there %v: want %v", ages, want)
		}
	}
}

func TestPace_MakesLate(t *testing.T) {
	t.Parallel()
	for ages, want := range map[[2]int]bool{{45, 10}: false, {46, 10}: true, {59, 0}: false, {59, 1}: true, {60, 10}: false} {
		if playPace(paceStep{depth: 5, age: ages[1]}).MakesLate(lookWithAge(5, ages[0])) != want {
			t.Errorf("ages here and there %v: want %v", ages, want)
		}
	}
}
