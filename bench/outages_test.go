package main

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// The fault is at 10 s, so the outage ends at 85 s.
const hangEvents = `sender sent Q 0 8000
healthy done Q 0 8150
healthy done Q 0 8400
sender sent Q 1 9900
failing arrived Q 1 9900
failing done Q 1 10050
sender sent Q 2 10000
healthy redelivered Q 2 40000
healthy done Q 2 41000
failing done Q 2 85150
sender sent Q 3 11000
failing arrived Q 3 11000
failing done Q 3 85300
sender sent Q 4 12000
failing arrived Q 4 12000
healthy done Q 4 18000
sender sent Q 5 13000
healthy done Q 5 1`

func TestOutageScore(t *testing.T) {
	queues, err := parseEvents(hangEvents)
	if err != nil {
		t.Fatal(err)
	}
	messages, faultAt := queues["Q"], time.UnixMilli(10_000)
	for holds, want := range map[int]outcome{
		0: {others: waits{5, 2, 31 * time.Second}, stuck: 2, late: 1, lost: 1, twice: 1},
		2: {held: waits{2, 1, 31 * time.Second}, others: waits{3, 1, 6 * time.Second}, stuck: 2, late: 1, lost: 1, twice: 1},
	} {
		if got := scoreOutage(messages, holds, faultAt); got != want {
			t.Errorf("the reader holds %d: got %+v, want %+v", holds, got, want)
		}
	}
	for second, want := range map[int64]bool{10: false, 11: true, 14: false} {
		if got := wasShared(messages, time.Unix(second, 0)); got != want {
			t.Errorf("both readers worked just before second %d: got %t", second, got)
		}
	}
}

func TestFrozenHostHasItsOwnCluster(t *testing.T) {
	var got []string
	for _, group := range groupFaults(faults()) {
		got = append(got, strings.Join(namesOf(group), ","))
	}
	if want := []string{"host", "killed,frozen,blocked,slow,healthy"}; !slices.Equal(got, want) {
		t.Errorf("got the groups %q, want %q", got, want)
	}
}

func TestOutageTargets(t *testing.T) {
	stuckInHand := outcome{held: waits{count: 1, stuck: 1}, stuck: 1}
	heldFor := func(d time.Duration) outcome { return outcome{held: waits{count: 1, longest: d}} }
	for _, test := range []struct {
		contender, fault string
		cell             outcome
		want             string
	}{
		{"artemis-kill", "slow", outcome{twice: 9}, ""},
		{"no-watchdog", "killed", outcome{lost: 1}, "none lost"},
		{"protect", "frozen", outcome{others: waits{longest: 32 * time.Second}}, ""},
		{"to-idle", "frozen", outcome{others: waits{longest: 8 * time.Second}}, "at most 7.0 s"},
		{"protect", "killed", outcome{others: waits{stuck: 1}}, "only held messages stay"},
		{"protect", "killed", stuckInHand, ""},
		{"recipe", "killed", stuckInHand, "none stays"},
		{"protect", "killed", heldFor(time.Minute), ""},
		{"recipe", "killed", heldFor(9 * time.Second), ""},
		{"recipe", "killed", heldFor(9100 * time.Millisecond), "at most 9.0 s in hand"},
		{"recipe", "frozen", heldFor(14100 * time.Millisecond), "at most 14.0 s in hand"},
		{"recipe", "blocked", heldFor(14100 * time.Millisecond), "at most 14.0 s in hand"},
		{"recipe", "blocked", outcome{held: waits{longest: 14 * time.Second}, twice: 1}, ""},
		{"recipe", "blocked", outcome{others: waits{longest: 8 * time.Second}}, "at most 7.0 s"},
		{"recipe", "healthy", outcome{others: waits{longest: 61 * time.Second}}, "none late"},
		{"recipe", "healthy", outcome{twice: 1}, "no work twice"},
		{"recipe", "slow", outcome{twice: 1}, "no work twice"},
		{"recipe", "host", outcome{stuck: 10, late: 10, others: waits{stuck: 10, longest: 10 * time.Second}}, ""},
		{"no-watchdog", "host", outcome{stuck: 11}, "at most 10 stay"},
		{"protect", "host", outcome{others: waits{longest: 11 * time.Second}}, "at most 10.0 s"},
	} {
		c := outageContenders()[slices.Index(namesOf(outageContenders()), test.contender)]
		f := faults()[slices.Index(namesOf(faults()), test.fault)]
		if got := strings.Join(c.misses(f, test.cell), "; "); got != test.want {
			t.Errorf("%s, %s, %+v: missed %q, want %q", c, f, test.cell, got, test.want)
		}
	}
}

func TestOutageSummaryHasOneMeaning(t *testing.T) {
	quick := waits{longest: 200 * time.Millisecond}
	for want, cell := range map[string]outcome{
		"120 stuck": {isValid: true, stuck: 120, others: quick},
		"6.6 s":     {isValid: true, held: waits{longest: 6600 * time.Millisecond}, others: quick},
		"0.2 s":     {isValid: true, others: quick},
	} {
		if got := cell.summary(); got != want {
			t.Errorf("%+v: %q, want %q", cell, got, want)
		}
	}
}
