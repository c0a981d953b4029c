package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/siteinit"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// checkLeaving objects to --without while messages wait on a member, because no other daemon would report them
// afterwards. A member that does not answer may be gone for good, so it only gets a note.
func (f *initFlags) checkLeaving(ctx context.Context, env *cmdutil.Env, host *siteinit.Host, plan *siteinit.Plan) error {
	if host.State == nil || f.request.Force {
		return nil
	}
	for _, qmgr := range f.request.Without {
		if !slices.ContainsFunc(host.State.Site.Members, func(m siteinit.Member) bool { return m.QMgr == qmgr }) {
			continue
		}
		waiting, silence := waitingOn(ctx, env, host.Dir, qmgr)
		if len(waiting) > 0 {
			return cmdutil.Refusedf("init: messages still wait on %s: %s; nothing was changed; run %s%s, "+
				"or, if %[1]s has left its cluster, let an application read them there; --force removes the member and leaves the messages behind",
				qmgr, wording.List(waiting, maxNamed), cmdline.For(qmgr, "drain"), cmdline.OnHostOf(qmgr))
		}
		if silence != "" {
			plan.Notes = append(plan.Notes, fmt.Sprintf("It is unknown whether messages still wait on %s: %s.", qmgr, silence))
		}
	}
	return nil
}

// waitingOn asks a member's daemon for its messages, with the site's files in dir. silence is the reason why the
// answer may be incomplete.
func waitingOn(ctx context.Context, env *cmdutil.Env, dir, qmgr string) (waiting []string, silence string) {
	login, err := siteLogin(dir)
	if err != nil {
		return nil, err.Error()
	}
	flags := &daemonFlags{httpConfig: login, members: memberFlags{file: filepath.Join(dir, "members.yaml"), qmgrs: []string{qmgr}}}
	answers, err := askEstate(ctx, env, flags, estate.Options{}, readWaiting)
	if err != nil {
		return nil, err.Error()
	}
	if best := answers[0].BestInformed(); best != nil {
		waiting = best.Value
	}
	return waiting, answers[0].Silence()
}

// readWaiting describes the messages on a daemon's cluster queues, and those that wait for its stalled channels.
func readWaiting(ctx context.Context, d *estate.Daemon) (waiting []string, err error) {
	var status apitype.PeerStatus
	err = d.Get(ctx, "/api/v1/peer?now=true&queue="+apitype.AllQueues, &status)
	for i := range status.Queues {
		if q := &status.Queues[i]; q.CurDepth > 0 {
			waiting = append(waiting, wording.Number(q.CurDepth)+" on "+q.Queue)
		}
	}
	for i := range d.Status.StalledChannels {
		waiting = append(waiting, "some on "+d.Status.StalledChannels[i].XmitQ)
	}
	return slices.Compact(waiting), err
}
