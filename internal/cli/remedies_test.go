package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// inspectSources visits the syntax of the shipped code below folders of the module.
func inspectSources(t *testing.T, visit func(token.Position, ast.Node), folders ...string) {
	t.Helper()
	files := token.NewFileSet()
	for _, folder := range folders {
		err := filepath.WalkDir(filepath.Join("..", "..", folder), func(path string, _ fs.DirEntry, err error) error {
			isShipped := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
			if err != nil || !isShipped {
				return err
			}
			file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			for node := range ast.Preorder(file) {
				visit(files.Position(node.Pos()), node)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// literalOf returns the value of a string literal, and X for any other node.
func literalOf(node ast.Node) string {
	if literal, ok := node.(*ast.BasicLit); ok {
		if text, err := strconv.Unquote(literal.Value); err == nil {
			return text
		}
	}
	return "X"
}

// printedArgs returns the arguments of the command that a call builds, or "". The script ibm_remedies runs the
// commands whose flags are not literals.
func printedArgs(node ast.Node) string {
	call, ok := node.(*ast.CallExpr)
	if !ok || call.Ellipsis.IsValid() {
		return ""
	}
	words := make([]string, len(call.Args))
	for i, arg := range call.Args {
		words[i] = literalOf(arg)
	}
	switch types.ExprString(call.Fun) {
	case "cmdline.Own":
		return strings.Join(words, " ")
	case "cmdline.For":
		return strings.Join(words[1:], " ") + " --qmgr X"
	case "cmdline.RunProtect":
		return "protect " + strings.Join(words, " ")
	case "c.ruleFix":
		return "protect X " + strings.Join(words[2:], " ")
	}
	return ""
}

func TestRemedies_EveryCommandParses(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	found := 0
	inspectSources(t, func(at token.Position, node ast.Node) {
		args := printedArgs(node)
		if args == "" {
			return
		}
		found++
		if err := parseExample("situationd " + args); err != nil {
			t.Errorf("%s: situationd %s: %v", at, args, err)
		}
	}, "internal", "actions")
	if found < 30 {
		t.Errorf("found only %d commands; printedArgs must know the functions that build them", found)
	}
}

// A command inside a sentence is not quoted, lacks --qmgr, and escapes the test above.
func TestRemedies_NoCommandIsPartOfALiteral(t *testing.T) {
	t.Parallel()
	root := rootWithHelp()
	mention := regexp.MustCompile(`situationd ([a-z-]+)`)
	inspectSources(t, func(at token.Position, node ast.Node) {
		for _, match := range mention.FindAllStringSubmatch(literalOf(node), -1) {
			if cmd, _, _ := root.Find(match[1:]); cmd != root {
				t.Errorf("%s: build %q with package cmdline", at, match[0])
			}
		}
	}, "internal/alerting/triage", "internal/ops/doctor")
}
