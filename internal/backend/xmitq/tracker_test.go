package xmitq

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

var start = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func second(n int) time.Time { return start.Add(time.Duration(n) * time.Second) }

// moment is the true state of a transmission queue with one channel. Times are seconds after start.
type moment struct {
	state string // RUNNING if blank
	depth int
	age   int // MSGAGE; 0 without MONQ
	// id names the oldest message for PAY, or is 0. put and newest are put times.
	id          byte
	put, newest int
	gap         Gap
	batch       string // LSTSEQNO of an open batch
	overdue     int    // the put time of a message for PAY that the engine shows in that batch, or 0
}

func (m moment) look(t *Tracker, now time.Time) *Look {
	q := Queue{Name: Shared, Depth: m.depth, Uncommitted: m.batch != "", Age: time.Duration(m.age) * time.Second, HasAge: m.age > 0}
	q.Read = t.Need(&q, now, time.Minute)
	b := Backlog{Sender: Sender{Channel: "TO.B", State: "RUNNING"}, Gap: m.gap}
	if m.state != "" {
		b.State = m.state
	}
	if m.id != 0 {
		b.Waiting = []Waiting{{Queue: "PAY", Messages: 1, Since: second(m.put), Newest: second(max(m.put, m.newest)), Oldest: MessageID{m.id}}}
	}
	if q.Read.Headers && (m.id != 0 || m.gap != NoGap) {
		q.Backlogs = []Backlog{b}
	}
	if q.Read.Batches {
		q.Batches = []Batch{{Sender: b.Sender, After: m.batch}}
		if m.overdue != 0 {
			q.Batches[0].Waiting, q.Batches[0].IsKnown = []Waiting{{Queue: "PAY", Messages: 1, Since: second(m.overdue)}}, true
		}
	}
	return &Look{At: now, Queues: []Queue{q}}
}

