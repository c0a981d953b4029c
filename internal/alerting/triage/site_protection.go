package triage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/wording"
)

// protectionStates lists the states of an instance's protection, worst first.
var protectionStates = []rating.State{rating.Unprotected, rating.TurnedOff, rating.Unknown, rating.Partly, rating.Protected}

var protectionWords = map[rating.State]apitype.QueueProtection{
	rating.Unprotected: apitype.NotProtected, rating.TurnedOff: apitype.NotProtected, rating.Unknown: apitype.ProtectionUnknown,
	rating.Partly: apitype.PartlyProtected, rating.Protected: apitype.Protected,
}

// The gaps that only the site shows.
var (
	gapOfObserver = apitype.Gap{Reason: rating.Observe, Level: rating.Off, Text: "the daemon only observes", Fix: protection.StopObservingFix}
	gapOfNoRule   = apitype.Gap{Reason: rating.NoLever, Level: rating.Limit, Text: "no rule covers this instance"}
)

// addProtection keeps the worst state of the instances, with its gap.
func (q *siteRow) addProtection(state rating.State, gap *apitype.Gap, qmgr string) {
	if !slices.Contains(protectionStates, state) {
		state = rating.Unknown
	}
	if cmp.Or(cmp.Compare(rankIn(protectionStates, state), rankIn(protectionStates, q.state)), cmp.Compare(gapRank(gap), gapRank(q.Gap))) < 0 {
		q.state = state
		q.Gap, q.GapOn = gap, qmgr
	}
}

// gapRank orders the gaps of one level. An outage must not hide a gap that outlasts it.
func gapRank(g *apitype.Gap) int {
	switch {
	case g == nil:
		return 3
	case isFirstToMend(g):
		return 0
	case followsOutage(g, true):
		return 2
	}
	return 1
}

// isFirstToMend reports whether a gap precedes the others of its level. The remedy of NoMove also mends DEFBIND.
func isFirstToMend(g *apitype.Gap) bool {
	return g.Reason == rating.NoMove || g.IsByDefinition(false)
}

func (q *siteRow) addSilence(m *SiteMember) {
	q.isOneOut, q.isOneSilent = true, true
	q.addProtection(rating.Unknown, nil, m.QMgr)
}

// addMissingRule records an instance that its member does not report as guarded.
func (q *siteRow) addMissingRule(m *SiteMember) {
	if !m.answers() {
		q.addSilence(m)
		return
	}
	q.unruled = append(q.unruled, clipName(m.QMgr))
	q.addProtection(rating.Partly, &gapOfNoRule, m.QMgr)
}

// concludeProtection words the protection, once all instances are known.
func (q *siteRow) concludeProtection(holds sharedHolds) {
	if !q.Guarded && q.state == rating.Protected {
		return
	}
	q.addHold(holds)
	q.Protection, q.Reason = protectionWords[q.state], q.protectionReason()
	gap, qmgr := q.Gap, q.GapOn
	if gap == nil {
		q.Detail, q.GapOn = q.describeWithoutGap(), ""
		return
	}
	q.Gap = &apitype.Gap{Reason: clipName(gap.Reason), Level: clipName(gap.Level), Text: clipSentence(gap.Text), Fix: memberAdvice(gap.Fix, qmgr)}
	q.GapOn = clipName(qmgr)
	q.Detail = q.Gap.Text
	if !q.lacksFallback() && !q.isOnAllInstances(gap) { // the text of an outage names its member
		q.Detail = "on " + q.GapOn + ": " + q.Detail
	}
	switch {
	case q.lacksFallback() && q.Hold != nil: // the hold is the reason why the outage is not handled
		q.Detail, q.Fix = q.Hold.Text+"; "+q.Detail, q.Hold.Fix
	case q.lacksFallback() && q.isOneOut: // the outage has its own advice
	default:
		q.Fix = holds.fixOnSite(gap, q.GapOn)
	}
}

// addHold records the first hold that an instance reports.
func (q *siteRow) addHold(holds sharedHolds) {
	for _, r := range q.reports {
		if hold := r.instance.Hold; hold != nil {
			q.Hold = &apitype.Gap{Reason: rating.Held, Level: rating.Off, Text: clipSentence(hold.Text), Fix: holds.fixOnSite(hold, clipName(r.qmgr))}
			return
		}
	}
}

