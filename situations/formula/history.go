package formula

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// historyFunctions lists the history functions, and whether each needs a time window.
var historyFunctions = map[string]bool{"CHANGE": false, "PCTCHANGE": false, "AVG": true, "MIN": true, "MAX": true}

// rateNames maps each rate to the counter that it derives from.
var rateNames = map[string]string{"GETRATE": "GETS", "PUTRATE": "PUTS"}

// maxWindow bounds how far back a formula looks.
const maxWindow = 31 * 24 * time.Hour

// historyDisplayValue returns the result of a history function for status output, or nil.
func (e *Evaluation) historyDisplayValue(i int) any {
	switch {
	case i >= len(e.History) || e.History[i].unknown:
		return nil
	case e.History[i].result == float64(int(e.History[i].result)):
		return int(e.History[i].result)
	}
	return e.History[i].result
}

// shortNumber formats an integer in full, and any other number with four digits.
func shortNumber(v any) string {
	if f, ok := v.(float64); ok {
		return strconv.FormatFloat(f, 'g', 4, 64)
	}
	return fmt.Sprint(v)
}

// hostDisplayValue returns a host or probe value for status output, or nil.
func (e *Evaluation) hostDisplayValue(f *Formula, i int) any {
	switch {
	case i >= len(e.HostValues) || !e.HostValues[i].known:
		return nil
	case f.info.HostRefs[i].Kind == "PROBE":
		return map[bool]string{true: "OK", false: "FAILED"}[e.HostValues[i].value != 0]
	case f.info.HostRefs[i].Kind == "PROCESSES":
		return int(e.HostValues[i].value)
	}
	return e.HostValues[i].value
}

// displayValueAt checks whether toks begin with a history function, a rate or a host value. If so, it
// returns the value as text and the number of tokens used.
func (e *Evaluation) displayValueAt(f *Formula, toks []Token) (value string, used int, ok bool) {
	show := func(v any, n int) (string, int, bool) {
		if v == nil {
			return "?", n, true
		}
		return shortNumber(v), n, true
	}
	for i := range f.info.HistoryCalls {
		if n := countMatchingTokens(toks, f.info.HistoryCalls[i].text); n > 0 {
			return show(e.historyDisplayValue(i), n)
		}
	}
	for i := range f.info.HostRefs {
		if n := countMatchingTokens(toks, f.info.HostRefs[i].text); n > 0 && f.info.HostRefs[i].Kind != "PROBE" {
			return show(e.hostDisplayValue(f, i), n)
		}
	}
	return "", 0, false
}

// countMatchingTokens returns the number of leading tokens that spell text, or 0 if they do not.
func countMatchingTokens(toks []Token, text string) int {
	for n, t := range toks {
		rest, ok := strings.CutPrefix(text, t.Text)
		if !ok {
			return 0
		}
		text = rest
		if text == "" {
			return n + 1
		}
	}
	return 0
}

// MaxGapIntervals is the longest gap between good samples, in intervals, across which they still count as
// consecutive. After a longer gap, a series and a confirmation start again.
const MaxGapIntervals = 3

// maxBuckets limits the memory of one window. A window with more samples is stored in buckets of equal length,
// each of which keeps only its first value, sum, minimum and maximum.
const maxBuckets = 60

// HistoryCall is a history function in a formula: it uses earlier samples of its item.
type HistoryCall struct {
	Name   string // CHANGE, PCTCHANGE, AVG, MIN, MAX
	attr   *sample.Attribute
	window time.Duration // 0 for a comparison with the sample before
	text   string        // as written
	// onlySign is set for a plain CHANGE that is compared with 0. The time between its two values does not matter then.
	onlySign bool
}

// LastValueName returns the attribute whose last known value the call can use however old it is, or "".
func (r *HistoryCall) LastValueName() string {
	if r.onlySign {
		return r.attr.Name
	}
	return ""
}

