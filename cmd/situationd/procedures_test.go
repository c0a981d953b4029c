package main

import (
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

const proceduresDir = "testdata/procedures"

// TestProcedures plays the manual's procedures on the site that init writes. A script's name begins with its page.
// A script that starts with "[!long] skip" runs only in the soak.
func TestProcedures(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	mqitest.NeedCompiler(t)
	params := scriptParams(proceduresDir)
	setUpScript := params.Setup
	params.Setup = func(e *testscript.Env) error {
		if err := setUpScript(e); err != nil {
			return err
		}
		return newProcedure(e)
	}
	maps.Copy(params.Cmds, map[string]scriptVerb{
		"waitfor":  withProcedureLimit(waitFor),
		"waitfile": withProcedureLimit(waitFile),
		"remedy":   withProcedureLimit(remedy),

		"site":    siteCommand,
		"cluster": clusterCommand,
		"member":  memberCommand,
		"host":    hostCommand,
		"qmgr":    qmgrCommand,
		"on":      onCommand,
		"mqsc":    mqscCommand,
		"protect": protectCommand,

		"section": sectionCommand,
		"says":    saysCommand,
		"follow":  followCommand,
		"block":   blockCommand,
		"edit":    editCommand,

		"reader":    readerCommand,
		"send":      sendCommand,
		"delivered": deliveredCommand,
		"closing":   closingCommand,
	})
	testscript.Run(t, params)
}

type scriptVerb = func(ts *testscript.TestScript, neg bool, args []string)

// withProcedureLimit makes procedureLimit the default of a command that takes -TIMEOUT.
func withProcedureLimit(command scriptVerb) scriptVerb {
	return func(ts *testscript.TestScript, neg bool, args []string) {
		if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
			args = append([]string{"-" + procedureLimit.String()}, args...)
		}
		command(ts, neg, args)
	}
}

// quotingLine matches the commands section and says, also after a condition.
var quotingLine = regexp.MustCompile(`^(?:\[\S+\] )*(section|says) (.*)`)

// The procedures are slow, so this test finds a reworded sentence of the manual without running them.
func TestProcedures_QuoteTheManual(t *testing.T) {
	t.Parallel()
	scripts, err := filepath.Glob(filepath.Join(proceduresDir, "*.txtar"))
	if err != nil || len(scripts) == 0 {
		t.Fatalf("%s has no scripts: %v", proceduresDir, err)
	}
	for _, name := range scripts {
		var link, section string
		for line := range strings.Lines(string(txtar.Parse([]byte(readText(t, name))).Comment)) {
			match := quotingLine.FindStringSubmatch(strings.TrimSpace(line))
			if match == nil {
				continue
			}
			argument := strings.TrimSuffix(strings.TrimPrefix(match[2], "'"), "'")
			argument = strings.ReplaceAll(argument, "''", "'")
			if match[1] == "section" {
				link = argument
				if section, err = readSection(link); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			} else if !hasWords(section, argument) {
				t.Errorf("%s: %s lacks %q", name, link, argument)
			}
		}
	}
}

func TestProcedures_EndWithTheClosingCheck(t *testing.T) {
	t.Parallel()
	scripts, err := filepath.Glob(filepath.Join(proceduresDir, "*.txtar"))
	if err != nil || len(scripts) == 0 {
		t.Fatalf("%s has no scripts: %v", proceduresDir, err)
	}
	for _, name := range scripts {
		commands := strings.TrimSpace(string(txtar.Parse([]byte(readText(t, name))).Comment))
		last := commands[strings.LastIndex(commands, "\n")+1:]
		if verb, _, _ := strings.Cut(last, " "); verb != "closing" {
			t.Errorf("%s ends with %q, not with closing", name, last)
		}
	}
}
