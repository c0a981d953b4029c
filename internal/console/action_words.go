package console

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// outcomes maps each result of the journal to its wording on the pages, and to the CSS class of its icon.
var outcomes = map[string]struct{ label, iconClass string }{
	"started":    {"running", "pending"},
	"done":       {"done", "done"},
	"no_change":  {"not needed", "normal"},
	"superseded": {"not needed", "normal"},
	"blocked":    {"blocked", "held"},
	"failed":     {"failed", "failed"},
	"would":      {"only observed", "normal"},
	"in_transit": {"in transit", "pending"},
	"in_doubt":   {"in doubt", "unknown"},
	"loaded":     {"loaded", "normal"},
}

// Outcome returns the result in words.
func (a *Action) Outcome() string {
	if o, ok := outcomes[string(a.Result)]; ok {
		return o.label
	}
	return string(a.Result)
}

// IconClass returns the CSS class of the result's icon.
func (a *Action) IconClass() string { return outcomes[string(a.Result)].iconClass }

// Words returns the action as a heading, such as "Disable put".
func (a *Action) Words() string {
	text := triage.PhraseOf(a.Action).Infinitive
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// Change describes the changed value or the moved messages, or reports "no change".
func (a *Action) Change() triage.Text {
	verb, _, _ := strings.Cut(a.Action, " ")
	switch {
	case a.countsMessages():
		if a.Moved == 0 && a.Remaining == 0 {
			return nil
		}
		text := wording.Number(a.Moved) + " moved"
		if a.Remaining > 0 {
			text += ", " + wording.Number(a.Remaining) + " left"
		}
		return triage.Text{triage.Plain(text)}
	case a.hadNoEffect():
		return triage.Text{triage.Plain("no change")}
	case a.Rules != nil, a.Before == nil || a.After == nil || *a.Before == *a.After:
		return nil
	}
	attribute := a.Attribute
	if attribute == "" {
		attribute = sample.Verb(verb).Attr()
	}
	before := map[string]string{}
	for _, v := range splitValues(attribute, *a.Before) {
		before[v.Attr] = v.Value
	}
	var out triage.Text
	for _, v := range splitValues(attribute, *a.After) {
		if old, known := before[v.Attr]; old != v.Value {
			out = append(out, triage.Plain(textIf(out != nil, ", ")+textIf(v.Attr != "", v.Attr+": ")+textIf(known, old+" → ")), triage.Strong(v.Value))
		}
	}
	return out
}

// splitValues splits a journal value such as `0 CLWLUSEQ(ANY)`, in which the first attribute has no name.
func splitValues(first, text string) (out []decide.Value) {
	for i, field := range strings.Fields(text) {
		switch open := strings.LastIndexByte(field, '('); {
		case i == 0:
			out = append(out, decide.Value{Attr: first, Value: field})
		case open > 0:
			out = append(out, decide.Value{Attr: field[:open], Value: strings.TrimSuffix(field[open+1:], ")")})
		}
	}
	return out
}

func (a *Action) countsMessages() bool {
	verb, _, _ := strings.Cut(a.Action, " ")
	return verb == string(sample.VerbRedistribute) && (a.Result != journal.Blocked || a.Moved > 0)
}

func (a *Action) hadNoEffect() bool {
	return !a.countsMessages() && slices.Contains([]journal.Result{journal.Blocked, journal.NoChange, journal.Superseded, journal.Failed}, a.Result)
}

// isIdle reports whether the attempt had nothing to do. An attempt that skipped a value because someone else had
// changed it is not idle, since it explains why an instance was not restored.
func (a *Action) isIdle() bool {
	switch a.Result {
	case journal.NoChange, journal.Superseded:
		return a.Moved == 0 && !strings.HasPrefix(a.Reason, wording.SetByOther)
	case journal.Done:
		return strings.HasPrefix(a.Action, string(sample.VerbRedistribute)) && a.By == "rule" && a.Moved+a.Remaining == 0 && a.Reason == ""
	default:
		return false
	}
}

// Cause describes the edge that caused the action, such as "opened" or "cleared".
func (a *Action) Cause() string {
	switch a.Edge {
	case rule.EdgeOpen, rule.EdgeRepeat, rule.EdgeRetry:
		return "opened"
	case rule.EdgeClear:
		return "cleared"
	case rule.EdgeGuard:
		return "left no instance"
	case rule.EdgeManual:
	}
	return ""
}

// Detail returns the reason for the result. After the first attempt it also gives the attempt's number.
func (a *Action) Detail() string {
	reason := a.Reason
	if a.Attempt > 1 && a.Result != "blocked" {
		reason = strings.TrimSuffix(ordinal(a.Attempt)+" attempt: "+reason, ": ")
	}
	return reason
}

func ordinal(n int) string {
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return wording.Number(n) + suffix
}

// Took returns the duration of the action, or "" if it is still running or did nothing.
func (a *Action) Took() string {
	if a.Running() || (a.DurationMS == 0 && a.Result != "done") {
		return ""
	}
	return formatMillis(a.DurationMS)
}

// formatMillis formats the duration of an action.
func formatMillis(ms int64) string {
	switch {
	case ms < 1000:
		return wording.Number(int(ms)) + " ms"
	case ms < 60000:
		return strings.TrimSuffix((time.Duration(ms)*time.Millisecond).Round(100*time.Millisecond).String(), "s") + " s"
	}
	return wording.Duration(time.Duration(ms) * time.Millisecond)
}