// markSigns sets onlySign for the operands of a comparison. It looks through a default, as in (CHANGE(A) ?? 0) > 0.
func (info *Info) markSigns(comparison *term) {
	for i, t := range comparison.args {
		if t.form == formFallback {
			t = t.args[0]
		}
		other := comparison.args[1-i]
		isZero := other.form == formLiteral && (other.literal == 0 || other.literal == 0.0)
		if isZero && t.form == formHistory && t.history.Name == "CHANGE" && t.history.window == 0 {
			info.HistoryCalls[t.input].onlySign = true
		}
	}
}

func (r *HistoryCall) isChange() bool { return r.Name == "CHANGE" || r.Name == "PCTCHANGE" }

func (r *HistoryCall) isAggregate() bool { return historyFunctions[r.Name] }

// Window returns the period over which the function looks back, or 0.
func (r *HistoryCall) Window() time.Duration { return r.window }

// Series stores an item's history for one HistoryCall. Its memory is allocated once, so that a tick allocates
// nothing.
type Series struct {
	value   int       // at the last scheduled sample
	at      time.Time // time of that sample; zero for none
	since   time.Time // start of the current unbroken run of samples
	buckets []bucket  // oldest first; for a function with a window
	result  float64   // at the newest sample
	unknown bool
	filling bool // the result is unknown only because the samples do not span the window yet
	// isFromZero is set if the result is a percentage of 0.
	isFromZero bool
}

// IsFilling reports whether the series will have a result once its window has passed.
func (s *Series) IsFilling() bool { return s.filling }

// IsUnknown reports whether the series has no result.
func (s *Series) IsUnknown() bool { return s.unknown }

// EndsAt reports whether the last stored sample has a given time.
func (s *Series) EndsAt(at time.Time) bool { return s.at.Equal(at) }

// Last returns the value of the last scheduled sample, and whether there is one.
func (s *Series) Last() (value int, isKnown bool) { return s.value, !s.at.IsZero() }

// SeriesAfter returns a series whose last sample had a value, long ago.
func SeriesAfter(value int) Series { return Series{value: value, at: time.Unix(0, 0)} }

// bucket summarizes one or more consecutive samples.
type bucket struct {
	at       time.Time // time of the first sample
	sum      float64
	n        int
	first    int
	min, max int
}

func (p *bucket) add(v int) {
	if p.n == 0 {
		p.first, p.min, p.max = v, v, v
	}
	p.sum += float64(v)
	p.n++
	p.min, p.max = min(p.min, v), max(p.max, v)
}

// update computes the result for a sample's value, and stores the value if the sample was scheduled.
// Extra samples, such as those on a change, are compared with the last scheduled one.
func (s *Series) update(r *HistoryCall, v int, at time.Time, step Step) {
	interval, spansGaps := step.Interval, step.SpansGaps && r.onlySign
	hasGap := !spansGaps && (at.Sub(s.at) > MaxGapIntervals*interval || at.Before(s.at))
	wasReset := v < s.value && r.attr.IsCounter() && !r.isAggregate()
	if hasGap || wasReset {
		*s = Series{buckets: s.buckets[:0]}
	}
	switch {
	case r.isAggregate():
		s.aggregate(r, v, at, interval)
	case r.window > 0:
		s.compareWithWindowStart(r, v, at, interval)
	case r.isChange():
		s.setChange(r, s.value, v)
		s.unknown = s.at.IsZero()
	default: // a rate
		s.result = float64(v-s.value) / max(at.Sub(s.at).Seconds(), 1e-3)
		s.unknown = s.at.IsZero() || !at.After(s.at)
	}
	if !step.IsScheduled && !s.at.IsZero() {
		return
	}
	if s.since.IsZero() {
		s.since = at
	}
	s.value, s.at = v, at
	if r.window > 0 {
		s.addToWindow(r, v, at, interval)
	}
}

