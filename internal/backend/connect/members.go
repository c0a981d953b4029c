package connect

import (
	"context"
	"errors"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// AskMember runs commands on any queue manager of a cluster.
type AskMember func(ctx context.Context, qmgr string, cmds ...*mqsc.Command) ([]mqsc.Result, error)

// Members returns an AskMember that reaches the cluster through the Dialer's queue manager.
// On the embedded engine, wait limits the time for each reply of a remote command server.
func (d *Dialer) Members(wait time.Duration) AskMember {
	if !d.qmgr.Connect.IBM() {
		return EmbeddedMembers(d.opt.Data, d.qmgr.Name, d.appl(), wait)
	}
	return func(ctx context.Context, name string, cmds ...*mqsc.Command) (results []mqsc.Result, err error) {
		run, err := d.newRunner(ctx, name)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, run.Close(context.WithoutCancel(ctx))) }()
		return run.Run(ctx, cmds)
	}
}

// EmbeddedMembers returns an AskMember for a cluster of embedded queue managers. It uses the
// socket of a member that runs under the data folder. It reaches the command servers of other
// members through the queue manager via, and wait limits the time for each of their replies.
func EmbeddedMembers(data, via string, appl api.Appl, wait time.Duration) AskMember {
	return func(ctx context.Context, name string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
		if _, err := mqengine.FolderName(name); err != nil {
			return nil, err
		}
		conn, err := Embedded(ctx, data, name, appl)
		switch {
		case err == nil:
			return runAndDisconnect(ctx, conn, conn.Command, cmds)
		case name == via:
			return nil, err
		}
		if conn, err = Embedded(ctx, data, via, appl); err != nil {
			return nil, err
		}
		remote, err := mqengine.OpenRemote(ctx, conn, name, wait)
		if err != nil {
			return nil, errors.Join(err, conn.Disconnect(ctx))
		}
		return runAndDisconnect(ctx, conn, func(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
			answer, err := remote.Command(ctx, cmd)
			return mqsc.Result{Failed: answer.Failed, Responses: mqsc.ParseResponses(answer.Text)}, err
		}, cmds)
	}
}

// HostedMember returns an AskMember that runs all commands on a queue manager in this process.
func HostedMember(qm *mqengine.QueueManager) AskMember {
	return func(ctx context.Context, _ string, cmds ...*mqsc.Command) ([]mqsc.Result, error) {
		conn, err := qm.Connect(ctx, Appl())
		if err != nil {
			return nil, err
		}
		return runAndDisconnect(ctx, conn, conn.Command, cmds)
	}
}

// runAndDisconnect runs the commands in order and then disconnects, also after an error.
func runAndDisconnect(ctx context.Context, conn local.Conn,
	run func(context.Context, *mqsc.Command) (mqsc.Result, error), cmds []*mqsc.Command,
) (results []mqsc.Result, err error) {
	defer func() { err = errors.Join(err, conn.Disconnect(context.WithoutCancel(ctx))) }()
	for _, cmd := range cmds {
		result, err := run(ctx, cmd)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return results, nil
}
