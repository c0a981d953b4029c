package incident

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/wording"
)

// titleOf returns the title of an incident that only quotes its symptoms.
func titleOf(list symptoms) string {
	first, items := list[0], list.items()
	switch {
	case first.Kind == KindChannel && first.SeenFrom == "":
		return "Messages wait on transmission queues of " + first.QMgr
	case first.Kind == KindChannel:
		return "Messages for " + first.QMgr + " wait on " + wording.Series(list.reporters())
	case first.Kind == catalog.Elsewhere:
		return first.QMgr + " reports a problem with " + named(items)
	}
	subject := cmp.Or(catalog.KindOf(first.Kind).Title, first.Rule, "A problem")
	if len(items) == 0 && first.Partner != "" {
		return subject + " on " + wording.Series(list.distinct(func(s *Symptom) string { return s.Partner }))
	}
	if len(items) == 0 || items[0] == "QMGR("+first.QMgr+")" {
		return subject + " on " + first.QMgr
	}
	return subject + ": " + named(items) + " on " + first.QMgr
}

// unavailable matches the reason codes of a queue manager that does not run, or cannot be reached.
var unavailable = regexp.MustCompile(`MQRC_(Q_MGR_(NOT_AVAILABLE|QUIESCING|STOPPING)|CONNECTION_(BROKEN|QUIESCING|STOPPING)|HOST_NOT_AVAILABLE)( \(\d+\))?`)

// IsUnavailable reports whether the error of a sample points at the queue manager, and not at the daemon's set-up.
func IsUnavailable(sampleError string) bool { return unavailable.MatchString(sampleError) }

func describeConnection(list symptoms) (title string, p Part) {
	first := list[0]
	p = quote(list)
	title = "Cannot sample queue manager " + first.QMgr
	if reason := unavailable.FindString(first.Problem); reason != "" {
		title = "Cannot connect to queue manager " + first.QMgr
		p.Now[0].Text = reason + "."
	}
	p.state("It is unknown whether messages are late on " + first.QMgr + ".")
	return title, p
}

// rejected matches the errors of a daemon that runs.
var rejected = regexp.MustCompile(`401 Unauthorized|403 Forbidden|certificate`)

func describeSilence(list symptoms) (title string, p Part) {
	qmgrs := list.qmgrs()
	title = "No answer from situationd on " + wording.Series(qmgrs)
	if list[0].Disputed {
		p = quote(list)
		p.state("That daemon runs.")
		return wording.Series(list.reporters()) + " cannot reach situationd on " + qmgrs[0], p
	}
	var causes symptoms // one for each daemon, however many peers report it
	for _, reports := range list.groupBy(func(s *Symptom) string { return s.QMgr }) {
		causes = append(causes, &Symptom{QMgr: reports[0].QMgr, Problem: reports[0].Problem})
	}
	p.state("The state of " + wording.Series(qmgrs) + wording.Agree(len(qmgrs), " and its", " and their") + " queues is unknown. Messages may be late there.")
	const refused = "connection refused" // the system's words, which a peer quotes
	if causes.has(func(s *Symptom) bool { return isUnresolved(s) || !strings.Contains(s.Problem, refused) }) {
		p.Now = append(p.Now, quoteState(causes)...)
	} else {
		title += " (" + refused + ")"
	}
	p.Next = append(p.Next, adviseOnSilence(causes)...)
	return title, p
}

// isUnresolved reports whether the name of a daemon's host could not be looked up.
func isUnresolved(s *Symptom) bool { return strings.Contains(s.Problem, wording.CannotLookUp) }

// adviseOnSilence returns one check for each kind of cause.
func adviseOnSilence(causes symptoms) (next []Line) {
	isRejecting := func(s *Symptom) bool { return rejected.MatchString(s.Problem) }
	mayBeGone := func(s *Symptom) bool {
		if isUnresolved(s) {
			return strings.Contains(s.Problem, "no such host") // a container's name ends with the container
		}
		return !isRejecting(s)
	}
	if gone := causes.where(mayBeGone).qmgrs(); len(gone) > 0 {
		hosts := wording.Agree(len(gone), "host of ", "hosts of ") + wording.Series(gone) + wording.Agree(len(gone), " is", " are")
		next = append(next, Line{Text: "Check that the " + hosts + " up, and that situationd runs there."})
	}
	if unresolved := causes.where(isUnresolved).qmgrs(); len(unresolved) > 0 {
		next = append(next, Line{Text: "Check the name server, and the host names for " + wording.Series(unresolved) + "."})
	}
	if rejecting := causes.where(isRejecting).qmgrs(); len(rejecting) > 0 {
		next = append(next, Line{Text: "Check the login and the certificates for " + wording.Series(rejecting) + "."})
	}
	return next
}

// addEffects adds the faults that follow from an unreachable queue manager or a full queue. Most of their advice is left out.
func addEffects(p *Part, effects symptoms) {
	for _, same := range effects.groupBy(describeChannelState) {
		p.state(describeChannelState(same[0]) + " on " + wording.Series(same.reporters()) + ".")
	}
	others := effects.where(func(s *Symptom) bool { return s.Kind != KindRule || s.State == "" })
	p.Now = append(p.Now, quotes(others, describeEffect)...)
	p.Now = append(p.Now, quotes(effects, func(s *Symptom) string { return s.Did })...)
	var remarks Part
	addRemarks(&remarks, effects.where(func(s *Symptom) bool { return s.Kind != KindReaders }))
	p.Now = append(p.Now, remarks.Now...)
	p.state(describeLateness(effects.where(isLate)))
	p.Next = append(p.Next, quotes(effects.where(needsOwnStep), func(s *Symptom) string { return s.Helps })...)
	p.Next = append(p.Next, quotes(effects, func(s *Symptom) string { return s.Also })...)
	p.Next = append(p.Next, quotes(effects, describeRunbook)...)
}

// needsOwnStep reports whether an effect outlasts its cause, or can be ended before it. A channel that still runs to an
// unreachable partner holds messages that other instances could take.
func needsOwnStep(s *Symptom) bool {
	runsToLostPartner := s.Kind == KindChannel && s.State == "RUNNING" && !s.isEffect
	return s.State == "STOPPED" || runsToLostPartner
}

func describeChannelState(s *Symptom) string {
	if s.State == "" {
		return ""
	}
	return strings.TrimSuffix(strings.TrimPrefix(s.Item, "CHANNEL("), ")") + " is " + s.State
}

// describeEffect names the rule of a symptom, which the title lacks.
func describeEffect(s *Symptom) string {
	if s.Kind == KindReaders {
		return describeFault(symptoms{s}) + "."
	}
	if s.Kind != KindRule || strings.HasPrefix(s.Problem, s.Rule+" ") {
		return s.Problem
	}
	return s.Rule + " is open: " + s.Problem
}
