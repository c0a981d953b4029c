package judgement

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection"
)

// earlierLateProblem begins the problem of late messages in release 0.4.0, which has no code for it.
const earlierLateProblem = "Messages are late."

// EarlierAnswers holds the answers of a daemon of a release up to 0.4.0, which does not report its share of the table.
type EarlierAnswers struct {
	Status    *httpapi.Status // with all queues, and at least the active items
	Attention *httpapi.Attention
	Lowered   []httpapi.LoweredItem
	WaitS     map[string]float64 // by queue, as far as it is known
}

// Instances derives the daemon's share of the table of the site.
func (a *EarlierAnswers) Instances() []httpapi.GuardedInstance {
	queues := map[string][]*httpapi.Queue{}
	for i := range a.Status.Queues {
		q := &a.Status.Queues[i]
		queues[q.Queue] = append(queues[q.Queue], q)
	}
	lowered := map[string]bool{}
	for i := range a.Lowered {
		if l := &a.Lowered[i]; l.Back != httpapi.BackWould && protection.IsLever(l.Attribute) {
			lowered[l.Queue] = true
		}
	}
	conditions := a.conditions(lowered)
	out := []httpapi.GuardedInstance{}
	for i := range a.Status.Protection {
		p := &a.Status.Protection[i]
		if !isGuarded(p) {
			continue
		}
		in := httpapi.GuardedInstance{
			Queue: p.Queue, Condition: string(ConditionNormal), Protection: p.State, Gap: mainGap(p), Lowered: lowered[p.Queue],
		}
		if condition, ok := conditions[p.Queue]; ok {
			in.Condition = string(condition)
		}
		if wait, ok := a.WaitS[p.Queue]; ok {
			in.WaitS = &wait
		}
		addInstances(&in, queues[p.Queue])
		out = append(out, in)
	}
	return out
}

func addInstances(in *httpapi.GuardedInstance, instances []*httpapi.Queue) {
	for _, q := range instances {
		switch {
		case q.Source == "own":
			in.Depth = q.CurDepth
			in.Service = q.ServiceState
		case len(in.Others) < maxOthers:
			in.Others = append(in.Others, q.QMgr)
		}
	}
}

// conditions returns the condition of each queue that is not normal.
func (a *EarlierAnswers) conditions(lowered map[string]bool) worstByQueue {
	out := worstByQueue{}
	var problems []httpapi.Concern
	hasUnlisted := true // the daemon may have problems that it does not list
	if a.Attention != nil {
		problems = slices.DeleteFunc(slices.Clone(a.Attention.Problems), func(c httpapi.Concern) bool { return c.QMgr != a.Status.QMgr })
		hasUnlisted = a.Attention.NeedYou > len(problems)
	}
	for i := range a.Status.Items {
		it := &a.Status.Items[i]
		out.add(it.Queue, earlierCondition(it, lowered[it.Queue], hasUnlisted))
	}
	for i := range problems {
		if strings.HasPrefix(problems[i].Problem, earlierLateProblem) {
			out.add(problems[i].Item, ConditionLate)
		} else {
			out.add(problems[i].Item, ConditionNeedsYou)
		}
	}
	return out
}

// earlierCondition returns the condition of an item that is not among the daemon's listed problems.
func earlierCondition(it *httpapi.Item, lowered, hasUnlisted bool) Condition {
	readers, _ := it.Values["IPPROCS"].(float64)
	isBenign := readers > 0 && it.ServiceState == "" && !lowered // rules of version 1 have a situation for "has a reader"
	switch {
	case it.Verdict == "unknown":
		return ConditionUnknown
	case it.State == "inactive", isBenign:
		return ConditionNormal
	case hasUnlisted:
		return ConditionUnknown
	case it.Observe:
		return ConditionObserved
	case it.State == "open" && it.Intent == "":
		return ConditionHandled
	}
	return ConditionPending
}

// withSubject names situationd in the response of an earlier release, which wrote it for a place under that heading.
func withSubject(did string) string {
	did = strings.TrimSpace(did)
	if rest, ok := strings.CutPrefix(did, "Nothing"); ok {
		return "situationd did nothing" + rest
	}
	if rest, ok := strings.CutPrefix(did, "It "); ok {
		return "situationd " + rest
	}
	return strings.Replace(did, ". It ", ". situationd ", 1)
}
