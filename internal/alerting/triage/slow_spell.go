package triage

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/internal/util/wording"
)

// calmAfterSlowSpell is how long the samples must be quick before their alert ends. A backup or a batch slows a queue
// manager again and again, and that is one problem.
const calmAfterSlowSpell = 5 * time.Minute

// SlowSpell is a period in which samples were too slow to decide, with its short pauses. The zero value is none.
type SlowSpell struct {
	since, lastSlowAt time.Time
	pages             bool // a queue has lost its protection
}

// After returns the spell as of newer facts.
func (s SlowSpell) After(f *Facts) SlowSpell {
	if f.Standby {
		return SlowSpell{}
	}
	if rules, _ := slowRules(f); len(rules) > 0 {
		endsProtection := !f.Observe && slices.ContainsFunc(rules, protects)
		return SlowSpell{since: cmp.Or(s.since, unknownSince(f)), lastSlowAt: f.At, pages: s.pages || endsProtection}
	}
	if f.Runner.TooSlowAt.After(s.lastSlowAt) {
		s.lastSlowAt = f.Runner.TooSlowAt
	}
	if s.since.IsZero() || f.At.Sub(s.lastSlowAt) >= calmAfterSlowSpell {
		return SlowSpell{}
	}
	return s
}

// ResumeSlowSpell returns the spell whose alert was open when the daemon ended.
func ResumeSlowSpell(sent []notify.SentAlert, now time.Time) SlowSpell {
	for _, alert := range sent {
		isOfAllRules := alert.Labels["situation"] == ""
		if isOfAllRules && alert.Labels[labelCause] == causeSlow && alert.ResolvedAt.IsZero() {
			pages := alert.Labels["severity"] == catalog.KindOf(catalog.TooSlow).Severity()
			return SlowSpell{since: walltime.Anchor(alert.StartsAt, now), lastSlowAt: now, pages: pages}
		}
	}
	return SlowSpell{}
}

// checkSlowSpell reports slow samples once, however many items they leave unknown.
func (f *finder) checkSlowSpell() {
	spell := f.SlowSpell.After(&f.Facts)
	if spell == (SlowSpell{}) {
		return
	}
	code := catalog.SlowSamples
	if spell.pages {
		code = catalog.TooSlow
	}
	o := occasion{since: spell.since}
	if rules, limit := slowRules(&f.Facts); len(rules) > 0 {
		o.detail = describeSlowSamples(f.Judgement, rules, limit)
	} else {
		o.summary = "The samples of " + f.QMgr + " were too slow a short while ago"
		o.detail = "Samples were too slow until " + wording.Time(spell.lastSlowAt) +
			". This problem ends after " + wording.Duration(calmAfterSlowSpell) + " without a slow sample."
	}
	f.alert(f.add(code, Plain(o.detail)), o).Labels[labelCause] = causeSlow
}

// RuleSlowdowns describes situations.Runner.RealIntervals. Rules with the same interval share a line.
func RuleSlowdowns(intervals map[string]time.Duration) (out []apitype.Slowdown) {
	rules := map[time.Duration][]string{}
	for _, name := range slices.Sorted(maps.Keys(intervals)) {
		every := intervals[name].Round(time.Second)
		rules[every] = append(rules[every], name)
	}
	for _, every := range slices.Sorted(maps.Keys(rules)) {
		subject := wording.List(rules[every], maxNamedQueues) + wording.Agree(len(rules[every]), " runs", " run")
		out = append(out, apitype.Slowdown{Text: "samples are slow, so " + subject + " only about every " + wording.Duration(every)})
	}
	return out
}
