package report

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/sample"
)

// Lowering the priority has no effect on an instance that the cluster prefers before it compares queue priorities.
func TestAdvice_PreferredInstance(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(here, there *sample.Instance){
		"prepare: CLWLRANK is highest on QM2":               func(_, there *sample.Instance) { there.ClwlRank = 1 },
		"prepare: the channel's CLWLRANK is highest on QM1": func(here, there *sample.Instance) { here.ChannelRank, there.ClwlRank = 1, 9 },
		"prepare: the channel's CLWLPRTY is highest on QM2": func(_, there *sample.Instance) { there.ChannelPrty = 3 },
		"protect": func(here, there *sample.Instance) { here.ChannelPrty, there.ChannelPrty = 3, 3 },
	} {
		r := merge(collect(t, hours(1), maxSpans, func(m int) []sample.Row {
			row := (&testQueue{qmgrs: "QM1 QM2"}).row("Q", "QM1", m, true)
			change(&row.Instances[0], &row.Instances[1])
			return []sample.Row{row}
		}))
		if got := r.Queues[0].AdviceText(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAdvice_NoShare(t *testing.T) {
	t.Parallel()
	// If no queue has SHARE, the samples may come from a release that did not read the attribute.
	for other, want := range map[string]string{"YES": "prepare: NOSHARE is set on QM1", "NO": "protect"} {
		r := merge(collect(t, hours(1), maxSpans, func(m int) []sample.Row {
			row := func(name, share string) sample.Row {
				return (&testQueue{qmgrs: "QM1 QM2", define: func(a *sample.Attributes) { a.SHARE = share }}).row(name, "QM1", m, true)
			}
			return []sample.Row{row("A", other), row("B", "NO")}
		}))
		if got := r.Queues[1].AdviceText(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A priority of 0 that a rule set before the period is not MQ's default, and must not be overwritten.
func TestWriteMQSC_LoweredBeforeThePeriod(t *testing.T) {
	t.Parallel()
	p := hours(1)
	lowered, restored := line(p, -9*day, "FX.IN", "priority 0", journal.Done), line(p, -8*day, "FX.IN", "revert", journal.Done)
	other := line(p, -2*day, "OTHER", "revert", journal.Done)
	for name, c := range map[string]struct {
		lines []journal.Entry
		want  []string
	}{
		"lowered":  {lines: []journal.Entry{lowered, other}},
		"restored": {[]journal.Entry{lowered, restored, other}, []string{"ALTER QLOCAL('FX.IN') CLWLPRTY(5)"}},
	} {
		h := host{qmgr: "QM1", lines: c.lines, queues: map[string]*testQueue{
			"FX.IN": {qmgrs: "QM1 QM2", define: func(a *sample.Attributes) { a.CLWLPRTY = 0 }},
		}}
		if diff := cmp.Diff(c.want, commandsOf(t, merge(partOf(t, h.record(t, p), p)))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestReport_DaemonThatDoesNotSampleAQueue(t *testing.T) {
	t.Parallel()
	ready := Definition{Priority: 5}
	watching, blind := servedPart(ready, ready, "Q"), servedPart(ready, ready)
	watching.Queues[0].Instances[1].Unknown, blind.QMgr = watching.Sampled, "QM2"
	if notes := merge(watching, blind).Notes; len(notes) != 1 || !strings.HasPrefix(notes[0], "the samples of QM2 lack some cluster queues") {
		t.Errorf("notes: %q", notes)
	}
}
