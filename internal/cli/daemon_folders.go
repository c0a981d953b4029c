package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/daemon"
)

// daemonFolder is the folder of one daemon on this host.
type daemonFolder struct {
	data, qmgr string
	running    bool
}

// dataOfFile returns the data folder of the daemon that runs with cfg. Only an installed file is the system service's.
// asked is the value of --data. The command run does not use this rule: it starts a daemon of the calling user.
func dataOfFile(env *cmdutil.Env, cfg *config.Config, asked string) (string, error) {
	if isSameFolder(filepath.Dir(cfg.Path), env.ConfigDir()) {
		return env.DaemonData(cmp.Or(asked, cfg.Data))
	}
	return env.DataDir(cmp.Or(asked, cfg.Data))
}

// findOrOpen returns a client for the running daemon, or else the daemon's stored state.
func (f *daemonFlags) findOrOpen(env *cmdutil.Env) (*daemonClient, *daemon.Offline, error) {
	if f.url != "" {
		client, err := f.find(env)
		return client, nil, err
	}
	folder, err := f.chooseFolder(env)
	if err != nil {
		return nil, nil, err
	}
	return folder.open(env)
}

// chooseFolder returns the folder that the flags select. Without --qmgr, a running daemon has precedence.
func (f *daemonFlags) chooseFolder(env *cmdutil.Env) (daemonFolder, error) {
	data, err := env.DaemonData(f.data)
	if err != nil {
		return daemonFolder{}, err
	}
	running, err := runningDaemons(data)
	if err != nil {
		return daemonFolder{}, err
	}
	states, err := datadir.FindStates(data)
	switch {
	case err != nil:
		return daemonFolder{}, cmdutil.Unreachablef("cannot search for daemons: %w", err)
	case f.qmgr != "":
		return daemonFolder{data: data, qmgr: f.qmgr, running: slices.Contains(running, f.qmgr)}, nil
	case len(running) > 1:
		return daemonFolder{}, severalRun(running)
	case len(running) == 1:
		return daemonFolder{data: data, qmgr: running[0], running: true}, nil
	case len(states) > 1:
		return daemonFolder{}, cmdutil.Usagef("no daemon runs, and several have stored their state here (%s); name one with --qmgr", strings.Join(states, ", "))
	case len(states) == 1:
		return daemonFolder{data: data, qmgr: states[0]}, nil
	}
	return daemonFolder{}, noState(data)
}

func severalRun(qmgrs []string) error {
	return cmdutil.Usagef("several daemons run (%s); name one with --qmgr", strings.Join(qmgrs, ", "))
}

func noState(data string) error {
	return cmdutil.Unreachablef("no daemon runs under %s, and none has stored its state there", data)
}

// runningDaemons lists the queue managers whose daemons run under a data folder.
func runningDaemons(data string) ([]string, error) {
	running, err := datadir.FindDaemons(data)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return nil, cmdutil.Unreachablef("cannot search for daemons: %w%s", err, groupHint(data))
	case err != nil:
		return nil, cmdutil.Unreachablef("cannot search for daemons: %w", err)
	}
	return running, nil
}

// allFolders returns the folder of each daemon that runs or has run on this host. With --data it searches only
// there. After an error, the result still has the folders that it has found.
func (f *daemonFlags) allFolders(env *cmdutil.Env) ([]daemonFolder, error) {
	usual, err := env.DaemonData(f.data)
	if err != nil {
		return nil, err
	}
	places := []string{usual}
	if f.data == "" {
		places = addConfiguredData(addSystemData(places, env), env.ConfigDir())
	}
	var (
		folders  []daemonFolder
		failures []error
	)
	for _, data := range places {
		running, runningErr := runningDaemons(data)
		states, statesErr := datadir.FindStates(data)
		failures = append(failures, runningErr, statesErr)
		for _, qmgr := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(running, states)))) {
			folders = append(folders, daemonFolder{data: data, qmgr: qmgr, running: slices.Contains(running, qmgr)})
		}
	}
	err = errors.Join(failures...)
	if err == nil && len(folders) == 0 {
		err = noState(usual)
	}
	return folders, err
}

// addSystemData appends the folder of the system's service, for a user who has a folder of their own too.
func addSystemData(places []string, env *cmdutil.Env) []string {
	system, err := env.SystemData("")
	if err != nil || system == places[0] {
		return places
	}
	_, err = os.ReadDir(system)
	if errors.Is(err, fs.ErrPermission) {
		fmt.Fprintf(env.Stderr, "the daemons under %s are left out: permission denied%s\n", system, groupHint(system))
	}
	if err != nil {
		return places
	}
	return addPlace(places, system)
}

// addConfiguredData appends the further data folders that the configuration files in dir name.
func addConfiguredData(places []string, dir string) []string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.yaml")) // a host need not have this folder
	for _, file := range files {
		_, data, _ := config.Identify(file) // most files there are no configuration files
		if data != "" {
			places = addPlace(places, data)
		}
	}
	return places
}

func addPlace(places []string, data string) []string {
	if !slices.ContainsFunc(places, func(known string) bool { return isSameFolder(known, data) }) {
		places = append(places, data)
	}
	return places
}

func isSameFolder(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return errors.Join(firstErr, secondErr) == nil && os.SameFile(first, second)
}

// open returns a client if the daemon runs, or else its stored state. For the state, root becomes the folder's owner.
func (d daemonFolder) open(env *cmdutil.Env) (*daemonClient, *daemon.Offline, error) {
	if d.running {
		client, err := (&daemonFlags{data: d.data, qmgr: d.qmgr}).find(env)
		return client, nil, err
	}
	dir, err := datadir.DaemonDir(d.data, d.qmgr)
	if err != nil {
		return nil, nil, cmdutil.Usagef("%w", err)
	}
	if err := datadir.ActAsOwner(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, cmdutil.Failedf("%w", err)
	}
	offline, err := daemon.OpenOffline(d.data, d.qmgr, hclog.NewNullLogger())
	switch {
	case errors.Is(err, datadir.ErrInUse):
		return nil, nil, cmdutil.Refusedf("%w", err)
	case errors.Is(err, daemon.ErrNoState):
		return nil, nil, cmdutil.Unreachablef("%w here; run the command%s", err, hostOfMember(env, d.qmgr))
	case errors.Is(err, fs.ErrPermission):
		return nil, nil, cmdutil.Failedf("the daemon of %s is not running, and only its user and root may open its state: %w", d.qmgr, err)
	case err != nil:
		return nil, nil, cmdutil.Failedf("%w", err)
	}
	fmt.Fprintf(env.Stderr, "the daemon of %s is not running; this is its stored state\n", d.qmgr)
	return nil, offline, nil
}

// lowered returns the lowered values of the folder's daemon.
func (d daemonFolder) lowered(ctx context.Context, env *cmdutil.Env) (list []apitype.LoweredItem, err error) {
	err = datadir.KeepingUser(func() error { // the next folder may have another owner
		client, offline, err := d.open(env)
		if err == nil {
			list, err = readLowered(ctx, client, offline)
		}
		return err
	})
	return list, err
}
