package doctor

import (
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
)

// observed reports the queues that only observing rules cover, with the obstacles that these rules would meet
// if they acted. These findings are only notes, since the rules do not act yet. It returns the names of the
// queues.
func (j *judge) observed() map[string]bool {
	if j.PartlySurveyed {
		j.Add(apitype.CheckWarning, "queues", "grant DSP on all queues, as in examples/ibm-mq-authorities.mqsc",
			"the user has no authority to display some queues, so observing rules skip them; IBM MQ writes AMQ8245W to its error log for each")
	}
	var all grouped
	names := map[string]bool{}
	for _, q := range protection.Preview(&j.Facts.Facts) {
		names[q.Name] = true
		all.add(q.Name, Finding{State: apitype.CheckNote, Check: "protection", Text: queuesMark + ": " + apitype.NotProtected.Phrase() + apitype.ReasonOnlyObserved.Note()})
		for _, gap := range q.Gaps {
			if gap.Level == rating.Missing && checks[gap.Code] != "" {
				all.add(q.Name, Finding{State: apitype.CheckNote, Check: checks[gap.Code], Text: queuesMark + ": before the rule acts: " + gap.Text, Fix: gap.Fix})
			}
		}
	}
	all.findings = mergeBeyond(all.findings, maxNamed, func(Finding) bool { return true })
	all.addTo(j.Report)
	return names
}

// mergeBeyond merges the findings that differ only in their fix, if there are more of them than limit. A survey
// of thousands of queues would otherwise print a command for each.
func mergeBeyond(findings []Finding, limit int, mayMerge func(Finding) bool) []Finding {
	count := map[string]int{}
	for _, f := range findings {
		count[f.Text]++
	}
	var out []Finding
	for _, f := range findings {
		i := slices.IndexFunc(out, func(o Finding) bool { return o.Text == f.Text })
		switch {
		case count[f.Text] <= limit, !mayMerge(f):
			out = append(out, f)
		case i < 0:
			f.Fix = "for example " + f.Fix
			out = append(out, f)
		default:
			out[i].Queues = append(out[i].Queues, f.Queues...)
		}
	}
	return out
}
