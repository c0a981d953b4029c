package main

import (
	"maps"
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
		0: {others: waits{5, 2, 31 * time.Second}, stuck: 2, late: 1, lost: 1, repeats: 1},
		2: {held: waits{2, 1, 31 * time.Second}, others: waits{3, 1, 6 * time.Second}, stuck: 2, late: 1, lost: 1, repeats: 1},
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

func TestOutageScoreCountsEachRepeat(t *testing.T) {
	queues, err := parseEvents(`sender sent Q 0 11000
healthy done Q 0 12000
healthy done Q 0 13000
healthy done Q 0 14000
sender sent Q 1 11000
healthy done Q 1 15000
failing done Q 1 16000
`)
	if err != nil {
		t.Fatal(err)
	}
	if got := scoreOutage(queues["Q"], 0, time.UnixMilli(10_000)); got.repeats != 3 || got.strayRepeats != 2 {
		t.Errorf("got %d repeats, %d of them without the failing reader; want 3 and 2", got.repeats, got.strayRepeats)
	}
}

func TestOutageTraffic(t *testing.T) {
	regular, bursts := planTraffic(faults(), 1)
	if again, _ := planTraffic(faults(), 1); !slices.Equal(regular, again) {
		t.Error("two contenders get different traffic in one round")
	}
	sent, long, burstSizes := make(map[string]int), make(map[string]int), make(map[time.Duration]int)
	for _, m := range slices.Concat(regular, bursts) {
		sent[m.queue]++
		if m.isLong {
			long[m.queue]++
		}
	}
	for _, m := range bursts {
		burstSizes[m.at-healthyFor]++
	}
	for _, f := range faults() {
		if sent[f.queue()] != 400 {
			t.Errorf("%s gets %d messages, want 400", f, sent[f.queue()])
		}
	}
	if want := map[string]int{"WORK.LONG": 24}; !maps.Equal(long, want) {
		t.Errorf("got the long jobs %v, want %v", long, want)
	}
	if want := map[time.Duration]int{10 * time.Second: 80, 30 * time.Second: 80, 50 * time.Second: 80}; !maps.Equal(burstSizes, want) {
		t.Errorf("got the bursts %v, want %v", burstSizes, want)
	}
}

func TestFrozenHostHasItsOwnCluster(t *testing.T) {
	var got []string
	for _, group := range groupFaults(faults()) {
		got = append(got, strings.Join(namesOf(group), ","))
	}
	if want := []string{"host", "killed,frozen,blocked,slow,bursts,long,healthy", "frozen10,blocked10"}; !slices.Equal(got, want) {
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
		{"artemis-1s", "slow", outcome{repeats: 9}, ""},
		{"release", "frozen", heldFor(time.Minute), ""},
		{"max-job-300ms", "frozen", heldFor(2600 * time.Millisecond), "at most 2.5 s"},
		{"max-job-300ms", "long", outcome{repeats: 99, stuck: 1, others: waits{stuck: 1}}, ""},
		{"max-job-300ms", "bursts", outcome{repeats: 9, lost: 1}, "none lost"},
		{"no-watchdog", "killed", outcome{lost: 1}, "none lost"},
		{"protect", "frozen", outcome{others: waits{longest: 32 * time.Second}}, ""},
		{"to-idle", "frozen", outcome{others: waits{longest: 8 * time.Second}}, "at most 7.0 s"},
		{"protect", "killed", outcome{others: waits{stuck: 1}}, "none stuck"},
		{"protect", "killed", stuckInHand, ""},
		{"max-job", "killed", stuckInHand, "none stuck"},
		{"protect", "killed", heldFor(time.Minute), ""},
		{"max-job", "killed", heldFor(2500 * time.Millisecond), ""},
		{"max-job", "killed", heldFor(2600 * time.Millisecond), "at most 2.5 s"},
		{"max-job", "frozen", heldFor(2600 * time.Millisecond), "at most 2.5 s"},
		{"max-job", "blocked", heldFor(2600 * time.Millisecond), "at most 2.5 s"},
		{"max-job", "slow", outcome{others: waits{longest: 2600 * time.Millisecond}}, "at most 2.5 s"},
		{"max-job", "blocked10", heldFor(4 * time.Second), ""},
		{"max-job", "frozen10", heldFor(4100 * time.Millisecond), "at most 4.0 s"},
		{"max-job", "blocked", outcome{repeats: 2}, ""},
		{"max-job", "blocked", outcome{repeats: 3}, "at most 2 repeated"},
		{"max-job", "frozen", outcome{repeats: 1, strayRepeats: 1}, "only the failed reader's jobs repeated"},
		{"max-job", "slow", outcome{repeats: 6}, "at most 5 repeated"},
		{"max-job", "healthy", outcome{repeats: 1}, "at most 0 repeated"},
		{"max-job", "bursts", outcome{repeats: 1}, "at most 0 repeated"},
		{"max-job", "long", outcome{repeats: 3, strayRepeats: 2}, ""},
		{"max-job", "long", outcome{stuck: 1, others: waits{stuck: 1}}, "none stuck"},
		{"max-job", "host", outcome{stuck: 10, late: 10, others: waits{stuck: 10, longest: 10 * time.Second}}, ""},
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
		"120 stuck":         {isValid: true, stuck: 120, others: quick},
		"6.6 s":             {isValid: true, held: waits{longest: 6600 * time.Millisecond}, others: quick},
		"0.2 s, 3 repeated": {isValid: true, others: quick, repeats: 3},
		"0.2 s":             {isValid: true, others: quick},
	} {
		if got := (cellRounds{cell}).summary(); got != want {
			t.Errorf("%+v: %q, want %q", cell, got, want)
		}
	}
}

func waited(millis time.Duration, repeats int) outcome {
	return outcome{isValid: true, others: waits{longest: millis * time.Millisecond}, repeats: repeats}
}

func TestOutageSummaryHasMedianAndRange(t *testing.T) {
	stuck := outcome{isValid: true, stuck: 3}
	for want, rounds := range map[string]cellRounds{
		"0.7 s (0.6 s to 2.0 s), 1 repeated (0 to 4)": {waited(2000, 1), waited(600, 4), waited(700, 0)},
		"2.0 s (0.6 s to 3 stuck)":                    {stuck, waited(600, 0), waited(2000, 0)},
		"0.6 s, 1 repeated":                           {waited(600, 1), waited(610, 1), waited(620, 1)},
		"0.9 s (0.6 s to 0.9 s); 1 of 3 rounds void":  {waited(900, 0), {}, waited(600, 0)},
		"void": {{}},
	} {
		if got := rounds.summary(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestShareOfArtemisWait(t *testing.T) {
	ours := cellRounds{waited(2400, 0), waited(1000, 0), waited(600, 0)}
	for _, test := range []struct {
		theirs cellRounds
		want   string
		passes bool
	}{
		{cellRounds{waited(2000, 0)}, "0.50 times; met", true},
		{cellRounds{waited(9000, 0), waited(1600, 0), waited(1000, 0)}, "0.62 times; MISSED: at most 0.5", false},
		{cellRounds{{isValid: true, stuck: 1}}, "0.01 times; met", true},
		{cellRounds{{}}, "VOID", false},
		{nil, "not compared, because artemis-1s did not run", true},
	} {
		for _, row := range []string{"frozen", "blocked", "slow"} {
			if got, passes := shortJobTargets()[row].shareVerdict(ours, test.theirs); got != test.want || passes != test.passes {
				t.Errorf("%s: got %q, %t; want %q, %t", row, got, passes, test.want, test.passes)
			}
		}
	}
}
