package rulecheck

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

// The actions that a rule may use depend on the connection and the permissions in the configuration file.
func TestLoad_IBMMQ(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, rule, daemon, want string }{
		{"moving", "{watch: {queue: Q}, formula: IPPROCS == 0, actions: [{redistribute: true}]}", "", "warning: connect: runmqsc cannot move messages"},
		{"moving by a pattern", "{watch: {queue: 'Q*'}, formula: IPPROCS == 0, actions: [{redistribute: true}]}", "mqi", ""},
		{"moving by name", "{watch: {queue: Q}, formula: IPPROCS == 0, actions: [{redistribute: true}]}", "mqi", ""},
		{"moving elsewhere", "{distribution: [QM3], watch: {queue: Q}, formula: IPPROCS == 0, actions: [{redistribute: true}]}", "", ""},
		{"stopping", "{watch: {queue: Q}, formula: IPPROCS > 0, actions: [{stop_connection: {idle: 10m}}]}", "", "error: situation S uses stop_connection"},
		{"stopping elsewhere", "{distribution: [QM3], watch: {queue: Q}, formula: IPPROCS > 0, actions: [{stop_connection: {idle: 10m}}]}", "", ""},
		{"suspending", "{watch: {qmgr: QM2}, formula: CONNS == 0, actions: [{suspend: true}]}", "", "error: situation S uses suspend, which the configuration file has to allow"},
		{"suspending, allowed", "{watch: {qmgr: QM2}, formula: CONNS == 0, actions: [{suspend: true}]}", "mqsc: {allow: [SUSPEND]}\n", ""},
		{"an attribute that only IBM MQ knows", "{watch: {queue: Q}, formula: IPPROCS == 0, actions: [{mqsc: 'ALTER QLOCAL(${QUEUE}) STRMQOS(BESTEF)'}]}",
			"mqsc: {allow: [ALTER QLOCAL APP.*]}\n", ""},
		{"a command that isn't allowed", "{watch: {queue: Q}, formula: IPPROCS == 0, actions: [{mqsc: 'ALTER QLOCAL(PAY) PUT(ENABLED)'}]}",
			"mqsc: {allow: [ALTER QLOCAL APP.*]}\n", "error: situation S runs ALTER QLOCAL(PAY) PUT(ENABLED), which the configuration file does not allow"},
	} {
		dir := t.TempDir()
		rules, daemon := filepath.Join(dir, "r.yaml"), filepath.Join(dir, "d.yaml")
		connect := "runmqsc"
		if c.daemon == "mqi" {
			connect, c.daemon = "mqi", ""
		}
		text := "version: 3\nsituations: [" + strings.Replace(c.rule, "{", "{name: S, ", 1) + "]\n"
		for name, text := range map[string]string{
			rules: text, daemon: "queue_manager: {name: QM2, connect: " + connect + "}\nrules: [r.yaml]\n" + c.daemon,
		} {
			if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		cfg, problems, err := config.Load(daemon)
		if cfg == nil {
			t.Fatal(problems, err)
		}
		set, found, err := Load(cfg, []string{rules})
		if err != nil {
			t.Fatal(err)
		}
		var texts []string
		for _, p := range found {
			if p.Code == "mqsc" || p.Code == "connection" {
				texts = append(texts, p.String())
			}
		}
		got := strings.Join(texts, "\n")
		if (c.want == "") != (got == "") || !strings.Contains(got, c.want) || (set == nil) != strings.Contains(c.want, "error") {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestCheckStops_MaxJobNeedsPermissionOnlyByHand(t *testing.T) {
	t.Parallel()
	const text = "version: 3\nsituations:\n  - availability: {queue: Q, by: priority, redistribute: {backlog: true, early: true, to_idle: true, backed_out: once, max_job: 5s}}\n"
	for _, c := range []struct {
		file, want string
		cfg        config.Config
	}{
		{"r.yaml", "uses max_job, which the configuration file has to allow", config.Config{QueueManager: config.QueueManager{Connect: config.Local}}},
		{"r.yaml", "", config.Config{QueueManager: config.QueueManager{Connect: config.Local}, StopConnections: true}},
		{"r.yaml", "uses max_job, which is not allowed on IBM MQ", config.Config{QueueManager: config.QueueManager{Connect: config.MQI}}},
		{config.StoredRules, "", config.Config{QueueManager: config.QueueManager{Connect: config.Local}}},
		{config.StoredRules, "", config.Config{QueueManager: config.QueueManager{Connect: config.MQI}}}, // a gateway stores every rule
	} {
		rules, problems := rulefile.Load(yamlfile.File{Name: c.file, Data: []byte(text)})
		if rules == nil {
			t.Fatal(problems)
		}
		found := checkStops(rules, &c.cfg)
		if (c.want == "") != (len(found) == 0) || !strings.Contains(fmt.Sprint(found), c.want) {
			t.Errorf("%s with connect: %s: %v, want %q", c.file, c.cfg.QueueManager.Connect, found, c.want)
		}
	}
}
