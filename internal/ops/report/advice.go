package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/backend/routing"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/workload"
)

// Advice is the next step for a queue.
type Advice string

// The kinds of advice, in the order in which they are tried.
const (
	Unknown Advice = "unknown" // the samples do not suffice
	Acts    Advice = "acts"    // the queue has an acting rule
	Leave   Advice = "leave"   // a rule would not help
	Prepare Advice = "prepare" // the definition must change first, or a reader must start
	Protect Advice = "protect"
)

// Advices returns all kinds of advice in the order of a report. The kinds that require action come first.
func Advices() []Advice { return []Advice{Protect, Prepare, Acts, Leave, Unknown} }

func (a Advice) order() int { return slices.Index(Advices(), a) }

// Word returns the advice for people.
func (a Advice) Word() string {
	if a == Acts {
		return "has a rule"
	}
	return string(a)
}

// advise returns the first advice that fits. An instance without a daemon of its own does not need enough
// samples, because some queue managers never get a daemon.
func (q *Queue) advise() (Advice, string) {
	sparse := q.least(func(in *Instance) (float64, bool) { return in.Sampled, in.FirstHand && in.Sampled < enoughPercent })
	unread := q.where(func(in *Instance) bool { return in.unread })
	isSingle := q.complete && len(q.Details) == 1
	isRead := q.has(func(in *Instance) bool { return in.Read == nil || *in.Read > 0 })
	switch {
	case sparse != nil && sparse.isNew:
		return Unknown, describeShare("new, so samples for", sparse.Sampled, sparse)
	case sparse != nil:
		return Unknown, describeShare("samples for", sparse.Sampled, sparse)
	case q.acts:
		if idle := q.where(func(in *Instance) bool { return in.FirstHand && !in.Acts }); len(idle) > 0 {
			return Acts, "no rule acts on " + wording.List(idle, 3)
		}
		return Acts, ""
	case len(unread) > 0 && (isSingle || q.triggered() || !isRead): // no rule could bring them to a reader
		reason := "messages lie unread on " + wording.List(unread, 3) + "; start a reader"
		if q.lacksMonQ() {
			reason += ", or turn MONQ on to see one that polls"
		}
		return Prepare, reason
	case isSingle:
		return Leave, "one instance"
	case q.triggered():
		return Leave, "triggered"
	}
	if advice, reason := q.adviseOnPauses(); advice != "" {
		return advice, reason
	}
	if q.Instances == nil {
		return Unknown, "no sample shows other instances"
	}
	if findings := q.findings(); len(findings) > 0 {
		return Prepare, strings.Join(findings, ", ")
	}
	if reason := q.leastRead(func(in *Instance) bool { return *in.Read < enoughPercent }); reason != "" {
		return Protect, reason + "; if the pauses are planned, set the rule's key served"
	}
	return Protect, ""
}

// adviseOnPauses returns the advice for a queue whose readers pause regularly, or "" if their pauses do not decide it.
func (q *Queue) adviseOnPauses() (Advice, string) {
	if q.has(func(in *Instance) bool { return in.accident || in.unread }) || q.lacksMonQ() {
		return "", ""
	}
	if reason := q.leastRead(func(in *Instance) bool { return in.routine && in.FirstHand && !in.unmeasured }); reason != "" {
		return Leave, reason
	}
	if reason := q.leastRead(func(in *Instance) bool { return in.routine && in.FirstHand }); reason != "" {
		return Unknown, reason + ", but MONQ was off, so a reader that polls would not have been noticed"
	}
	if reason := q.leastRead(func(in *Instance) bool { return in.routine }); reason != "" {
		return Unknown, reason + ", but a peer may not notice a reader that polls; use --members"
	}
	return "", ""
}

// leastRead describes the matching instance that was read for the shortest time. It returns "" if no instance with
// enough samples matches.
func (q *Queue) leastRead(match func(*Instance) bool) string {
	in := q.least(func(in *Instance) (float64, bool) { return valueOf(in.Read), in.Sampled >= enoughPercent && match(in) })
	if in == nil {
		return ""
	}
	return describeShare("read", *in.Read, in)
}

// least returns the instance with the lowest value among those that count, or nil.
func (q *Queue) least(measure func(*Instance) (value float64, counts bool)) (found *Instance) {
	var lowest float64
	for i := range q.Details {
		if value, counts := measure(&q.Details[i]); counts && (found == nil || value < lowest) {
			found, lowest = &q.Details[i], value
		}
	}
	return found
}

func describeShare(what string, percent float64, in *Instance) string {
	return fmt.Sprintf("%s %d %% of the time on %s", what, int(percent), in.QMgr)
}

// where returns the queue managers of the instances that match.
func (q *Queue) where(match func(*Instance) bool) (qmgrs []string) {
	for i := range q.Details {
		if match(&q.Details[i]) {
			qmgrs = append(qmgrs, q.Details[i].QMgr)
		}
	}
	return qmgrs
}

func (q *Queue) has(match func(*Instance) bool) bool { return len(q.where(match)) > 0 }

func (q *Queue) lacksMonQ() bool { return q.has(func(in *Instance) bool { return in.NoMonQ != "" }) }

func (q *Queue) triggered() bool {
	return q.has(func(in *Instance) bool { return in.Triggered })
}

// findings lists the attributes for which doctor would warn about a rule that lowers the priority and moves
// messages. A finding names queue managers unless it applies to all instances.
func (q *Queue) findings() (out []string) {
	add := func(text string, match func(*Instance) bool) {
		switch qmgrs := q.where(match); len(qmgrs) {
		case 0:
		case len(q.Details):
			out = append(out, text)
		default:
			out = append(out, text+" on "+wording.List(qmgrs, 3))
		}
	}
	add("CLWLPRTY is 0", func(in *Instance) bool { return in.Priority == 0 })
	out = append(out, q.preferred()...)
	for _, bind := range []string{"OPEN", "GROUP"} {
		add("DEFBIND is "+bind, func(in *Instance) bool { return in.DefBind == bind })
	}
	add("GET is disabled", func(in *Instance) bool { return in.GetDisabled })
	add("NOSHARE is set", func(in *Instance) bool { return in.NoShare })
	add("MONQ is off", func(in *Instance) bool { return in.NoMonQ != "" })
	return out
}

// stepNames are the steps of the workload algorithm that compare a sampled value before the queue's priority.
var stepNames = map[workload.StepName]string{
	workload.StepChannelRank: "the channel's CLWLRANK", workload.StepQueueRank: "CLWLRANK", workload.StepChannelPriority: "the channel's CLWLPRTY",
}

// preferred returns a finding if one instance gets all messages whatever its priority.
func (q *Queue) preferred() []string {
	var cands []workload.Candidate
	for _, in := range q.Details {
		cands = append(cands, workload.Candidate{
			QMgr: in.QMgr, Put: true, ChlWght: 1, ChlRank: in.ChannelRank, QRank: in.Rank, ChlPrty: in.ChannelPriority,
		})
	}
	if qmgr, step := routing.Decisive(cands); stepNames[step] != "" {
		return []string{stepNames[step] + " is highest on " + qmgr}
	}
	return nil
}
