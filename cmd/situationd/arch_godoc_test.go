package main

import (
	"go/ast"
	"go/doc"
	"path"
	"slices"
	"strings"
	"testing"
)

// libraries are the public packages of the watchdog. A Go programmer learns them from go doc.
var libraries = []string{"situations", "actions", "redistribute"}

// declaredType is a type with its comment and its file.
type declaredType struct {
	spec    *ast.TypeSpec
	comment string
	file    *sourceFile
}

// declaredTypes returns the exported types of the module, by their full name, such as IMPORTPATH.Name.
func declaredTypes(t *testing.T) map[string]declaredType {
	t.Helper()
	found := map[string]declaredType{}
	for _, file := range sourceFiles(t) {
		for _, decl := range file.syntax.Decls {
			group, ok := decl.(*ast.GenDecl)
			if !ok || file.test {
				continue
			}
			for _, spec := range group.Specs {
				if typ, ok := spec.(*ast.TypeSpec); ok && typ.Name.IsExported() {
					found[modulePath+"/"+file.pkg+"."+typ.Name.Name] = declaredType{typ, group.Doc.Text() + typ.Doc.Text(), &file}
				}
			}
		}
	}
	return found
}

// aliasTarget returns the full name of the type that an alias stands for, or "" unless that is in another package.
func (d declaredType) aliasTarget() string {
	target, ok := d.spec.Type.(*ast.SelectorExpr)
	if !ok || !d.spec.Assign.IsValid() {
		return ""
	}
	qualifier := target.X.(*ast.Ident).Name
	for i, imp := range d.file.syntax.Imports {
		name := path.Base(d.file.imports[i])
		if imp.Name != nil {
			name = imp.Name.Name
		}
		if name == qualifier {
			return d.file.imports[i] + "." + target.Sel.Name
		}
	}
	return ""
}

// For an alias, go doc shows neither fields nor methods. A full name works as its argument in every module.
func TestArch_AliasesLinkToTheirTypes(t *testing.T) {
	t.Parallel()
	all, aliases := declaredTypes(t), 0
	for name, alias := range all {
		target := alias.aliasTarget()
		if target == "" || !slices.Contains(libraries, alias.file.pkg) {
			continue
		}
		aliases++
		for next, ok := all[target]; ok && next.aliasTarget() != ""; next, ok = all[target] {
			target = next.aliasTarget()
		}
		if want := "[" + target + "]"; !strings.Contains(alias.comment, want) {
			t.Errorf("%s: the comment of %s needs these lines:\n// For its fields and methods, run go doc on\n// %s", alias.file.path, path.Base(name), want)
		}
	}
	if aliases == 0 {
		t.Error("the test finds no alias")
	}
}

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
