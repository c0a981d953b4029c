package triage

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// sharedHolds lists the holds that several members have. A daemon offers the release of its own copy, which would leave
// the others in force. So the site offers release --site instead.
type sharedHolds []apitype.Held

// maxSharedHolds limits the work for members with many holds.
const maxSharedHolds = 100

// findSharedHolds leaves out a hold whose release on the site would end a different hold too.
func findSharedHolds(members []SiteMember) (shared sharedHolds) {
	var distinct []apitype.Held
	var holders [][]string
	for i := range members {
		for _, h := range members[i].Holds {
			at := slices.IndexFunc(distinct, func(o apitype.Held) bool { return o.Queue == h.Queue && o.Reason == h.Reason && o.By == h.By })
			switch {
			case at >= 0:
				holders[at] = append(holders[at], members[i].QMgr)
			case len(distinct) == maxSharedHolds:
				return nil
			default:
				distinct, holders = append(distinct, h), append(holders, []string{members[i].QMgr})
			}
		}
	}
	for i, h := range distinct {
		endsOther := slices.ContainsFunc(slices.Concat(distinct[:i], distinct[i+1:]), func(o apitype.Held) bool { return o.Scope().EndedBy(h.Queue, h.Reason) })
		if len(slices.Compact(holders[i])) > 1 && !endsOther {
			shared = append(shared, h)
		}
	}
	return shared
}

// widen returns the command for the site, if a member's command releases a shared hold. Otherwise it returns "".
func (holds sharedHolds) widen(command, qmgr string) string {
	for i := range holds {
		if h := &holds[i]; command == cmdline.Release(qmgr, h.Queue, h.Reason) {
			return cmdline.ReleaseOnSite(h.Queue, h.Reason)
		}
	}
	return ""
}

// fixOnSite returns the fix of a member's gap, with the host on which to run it.
func (holds sharedHolds) fixOnSite(gap *apitype.Gap, qmgr string) string {
	if command := holds.widen(gap.Fix, qmgr); command != "" {
		return "run " + command + cmdline.OnFirstHost
	}
	return cmdline.WithHost(clipSentence(gap.Fix), qmgr)
}

// widenRemarks returns the remarks of a symptom with the step for the site.
func (holds sharedHolds) widenRemarks(remarks []incident.Remark) []incident.Remark {
	for i, r := range remarks {
		if r.Code == incident.Hold && slices.ContainsFunc(holds, func(h apitype.Held) bool { return h.Queue == r.Name && h.Reason == r.Reason }) {
			remarks = slices.Clone(remarks) // the member's report is shared
			remarks[i].Code = incident.HoldOnSite
		}
	}
	return remarks
}

// WidenAdvice returns a member's advice with the commands for the site. The advice of a peer is one span.
func (s *Site) WidenAdvice(advice Text, qmgr string) Text {
	advice = slices.Clone(advice)
	place := " on " + qmgr + "'s host"
	for i := range advice {
		span := &advice[i]
		if command := s.holds.widen(span.Text, qmgr); command != "" && i+1 < len(advice) {
			span.Text = command
			advice[i+1].Text = strings.Replace(advice[i+1].Text, place, cmdline.OnFirstHost, 1)
		}
		for _, h := range s.holds {
			span.Text = strings.ReplaceAll(span.Text, cmdline.Release(qmgr, h.Queue, h.Reason)+place, cmdline.ReleaseOnSite(h.Queue, h.Reason)+cmdline.OnFirstHost)
		}
	}
	return advice
}
