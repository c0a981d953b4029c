package cli

import (
	"cmp"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/ops/siteinit"
)

const clientsHelp = "For containers, appliances, Windows and AIX, list the members in a file, and run init --clients anywhere.\n" +
	"It needs no root and connects to nothing. It writes a directory for each daemon, and MQSC for each queue\n" +
	"manager. The manual's clients.md has all keys. In this example, the key address names the daemon's host:\n\n" +
	"  defaults: {user: sitd, password_file: mq.password, queues: [\"APP.**\"]}\n" +
	"  members:\n" +
	"    - {qmgr: QM1, conname: \"mq1(1414)\", address: sitd1}\n" +
	"    - {qmgr: QM2, conname: \"mq2a(1414),mq2b(1414)\", address: sitd2}"

// checkClients rejects the flags that belong to the other kind of init.
func (f *initFlags) checkClients(cmd *cobra.Command) error {
	if f.clients == "" {
		if f.out != "" {
			return cmdutil.Usagef("init: --out needs --clients; to write this host's files elsewhere, use --root")
		}
		return nil
	}
	for _, flag := range []struct{ name, remedy string }{
		{"member", "list the member in " + f.clients},
		{"without", "remove the member from " + f.clients},
		{"cert-name", "set the member's key cert_names in " + f.clients},
		{"root", "name the folder with --out"},
		{"data", "set SITUATIOND_DATA where the daemon runs"},
		{"bundle", "each member gets a folder instead"},
	} {
		if cmd.Flags().Changed(flag.name) {
			return cmdutil.Usagef("init: --%s cannot be combined with --clients; %s", flag.name, flag.remedy)
		}
	}
	if len(f.request.QMgrs) > 0 && f.cert == "" {
		return cmdutil.Usagef("init: with --clients, --qmgr only selects the members that get the certificate of --cert; add --cert, or leave out --qmgr")
	}
	return nil
}

func (f *initFlags) gatherClients() (*siteinit.Host, error) {
	dir, err := filepath.Abs(cmp.Or(f.out, filepath.Join(filepath.Dir(f.clients), "site")))
	if err != nil {
		return nil, cmdutil.Usagef("init: --out: %w", err)
	}
	if strings.HasPrefix(dir+"/", siteinit.SystemDir+"/") {
		return nil, cmdutil.Usagef("init: %s is for this host's daemons, and --clients writes the keys of all members; name another folder with --out", siteinit.SystemDir)
	}
	clients, err := siteinit.ReadClients(f.clients)
	if err != nil {
		return nil, cmdutil.Usagef("init: %w; nothing was changed", err)
	}
	host, err := siteinit.GatherClients(dir, clients)
	if err != nil {
		return nil, cmdutil.Failedf("init: %w", err)
	}
	return host, nil
}

// finishClients prints the next steps. It sends no test alert, since only the daemons need to reach the Alertmanagers.
func (o *initOutput) finishClients() {
	if steps := o.plan.ClientSteps(); len(steps) > 0 {
		o.printf("\n%s", strings.Join(steps, "\n"))
	}
	if backup := o.plan.Backup(); backup != "" {
		o.printf("Back up the whole folder %s: it has the site's keys, and your rules and settings. Do not give the folder's init.json to any daemon.", filepath.Dir(backup))
	}
}
