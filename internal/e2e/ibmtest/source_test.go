package ibmtest

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const moduleRoot = "../../.."

// ibmName matches the name of one of IBM's constants.
var ibmName = regexp.MustCompile(`^MQ[A-Z0-9]*_[A-Z0-9_]*[A-Z0-9]$`)

// sourceFile is a non-test Go file of the project.
type sourceFile struct {
	path, dir string // relative to the module root
	syntax    *ast.File
}

func parseFile(t *testing.T, path string) *ast.File {
	t.Helper()
	syntax, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return syntax
}

func sourceFiles(t *testing.T) (files []sourceFile) {
	t.Helper()
	err := filepath.WalkDir(moduleRoot, func(path string, d fs.DirEntry, err error) error {
		switch name := strings.TrimPrefix(path, moduleRoot+"/"); {
		case err != nil:
			return err
		case d.IsDir() && path != moduleRoot && (d.Name() == "testdata" || d.Name()[0] == '.'):
			return filepath.SkipDir
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			files = append(files, sourceFile{name, filepath.Dir(name), parseFile(t, path)})
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// specs returns a file's top-level declarations of constants or variables that have a value.
func specs(file *ast.File, kind token.Token) (out []*ast.ValueSpec) {
	for _, decl := range file.Decls {
		if gen, ok := decl.(*ast.GenDecl); ok && gen.Tok == kind {
			for _, spec := range gen.Specs {
				if v := spec.(*ast.ValueSpec); len(v.Values) > 0 {
					out = append(out, v)
				}
			}
		}
	}
	return out
}

// constants maps the names of constants to their expressions.
type constants map[string]ast.Expr

func (c constants) add(file *ast.File) {
	for _, spec := range specs(file, token.CONST) {
		for i, name := range spec.Names {
			c[name.Name] = spec.Values[i]
		}
	}
}

// value evaluates literals, names, signs and operators. Anything else is unknown.
func (c constants) value(e ast.Expr) constant.Value {
	switch e := e.(type) {
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.Ident:
		return c.value(c[e.Name])
	case *ast.UnaryExpr:
		return constant.UnaryOp(e.Op, c.value(e.X), 0)
	case *ast.BinaryExpr:
		if e.Op == token.OR {
			return constant.BinaryOp(c.value(e.X), e.Op, c.value(e.Y))
		}
	}
	return constant.MakeUnknown()
}

// text formats a value for comparison. It trims strings, because IBM pads some with blanks.
func (c constants) text(e ast.Expr) string {
	v := c.value(e)
	if v.Kind() == constant.String {
		return strconv.Quote(strings.TrimRight(constant.StringVal(v), " "))
	}
	return v.ExactString()
}

// tableRows maps labels to the integer literals of a table row, in source order. A label is the table's name
// followed by the strings in the same and the enclosing literals, such as "queueAttrs USAGE XMITQ".
type tableRows map[string][]string

func (rows tableRows) collect(label string, e ast.Expr) {
	var children []ast.Expr
	switch e := e.(type) {
	case *ast.BasicLit, *ast.UnaryExpr:
		if v := constants(nil).value(e); v.Kind() == constant.Int {
			rows[label] = append(rows[label], v.ExactString())
		}
	case *ast.CallExpr:
		children = e.Args
	case *ast.CompositeLit:
		children = e.Elts
	case *ast.KeyValueExpr:
		if _, field := e.Key.(*ast.Ident); field {
			rows.collect(label, e.Value)
			return
		}
		children = []ast.Expr{e.Key, e.Value}
	}
	for _, child := range children {
		if pair, ok := child.(*ast.KeyValueExpr); ok {
			child = pair.Value
		}
		if v := constants(nil).value(child); v.Kind() == constant.String {
			label = strings.TrimSpace(label + " " + constant.StringVal(v))
		}
	}
	for _, child := range children {
		rows.collect(label, child)
	}
}

// metricTables are the tables outside of package pcf that have MQ's numbers.
var metricTables = []string{"httpapi.serviceStates", "httpapi.channelStates", "httpapi.channelTypes"}

func tablesOf(files []sourceFile) tableRows {
	rows := tableRows{}
	for _, file := range files {
		for _, spec := range specs(file.syntax, token.VAR) {
			if name := file.syntax.Name.Name + "." + spec.Names[0].Name; file.dir == "mqengine/pcf" || slices.Contains(metricTables, name) {
				rows.collect(name, spec.Values[0])
			}
		}
	}
	return rows
}
