package console

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

func eventOf(qmgr string, minute int, text string) incident.Event {
	at := time.Date(2026, 1, 1, 12, minute, 0, 0, time.UTC)
	return incident.Event{Text: text, Incident: journal.Incident{Key: "readers/" + qmgr, QMgr: qmgr, At: at, Items: []string{"PAY"}}}
}

func TestOverview_TimelineHasTheLastFiveEventsOfTheSite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		other := shop(t, "QM3", "")
		for _, minute := range []int{1, 2, 3, 5, 6} {
			other.events = append(other.events, eventOf("QM3", minute, fmt.Sprint("event-", minute)))
		}
		w := repository(t, memberOf(other))
		w.events = []incident.Event{eventOf("FR1", 4, "event-4")}
		w.join(memberOf(w)) // the members file names this daemon too
		var got []string
		for word := range strings.FieldsSeq(visibleText(load(t, w.handler(""), "/"))) {
			if minute, ok := strings.CutPrefix(word, "event-"); ok {
				got = append(got, minute)
			}
		}
		if fmt.Sprint(got) != "[2 3 4 5 6]" {
			t.Errorf("the page has the events %v", got)
		}
	})
}

func TestOverview_StatesEachFactOnce(t *testing.T) {
	t.Parallel()
	for fact, change := range map[string]func(*triage.Facts){
		"No reader for PAY":  func(*triage.Facts) {},
		"cannot be written":  func(f *triage.Facts) { f.Journal = false },
		"changes nothing":    func(f *triage.Facts) { f.Observe = true },
		"change freeze":      func(f *triage.Facts) { f.Holds = []decide.PersonHold{{Queue: "*", Reason: "change freeze"}} },
		"the sample's error": func(f *triage.Facts) { f.Runner.SampleErr = "the sample's error" },
		"grant it":           func(f *triage.Facts) { f.Checks = []apitype.Check{{State: "missing", Fix: "grant it"}} },
		"install it": func(f *triage.Facts) {
			f.Runner.SampledAt, f.Checks = time.Time{}, []apitype.Check{{State: "missing", Fix: "install it"}}
		},
	} {
		w := outage(t, "", 0)
		change(&w.facts)
		_, page := w.get(t, "/")
		above, rest, _ := strings.Cut(page, "<h1>")
		_, below, _ := strings.Cut(rest, "</h1>") // the headline repeats the worst incident's title
		if strings.Count(visibleText(above+below), fact) != 1 {
			t.Errorf("want %q once: %s", fact, visibleText(page))
		}
	}
}

func TestOverview_TenThousandFaultsStaySmall(t *testing.T) {
	slowtest.Mark(t)
	const members, faults = 10, 10_000
	// Texts that differ only in numbers would share a line.
	word := func(n int) string { return strings.Map(func(r rune) rune { return r - '0' + 'a' }, fmt.Sprint(n)) }
	for name, change := range map[string]func(*incident.Symptom){
		"alike":     func(s *incident.Symptom) { s.Problem = s.Item + strings.Repeat(" word", 50) },
		"obstacles": func(s *incident.Symptom) { s.Helps = s.Problem },
		"rules":     func(s *incident.Symptom) { s.Kind, s.Rule = incident.KindRule, s.Item },
		"standing":  func(s *incident.Symptom) { s.Level = incident.Standing },
		"commands":  func(s *incident.Symptom) { s.Problem, s.Movable, s.BackedOut = "", true, 1 },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := repository(t)
			for i := range members {
				m := memberOf(shop(t, fmt.Sprint("QM", i), ""))
				for n := range faults / members {
					s := incident.Symptom{Kind: incident.KindReaders, Item: fmt.Sprintf("Q.%046d", n), Problem: word(n) + strings.Repeat(" word", 50)}
					change(&s)
					m.symptoms.Symptoms = append(m.symptoms.Symptoms, s)
				}
				w.join(m)
			}
			handler := w.handler("")
			for _, path := range []string{"/", "/api/v1/overview"} {
				text := load(t, handler, path)
				t.Logf("%s: %s has %d bytes", name, path, len(text))
				if len(text) > maxPageBytes || path == "/" && !strings.Contains(text, "status --all") {
					t.Errorf("%s: %s is too long, or does not refer to the rest", name, path)
				}
			}
		})
	}
}

