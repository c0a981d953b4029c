package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

// readConfig reads the configuration file of --config, and takes the queue manager and the data folder from it.
func (f *redistributeFlags) readConfig(env *cmdutil.Env) error {
	if f.config == "" {
		return nil
	}
	var err error
	if f.file, err = loadConfigFile(env, f.config); err != nil {
		return err
	}
	f.which.qmgr = f.file.QueueManager.Name
	f.which.data = cmp.Or(f.which.data, f.file.Data)
	return nil
}

// daemonOrState returns a client for the running daemon, or else the daemon's stored state. If there
// has never been a daemon, it creates an empty state.
func (f *redistributeFlags) daemonOrState(ctx context.Context, env *cmdutil.Env) (*daemonClient, *daemon.Offline, error) {
	if f.which.url != "" {
		client, err := f.which.find(env)
		return client, nil, err
	}
	data, err := env.DaemonData(f.which.data)
	if err != nil {
		return nil, nil, err
	}
	running, err := runningDaemons(data)
	if err != nil {
		return nil, nil, err
	}
	name := f.which.qmgr
	if name == "" && len(running) == 1 {
		name = running[0]
	}
	if slices.Contains(running, name) || (name == "" && len(running) > 0) {
		client, err := f.which.find(env)
		if err == nil {
			err = datadir.CheckListening(ctx, data, name)
		}
		return client, nil, offlineExit(err)
	}
	if f.cancel {
		return nil, nil, cmdutil.Unreachablef("no daemon runs under %s; if another redistribute command is moving messages, interrupt that command", data)
	}
	if name == "" {
		switch name, err = cmdutil.OnlyQMgr(data); {
		case errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR):
			return nil, nil, cmdutil.Usagef("redistribute: no daemon runs; %w", err)
		case err != nil:
			return nil, nil, cmdutil.EngineExit(err)
		}
	}
	offline, err := f.openOffline(ctx, env, data, name)
	return nil, offline, err
}

// openOffline locks and opens the folder of a daemon that is not running.
func (f *redistributeFlags) openOffline(ctx context.Context, env *cmdutil.Env, data, name string) (*daemon.Offline, error) {
	if _, err := mqengine.FolderName(name); err != nil {
		return nil, cmdutil.Usagef("redistribute: %w", err)
	}
	known, err := datadir.HasState(data, name)
	if err != nil {
		return nil, cmdutil.Failedf("%w", err)
	}
	// New files must belong to the daemon's user. A future daemon would run as the queue manager's user.
	dir, err := datadir.DaemonDir(data, name)
	if !known {
		dir, err = mqengine.Folder(data, name)
	}
	if err != nil {
		return nil, cmdutil.Usagef("redistribute: %w", err)
	}
	if err := datadir.ActAsOwner(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, cmdutil.Failedf("%w", err)
	}
	open := daemon.OpenOffline
	if !known {
		// Check the connection first, so that no folder is created for a missing queue manager.
		probe, err := daemon.CreateOffline(data, name, true, hclog.NewNullLogger())
		if err == nil {
			probe.UseConfig(f.file)
			err = probe.CheckReachable(ctx)
		}
		if errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR) && f.file == nil {
			return nil, cmdutil.Unreachablef("redistribute: %s has no daemon and no folder under %s; run the command%s, or give its --config", name, data, hostOfMember(env, name))
		}
		if err != nil {
			return nil, offlineExit(err)
		}
		open = func(data, name string, logger hclog.Logger) (*daemon.Offline, error) {
			return daemon.CreateOffline(data, name, f.dryRun, logger)
		}
	}
	offline, err := open(data, name, hclog.NewNullLogger())
	if err != nil {
		return nil, offlineExit(err)
	}
	offline.UseConfig(f.file)
	if err := offline.CheckReachable(ctx); err != nil {
		return nil, errors.Join(offlineExit(err), offline.Close())
	}
	fmt.Fprintf(env.Stderr, "the daemon of %s is not running; this command moves the messages itself\n", name)
	return offline, nil
}

// offlineExit adds the exit code to an error.
func offlineExit(err error) error {
	var exit *cmdutil.ExitError
	switch {
	case err == nil || errors.As(err, &exit):
		return err
	case errors.Is(err, daemon.ErrUnreachable), errors.Is(err, apitype.ErrUnavailable):
		return cmdutil.Unreachablef("%s", apitype.Text(err))
	case errors.Is(err, datadir.ErrInUse), errors.Is(err, apitype.ErrRefused), errors.Is(err, apitype.ErrBusy), errors.Is(err, daemon.ErrRules):
		return cmdutil.Refusedf("%s", apitype.Text(err))
	case errors.Is(err, apitype.ErrBadRequest):
		return cmdutil.Usagef("%s", apitype.Text(err))
	default:
		return cmdutil.Failedf("%s", apitype.Text(err))
	}
}

// runOffline forecasts or moves the messages in this process.
func (f *redistributeFlags) runOffline(ctx context.Context, env *cmdutil.Env, offline *daemon.Offline, ask apitype.RedistributeRequest) queueMove {
	if f.dryRun {
		forecast, err := offline.Forecast(ctx, f.file, ask)
		if err != nil {
			return queueMove{err: offlineExit(cmdutil.Signalled(ctx, err))}
		}
		return queueMove{Forecast: &forecast}
	}
	request, err := daemon.MoveRequest(person(), ask)
	if err != nil {
		return queueMove{err: offlineExit(err)}
	}
	progress := f.newProgress(env)
	run, err := offline.Redistribute(ctx, f.file, request, func(r *apitype.Redistribution) { progress.step(r, time.Now()) })
	progress.end()
	if err != nil {
		return queueMove{err: offlineExit(cmdutil.Signalled(ctx, err))}
	}
	return queueMove{Run: &run, err: errorOfRun(&run)}
}
