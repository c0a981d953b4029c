package incident

import (
	"fmt"
	"math"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func screenOf(list []Symptom) []string {
	return Screen{Now: noon, Width: 80, IsShort: true}.Lines(Group(list))
}

func deadReader(qmgr, queue string) Symptom {
	return Symptom{Kind: KindReaders, Level: Handled, QMgr: qmgr, Item: queue, Reader: ReaderNone, Since: noon, WaitS: new(0.0), To: []string{"QM9"}}
}

func TestGroup_MergesCausesOnly(t *testing.T) {
	t.Parallel()
	nowhere := func(qmgr, queue string) Symptom {
		s := deadReader(qmgr, queue)
		s.Nowhere = true
		return s
	}
	channel := func(qmgr string) Symptom {
		return Symptom{Kind: KindRule, Rule: "ChannelDown", QMgr: qmgr, Item: "CHANNEL(TO.QM2)", State: "RETRYING", Partner: "QM2"}
	}
	later := deadReader("QM1", "B")
	later.Since = noon.Add(time.Hour)
	for _, c := range []struct {
		list      []Symptom
		incidents int
		text      string
	}{
		{[]Symptom{deadReader("QM1", "A"), deadReader("QM2", "A")}, 2, "No reader for A on QM2"},
		{[]Symptom{nowhere("QM1", "A"), nowhere("QM2", "A"), nowhere("QM3", "B"), nowhere("QM4", "B")}, 2, "No reader for B on QM3 and QM4"},
		{[]Symptom{nowhere("QM1", "A"), nowhere("QM2", "A"), deadReader("QM2", "B")}, 1, "A on QM1 and QM2; no reader for B on QM2"},
		{[]Symptom{{Kind: KindDaemon, QMgr: "QM1"}, {Kind: KindDaemon, QMgr: "QM2"}}, 1, "situationd on QM1 and QM2"},
		{[]Symptom{{Kind: KindDaemon, QMgr: "QM2", SeenFrom: "QM1", Disputed: true}, channel("QM1")}, 2, "QM1 cannot reach situationd on QM2"},
		{[]Symptom{{Kind: KindDaemon, QMgr: "QM1", Problem: "401 Unauthorized"}}, 1, "Next: Check the login"},
		{[]Symptom{channel("QM1"), channel("QM3"), {Kind: KindConnection, QMgr: "QM2"}}, 1, "TO.QM2 is RETRYING on QM1 and QM3."},
		{[]Symptom{deadReader("QM1", "A"), later}, 1, "Began 1h later: B."},
	} {
		incidents, _ := Group(c.list)
		if text := strings.Join(screenOf(c.list), "\n"); len(incidents) != c.incidents || !strings.Contains(text, c.text) {
			t.Errorf("want %d incidents with %q, got\n%s", c.incidents, c.text, text)
		}
	}
}

func TestGroup_MissingRulesComeBeforeTheirEffects(t *testing.T) {
	t.Parallel()
	reader := deadReader("QM1", "A")
	reader.Level = NeedsYou
	incidents, _ := Group([]Symptom{reader, {Kind: catalog.RulesLeftOut, Level: NeedsYou, QMgr: "QM1", Since: noon}})
	if len(incidents) != 2 || incidents[0].symptoms[0].Kind != catalog.RulesLeftOut {
		t.Errorf("got %+v", incidents)
	}
}

func TestGroup_AFailedLookUpIsNotBlamedOnTheHost(t *testing.T) {
	t.Parallel()
	for reason, blamesHost := range map[string]bool{"the name server does not answer": false, "connection refused": false, "no such host": true} {
		problem := "cannot look up the host mq1: " + reason
		text := strings.Join(screenOf([]Symptom{{Kind: KindDaemon, QMgr: "QM1", Problem: problem}}), "\n")
		namesLookUp := strings.Contains(text, problem) && strings.Contains(text, "Check the name server")
		if !namesLookUp || strings.Contains(text, "Check that the host") != blamesHost {
			t.Errorf("%s: got\n%s", reason, text)
		}
	}
}

// manyFaults spreads n different faults over some members.
func manyFaults(n, members int) []Symptom {
	list := []Symptom{{Kind: KindHold, Level: Standing, QMgr: "QM1", Problem: "On hold."}}
	for i := range n {
		s := deadReader(fmt.Sprint("QM", i%members), fmt.Sprint("APP.Q", i/2))
		s.Kind = []string{KindReaders, KindReaders, KindRule, KindDaemon, KindChannel}[i%5]
		s.Level, s.Reader = levels[i/5%len(levels)], readerStates[i/7%len(readerStates)]
		s.Rule, s.Problem = fmt.Sprint("R", i%300), fmt.Sprintf("Fault x%x.", i)
		s.Nowhere, s.BackedOut, s.Movable = i%3 == 0, 1, true
		list = append(list, s)
	}
	return list
}

var titlePattern = regexp.MustCompile(`^(NEEDS YOU|WARNING|PENDING|HANDLED)  `)

// It measures allocations, so it must not run in parallel.
func TestGroup_TenThousandFaults(t *testing.T) { //nolint:paralleltest // see above
	for _, members := range []int{1, 7, 10_000} {
		var allocated []uint64
		for _, n := range []int{1000, 10_000} {
			list := manyFaults(n, members)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			lines := screenOf(list)
			runtime.ReadMemStats(&after)
			allocated = append(allocated, after.TotalAlloc-before.TotalAlloc)
			incidents, _ := Group(list)
			titles := len(slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !titlePattern.MatchString(line) }))
			if titles != len(incidents) || !strings.Contains(strings.Join(lines, "\n"), "On hold") {
				t.Errorf("%d faults on %d members give %d titles for %d incidents", n, members, titles, len(incidents))
			}
		}
		if allocated[1] > 20*allocated[0] {
			t.Errorf("%d members: ten times the faults take %d bytes instead of %d", members, allocated[1], allocated[0])
		}
	}
}

