package formula

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// A window with more samples than maxBuckets merges them, and is accurate to a sixtieth of its length.
func TestHistoryCall_LongWindow_IsBounded(t *testing.T) {
	t.Parallel()
	r := &HistoryCall{Name: "MAX", attr: sample.QueueTable.Lookup("CURDEPTH"), window: time.Hour}
	var s Series
	at := time.Unix(1000, 0)
	for i := range 10_000 {
		s.update(r, i%7200, at, Step{Interval: time.Second, IsScheduled: true}) // grows for two hours
		if i == 7000 && (s.result != 7000 || s.unknown) {
			t.Errorf("MAX while the depth grows is %v, want 7000", s.result)
		}
		at = at.Add(time.Second)
	}
	if s.result < 7199 || len(s.buckets) > maxBuckets+2 {
		t.Errorf("MAX is %v in %d buckets, want the peak of 7199 from 47 minutes ago", s.result, len(s.buckets))
	}
	for range 3700 {
		s.update(r, 5, at, Step{Interval: time.Second, IsScheduled: true})
		at = at.Add(time.Second)
	}
	if s.result != 5 {
		t.Errorf("after an hour and a minute: %v", s.result)
	}
}

func TestHistoryCall_Errors(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{
		"CHANGE() > 0":                       "CHANGE needs one attribute",
		"CHANGE(CURDEPTH * 2) > 0":           "CHANGE takes one attribute, not a calculation",
		"CHANGE(PUT) > 0":                    "CHANGE needs a number; PUT is a text",
		"CHANGE(CURDEPT) > 0":                "CURDEPT is not an attribute of a queue; did you mean CURDEPTH?",
		`CHANGE(CURDEPTH, "5m", 1) > 0`:      "CHANGE needs one attribute",
		"AVG(CURDEPTH) > 0":                  "AVG needs an attribute, and a period in quotes",
		`AVG(CURDEPTH, "soon") > 0`:          "soon is not a duration",
		`MAX(CURDEPTH, "0s") > 0`:            "at most 31 days",
		`MAX(CURDEPTH, "5m")`:                "a formula must be true or false; this one is a number",
		`change(CURDEPTH) > 0`:               "the function is spelled CHANGE",
		`SUM(CURDEPTH, "5m") > 0`:            "SUM is not a function here",
		"MAX(CURDEPTH, MAXDEPTH) > MAXDEPTH": "the period of MAX must be in quotes",
	} {
		if _, err := New(source, sample.Lever{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", source, err, want)
		}
	}
}