// Each case has a look every ten seconds. Its result has a word for each: H if the look has read headers, B for
// batches, the wait of PAY in seconds, and ? with the age of a gap.
func TestTracker(t *testing.T) {
	t.Parallel()
	empty := moment{}
	for name, c := range map[string]struct {
		at   func(s int) moment
		want string
	}{
		"empty":                        {func(int) moment { return empty }, "- - - - - - - -"},
		"busy with young messages":     {func(s int) moment { return moment{depth: 900, age: 2, id: byte(s + 1), put: s - 2} }, "- - - - - - - -"},
		"busy without MONQ":            {func(s int) moment { return moment{depth: 9, id: byte(s + 1), put: s} }, "H - - H - - H -"},
		"only the cluster's own":       {func(s int) moment { return moment{state: "RETRYING", depth: 3, age: 3600 + s} }, "H - - H - - H -"},
		"stopped before the first":     {func(int) moment { return moment{state: "STOPPED", depth: 1, id: 1, put: -100} }, "H100 H110 H120 H130 H140 H150 H160 H170"},
		"running, and sends nothing":   {func(int) moment { return moment{depth: 1, id: 1, put: -100} }, "H H110 H120 H130 H140 H150 H160 H170"},
		"running with a long backlog":  {func(s int) moment { return moment{depth: 99, id: byte(s + 1), put: s - 70, newest: s} }, "H H70 H70 H70 H70 H70 H70 H70"},
		"the daemon's clock is ahead":  {func(s int) moment { return moment{depth: 9, id: byte(s + 1), put: s - 600, newest: s - 600} }, "H H - H H - H H"},
		"the daemon's clock is behind": {func(int) moment { return moment{state: "STOPPED", depth: 1, id: 1, put: 600} }, "H0 10 20 H30 H40 H50 H60 H70"},
		"reallocation renews the put":  {func(s int) moment { return moment{state: "RETRYING", depth: 1, id: 1, put: s} }, "H0 10 20 H30 H40 H50 H60 H70"},
		"too many to read":             {func(int) moment { return moment{depth: 5000, gap: TooMany} }, "H?0 ?10 ?20 H?30 H?40 H?50 H?60 H?70"},
		"a refusal is not repeated":    {func(s int) moment { return moment{depth: 1, age: 100 + s, gap: NotAuthorized} }, "H?101 ?111 ?121 ?131 ?141 ?151 H?161 ?171"},
		"no headers, and it drains":    {func(s int) moment { return moment{depth: 99 - s, gap: CannotBrowse} }, "H?0 - - - - - - -"},
		"a batch stays in doubt":       {func(int) moment { return moment{state: "RETRYING", batch: "7"} }, "B?0 ?10 ?20 B?30 B?40 B?50 B?60 B?70"},
		"batches follow each other":    {func(s int) moment { return moment{batch: fmt.Sprint(s)} }, "B?0 ?10 ?20 B?0 ?10 ?20 B?0 ?10"},
		"late in a batch at the start": {func(int) moment { return moment{batch: "7", overdue: -100} }, "B100 B110 B120 B130 B140 B150 B160 B170"},
		"late in a batch and behind it": {func(int) moment {
			return moment{state: "RETRYING", depth: 1, id: 1, put: -50, batch: "7", overdue: -100}
		}, "HB100 HB110 HB120 HB130 HB140 HB150 HB160 HB170"},
		"an overdue batch is confirmed, and others follow": {func(s int) moment {
			return moment{batch: fmt.Sprint(s), overdue: map[int]int{0: -55}[s]}
		}, "B55 B?0 ?10 ?20 B?0 ?10 ?20 B?0"},
		"it starts, and sends an old message": {func(s int) moment {
			return map[int]moment{0: {state: "BINDING", depth: 1, id: 1, put: -3600}}[s]
		}, "H - - - - - - -"},
		"a put is committed after an hour": {func(s int) moment {
			return map[bool]moment{true: {depth: 9, age: 3600, id: 1, put: -3600}, false: {depth: 9, age: 3600}}[s >= 30]
		}, "H - - H H40 H50 H60 H70"},
		"each retry passes through BINDING": {func(s int) moment {
			return moment{state: []string{"RETRYING", "BINDING"}[s/10%2], depth: 1, id: 1, put: -100}
		}, "H100 H110 H120 H130 H140 H150 H160 H170"},
		"a look runs out of time; then the queue empties": {func(s int) moment {
			return map[int]moment{0: {state: "STOPPED", depth: 9, id: 1, put: -100}, 10: {state: "STOPPED", depth: 9, gap: OutOfTime}}[s]
		}, "H100 H110?10 - - - - - -"},
	} {
		var tracker Tracker
		var words []string
		for s := 0; s < 80; s += 10 {
			look := c.at(s).look(&tracker, second(s))
			words = append(words, describe(look, tracker.Add(look)))
		}
		if got := strings.Join(words, " "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func describe(look *Look, r *Report) (word string) {
	if look.Queues[0].Read.Headers {
		word += "H"
	}
	if look.Queues[0].Read.Batches {
		word += "B"
	}
	for _, b := range r.Backlogs {
		for _, w := range b.Waiting {
			word += fmt.Sprint(r.At.Sub(w.Since).Seconds())
		}
		if b.Gap != NoGap {
			word += fmt.Sprint("?", r.At.Sub(b.GapSince).Seconds())
		}
	}
	if word == "" {
		return "-"
	}
	return word
}

func TestTracker_CountsOnlyTheBatchAsInDoubt(t *testing.T) {
	t.Parallel()
	var tracker Tracker
	look := moment{state: "RETRYING", depth: 1, id: 1, put: -50, batch: "7", overdue: -100}.look(&tracker, second(0))
	if b := tracker.Add(look).Backlogs[0]; b.InDoubt != 1 || b.Waiting[0].Messages != 2 {
		t.Errorf("%+v", b)
	}
}
