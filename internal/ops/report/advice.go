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
	Prepare Advice = "prepare" // the definition must change first
	Protect Advice = "protect"
)

// Advices returns all kinds of advice in the order of a report. The kinds that require action come first.
func Advices() []Advice { return []Advice{Protect, Prepare, Acts, Leave, Unknown} }

func (a Advice) order() int { return slices.Index(Advices(), a) }

// advise returns the first advice that fits. An instance without a daemon of its own does not need enough
// samples, because some queue managers never get a daemon.
func (q *Queue) advise() (Advice, string) {
	sampled, read := 100.0, 100.0
	for _, in := range q.Details {
		if in.FirstHand {
			sampled = min(sampled, in.Sampled)
		}
		if in.Sampled >= enoughPercent {
			read = min(read, *in.Read)
		}
	}
	readText := fmt.Sprintf("read %d %% of the time", int(read))
	pauses := func(in *Instance) bool { return in.Sampled >= enoughPercent && in.routine }
	switch {
	case sampled < enoughPercent:
		return Unknown, fmt.Sprintf("samples for %d %% of the time", int(sampled))
	case q.acts:
		if idle := q.where(func(in *Instance) bool { return in.FirstHand && !in.Acts }); len(idle) > 0 {
			return Acts, "not on " + wording.List(idle, 3)
		}
		return Acts, ""
	case q.complete && len(q.Details) == 1:
		return Leave, "one instance"
	case q.triggered():
		return Leave, "triggered"
	case q.has(func(in *Instance) bool { return in.accident }), q.lacksMonQ(): // the reader's pauses do not affect the advice
	case q.has(func(in *Instance) bool { return pauses(in) && in.FirstHand && !in.unmeasured }):
		return Leave, readText
	case q.has(func(in *Instance) bool { return pauses(in) && in.FirstHand }):
		return Unknown, readText + ", but MONQ was off, so a polling reader looked like none"
	case q.has(pauses):
		return Unknown, readText + ", but a peer may take a polling reader for none; use --members"
	}
	if q.Instances == nil {
		return Unknown, "no sample shows other instances"
	}
	if findings := q.findings(); len(findings) > 0 {
		return Prepare, strings.Join(findings, ", ")
	}
	if read < enoughPercent {
		return Protect, readText + "; set served if that is planned"
	}
	return Protect, ""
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
