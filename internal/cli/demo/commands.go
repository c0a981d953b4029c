package demo

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/util/cmdline"
)

// The objects and files that only the playground has.
const (
	orderQueue = "DEMO.READERS"  // on putterQM; carries the orders of readerScript
	spareQueue = "INVOICES"      // has no reader; the visitor's first rule watches it
	ownRules   = "my-rules.yaml" // a file of its own, so that no command overwrites the file of --rules
)

// programScript runs this program on the demo's cluster. The visitor's shell keeps its environment.
const programScript = `#!/bin/sh
export SITUATIOND_DATA=%[1]s SITUATIOND_CONFIG_DIR=%[1]s
exec %[1]s/bin/situationd "$@"
`

// readerScript sends an order to the demo. The readers run in the demo's process, so none can outlive it.
const readerScript = `#!/bin/sh
case $* in
"kill QM"[23] | "freeze QM"[23] | "restart QM"[23]) ;;
*) echo "usage: ./reader kill|freeze|restart QM2|QM3" >&2; exit 2 ;;
esac
sh %s/situationd q -m QM1 -o ` + orderQueue + ` -M "$*" && echo "Watch the demo's terminal."
`

// instructionsText indents its commands. They have no comments, which an interactive zsh would take for arguments.
const instructionsText = `
The cluster keeps running until you press Ctrl-C. Its console is at %s
Your programs can connect with AMQP 1.0, without a login:
- QM1 at %s
- QM2 at %s
- QM3 at %s

In a second terminal, go to its folder:
  cd %s
Kill, freeze and restart a reader, one command at a time (QM3 has one too):
  ./reader kill QM2
  ./reader restart QM2
  ./reader freeze QM2
  ./reader restart QM2
Look at the site, and at the daemon's journal:
  ./situationd status --site
  ./situationd actions --qmgr QM2
Write a rule of your own, and put five messages to make it fire:
  echo '
  version: 3
  situations:
    - name: InvoicesWait
      watch: {queue: INVOICES}
      formula: CURDEPTH > 3
      sample: 2s
      alert: {summary: "${CURDEPTH} invoices wait on ${QMGR}"}
  ' > my-rules.yaml
  echo '#5' | ./situationd q -m QM2 -o INVOICES
Edit the rule, like this or in your editor. The demo's rules are in %s.
  sed -i.bak 's/> 3/> 100/' my-rules.yaml

`

// instructions returns the commands that the visitor can try.
func instructions(c *cluster) string {
	text := instructionsText
	if unix.Access(filepath.Join(c.dir, "reader"), unix.X_OK) != nil { // the file system is mounted with noexec
		text = strings.ReplaceAll(text, " ./", " sh ./")
	}
	return fmt.Sprintf(text, c.daemons[deadQM].ConsoleURL(), c.qm1AMQP.URL(), c.daemons[deadQM].AMQPURL(), c.daemons[servedQM].AMQPURL(),
		cmdline.Shell(c.dir), strings.TrimPrefix(c.ruleFile, c.dir+"/"))
}

// writeScripts writes the two commands of the playground, and the files that --site needs.
func writeScripts(c *cluster) error {
	program, err := os.Executable() // after go run, the program is on no PATH
	if err != nil {
		return err
	}
	bin := filepath.Join(c.dir, "bin")
	if err := os.Mkdir(bin, 0o700); err != nil {
		return err
	}
	if err := os.Symlink(program, filepath.Join(bin, "situationd")); err != nil { // the name selects the program's verbs
		return err
	}
	var members strings.Builder
	for _, name := range []string{deadQM, servedQM} {
		fmt.Fprintf(&members, "- {targets: [%q], labels: {__qmgr: %s}}\n", c.daemons[name].Addr(), name)
	}
	if err := c.writeFiles(0o600, map[string]string{"members.yaml": members.String(), "client.yaml": "{}\n"}); err != nil {
		return err
	}
	dir := cmdline.Shell(c.dir)
	return c.writeFiles(0o700, map[string]string{"situationd": fmt.Sprintf(programScript, dir), "reader": fmt.Sprintf(readerScript, dir)})
}
