package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/siteinit"
)

// configFlag is the shared --config. It selects the daemon of that file, or with --site the site in the file's folder.
type configFlag struct{ flags *daemonFlags }

func (c configFlag) String() string { return c.flags.config }
func (configFlag) Type() string     { return "string" }

func (c configFlag) Set(value string) error {
	c.flags.config = value
	return nil
}

func (f *daemonFlags) registerConfig(cmd *cobra.Command) {
	cmd.Flags().Var(configFlag{f}, "config", "select the daemon by its configuration `file`")
}

// expandSelection replaces --config and --site with the flags that they stand for.
func expandSelection(cmd *cobra.Command, env *cmdutil.Env) error {
	f := &daemonFlags{}
	if flag := cmd.Flags().Lookup("config"); flag != nil && flag.Changed {
		if shared, ok := flag.Value.(configFlag); ok {
			f = shared.flags
			if err := f.expandConfig(cmd, env); err != nil {
				return err
			}
		}
	}
	return expandSite(cmd, f.siteDir(env))
}

func (f *daemonFlags) expandConfig(cmd *cobra.Command, env *cmdutil.Env) error {
	verb := cmdutil.VerbOf(cmd)
	if f.config == "" { // an empty shell variable must not select another daemon
		return cmdutil.Usagef("%s: --config needs the name of a file", verb)
	}
	qmgr, data, err := identifyDaemon(f.config)
	switch {
	case err != nil:
		return cmdutil.Usagef("%s: --config: %w", verb, err)
	case cmd.Flags().Changed("members"):
		return cmdutil.Usagef("%s: --config and --members both select the daemons; use one of them", verb)
	case asksSite(cmd):
		return nil
	}
	if err := f.checkOnlyConfig(verb); err != nil {
		return err
	}
	f.qmgr = qmgr
	f.data, err = dataOfFile(env, &config.Config{Path: f.config, Data: data}, f.data)
	return err
}

// checkOnlyConfig rejects the flags that would name a second daemon beside --config.
func (f *daemonFlags) checkOnlyConfig(verb string) error {
	if f.qmgr != "" || f.url != "" {
		return cmdutil.Usagef("%s: --config names the daemon; leave out --qmgr and --url", verb)
	}
	return nil
}

// identifyDaemon returns the queue manager and the data folder of a configuration file. Other errors in the file do not
// matter, because its daemon may still run.
func identifyDaemon(file string) (qmgr, data string, err error) {
	qmgr, data, err = config.Identify(file)
	if err == nil && qmgr == "" {
		err = fmt.Errorf("%s names no queue manager; use a daemon's configuration file, or find its errors with situationd check", file)
	}
	return qmgr, data, err
}

// siteDir returns the folder with the site's members and logins.
func (f *daemonFlags) siteDir(env *cmdutil.Env) string {
	if f.config != "" {
		return filepath.Dir(f.config)
	}
	return env.ConfigDir()
}

// qmgrOfFileUsage describes --qmgr in a command that connects to the queue manager itself.
const qmgrOfFileUsage = "use the installed configuration file of this queue manager's daemon"

// installedFileOf returns the configuration file in dir that names a queue manager.
func installedFileOf(verb, dir, qmgr string) (string, error) {
	switch files := siteinit.ConfigFilesOf(dir, qmgr); len(files) {
	case 0:
		return "", cmdutil.Usagef("%s: no file that you can read in %s names the queue manager %q; run %[1]s on its host, or use --config FILE", verb, dir, qmgr)
	case 1:
		return files[0], nil
	default:
		return "", cmdutil.Usagef("%s: several files name %s (%s); choose one with --config", verb, qmgr, strings.Join(files, ", "))
	}
}

// selection names the queue managers to which a command connects: by configuration files, and embedded ones by name.
type selection struct{ files, embedded []string }

// complete applies --qmgr, or the default if nothing is selected: the embedded queue managers that run here, or else
// the file that init has written.
func (s *selection) complete(env *cmdutil.Env, verb, data, qmgr string) error {
	if len(s.files)+len(s.embedded) > 0 {
		if qmgr != "" {
			return cmdutil.Usagef("%s: both --qmgr and another argument name the queue manager; use only one of them", verb)
		}
		return nil
	}
	var running []string
	dir, err := env.DataDir(data)
	if err == nil {
		running, err = runningQMgrs(dir)
	}
	file := siteinit.ConfigFile(env.ConfigDir())
	if qmgr != "" {
		file, err = installedFileOf(verb, env.ConfigDir(), qmgr)
	}
	switch {
	case qmgr == "" && err == nil:
		s.embedded = running
	case file != "":
		s.files = []string{file}
	case slices.Contains(running, qmgr): // its daemon has a file elsewhere, or it has none
		s.embedded = []string{qmgr}
	default:
		return err
	}
	return nil
}
