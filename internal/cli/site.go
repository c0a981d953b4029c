package cli

import (
	"cmp"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/siteinit"
	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// withClients completes the advice to run init, for a person whose queue managers are elsewhere.
const withClients = siteinit.ClientsHint + ", and set SITUATIOND_CONFIG_DIR to the folder named operator that init writes"

// impliesSite is the annotation of a command that uses --site unless it gets --members.
const impliesSite = "implies-site"

// implySite makes --site the default of a command. Call it after registerMembers.
func implySite(cmd *cobra.Command) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[impliesSite] = "true"
	cmd.Flags().Lookup("config").Usage = "select the site by the configuration `file` of one of its daemons"
}

// asksSite reports whether --site is stated or implied.
func asksSite(cmd *cobra.Command) bool {
	stated, _ := cmd.Flags().GetBool("site") // false for a command without the flag
	return stated || (cmd.Annotations[impliesSite] != "" && !cmd.Flags().Changed("members"))
}

// expandSite replaces --site with the --members and --http-config that it stands for. A stated --http-config stays.
func expandSite(cmd *cobra.Command, dir string) error {
	flags, verb := cmd.Flags(), cmdutil.VerbOf(cmd)
	if !asksSite(cmd) {
		return nil
	}
	if flags.Changed("members") {
		return cmdutil.Usagef("%s: --site and --members both name the members; use one of them", verb)
	}
	file := filepath.Join(dir, "members.yaml")
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		return cmdutil.Usagef("%s: there is no %s; run situationd init, or name the members with --members FILE; %s", verb, file, withClients)
	}
	if !flags.Changed("http-config") {
		login, err := siteLogin(dir)
		if err != nil {
			return cmdutil.Usagef("%s: %w", verb, err)
		}
		if err := flags.Set("http-config", login); err != nil {
			return err
		}
	}
	return flags.Set("members", file)
}

// hostOfMember returns the words that name a member's host after a command, with its address if the site lists it.
func hostOfMember(env *cmdutil.Env, qmgr string) string {
	all, _ := members.Load(filepath.Join(env.ConfigDir(), "members.yaml")) // a host need not have this file
	i := slices.IndexFunc(all, func(m members.Member) bool { return m.QMgr == qmgr })
	if i < 0 {
		return cmdline.OnHostOf(qmgr)
	}
	var hosts []string
	for _, target := range all[i].Targets {
		host, _, _ := net.SplitHostPort(target) // Load has checked it
		hosts = append(hosts, host)
	}
	return cmdline.OnHostOf(qmgr) + " (" + strings.Join(hosts, " or ") + ")"
}

// peerLogin returns the client file of the peers, who may only read.
func peerLogin(dir string) string { return filepath.Join(dir, "client.yaml") }

// loginHint returns the next step after a refusal if the command has used the peers' login, or else "".
func (f *daemonFlags) loginHint(env *cmdutil.Env) string {
	if f.httpConfig != peerLogin(f.siteDir(env)) {
		return ""
	}
	if env.Getenv("KUBERNETES_SERVICE_HOST") != "" {
		return "the login in client.yaml is read-only; run the command in the pod with the operator's login: kubectl exec -it deploy/situationd-admin -- situationd ..."
	}
	return "the login in client.yaml is read-only; the operator's login admin.yaml is on the first host, so run the command there as root; " +
		"if the site was made with init --clients and without --from, set SITUATIOND_CONFIG_DIR to the site's folder named operator"
}

// hasSite reports whether the files are installed that --site needs.
func hasSite(env *cmdutil.Env) bool {
	dir := env.ConfigDir()
	return unix.Access(filepath.Join(dir, "members.yaml"), unix.F_OK) == nil && unix.Access(peerLogin(dir), unix.F_OK) == nil
}

// siteLogin returns the client file of the operator if this user can read it, and otherwise that of the peers.
func siteLogin(dir string) (string, error) {
	if admin := filepath.Join(dir, "admin.yaml"); unix.Access(admin, unix.R_OK) == nil {
		return admin, nil
	}
	client := peerLogin(dir)
	switch err := unix.Access(client, unix.R_OK); {
	case errors.Is(err, fs.ErrNotExist):
		return "", errors.New("there is no login in " + client + "; run situationd init, or name one with --http-config FILE; " + withClients)
	case err != nil:
		return "", errors.New("cannot read the login in " + client + ": " + err.Error() + cmp.Or(groupHint(client), "; use sudo"))
	}
	return client, nil
}
