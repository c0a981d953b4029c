package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/situationd/situationd/internal/cli"
)

var scriptWays = flag.String("script.ways", "", "run `scripts` (names with spaces, or all) of the embedded engine over each way to IBM MQ")

// everyWay lists the scripts whose daemons behave the same over each connection to IBM MQ. The
// other scripts need the embedded engine's immediate reports of changes, or do what IBM MQ's
// guards forbid, such as moving messages without a peer. The ibm_* scripts test those guards.
var everyWay = []string{"breaker", "hands", "own_alerts", "person", "put_steers", "restart", "rule_dry_run"}

// oneWay lists the scripts that work over only one way to connect. They move messages, or need a transmission
// queue without pending requests to the repository.
var oneWay = map[string][]string{"mqi": {"channels", "own_reader", "peers"}}

var (
	localQueueManager = regexp.MustCompile(`(?m)^queue_manager: \{name: (\w+)\}$`)
	startedQMgr       = regexp.MustCompile(`(?m)^(spawn \w+ situationd strmqm (\w+)) `)
	fastRules         = regexp.MustCompile(`(?m)^defaults: \{sample: ([0-9]+ms|@SAMPLE@|\{every)`)
	ruleStart         = regexp.MustCompile(`(?m)^  - (availability: )?\{`)
	ruleFormula       = regexp.MustCompile(`(?m)^    formula: .*$`)
	disablesPut       = regexp.MustCompile(`(?m)^      - put: DISABLED\n(        allow_last: true\n)?`)
	fastSamples       = regexp.MustCompile(`sample: [0-9]+ms`)
	pacedSamples      = regexp.MustCompile(`(?m)^pace .*SAMPLE=.*$`)
)

// TestScript_Ways runs scripts written for connect: local with daemons that connect to the same queue managers
// through IBM's library, runmqsc, or the REST API.
func TestScript_Ways(t *testing.T) {
	if *scriptWays == "" {
		t.Skip("needs -script.ways; these scripts take minutes")
	}
	t.Parallel()
	library, helper, err := standIn.Make()
	if err != nil {
		t.Fatal(err)
	}
	if err := installCommands(filepath.Join(filepath.Dir(filepath.Dir(library)), "bin")); err != nil {
		t.Fatal(err)
	}
	for _, way := range []string{"mqi", "runmqsc", "mqweb"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			names := slices.Concat(everyWay, oneWay[way])
			if *scriptWays != "all" {
				names = strings.Fields(*scriptWays)
			}
			dir := t.TempDir()
			for _, name := range names {
				text, err := os.ReadFile("testdata/script/" + name + ".txtar")
				if err != nil {
					t.Fatal(err)
				}
				options := "mqi: {library: " + library + ", helper: " + helper + "}"
				if way != "mqi" {
					options = "repository: QM1"
				}
				text = overWay(t, text, way, options)
				if err := os.WriteFile(filepath.Join(dir, name+".txtar"), text, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			params := scriptParams(dir)
			setup := params.Setup
			params.Setup = func(e *testscript.Env) error {
				return errors.Join(setup(e), enforceAuthorities(e))
			}
			testscript.Run(t, params)
		})
	}
}

// installCommands links the MQ commands into the folder where an IBM MQ installation has them, so that the
// programs of rules find them.
func installCommands(dir string) error {
	program, err := os.Executable()
	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	for name := range cli.Links {
		if err == nil {
			err = os.Symlink(program, filepath.Join(dir, name))
		}
	}
	return err
}

// overWay rewrites a script so that its daemons use another way to connect. It also overrides the defaults that
// differ on IBM MQ, so that the daemons act, and do so on the first sample. They sample every two seconds, because
// only connect: local supports a faster pace.
func overWay(t *testing.T, script []byte, way, options string) []byte {
	t.Helper()
	if !strings.Contains(string(script), "ALTER QMGR REPOS(") {
		options = strings.Replace(options, "repository: QM1", "", 1)
	}
	ports := map[string]int{}
	if way == "mqweb" {
		script = startedQMgr.ReplaceAllFunc(script, func(command []byte) []byte {
			name := string(startedQMgr.FindSubmatch(command)[2])
			if ports[name] == 0 {
				port, err := freePort()
				if err != nil {
					t.Fatal(err)
				}
				ports[name] = port
			}
			return []byte(fmt.Sprintf("%s--rest 127.0.0.1:%d ", command, ports[name]))
		})
	}
	script = localQueueManager.ReplaceAllFunc(script, func(line []byte) []byte {
		name := string(localQueueManager.FindSubmatch(line)[1])
		all := []string{"name: " + name, "connect: " + way}
		if options != "" && options != "repository: "+name {
			all = append(all, options)
		}
		if way == "mqweb" {
			all = append(all, fmt.Sprintf("mqweb: {url: 'http://127.0.0.1:%d'}", max(ports[name], 1)))
		}
		return []byte("queue_manager: {" + strings.Join(all, ", ") + "}\nobserve: false\nmqsc: {allow: [SUSPEND, RESUME]}")
	})
	script = pacedSamples.ReplaceAll(withoutWaiting(script), []byte("${0}\nenv SAMPLE=2s"))
	return fastSamples.ReplaceAll(script, []byte("sample: 2s"))
}

// withoutWaiting adds two settings to the rules that a script's daemons run. Without "for", they
// would wait two minutes on IBM MQ. Without "allow_last", a daemon that has no peers would not
// disable put there.
func withoutWaiting(script []byte) []byte {
	hasPeers := bytes.Contains(script, []byte("\npeers:"))
	archive := txtar.Parse(script)
	for i := range archive.Files {
		f := &archive.Files[i]
		if !fastRules.Match(f.Data) {
			continue
		}
		f.Data = ruleStart.ReplaceAll(f.Data, []byte("${0}for: 1 sample, "))
		f.Data = ruleFormula.ReplaceAll(f.Data, []byte("${0}\n    for: 1 sample"))
		if !hasPeers {
			f.Data = disablesPut.ReplaceAll(f.Data, []byte("      - put: DISABLED\n        allow_last: true\n"))
			f.Data = bytes.ReplaceAll(f.Data, []byte("by: put}"), []byte("by: put, allow_last: true}"))
		}
	}
	return txtar.Format(archive)
}
