package doctor

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const silentMember = "a member that does not answer may have an instance"

// watched checks that the rules find their queues, channels and listeners.
func (j *judge) watched() {
	names := j.Rules.Needs(j.Sample.QMgr).Queues
	found := map[string]bool{}
	before := len(j.Findings)
	var absent, elsewhere []string
	for _, name := range j.absent() {
		if j.Elsewhere[name] {
			elsewhere = append(elsewhere, name)
		} else {
			absent = append(absent, name)
		}
	}
	if len(absent) > 0 {
		state := apitype.CheckMissing
		why := "there is no such queue"
		if j.Config.QueueManager.Features().Careful { // a queue that may not be displayed can look absent
			why += ", or the user has no authority to display it"
		}
		if j.LacksAnswers {
			state = apitype.CheckUnknown
			why = j.Sample.QMgr + " shows no instance, and " + silentMember
		}
		text := why + ": " + wording.List(absent, maxNamed) + j.otherCase(absent)
		j.Findings = append(j.Findings, Finding{State: state, Check: "queues", Text: text, Queues: absent})
	} else {
		j.unmatched()
	}
	for _, s := range j.running() {
		for _, row := range j.rowsOf(s) {
			if row.Item().Group == sample.GroupQueue {
				found[row.Queue] = true
			}
		}
	}
	switch {
	case len(names) == 0:
		j.Add(apitype.CheckOK, "queues", "", "no rule watches queues")
	case len(j.Findings) == before && j.Sample.StillReading:
		j.Add(apitype.CheckOK, "queues", "", "more than %d watched; the others take too long to check, and their rules only alert", len(found))
	case len(j.Findings) == before:
		j.Add(apitype.CheckOK, "queues", "", "%d watched", len(found))
	}
	if len(elsewhere) > 0 {
		text := "other members have " + wording.List(elsewhere, maxNamed) + ", and " + j.Sample.QMgr + " shows no instance"
		j.Findings = append(j.Findings, Finding{State: apitype.CheckNote, Check: "queues", Text: text, Queues: elsewhere})
	}
	for _, problem := range j.Unreadable {
		state := apitype.CheckMissing
		if problem == ibmmq.UnknownZone(j.Sample.QMgr) || problem == sampler.StretchedProblem { // later samples of a daemon add the rest
			state = apitype.CheckWarning
		}
		j.Add(state, "queues", "", "%s", problem)
	}
	j.loggedRefusals()
}

// loggedRefusals warns of the generic inquiries that fill the queue manager's error log.
func (j *judge) loggedRefusals() {
	var commands []string
	for _, r := range j.Refused {
		if r.Reason == mqi.MQRC_NOT_AUTHORIZED && strings.HasSuffix(r.Name, "*") {
			commands = append(commands, "DISPLAY "+r.Noun+"("+r.Name+")")
		}
	}
	if len(commands) > 0 {
		j.Add(apitype.CheckWarning, "authority", "grant DSP on all objects that these names cover, or narrow the rules",
			"every sample repeats %s, and IBM MQ writes AMQ8245W to its error log for each object that the user has no authority to display",
			wording.List(distinct(commands), maxNamed))
	}
}

// absent returns the queues that rules name exactly and that the sample lacks.
func (f *Facts) absent() []string {
	return slices.DeleteFunc(f.Rules.Needs(f.Sample.QMgr).Queues, func(name string) bool {
		_, found := slices.BinarySearchFunc(f.Sample.Rows, name, func(r sample.Row, q string) int { return strings.Compare(r.Queue, q) })
		return found || f.Sample.StillReading || strings.ContainsAny(name, "*?")
	})
}

