package doctor

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// askPeers reads the members files, and queries each peer URL once. askMembers queries the members later,
// because only the sample shows which of them share a queue.
func (x *examination) askPeers(ctx context.Context) {
	if len(x.cfg.Peers) == 0 {
		return
	}
	long := func() time.Duration { return time.Minute }
	var err error
	x.peers, err = peers.New(peers.Options{QMgr: x.report.QMgr, Peers: x.cfg.Peers, Dir: x.daemonDir(), MaxSampleAge: long, Logger: hclog.NewNullLogger()})
	if err != nil {
		x.report.Add(apitype.CheckMissing, "peer", "", "%v", err)
		return
	}
	defer x.peers.CloseIdle()
	x.addAnswers(x.peers.Refresh(ctx))
	if len(x.cfg.MemberFiles()) == 0 {
		return
	}
	errs := x.peers.FileErrors()
	for _, err := range errs {
		x.report.Add(apitype.CheckMissing, "members", "", "the previous list of members stays in force: %v", err)
	}
	if len(errs) > 0 {
		return
	}
	all := x.peers.Members()
	if slices.ContainsFunc(all, func(m peers.Member) bool { return m.QMgr == x.report.QMgr }) {
		x.report.Add(apitype.CheckOK, "members", "", "%s; the daemon asks those that share a queue with %s", wording.Count(len(all), "member"), x.report.QMgr)
	} else {
		x.report.Add(apitype.CheckWarning, "members", "add this queue manager to the members file on every host",
			"%s is not among the %s, so other daemons do not ask this one", x.report.QMgr, wording.Count(len(all), "member"))
	}
}

// askMembers asks the members that share a queue in the sample, and adds their reports to it.
func (x *examination) askMembers(ctx context.Context, obs *sample.Observation) {
	if x.peers == nil {
		return
	}
	defer x.peers.CloseIdle()
	neighbours := peers.Neighbours{Rows: func() []sample.Row { return obs.Rows }}
	x.addAnswers(x.peers.RefreshMembers(ctx, neighbours.Of("")))
	now := time.Now()
	for i := range obs.Rows {
		row := &obs.Rows[i]
		for j := range row.Instances {
			if in := &row.Instances[j]; !in.Local {
				x.peers.Describe(row.Queue, in, now)
			}
		}
	}
}

// findElsewhere asks the other members for the queues that the rules name and the sample lacks.
func (x *examination) findElsewhere(ctx context.Context, f *Facts) {
	if x.peers == nil {
		return
	}
	defer x.peers.CloseIdle()
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	census := peers.Census{Client: x.peers}
	absent := f.absent()
	unfound := f.Rules.Unfound(f.Sample)
	census.Take(ctx, slices.Concat(absent, rule.AbsentQueues(unfound)))
	f.LacksAnswers = !census.IsComplete()
	f.Elsewhere, f.RulesElsewhere = map[string]bool{}, map[string]bool{}
	for _, name := range absent {
		f.Elsewhere[name] = census.Has(func(_, queue, _ string) bool { return queue == name })
	}
	for i := range unfound {
		f.RulesElsewhere[unfound[i].Situation] = census.Has(unfound[i].WatchesElsewhere)
	}
}

// addAnswers reports each peer. A silent peer is only a warning: the findings about each queue show
// whether a rule needs it.
func (x *examination) addAnswers(answers []peers.Answer) {
	for _, answer := range answers {
		if answer.Err != nil {
			x.report.Add(apitype.CheckWarning, "peer", "", "%v", answer.Err)
		} else {
			x.report.Add(apitype.CheckOK, "peer", "", "%s is the daemon of %s", answer.Address, answer.QMgr)
		}
	}
}
