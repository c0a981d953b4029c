package triage

import (
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

const stateNoRule, stateNotAsked = "no rule", "not asked"

var gapOfObserver = apitype.Gap{Reason: rating.Observe, Level: rating.Off, Text: "the daemon only observes"}

// describeInstance returns the state of an instance in a few words.
func describeInstance(m *SiteMember, in *apitype.GuardedInstance, condition apitype.Condition) string {
	text := describeService(in.Service, condition)
	if in.Lowered {
		text += ", lowered"
	}
	if m.Drained != nil {
		text += ", drained"
	}
	return text
}

// describeService returns the word for the state of service, the word for the condition, or both.
func describeService(service sample.ServiceState, condition apitype.Condition) string {
	isTroubled := service == sample.StateUnserved || service == sample.StateBehind
	isHealthy := sample.IsServed(service) && GroupOf(condition) != GroupNeedsYou // a reader that fails every message keeps up too
	serviceWord := strings.ReplaceAll(string(service), "_", " ")
	switch {
	case condition == apitype.ConditionUnknown:
		return condition.Word()
	case condition == apitype.ConditionLate && isTroubled:
		return condition.Word() + ", " + serviceWord
	case isTroubled, isHealthy:
		return serviceWord
	}
	return condition.Word()
}

// describeUnreported returns the state of an instance that its own member does not report.
func describeUnreported(m *SiteMember) string {
	switch {
	case m.answers():
		return stateNoRule
	case m.isDrained():
		return "drained"
	case m.Awaited:
		return "no answer yet"
	}
	return "silent"
}

// ProtectionWord returns the protection as tables show it.
func (q *SiteQueue) ProtectionWord() string {
	if q.OnlyObserved() {
		return "only observed"
	}
	if q.IsProtectedByFormula() {
		return "by a formula"
	}
	return string(q.Protection)
}

// Reason explains a protection that is not complete, or returns "".
func (q *SiteQueue) Reason() string {
	switch {
	case q.Gap == nil, q.OnlyObserved():
		return ""
	case q.lacksFallback():
		return q.GapOn + " has no fallback: " + q.Gap.Text
	}
	return "on " + q.GapOn + ": " + q.Gap.Text
}

// Fix returns the step that closes the gap, or "". The outage of another instance has its own advice.
func (q *SiteQueue) Fix() string {
	if q.Gap == nil || q.lacksFallback() {
		return ""
	}
	return q.Gap.Fix
}

// MaxWait formats max_wait as a rule states it.
func (q *SiteQueue) MaxWait() string { return formatSeconds(q.MaxWaitS, time.Millisecond) }

// LongestWait formats the longest wait like max_wait. A plus sign means "at least".
func (q *SiteQueue) LongestWait() string {
	text := formatSeconds(q.WaitS, time.Second)
	switch {
	case q.WaitS == nil, !q.WaitIsPartial:
		return text
	case *q.WaitS < 1: // "at least nothing" would read as no wait
		return ""
	}
	return text + "+"
}

func formatSeconds(s *float64, unit time.Duration) string {
	if s == nil {
		return ""
	}
	return yamlfile.FormatDuration(time.Duration(*s * float64(time.Second)).Round(unit))
}

// maxShownInstances limits the instances that a row shows.
const maxShownInstances = 8

// Shown returns the worst instances, as many as fit a row.
func (q *SiteQueue) Shown() []SiteInstance {
	return q.Instances[:min(len(q.Instances), maxShownInstances)]
}

// Rest counts the instances that Shown leaves out, or returns "".
func (q *SiteQueue) Rest() string {
	if n := len(q.Instances) - maxShownInstances; n > 0 {
		return "and " + wording.Number(n) + " more"
	}
	return ""
}
