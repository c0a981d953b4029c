package main

import (
	"go/ast"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// plantedFaults returns the patches in testdata/faults, relative to the module root.
func plantedFaults(t *testing.T) []string {
	t.Helper()
	patches, err := filepath.Glob(filepath.Join(moduleRoot(t), "testdata", "faults", "*.patch"))
	if err != nil {
		t.Fatal(err)
	}
	if len(patches) == 0 {
		t.Skip("a tree without planted faults")
	}
	for i, patch := range patches {
		patches[i] = filepath.Join("testdata", "faults", filepath.Base(patch))
	}
	return patches
}

// A planted fault is useless once its patch no longer applies.
func TestArchFaults_EveryPatchApplies(t *testing.T) {
	t.Parallel()
	patches := plantedFaults(t)
	git, err := exec.LookPath("git")
	if err != nil {
		t.Skip("no git")
	}
	check := func(patches ...string) ([]byte, error) {
		cmd := exec.Command(git, append([]string{"apply", "--check"}, patches...)...)
		cmd.Dir = moduleRoot(t)
		return cmd.CombinedOutput()
	}
	// One git call can check all patches, but it stops at the first failure. Check them singly only then.
	if _, err := check(patches...); err == nil {
		return
	}
	for _, patch := range patches {
		if out, err := check(patch); err != nil {
			t.Errorf("%s does not apply: the code that it breaks has changed. Run .ci/faults-redo, which repairs the patch or says what to do\n%s", patch, out)
		}
	}
}

var faultTests = regexp.MustCompile(`(?m)^Tests: (\./\S+) -run '?([^'\s]+)'?`)

// Each fault names the test that detects it. That name must not go stale when a test is renamed.
func TestArchFaults_EveryPatchNamesItsTest(t *testing.T) {
	t.Parallel()
	tests := map[string][]string{} // by package
	for _, file := range sourceFiles(t) {
		for _, decl := range file.syntax.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && file.test {
				tests["./"+file.pkg] = append(tests["./"+file.pkg], fn.Name.Name)
			}
		}
	}
	for _, patch := range plantedFaults(t) {
		text, err := os.ReadFile(filepath.Join(moduleRoot(t), patch))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(string(text), "Fault: ") {
			t.Errorf("%s: the first line must be \"Fault: \" and a description of the bug", patch)
		}
		m := faultTests.FindStringSubmatch(string(text))
		if m == nil {
			continue
		}
		for pattern := range strings.SplitSeq(m[2], "|") {
			pattern, _, _ = strings.Cut(pattern, "/") // drop the name of a subtest
			name, err := regexp.Compile(pattern)
			if err != nil || !slices.ContainsFunc(tests[m[1]], name.MatchString) {
				t.Errorf("%s names %s in %s, but there is no such test: name the test that detects this fault", patch, pattern, m[1])
			}
		}
	}
}
