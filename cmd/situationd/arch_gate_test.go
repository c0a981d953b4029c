package main

import (
	"go/ast"
	"go/types"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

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
