package triage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// finding is a problem that no item has. Its kind decides who learns of it.
type finding struct {
	kind       *catalog.Kind
	text, next Text
	// alerts is empty if the kind has no alert, or the problem is too young for one.
	alerts []notify.Alert
}

func (f *finding) needsYou() bool { return f.kind.Level >= catalog.NeedsYou }

// finder collects the findings of one judgement.
type finder struct {
	*Judgement
	found []*finding
}

// findProblems returns the list behind the notices, the headline and the alerts about the daemon, worst first.
func findProblems(j *Judgement) []*finding {
	f := &finder{Judgement: j}
	f.checkSampling()
	f.checkSlowSpell()
	f.checkFiles()
	f.checkRepository()
	f.checkRestraints()
	f.checkStalls()
	f.checkLostMoves()
	f.checkRecords()
	f.checkWarnings()
	f.checkFlapping()
	f.checkDrains()
	f.checkPeers()
	slices.SortStableFunc(f.found, func(a, b *finding) int { return cmp.Compare(b.kind.Level, a.kind.Level) })
	return f.found
}

func (f *finder) add(code string, text ...Span) *finding {
	found := &finding{kind: catalog.KindOf(code), text: text, next: nextStep(f.Judgement, code)}
	f.found = append(f.found, found)
	return found
}

// occasion holds the parts of an alert that its kind leaves open.
type occasion struct {
	key     rule.Key // zero for the whole queue manager
	since   time.Time
	summary string // replaces that of the kind
	detail  string
}

// alert adds an alert to a finding, and returns it.
func (f *finder) alert(found *finding, o occasion) notify.Alert {
	kind := found.kind
	o.key.QMgr = f.QMgr
	summary := cmp.Or(o.summary, fillIn(f.Judgement, kind.Summary).String())
	alert := notify.OwnAlert(kind.Alert, o.key, o.since, summary, o.detail)
	alert.Labels["severity"] = kind.Severity()
	alert = withSteps(alert, kind.Done, cmp.Or(found.next.String(), cmdline.WithHost(o.detail, f.QMgr)))
	found.alerts = append(found.alerts, alert)
	return alert
}

// checkWarnings adds one finding for each kind of warning that is more than listed, however many queues it affects.
func (f *finder) checkWarnings() {
	alerted := map[string]bool{}
	for _, kind := range catalog.Kinds() {
		if !kind.IsWarning || kind.Level == catalog.Listed || alerted[kind.Alert] {
			continue
		}
		list := slices.DeleteFunc(slices.Clone(f.Warnings), func(w apitype.Warning) bool { return w.Code != kind.Code })
		if len(list) == 0 {
			continue
		}
		found := f.add(kind.Code, firstWarning(list[0].Text, len(list))...)
		if list[0].Next != "" {
			found.next = warningStep(&list[0])
		}
		if kind.Alert != "" {
			alerted[kind.Alert] = true
			f.alert(found, occasion{since: list[0].Since, detail: list[0].Text})
		}
		if strings.Contains(list[0].Text, kind.Next) { // only an alert has a place of its own for the step
			found.next = nil
		}
	}
}

// warningStep returns the next step that a warning brings along.
func warningStep(w *apitype.Warning) Text {
	if w.Command == "" {
		return Text{Plain(w.Next)}
	}
	return Text{Plain(w.Next + " "), Code(w.Command)}
}

// firstWarning returns the text of the first of several warnings, and counts the others.
func firstWarning(text string, total int) Text {
	out := Text{Name(Sentence(text))}
	if total > 1 {
		out = append(out, Plain(" The warnings list "+wording.Number(total-1)+" more."))
	}
	return out
}

// nextStep returns the next step that the table has for a kind of problem.
func nextStep(j *Judgement, code string) Text {
	if code == catalog.NoAnswer && j.memberDiskHangs() {
		return Text{Plain(adviceOnHungDisk(j.QMgr))}
	}
	if j.diskDelaysSamples(code) {
		return j.slowDiskStep()
	}
	return fillIn(j, Sentence(catalog.KindOf(code).Next))
}

// fillIn completes a sentence of the table with the queue manager and with whole commands.
func fillIn(j *Judgement, sentence string) (out Text) {
	for i, part := range strings.Split(sentence, "`") {
		isCommand := i%2 == 1
		switch {
		case part == "":
		case !isCommand:
			out = append(out, Plain(strings.ReplaceAll(part, "$QMGR", j.QMgr)))
		case part == "doctor":
			out = append(out, Code(j.DoctorCommand()))
		default:
			out = append(out, Code(cmdline.For(j.QMgr, strings.Fields(part)...)))
		}
	}
	return out
}

// codeOf returns the kind of problem that an item has, if it needs a person.
func codeOf(j *Judgement, it *Item) string {
	blocked := j.blocked[it.Key]
	switch {
	case it.Late:
		return catalog.Late
	case it.State == StateUnknown:
		return catalog.NotEvaluated
	case it.State == StateFailed:
		return catalog.ActionFailed
	case blocked != nil && blocked.Conflict:
		return catalog.Conflict
	case blocked != nil:
		return catalog.ActionBlocked
	case it.hasHeldGets():
		return catalog.MessagesHeld
	case it.hasFailingReader():
		return catalog.ReaderFailing
	case it.isUneven():
		return catalog.Uneven
	case it.overlookedWait > 0:
		return catalog.LongWait
	}
	return catalog.Open
}

// reminders returns the titles of the problems that can wait, but for which the daemon or Prometheus has sent an alert.
func reminders(j *Judgement) (titles []string) {
	for _, found := range j.findings {
		if !found.needsYou() && len(found.alerts) > 0 {
			titles = append(titles, found.kind.Title)
		}
	}
	for _, w := range j.Warnings {
		if kind := catalog.KindOf(w.Code); kind.Level < catalog.NeedsYou && !kind.IsNote && j.At.Sub(w.Since) >= catalog.LastingWarning {
			titles = append(titles, kind.Title)
		}
	}
	titles = append(titles, ruleReminders(j)...)
	slices.Sort(titles)
	return slices.Compact(titles)
}

func adviceOnHungDisk(qmgr string) string {
	return "Check the storage of " + qmgr + ". Do not restart the queue manager: it continues by itself when the disk answers."
}
