package main

import (
	"go/ast"
	"go/types"
	"path"
	"slices"
	"strings"
	"testing"
)

// A part with a pointer to the Source could reach all its fields, with or without the turn.
func TestArch_SamplerPartsHaveNoPointerToTheSource(t *testing.T) {
	t.Parallel()
	for _, file := range sourceFiles(t) {
		if file.pkg != "internal/sampler" || file.test {
			continue
		}
		isSource := func(f *ast.Field) bool { return typeName(f.Type) == "Source" }
		for n := range ast.Preorder(file.syntax) {
			if s, ok := n.(*ast.StructType); ok && slices.ContainsFunc(s.Fields.List, isSource) {
				t.Errorf("%s: a struct has a field for the whole Source; give it the values that it needs", file.fset.Position(n.Pos()))
			}
		}
	}
}

// Each part of a queue manager may call only the parts that are declared before it in Machine. It notifies the
// later ones through interfaces.
func TestArch_QueueManagerPartsUseOnlyEarlierParts(t *testing.T) {
	t.Parallel()
	structs := map[string]*ast.StructType{}
	for _, file := range sourceFiles(t) {
		if file.pkg != "mqengine/internal/qmgr" || file.test {
			continue
		}
		for _, decl := range file.syntax.Decls {
			switch decl := decl.(type) {
			case *ast.GenDecl:
				for _, spec := range decl.Specs {
					if spec, ok := spec.(*ast.TypeSpec); ok {
						if s, ok := spec.Type.(*ast.StructType); ok {
							structs[spec.Name.Name] = s
						}
					}
				}
			case *ast.FuncDecl:
				for _, param := range decl.Type.Params.List {
					if typeName(param.Type) == "Machine" {
						t.Errorf("%s: %s takes the whole queue manager; give it the part that it needs", file.fset.Position(decl.Pos()), decl.Name.Name)
					}
				}
			}
		}
	}
	machine := structs["Machine"]
	if machine == nil {
		t.Fatal("there is no struct Machine")
	}
	var parts []string // in declaration order; every part may use timers and schedule
	for _, field := range machine.Fields.List {
		if name := typeName(field.Type); name != "timers" && name != "schedule" {
			parts = append(parts, name)
		}
	}
	if len(parts) < 8 {
		t.Fatalf("Machine has the parts %v, fewer than eight", parts)
	}
	for name, s := range structs {
		for _, field := range s.Fields.List {
			uses := typeName(field.Type)
			switch own, other := slices.Index(parts, name), slices.Index(parts, uses); {
			case uses == "Machine" && name != "visitor":
				t.Errorf("%s has a field for the whole queue manager; give it the part that it needs", name)
			case own >= 0 && other >= own && name != uses:
				t.Errorf("%s has a field for %s, which comes after it: report to it through an interface", name, uses)
			}
		}
	}
}

// typeName returns the name of a type of the same package, or of the type that e points to.
func typeName(e ast.Expr) string {
	if star, ok := e.(*ast.StarExpr); ok {
		e = star.X
	}
	switch e := e.(type) {
	case *ast.IndexExpr: // a generic type
		return typeName(e.X)
	case *ast.Ident:
		return e.Name
	}
	return ""
}

// The resolver is not recursive, so it resolves a name in a bounded number of steps, even if aliases form a loop.
func TestArch_ResolverDoesNotCallItself(t *testing.T) {
	t.Parallel()
	calls := map[string][]string{} // by method
	for _, file := range sourceFiles(t) {
		for _, decl := range file.syntax.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if !ok || file.pkg != "mqengine/internal/qmgr" || fn.Recv == nil || typeName(fn.Recv.List[0].Type) != "resolver" {
				continue
			}
			receiver := fn.Recv.List[0].Names[0].Name
			calls[fn.Name.Name] = nil
			ast.Inspect(fn.Body, func(n ast.Node) bool {
				if sel, ok := n.(*ast.SelectorExpr); ok {
					if id, ok := sel.X.(*ast.Ident); ok && id.Name == receiver {
						calls[fn.Name.Name] = append(calls[fn.Name.Name], sel.Sel.Name)
					}
				}
				return true
			})
		}
	}
	if len(calls) < 20 {
		t.Fatalf("the resolver has %d methods, fewer than 20", len(calls))
	}
	var visit func(path []string)
	visit = func(path []string) {
		last := len(path) - 1
		if i := slices.Index(path, path[last]); i < last {
			t.Fatalf("the resolver calls itself: %v", path[i:])
		}
		for _, next := range calls[path[last]] {
			visit(append(path[:last+1:last+1], next))
		}
	}
	for name := range calls {
		visit([]string{name})
	}
}

