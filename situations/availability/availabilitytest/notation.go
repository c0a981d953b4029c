package availabilitytest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// Interval is the time between two samples.
const Interval = 10 * time.Second

// Sample is one sample of the queue Q on QM2. The zero value precedes the first sample.
type Sample struct {
	At  time.Time
	Row sample.Row
}

// Start is the time of the first sample.
var Start = time.Unix(2_000_000_000, 0).UTC()

// Words splits a series at blanks, and repeats a word with the suffix xN N times.
func Words(series string) (words []string) {
	for field := range strings.FieldsSeq(series) {
		word, suffix, _ := strings.Cut(field, "x")
		n, err := strconv.Atoi(suffix)
		if err != nil {
			word, n = field, 1
		}
		for range n {
			words = append(words, word)
		}
	}
	return words
}

// Next returns the following sample, which is written READERS/DEPTH/MSGAGE/QTIME and followed by flags. MSGAGE and QTIME
// are in seconds and optional; a sample without MSGAGE has MONQ off. The flags are:
//
//	g  a get one second ago
//	G  a get nine seconds ago
//	n  no known get
//	m  the mover ran
//	d  GET(DISABLED)
//	t  the queue is triggered
//	b  the depth is below TRIGDPTH
//	u  one uncommitted message (may repeat)
//	U  all messages are uncommitted
//	f  MAXDEPTH(100)
//	D  the pulses have seen a steady reader leave
//	E  that reader had the queue open exclusively
//	R  the pulses have seen it return
//	h  the handles were read, and no reader waited in MQGET
//	w  a reader waited in MQGET
//	S  other queues share the backout queue
//	F  the browse for the expiry found fewer messages than the depth
//
// Four more parts may follow, in this order:
//
//	~L/T    waiting messages have a life of L seconds, and one expires in T tenths of a second
//	@N      the age of the oldest message that a browse has found
//	#N/A/C  N readers have had a unit of work for A seconds, and the last commit was C seconds ago; C is A by default
//	+N      the backout queue has gained N messages; set its name in the Sample before the first
//
// For example, "1/2/10g" is one reader, two messages, the oldest 10 s old, and a recent get. Next panics on other text.
func (s *Sample) Next(text string) Sample {
	text, rejects, _ := strings.Cut(text, "+")
	text, units, _ := strings.Cut(text, "#")
	text, browsedAge, isBrowsed := strings.Cut(text, "@")
	text, expiry, expires := strings.Cut(text, "~")
	figures := strings.TrimRight(text, "gGnmdtbuUfDERhwSF")
	numbers, flags := parseNumbers(figures), flags(text[len(figures):])
	next := Sample{At: Start}
	if !s.At.IsZero() {
		next.At = s.At.Add(Interval)
	}
	row := &next.Row
	*row = sample.Row{Queue: "Q", Base: "Q", Type: "QLOCAL", Moved: s.Row.Moved, OnDemand: flags.has("t"), BelowTriggerDepth: flags.has("b")}
	env := sample.Attributes{QUEUE: "Q", QMGR: "QM2", IPPROCS: numbers[0], CURDEPTH: numbers[1], GET: sample.Enabled, TRIGGER: sample.No}
	env.UNCOM = flags.count("u") + flags.count("U")*env.CURDEPTH
	if flags.has("d") {
		env.GET = sample.Disabled
	}
	if flags.has("f") {
		env.MAXDEPTH = 100
	}
	row.Pulse = sample.PulseMarks{Deserted: flags.has("D"), Exclusive: flags.has("E"), Returned: flags.has("R")}
	row.Evidence = sample.Evidence{HandlesRead: flags.has("h") || flags.has("w"), ReaderWaited: flags.has("w"), Browsed: isBrowsed}
	if isBrowsed {
		row.Evidence.OldestAvailable = time.Duration(parseNumbers(browsedAge)[0]) * time.Second
	}
	if expires {
		times := parseNumbers(expiry)
		row.Evidence.Life, row.Evidence.TimeLeft = time.Duration(times[0])*time.Second, time.Duration(times[1])*time.Second/10
	}
	row.Evidence.FoundFewer = flags.has("F")
	row.Evidence.Units = parseUnits(units)
	row.Backout = s.Row.Backout
	row.Backout.Depth += parseNumbers(cmp.Or(rejects, "0"))[0]
	row.Backout.Shared = flags.has("S")
	if flags.has("m") {
		row.Moved = next.At.Add(-time.Second).UnixMilli()
	}
	for range env.IPPROCS {
		row.Readers = append(row.Readers, sample.Reader{ApplTag: "pay", User: "app1", Host: "10.0.0.7"})
	}
	row.Missing = s.fillAges(&env, numbers[2:], flags)
	row.Env = env
	return next
}

// fillAges sets the attributes that need MONQ, and returns the names of those without a value.
func (s *Sample) fillAges(env *sample.Attributes, ages []int, flags flags) (missing []string) {
	if len(ages) == 0 {
		return []string{"MSGAGE", "LGETAGE", "QTIME"}
	}
	before, _ := s.Row.QueueAttrs()
	env.MSGAGE = ages[0]
	env.LGETAGE = before.LGETAGE + int(Interval.Seconds())
	env.LastGet = max(before.LastGet, 1)
	switch {
	case flags.has("g"), flags.has("m"):
		env.LGETAGE = 1
		env.LastGet++
	case flags.has("G"):
		env.LGETAGE = 9
		env.LastGet++
	case flags.has("n"):
		env.LGETAGE = 0
		missing = append(missing, "LGETAGE")
	}
	if len(ages) == 1 {
		return append(missing, "QTIME")
	}
	env.QTIME = ages[1] * int(time.Second/time.Microsecond)
	return missing
}

// parseUnits reads the part after #, for a max_wait of one minute.
func parseUnits(figures string) sample.Units {
	if figures == "" {
		return sample.Units{}
	}
	numbers := parseNumbers(figures)
	units := sample.Units{
		Read: true, Open: numbers[0],
		Longest: time.Duration(numbers[1]) * time.Second, SinceCommit: time.Duration(numbers[len(numbers)-1]) * time.Second,
	}
	if units.Longest > time.Minute {
		units.Overdue = units.Open
	}
	return units
}

func parseNumbers(figures string) (numbers []int) {
	for text := range strings.SplitSeq(figures, "/") {
		n, err := strconv.Atoi(text)
		if err != nil {
			panic(fmt.Sprintf("sample %q: %v", figures, err))
		}
		numbers = append(numbers, n)
	}
	return numbers
}

type flags string

func (f flags) count(flag string) int { return strings.Count(string(f), flag) }

func (f flags) has(flag string) bool { return f.count(flag) > 0 }