func BenchmarkGroup(b *testing.B) {
	for _, n := range []int{1000, 10_000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			list := manyFaults(n, 7)
			for b.Loop() {
				screenOf(list)
			}
		})
	}
}

func TestGroup_BoundsAndCleansThePeersTexts(t *testing.T) {
	t.Parallel()
	text := "\x1b[2J\r\nBcc: x\u202e $(id) " + strings.Repeat("long ", 20_000)
	for _, kind := range []string{KindReaders, KindRule, KindDaemon, KindConnection, KindChannel, text} {
		s := Symptom{
			Kind: kind, Level: Level(text), QMgr: text, SeenFrom: text, Item: text, Rule: text, Reader: Reader(text), State: text,
			WaitS: new(1e300), Moved: math.MaxInt, BackedOut: 1, Movable: true, MoveFlags: []string{"; reboot"}, To: slices.Repeat([]string{text}, 100),
			Problem: text, Did: text, Commands: []string{"reboot"}, Runbook: "javascript:alert(1)",
		}
		incidents, _ := Group([]Symptom{s})
		got := fmt.Sprint(incidents[0].Title, incidents[0].Parts)
		for _, note := range Notes([]Symptom{s}, time.Time{}) {
			got += note.Brief + note.Command
			if len(note.Text) > maxPageBytes || strings.ContainsAny(note.Text, "\x1b\r\u202e") || strings.Contains(note.Text, "\nBcc") {
				t.Errorf("the page has %d bytes: %.2000q", len(note.Text), note.Text)
			}
		}
		if len(got) > 15_000 || strings.ContainsAny(got, "\x1b\r\n\u202e") || strings.Contains(got, "reboot") || strings.Count(got, "javascript") > 1 {
			t.Errorf("%d bytes: %.2000q", len(got), got)
		}
	}
}