func TestGrid_FoldsManyMembersToThoseWithTrouble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := repository(t, memberOf(shop(t, "QM9", "").loseReader(12_345, time.Hour)))
		for i := range maxGridColumns {
			w.join(memberOf(shop(t, fmt.Sprint("QM", i), "")))
		}
		for path, want := range map[string]string{
			"/":              "Queue QM9 6 others PAY late, oldest 1h on QM9 12k late, no reader, lowered 18 QM0: ok; 5 more",
			"/?q=qm2":        "Queue QM2 6 others PAY late, oldest 1h on QM9 3 ok 12k QM9: late",
			"/?state=normal": "Queue 7 members ORDERS 0",
		} {
			(&pageCase{name: path, has: []string{want}}).checkText(t, load(t, w.handler(""), path))
		}
	})
}

func TestPages_CallNoInstanceLoweredWithoutAChangedLever(t *testing.T) {
	t.Parallel()
	w := shop(t, "QM2", "", "QM3").loseReader(0, 0)
	w.facts.Lowered[0].Out = decide.Out{Target: w.facts.Lowered[0].Target, Attr: "CLWLUSEQ", Before: "QMGR", After: "ANY"}
	for _, path := range []string{"/", "/queues", "/queue/PAY", "/item/QM2/PAY"} {
		(&pageCase{name: path, lacks: []string{"situationd lowered", "has lowered", ", lowered", "has set"}}).checkText(t, load(t, w.handler(""), path))
	}
}

func TestLine_MarksWholeCommands(t *testing.T) {
	t.Parallel()
	line := incident.Line{Text: "Try go <Q> --dry-run, then go <Q>.", Commands: []string{"go <Q>", "go <Q> --dry-run"}}
	if got := (&page{}).Line(line).Markup; got != "Try <code>go &lt;Q&gt; --dry-run</code>, then <code>go &lt;Q&gt;</code>." {
		t.Error(got)
	}
}

// fiveIncidents returns a site with a drained member. The lines of one incident have similar ones.
func fiveIncidents(t testing.TB) *fakeDaemon {
	t.Helper()
	well := func(qmgr string) *mockMember { return memberOf(shop(t, qmgr, "")) }
	silent, drained, deep := well("QM5"), well("QM4"), well("QM6")
	silent.refuses = true
	drained.status.Drained = &apitype.Drained{By: "bruno", Since: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)}
	for i, queue := range []string{"ORDERS", "PAY", "STOCK"} {
		deep.symptoms.Symptoms = append(deep.symptoms.Symptoms, incident.Symptom{
			Kind: incident.KindRule, Level: incident.NeedsYou, QMgr: "QM6", Item: queue, Rule: "Deep",
			Problem: fmt.Sprintf("CURDEPTH of %s is %d.", queue, 900+i), Helps: fmt.Sprintf("Add %d readers for %s.", 2+i, queue),
		})
	}
	late, handled := shop(t, "QM2", "", "QM3").loseReader(337, 170*time.Second), shop(t, "QM3", "", "QM2").loseReader(0, 0)
	return repository(t, memberOf(late), memberOf(handled), drained, silent, deep, stalledGateway())
}

func TestOverview_GridPrecedesCardsWithOneFoldEach(t *testing.T) {
	t.Parallel()
	_, page := fiveIncidents(t).get(t, "/")
	cards := strings.Split(page, "<article")
	if len(cards) != 1+5 || !strings.Contains(cards[0], `<table class="grid`) || !strings.Contains(cards[0], `href="#incidents"`) {
		t.Errorf("want the grid and a link above five cards: %s", visibleText(page))
	}
	for _, card := range cards[1:] {
		card, _, _ = strings.Cut(card, "</article>")
		if strings.Count(card, "More like this") > 1 {
			t.Errorf("a card has several folds: %s", visibleText(card))
		}
	}
	(&pageCase{has: []string{"More like this", "is 902", "Add 4 readers"}}).checkText(t, page)
}

func TestGrid_DrainedInstanceHasItsOwnSymbol(t *testing.T) {
	t.Parallel()
	if _, page := fiveIncidents(t).get(t, "/"); strings.Count(page, `drained"><span class="st held">`) != 3 {
		t.Errorf("want three drained cells: %s", page)
	}
}
