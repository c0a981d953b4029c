package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

var (
	recipeBlock = regexp.MustCompile("(?s)```yaml\n(  - name: (\\w+)\n.*?)```")
	recipeWait  = regexp.MustCompile(`( for|clear_for): \d+m`)
	recipePart  = regexp.MustCompile(`(?m)^<(\w+)>\n`)
)

// TestRecipes runs each recipe of the manual alone in the file that init wrote, over connect: mqi, with the example's authorities.
func TestRecipes(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	testscript.Run(t, scriptParams(writeRecipeScripts(t, "pager alerts\n")))
}

// writeRecipeScripts fills the frame with the parts of each recipe, and returns the folder of the scripts.
// receiver has the commands that set ALERTS, and write the alerts to the file alerts.
func writeRecipeScripts(t *testing.T, receiver string) string {
	t.Helper()
	read := func(name string) []byte {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	parts := map[string]string{"receiver": receiver}
	for _, f := range txtar.Parse(read("testdata/recipes/parts.txtar")).Files {
		parts[f.Name] = string(f.Data)
	}
	recipes := map[string]string{}
	for _, m := range recipeBlock.FindAllStringSubmatch(string(read("../../docs/rules.md")), -1) {
		recipes[m[2]] = m[1]
	}
	head, shipped, _ := strings.Cut(string(read("../../examples/alerts.yaml")), "situations:\n")
	_, macros, _ := strings.Cut(head, "macros:\n")
	recipes["Shipped"] = shipped + "macros:\n" + macros
	frame, dir := string(read("testdata/recipes/frame.txtar")), t.TempDir()
	for name, rule := range recipes {
		if parts[name+".break"] == "" {
			t.Fatalf("testdata/recipes/parts.txtar lacks the recipe %s", name)
		}
		parts["rule"] = recipeWait.ReplaceAllString(rule, "$1: 1s")
		script := recipePart.ReplaceAllStringFunc(frame, func(line string) string {
			part := strings.Trim(line, "<>\n")
			return cmp.Or(parts[name+"."+part], parts[part])
		})
		script = fmt.Sprintf("env NAME=%s\n%s", name, script)
		if err := os.WriteFile(filepath.Join(dir, "ibm_"+name+".txtar"), []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
