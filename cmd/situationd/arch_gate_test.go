package main

import (
	"go/ast"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The gate retries some failed tests. .ci/retryable must not allow a retry that could hide a real bug.
func TestGate_SecondTry(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("no bash")
	}
	failure := func(pkg, output string, tests ...string) (log string) {
		for _, test := range tests {
			log += strings.Repeat("    ", strings.Count(test, "/")) + "--- FAIL: " + test + " (1.00s)\n"
		}
		return log + output + "\nFAIL\nFAIL\t" + modulePath + "/" + pkg + "\t1.0s\n"
	}
	script := func(output string) string { return failure("cmd/situationd", output, "TestScript", "TestScript/mover") }
	for name, c := range map[string]struct{ log, want string }{
		"a script": {script("after 1m0s the output is"), "./cmd/situationd TestScript/mover\n"},
		"several": {
			failure("cmd/situationd", "", "TestScript", "TestScript/q", "TestScript/q_options", "TestArticle") + failure("actions/program", "", "TestExecExit"),
			"./cmd/situationd TestScript/q\n./cmd/situationd TestScript/q_options\n./cmd/situationd TestArticle\n./actions/program TestExecExit\n",
		},
		"a data race":         {log: script("        WARNING: DATA RACE")},
		"a panic":             {log: script("        panic: nil map")},
		"a lost message":      {log: script("after 1m0s: not 200 lines in [r2.out r3.out]")},
		"a doubled message":   {log: script("1 lines are not as they should be:")},
		"a count of messages": {log: failure("ibmmq/mqi", "", "TestTransfer_HelperKilled_NothingLostOrDoubled")},
		"virtual time":        {log: script("") + failure("actions", "", "TestKeeper_AnotherDaemonGivesBack")},
		"a failed build":      {log: script("") + "FAIL\t" + modulePath + "/actions [build failed]\n"},
		"outside a test":      {log: failure("cmd/situationd", "signal: killed")},
		"no failed test":      {log: "go: cannot find main module\n"},
	} {
		log := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(log, []byte(c.log), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command("bash", filepath.Join(moduleRoot(t), ".ci", "retryable"), log).Output()
		if string(out) != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s: %q, %v; want %q", name, out, err, c.want)
		}
	}
}

// A slow test that .ci/slow does not find would run neither in go test ./... nor in the gate.
func TestGate_RunsEverySlowTest(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("no bash")
	}
	pattern, err := exec.Command("bash", filepath.Join(moduleRoot(t), ".ci", "slow")).Output()
	if err != nil {
		t.Fatal(err)
	}
	selected := regexp.MustCompile(`\w+`).FindAllString(string(pattern), -1)
	for _, file := range sourceFiles(t) {
		for _, decl := range file.syntax.Decls {
			f, isFunc := decl.(*ast.FuncDecl)
			if isFunc && marksSlow(f) && !slices.Contains(selected, f.Name.Name) {
				t.Errorf("%s: slowtest.Mark(t) must be the first line of a top-level test", file.fset.Position(f.Pos()))
			}
		}
	}
}

func marksSlow(f *ast.FuncDecl) bool {
	for n := range ast.Preorder(f) {
		if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "slowtest.Mark" {
			return true
		}
	}
	return false
}
