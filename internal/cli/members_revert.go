package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// revertMembers restores lowered values on all chosen queue managers.
func revertMembers(ctx context.Context, env *cmdutil.Env, which *daemonFlags, format string, ask apitype.RevertRequest) error {
	c := memberChange{verb: "revert", done: "reverted", apply: func(ctx context.Context, m *estate.Daemons, o *outcome) {
		memberRevert{ask, which.members.yes}.apply(ctx, m, o)
	}}
	report, err := c.runOrAsk(ctx, env, which, format)
	if err == nil && report.isEmpty() && slices.ContainsFunc(report.Members, func(o outcome) bool { return len(o.Notes) > 0 }) && !ask.All {
		return cmdutil.Failedf("revert: no daemon has lowered %s; situationd lowered --members lists the names", ask.Queue)
	}
	return err
}

// memberRevert applies a revert to one member.
type memberRevert struct {
	apitype.RevertRequest
	yes bool
}

func (r memberRevert) apply(ctx context.Context, m *estate.Daemons, o *outcome) {
	for i, d := range m.Answering() {
		if i == 0 || d.Role() == estate.Acts {
			r.applyTo(ctx, d, o)
		}
	}
	o.failUnlessActive(m)
	if s := m.BestInformed(); o.Error == "" && s.Role() == estate.NotReady { // it has not read the records of lowered values
		o.fail(&s.Daemon, cmdutil.ExitUnreachable, "the daemon is not ready: %s", s.Status.NotReady)
	}
}

func (r memberRevert) applyTo(ctx context.Context, d *estate.Daemon, o *outcome) {
	lowered, err := estate.ReadLowered(ctx, d)
	if err != nil {
		o.fail(d, cmdutil.ExitUnreachable, "%v", err)
		return
	}
	var answer apitype.Reverted
	var others []string
	names := rule.NewNames(r.Queue)
	for _, l := range lowered {
		switch {
		case l.Back == apitype.BackWould:
		case l.Before != nil && (r.All || names.Match(l.Name())):
			answer.Reverted = append(answer.Reverted, l)
		case !slices.Contains(others, l.Name()):
			others = append(others, l.Name())
		}
	}
	if len(others) > 0 {
		o.Notes = append(o.Notes, "stays lowered: "+wording.List(others, 3))
	}
	if r.yes && len(answer.Reverted) > 0 {
		answer = apitype.Reverted{}
		if err := d.Post(ctx, "/api/v1/revert", r.RevertRequest, &answer); err != nil {
			o.failRequest(d, err)
			return
		}
	}
	for i := range answer.Reverted {
		if l := &answer.Reverted[i]; !stillLowered(answer.Left, l) {
			o.add(fmt.Sprintf("restore %s from %s(%s) to %[2]s(%[4]s)", l.Name(), l.Attribute, l.Value, text(l.Before)))
		}
	}
	if n := len(answer.Left); n > 0 {
		o.fail(d, cmdutil.ExitFailed, "%s not restored: %s", wording.Count(n, "change"), cmp.Or(answer.Reason, "situationd actions shows the reason"))
	}
}