func TestScreen_FoldsNoCommandApart(t *testing.T) {
	t.Parallel()
	const inline = "situationd release A.VERY.LONG.NAME.OF.A.QUEUE --qmgr QM1"
	list := []Symptom{{Kind: KindRule, QMgr: "QM1", Helps: "Release the hold when the work is done: " + inline, Commands: []string{inline}}}
	want := "situationd redistribute"
	for i := range 20 {
		s := deadReader("QM1", fmt.Sprintf("APP.Q%02d", i))
		s.BackedOut, s.Movable = 1, true
		list, want = append(list, s), want+" "+s.Item
	}
	text := strings.Join(screenOf(list), "\n")
	if joined := regexp.MustCompile(`\\\n +`).ReplaceAllString(text, ""); !strings.Contains(text, inline) || !strings.Contains(joined, want+" --qmgr QM1\n") {
		t.Error(text)
	}
}

func TestGroup_AdvisesNoMoveThatCannotHelp(t *testing.T) {
	t.Parallel()
	list, _ := Group([]Symptom{
		{Kind: KindReaders, QMgr: "QM3", Item: "ORDERS", Reader: ReaderNone, BackedOut: 1, Movable: true},
		{Kind: KindReaders, QMgr: "QM3", Item: "PAY", Reader: ReaderNone, BackedOut: 1, Movable: true, Nowhere: true},
	})
	if got := list[0].Parts[0].Next[1].Commands[0]; got != "situationd redistribute ORDERS --qmgr QM3" {
		t.Error(got)
	}
}

// A mail shows the brief instead of the alert's own advice, and a brief cannot name the queue.
func TestNotes_HaveNoBriefIfTheNextStepIsAnAlter(t *testing.T) {
	t.Parallel()
	for code, hasBrief := range map[Code]bool{Undone: true, Starved: false} {
		s := Symptom{Kind: KindReaders, QMgr: "QM2", Item: "PAY", Diagnosed: true, Remarks: []Remark{{Code: code}}}
		for _, note := range Notes([]Symptom{s}, time.Time{}) {
			if (note.Brief != "") != hasBrief {
				t.Errorf("%s: the brief is %q", code, note.Brief)
			}
		}
	}
}

func TestShortScreen_HasEachFaultAndLineOfALateIncident(t *testing.T) {
	t.Parallel()
	in := Incident{Level: NeedsYou, Late: true, Title: "Several faults"}
	for part := range 6 {
		p := Part{Heading: fmt.Sprint("QM", part), Next: []Line{{Text: fmt.Sprintf("Start the reader on QM%d.", part)}}}
		for range 10 {
			p.Now = append(p.Now, Line{Text: "2 messages are in doubt."})
		}
		p.Now = append(p.Now, Line{Text: "234 messages are late."})
		in.Parts = append(in.Parts, p)
	}
	text := strings.Join(Screen{Width: 80, IsShort: true}.Lines([]Incident{in, in}, nil), "\n")
	if strings.Count(text, "234 messages are late") != 12 || strings.Count(text, "Next: Start the reader") != 12 {
		t.Error(text)
	}
}

func TestShortScreen_HasTheCountOfEachLateChannel(t *testing.T) {
	t.Parallel()
	var list []Symptom
	for qmgr, count := range map[string]int{"QM1": 2, "QM2": 234} {
		problem := fmt.Sprintf("%d messages are late on TO.QM3.", count)
		list = append(list, Symptom{Kind: KindChannel, Level: NeedsYou, QMgr: qmgr, Item: "CHANNEL(TO.QM3)", Partner: "QM3", Late: true, Problem: problem})
	}
	list = append(list, Symptom{Kind: KindDaemon, Level: NeedsYou, QMgr: "QM3", Problem: "It does not answer."})
	if text := strings.Join(screenOf(list), "\n"); !strings.Contains(text, " 2 messages") || !strings.Contains(text, "234 messages") {
		t.Error(text)
	}
}
