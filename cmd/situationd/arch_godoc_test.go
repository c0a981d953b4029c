package main

import (
	"go/ast"
	"go/doc"
	"slices"
	"strings"
	"testing"
)

// libraries are the top packages of the watchdog. A contributor learns them from go doc.
var libraries = []string{"situations", "actions", "redistribute"}

// go doc prints no examples, so the package comment must name its own.
func TestArch_LibrariesNameTheirExample(t *testing.T) {
	t.Parallel()
	files := map[string]*ast.File{}
	for _, file := range sourceFiles(t) {
		files[file.path] = file.syntax
	}
	isChecked := func(e *doc.Example) bool { return e.Name == "" && e.Output != "" }
	for _, pkg := range libraries {
		examples := files[pkg+"/example_test.go"]
		if examples == nil || examples.Name.Name != pkg+"_test" || !slices.ContainsFunc(doc.Examples(examples), isChecked) {
			t.Errorf("%s/example_test.go needs a function Example with an output, in package %s_test", pkg, pkg)
		}
		if !strings.Contains(files[pkg+"/doc.go"].Doc.Text(), "Example in example_test.go") {
			t.Errorf("%s/doc.go does not name its example", pkg)
		}
	}
}