func (q *siteRow) protectionReason() apitype.ProtectionReason {
	code := cmp.Or(q.Gap, &apitype.Gap{}).Reason
	isUnread := !slices.ContainsFunc(q.Instances, func(in apitype.InstanceRecord) bool { return in.Readers == nil || *in.Readers > 0 })
	switch {
	case !q.Guarded, code == rating.NoLever:
		return apitype.ReasonNoRule
	case code == rating.Observe:
		return apitype.ReasonOnlyObserved
	case code == rating.Held, q.lacksFallback() && q.Hold != nil:
		return apitype.ReasonOnHold
	case code == rating.Hours:
		return apitype.ReasonOutsideHours
	case q.lacksFallback() && isUnread:
		return apitype.ReasonNoReader
	case q.lacksFallback():
		return apitype.ReasonNoSpare
	case q.state == rating.Unknown && q.isOneSilent:
		return apitype.ReasonNoAnswer
	case q.state == rating.Protected && q.ByFormula:
		return apitype.ReasonByFormula
	}
	return ""
}

func (q *siteRow) describeWithoutGap() string {
	switch q.Reason {
	case apitype.ReasonNoAnswer:
		return "the state of " + clipName(q.GapOn) + " is unknown"
	case apitype.ReasonByFormula:
		return "its rule is a formula, which may miss a reader that hangs"
	default:
		return ""
	}
}

// isOnAllInstances reports whether every instance has a gap, so that its text needs no member's name.
func (q *siteRow) isOnAllInstances(gap *apitype.Gap) bool {
	differs := func(r instanceReport) bool { return r.instance.Gap == nil || r.instance.Gap.Text != gap.Text }
	return len(q.reports) == len(q.Instances) && !slices.ContainsFunc(q.reports, differs)
}

func (q *siteRow) isOnlyObserved() bool { return q.Reason == apitype.ReasonOnlyObserved }

// lacksFallback reports whether the queue is unprotected only because its other instances have an outage.
func (q *siteRow) lacksFallback() bool {
	return q.state == rating.Unprotected && followsOutage(q.Gap, q.isOneOut)
}

func (q *siteRow) hasBrokenRule() bool { return q.state == rating.Unprotected && !q.lacksFallback() }

// followsOutage reports whether a gap only follows from an outage of the other instances. isOneOut is set if one of them
// is lowered, drained or silent.
func followsOutage(g *apitype.Gap, isOneOut bool) bool {
	if g == nil {
		return false
	}
	lostItsReserve := g.Reason == rating.NoneAvailable && isOneOut
	return g.Reason == rating.NoneServed || g.Reason == rating.Lowered || lostItsReserve
}

// describeCoverage counts the members, and the queues by their protection.
func (s *Site) describeCoverage() string {
	parts := []string{wording.NumberOf(s.Members, "queue manager")}
	for _, p := range slices.Backward(apitype.QueueProtections) {
		switch n := s.Counts.Protection[p]; {
		case n == 0:
		case len(parts) == 1:
			parts = append(parts, wording.NumberOf(n, "queue")+" "+p.Phrase()+s.describeReasons(p))
		default:
			parts = append(parts, wording.Number(n)+" "+p.Phrase()+s.describeReasons(p))
		}
	}
	return strings.Join(parts, ", ") + "."
}

// describeReasons counts the reasons of the queues with one protection, such as " (on hold: 2, no rule: 1)".
func (s *Site) describeReasons(p apitype.QueueProtection) string {
	counts := map[apitype.ProtectionReason]int{}
	for _, q := range s.Records {
		if q.Protection == p && q.Reason != "" {
			counts[q.Reason]++
		}
	}
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		if counts[reason] == s.Counts.Protection[p] {
			return reason.Note()
		}
		parts = append(parts, string(reason)+": "+wording.Number(counts[reason]))
	}
	return apitype.ProtectionReason(strings.Join(parts, ", ")).Note()
}