// allowedAssertions lists the assertions to an interface that shipped code may make, by file name and type.
var allowedAssertions = map[string]string{
	"backend.go local.Conn":                   "chooses the backend, and refuses all other connections",
	"driver.go local.Conn":                    "chooses the driver for a connection that the backend has accepted",
	"commit.go syncFile":                      "finds an os.File",
	"socket.go interface{CloseWrite() error}": "finds a net.TCPConn or a tls.Conn",
}

// A method that is found by type assertion can be renamed, or hidden by a wrapper, without a build error. The guard
// that needs the method is then off.
func TestArch_NoInterfaceIsOptional(t *testing.T) {
	t.Parallel()
	files := slices.DeleteFunc(slices.Clone(sourceFiles(t)), func(f sourceFile) bool { return f.test || isForTests(f.pkg) })
	interfaces := interfacesOf(files)
	used := map[string]bool{}
	for _, file := range files {
		for _, typ := range assertedTypes(file.syntax) {
			_, isAnonymous := typ.(*ast.InterfaceType)
			if !isAnonymous && !interfaces[qualifiedName(&file, typ)] {
				continue
			}
			key := path.Base(file.path) + " " + types.ExprString(typ)
			used[key] = true
			if allowedAssertions[key] == "" {
				t.Errorf("%s: assertion to the interface %s; require its methods, or add a field that the wiring sets",
					file.fset.Position(typ.Pos()), types.ExprString(typ))
			}
		}
	}
	for key := range allowedAssertions {
		if !used[key] {
			t.Errorf("allowedAssertions has %q, which no file needs", key)
		}
	}
}

// interfacesOf returns the qualified names of the interfaces that some files declare, and of their aliases.
func interfacesOf(files []sourceFile) map[string]bool {
	interfaces := map[string]bool{}
	definitions := map[string]string{}
	for _, file := range files {
		for n := range ast.Preorder(file.syntax) {
			if spec, ok := n.(*ast.TypeSpec); ok {
				name := qualifiedName(&file, spec.Name)
				_, interfaces[name] = spec.Type.(*ast.InterfaceType)
				definitions[name] = qualifiedName(&file, spec.Type)
			}
		}
	}
	for name, next := range definitions {
		for ; next != "" && !interfaces[name]; next = definitions[next] {
			interfaces[name] = interfaces[next]
		}
	}
	return interfaces
}

// qualifiedName returns a type's import path and name, or "" for a type without a name.
func qualifiedName(file *sourceFile, typ ast.Expr) string {
	switch typ := typ.(type) {
	case *ast.Ident:
		return path.Join(modulePath, file.pkg) + "." + typ.Name
	case *ast.IndexExpr: // a generic type
		return qualifiedName(file, typ.X)
	case *ast.SelectorExpr:
		for i, imp := range file.syntax.Imports {
			name := path.Base(file.imports[i])
			if imp.Name != nil {
				name = imp.Name.Name
			}
			if name == types.ExprString(typ.X) {
				return file.imports[i] + "." + typ.Sel.Name
			}
		}
	}
	return ""
}

// assertedTypes returns the types in a file's type assertions, type switches and calls of errors.AsType.
func assertedTypes(file *ast.File) (list []ast.Expr) {
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.TypeAssertExpr:
			if n.Type != nil {
				list = append(list, n.Type)
			}
		case *ast.TypeSwitchStmt:
			for _, clause := range n.Body.List {
				list = append(list, clause.(*ast.CaseClause).List...)
			}
		case *ast.IndexExpr:
			if strings.HasSuffix(types.ExprString(n.X), ".AsType") {
				list = append(list, n.Index)
			}
		}
	}
	return list
}