// unmatched reports the rules that match no object of the queue manager, and no queue of another member.
func (j *judge) unmatched() {
	sampled := []sample.Group{"", sample.GroupQueue, sample.GroupChannel, sample.GroupListener}
	rules := rule.Set{Situations: slices.DeleteFunc(j.running(), func(s *rule.Situation) bool {
		return !slices.Contains(sampled, s.Watch.Group) || j.RulesElsewhere[cmp.Or(s.Availability, s.Name)]
	})}
	for _, u := range rules.Unfound(j.Sample) {
		if j.LacksAnswers && len(rule.AbsentQueues([]rule.Unfound{u})) > 0 {
			j.Add(apitype.CheckUnknown, "queues", "", "%s finds no %s here, and %s", u.Situation, u.Names, silentMember)
			continue
		}
		j.Add(apitype.CheckMissing, "queues", "", "%s finds no %s: %s", u.Situation, u.Names, u.Reason)
	}
}

// otherCase names the queues whose names differ from absent ones only in their case.
func (j *judge) otherCase(absent []string) string {
	wanted := map[string]bool{}
	for _, name := range absent {
		wanted[strings.ToUpper(name)] = true
	}
	var found []string
	for i := range j.Sample.Rows {
		if q := j.Sample.Rows[i].Queue; wanted[strings.ToUpper(q)] {
			found = append(found, q)
		}
	}
	if len(found) == 0 {
		return ""
	}
	return "; " + wording.List(found, maxNamed) + wording.Agree(len(found), " exists", " exist") + ", and names are case-sensitive"
}

// patterns lists the queues that match a rule's pattern and whose messages the rule would move.
func (j *judge) patterns() {
	for _, s := range j.running() {
		if !s.Watch.Queue.Patterns() {
			continue
		}
		var names []string
		for _, row := range protection.MoveSources(&rule.Set{Situations: []*rule.Situation{s}}, j.Sample) {
			if !j.Rules.NeverRedistribute(j.Sample.QMgr, row) {
				names = append(names, row.Queue)
			}
		}
		if len(names) > 0 {
			text := cmp.Or(s.Availability, s.Name) + " asks to move the messages of " + wording.Count(len(names), "queue") + ": " + strings.Join(names, ", ")
			j.Findings = append(j.Findings, Finding{State: apitype.CheckOK, Check: "pattern", Text: text, Queues: names})
		}
	}
}

// monitored are the attributes that have a value only with MONQ.
var monitored = []string{"MSGAGE", "LGETAGE", "LPUTAGE", "QTIME"}

// monitoring checks MONQ on the queues of the rules that need it. An availability rule works
// without MONQ, and package protection reports the limits.
func (j *judge) monitoring() {
	var off grouped
	needed := false
	for _, s := range j.running() {
		used := j.monitoredAttributes(s)
		if len(used) == 0 || s.Availability != "" {
			continue
		}
		needed = true
		state := apitype.CheckMissing
		user := "the rules use "
		withoutTexts := *s
		withoutTexts.Alert, withoutTexts.Description = nil, ""
		if len(j.monitoredAttributes(&withoutTexts)) == 0 {
			state, user = apitype.CheckWarning, "the text of an alert uses " // the alert then shows "unknown", but the rule works
		}
		for _, row := range j.rowsOf(s) {
			if slices.Contains(row.Missing, "MSGAGE") && !slices.Contains(row.Missing, "UNCOM") { // else its status was refused
				off.add(row.Queue, Finding{
					State: state, Check: "monitoring", Fix: protection.MonitoringFix(row, j.Facts.QMgr),
					Text: user + strings.Join(used, ", ") + ", which " + queuesMark + " lacks, because MONQ is off",
				})
			}
		}
	}
	if needed && len(off.findings) == 0 {
		j.Add(apitype.CheckOK, "monitoring", "", "is on for the queues whose rules need it")
	}
	off.addTo(j.Report)
}

func (j *judge) monitoredAttributes(s *rule.Situation) []string {
	one := rule.Set{Situations: []*rule.Situation{s}}
	needed := one.Needs(j.Sample.QMgr).Attributes
	impliesAge := slices.Contains(needed, "LGETAGE") || slices.Contains(needed, "LPUTAGE") // the rule may not name MSGAGE
	return slices.DeleteFunc(needed, func(a string) bool { return !slices.Contains(monitored, a) || (a == "MSGAGE" && impliesAge) })
}
