package protect

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// reports collects the members' findings. Package triage makes the records from them, as it does for status.
type reports struct {
	members []triage.SiteMember
	gaps    map[string][]memberGap // by queue
	site    *triage.Site           // nil until the first verdict
}

// memberGap is a finding of one member.
type memberGap struct {
	apitype.Gap
	qmgr           string
	isByDefinition bool
}

const noAnswer = "no answer"

func (s *Site) newReports() *reports {
	r := &reports{gaps: map[string][]memberGap{}}
	for _, qmgr := range s.silent {
		r.members = append(r.members, triage.SiteMember{QMgr: qmgr, Silence: noAnswer})
	}
	return r
}

// add adds the answer of a daemon. The result is valid until the next call.
func (r *reports) add(d *estate.Daemon, answer *apitype.Inspection) *triage.SiteMember {
	m := triage.SiteMember{QMgr: d.Status.QMgr, Observes: d.Role() == estate.Observes, Drained: d.Status.Drained, Holds: d.Status.Holds}
	outlines := map[string]setup.Instance{}
	for _, in := range answer.Instances {
		outlines[in.Queue] = in
	}
	for i := range answer.Protection {
		p := &answer.Protection[i]
		in, outline := triage.InstanceOf(p), outlines[p.Queue]
		if outline.Queue != "" { // a queue without a cluster has none
			in.Others, in.Lowered = outline.Others, outline.Lowered
			in.Readers = new(outline.Readers)
		}
		m.Instances = append(m.Instances, in)
		gaps := r.gaps[p.Queue]
		for _, g := range p.Gaps {
			gaps = append(gaps, memberGap{g, m.QMgr, g.IsByDefinition(outline.OthersUp)})
		}
		r.gaps[p.Queue] = gaps
	}
	r.members = append(r.members, m)
	return &r.members[len(r.members)-1]
}

// addSilent adds a daemon that gave no verdict. Its peers may still trust its last report.
func (r *reports) addSilent(d *estate.Daemon, plans []*setup.Plan) {
	m := triage.SiteMember{QMgr: d.Status.QMgr, Silence: noAnswer}
	for _, p := range plans {
		if instanceOn(p.Instances, d) != nil {
			m.Instances = append(m.Instances, apitype.GuardedInstance{Queue: p.Rule.Queue})
		}
	}
	r.members = append(r.members, m)
}

func (r *reports) verdict(queue string) Verdict {
	if r.site == nil {
		r.site = triage.JudgeSite(r.members)
	}
	q := r.site.Record(queue)
	if q == nil || q.Protection == "" {
		q = &apitype.QueueRecord{Protection: apitype.ProtectionUnknown, Detail: "no daemon with the rule reports on an instance", Gap: &apitype.Gap{Reason: "no_sample"}}
	}
	main := cmp.Or(q.Gap, &apitype.Gap{})
	v := Verdict{Protection: q.Protection, State: r.site.ProtectionState(queue), Why: q.Reason, Reason: string(main.Reason), Text: q.Detail, Fix: q.Fix}
	for _, g := range r.gaps[queue] {
		v.ByDefinition = v.ByDefinition || g.isByDefinition
		switch text := g.Text + "; " + cmdline.WithHost(g.Fix, g.qmgr); {
		case g.IsAboutMonitoring() && g.Text != main.Text:
			v.Unmeasured = append(v.Unmeasured, text)
		case g.isByDefinition && !main.IsByDefinition(true): // a missing reader must not hide a gap that outlasts it
			v.Definitions = []string{text}
		}
	}
	slices.Sort(v.Unmeasured)
	v.Unmeasured = slices.Compact(v.Unmeasured)
	return v
}

func (r *reports) mayPass(queue string) bool {
	gaps, reported := r.gaps[queue]
	return !reported || slices.ContainsFunc(gaps, func(g memberGap) bool { return g.Reason.MayPass() })
}

func (r *reports) awaitsAlter(queue string) bool {
	return slices.ContainsFunc(r.gaps[queue], func(g memberGap) bool { return g.Reason.AwaitsAlter() })
}