// setChange sets the result of CHANGE or PCTCHANGE.
func (s *Series) setChange(r *HistoryCall, earlier, v int) {
	s.result = float64(v - earlier)
	s.isFromZero = r.Name == "PCTCHANGE" && earlier == 0 && v != 0
	switch {
	case s.isFromZero:
		s.result = dividedByZero(s.result)
	case r.Name == "PCTCHANGE" && v != earlier:
		s.result = 100 * s.result / float64(earlier)
	}
}

// compareWithWindowStart compares a value with the newest stored one that is a window old.
func (s *Series) compareWithWindowStart(r *HistoryCall, v int, at time.Time, interval time.Duration) {
	start := at.Add(min(interval, r.window)/2 - r.window) // samples may be early or late
	older := s.countUntil(start)
	s.filling = older == 0
	s.unknown = s.filling
	if older > 0 {
		s.buckets = slices.Delete(s.buckets, 0, older-1)
		s.setChange(r, s.buckets[0].first, v)
	}
}

// aggregate computes the result over the window, including the current value. The result is unknown
// until the samples span the window.
func (s *Series) aggregate(r *HistoryCall, v int, at time.Time, interval time.Duration) {
	s.buckets = slices.Delete(s.buckets, 0, s.countUntil(at.Add(-r.window)))
	var total bucket
	total.add(v)
	for i := range s.buckets {
		p := &s.buckets[i]
		total.sum += p.sum
		total.n += p.n
		total.min, total.max = min(total.min, p.min), max(total.max, p.max)
	}
	covered := interval * 3 / 2 // the current sample counts as one interval, plus a tolerance for early samples
	if !s.since.IsZero() {
		covered += at.Sub(s.since)
	}
	s.filling = covered < r.window
	s.unknown = s.filling
	switch r.Name {
	case "MIN":
		s.result = float64(total.min)
	case "MAX":
		s.result = float64(total.max)
	default:
		s.result = total.sum / float64(total.n)
	}
}

// countUntil counts the buckets that began at or before a time.
func (s *Series) countUntil(at time.Time) int {
	n := 0
	for n < len(s.buckets) && !s.buckets[n].at.After(at) {
		n++
	}
	return n
}

// addToWindow adds a value to the window.
func (s *Series) addToWindow(r *HistoryCall, v int, at time.Time, interval time.Duration) {
	if s.buckets == nil {
		s.buckets = make([]bucket, 0, min(maxBuckets, int(r.window/max(interval, 1)))+2)
	}
	n := len(s.buckets)
	if n > 0 && at.Sub(s.buckets[n-1].at) < r.window/maxBuckets {
		s.buckets[n-1].add(v)
		return
	}
	s.buckets = append(s.buckets, bucket{at: at})
	s.buckets[n].add(v)
}

// Step describes a sample for the history functions.
type Step struct {
	Interval    time.Duration
	IsScheduled bool // false for an extra sample
	// SpansGaps makes each call with a LastValueName use its last known value, however old.
	SpansGaps bool
}

// UpdateHistory adds the loaded row to the series of a formula, which are the first ones of list. It returns the
// rest of list.
func (e *Evaluation) UpdateHistory(f *Formula, list []Series, at time.Time, step Step) []Series {
	for i := range f.info.HistoryCalls {
		r := &f.info.HistoryCalls[i]
		if e.Lacks(r.attr.Bit) {
			list[i].unknown, list[i].filling = true, false
			continue
		}
		list[i].update(r, e.Number(r.attr), at, step)
	}
	return list[len(f.info.HistoryCalls):]
}

// SameHistoryCalls reports whether two formulas have the same history functions. Either may be nil.
func SameHistoryCalls(a, b *Formula) bool {
	if a == nil || b == nil {
		hasCalls := func(f *Formula) bool { return f != nil && len(f.info.HistoryCalls) > 0 }
		return !hasCalls(a) && !hasCalls(b)
	}
	if len(a.info.HistoryCalls) != len(b.info.HistoryCalls) {
		return false
	}
	for i := range a.info.HistoryCalls {
		if a.info.HistoryCalls[i] != b.info.HistoryCalls[i] {
			return false
		}
	}
	return true
}
