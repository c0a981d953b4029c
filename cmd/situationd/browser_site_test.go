//go:build browser

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// maxBrowserSites limits the scripts that run at once, because each has six servers and a browser.
const maxBrowserSites = 2

// Each script in testdata/browser uses the consoles of three members as an operator does.
// The flag -shots names a folder for pictures of the pages.
func TestBrowser_Site(t *testing.T) {
	params := scriptParams("testdata/browser")
	setup, slots := params.Setup, make(chan struct{}, maxBrowserSites)
	params.Setup = func(e *testscript.Env) error {
		slots <- struct{}{}
		e.Defer(func() { <-slots })
		return setup(e)
	}
	params.Cmds["site"] = startSite
	params.Cmds["browse"] = func(ts *testscript.TestScript, _ bool, args []string) {
		if len(args) == 0 {
			ts.Fatalf("usage: browse file [function]")
		}
		inBrowser(t.Context(), ts, "steps.mjs", stepsSpec(ts, args[0], strings.Join(args[1:], "")))
	}
	testscript.Run(t, params)
}

const siteCluster = `version: 1
cluster: C1
members:
  - {name: QM1, listen: "127.0.0.1:@P1@", repository: full}
  - {name: QM2, listen: "127.0.0.1:@P2@", mqsc: [orders.mqsc], repository: full}
  - {name: QM3, listen: "127.0.0.1:@P3@", mqsc: [orders.mqsc]}
`

const siteQueues = "DEFINE QLOCAL(ORDERS) CLUSTER(C1) DEFPSIST(YES) DEFBIND(NOTFIXED) CLWLPRTY(5) MONQ(MEDIUM)\n"

// startSite starts three embedded members, and daemons with the TLS and the logins of init: site [MQSC-FILE].
// QM1 only sends. QM2 and QM3 have ORDERS with a reader, and the file's objects. No queue is protected yet.
// The processes are qm1 to qm3, d1 to d3, read2 and read3. The files are in etc, and the daemons' ports in H1 to H3.
func startSite(ts *testscript.TestScript, _ bool, args []string) {
	queues := siteQueues
	for _, name := range args {
		queues += ts.ReadFile(name)
	}
	etc := ts.MkAbs("etc")
	ts.Setenv("SITUATIOND_CONFIG_DIR", etc)
	ts.Check(os.MkdirAll(etc, 0o700))
	ts.Check(os.WriteFile(filepath.Join(etc, "cluster.yaml"), []byte(siteCluster), 0o600))
	ts.Check(os.WriteFile(filepath.Join(etc, "orders.mqsc"), []byte(queues), 0o600))
	ports(ts, false, []string{"P1", "P2", "P3", "H1", "H2", "H3"})
	expand(ts, false, []string{"etc/cluster.yaml"})
	each := func(members string, command func(*testscript.TestScript, bool, []string), line string) {
		for _, n := range members {
			command(ts, false, strings.Fields(strings.ReplaceAll(line, "#", string(n))))
		}
	}
	each("123", spawn, "qm# situationd cluster start --file etc/cluster.yaml QM#")
	each("123", waitFile, "^ready qm#.out")
	each("23", spawn, "read# q -IORDERS -mQM# -w-1")
	initArgs := []string{"init", "--yes"}
	for _, n := range "123" {
		initArgs = append(initArgs, fmt.Sprintf("--member=QM%c=127.0.0.1:%s", n, ts.Getenv("H"+string(n))))
	}
	ts.Check(ts.Exec("situationd", initArgs...))
	each("123", spawn, "d# situationd run --config etc/QM#.yaml")
	each("123", waitFor, `"ready":\s*true situationd status --config etc/QM#.yaml -o json`)
	ts.Check(os.WriteFile(ts.MkAbs("instances.mqsc"), []byte("DISPLAY QCLUSTER(ORDERS) CLUSQMGR\n"), 0o600))
	each("123", waitFor, `(?s)(CLUSQMGR\(QM.*){2} runmqsc -e -f instances.mqsc QM#`)
}

// stepsSpec returns the input of steps.mjs, which calls a function of the script's file.
func stepsSpec(ts *testscript.TestScript, file, function string) map[string]any {
	consoles, pids, env := map[string]string{}, map[string]int{}, map[string]string{}
	for _, n := range "123" {
		consoles["QM"+string(n)] = "https://127.0.0.1:" + ts.Getenv("H"+string(n))
	}
	for name, p := range processSetOf(ts).procs {
		if !p.hasExited() {
			pids[name] = p.cmd.Process.Pid
		}
	}
	for _, name := range []string{"PATH", "HOME", "SITUATIOND_DATA", "SITUATIOND_CONFIG_DIR"} {
		env[name] = ts.Getenv(name)
	}
	return map[string]any{
		"file": ts.MkAbs(file), "function": function, "consoles": consoles, "pids": pids, "env": env, "work": ts.MkAbs("."),
		"password": strings.TrimSpace(ts.ReadFile("etc/admin.password")), "shots": *shotsFolder,
	}
}
