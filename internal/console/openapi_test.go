package console

import (
	"encoding/json"
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write apidoc.json")

const (
	commentsFile = "apidoc.json"
	apiDocument  = "../../docs/reference/http-api.md"
)

// The table of endpoints lists exactly the routes that the handlers register.
func TestOpenAPI_HasEveryRoute(t *testing.T) {
	t.Parallel()
	var served, described []string
	pattern := regexp.MustCompile(`\.Handle(?:Func)?\("((?:GET|POST) /[^"]*)"`)
	for _, dir := range []string{".", "../httpapi", "../apitype"} {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range files {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range pattern.FindAllStringSubmatch(string(text), -1) {
				if !strings.HasSuffix(name, "_test.go") {
					served = append(served, strings.TrimSuffix(m[1], "{$}"))
				}
			}
		}
	}
	for i := range endpoints {
		described = append(described, endpoints[i].method+" "+endpoints[i].path)
	}
	slices.Sort(served)
	slices.Sort(described)
	if diff := cmp.Diff(slices.Compact(served), described); diff != "" {
		t.Errorf("routes, -served +described in apidoc.go:\n%s", diff)
	}
}

// The manual leaves the list of routes to the OpenAPI document, and names only a few.
func TestOpenAPI_HasTheRoutesOfTheManual(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(apiDocument)
	if err != nil {
		t.Fatal(err)
	}
	paths := regexp.MustCompile(`/(?:api/|-/|metrics)[\w/.]*`).FindAllString(string(page), -1)
	if len(paths) == 0 {
		t.Fatalf("%s names no route", apiDocument)
	}
	for _, path := range paths {
		if !slices.ContainsFunc(endpoints, func(e endpoint) bool { return e.path == path }) {
			t.Errorf("%s names %s, which is not a route", apiDocument, path)
		}
	}
}

// With -update, the test copies the comments of the API's types and fields to apidoc.json. A field without a comment
// gets no description.
func TestOpenAPI_Builds(t *testing.T) {
	t.Parallel()
	if *update {
		docs, err := json.MarshalIndent(comments(t), "", " ")
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(commentsFile, append(docs, '\n'), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := openapi(); err != nil {
		t.Error(err)
	}
}

// comments returns the doc comments of the types and fields that requests and responses use.
func comments(t *testing.T) map[string]string {
	t.Helper()
	docs := map[string]string{}
	for _, dir := range []string{"../mover/trail", "../mover/hops", "../../actions", "../../actions/journal", "../httpapi", "../apitype", "../alerting/incident", "../alerting/triage", "../peers/estate", "../protection/setup", "../ops/report", "."} {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s has no Go files; has the package moved? %v", dir, err)
		}
		for _, name := range files {
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
			if err != nil {
				t.Fatal(err)
			}
			for _, decl := range file.Decls {
				if group, ok := decl.(*ast.GenDecl); ok {
					for _, spec := range group.Specs {
						if typ, ok := spec.(*ast.TypeSpec); ok {
							describe(docs, docKey(dir, typ.Name.Name), group.Doc, typ)
						}
					}
				}
			}
		}
	}
	used := &schemas{out: object{}, types: map[string]reflect.Type{}, names: map[string]bool{}}
	for i := range endpoints {
		for _, value := range []any{endpoints[i].body, endpoints[i].answer} {
			if value != nil {
				used.schemaFor(reflect.TypeOf(value))
			}
		}
	}
	maps.DeleteFunc(docs, func(key, doc string) bool {
		name, _, _ := strings.Cut(key, ".")
		return doc == "" || !used.names[name]
	})
	return docs
}

func describe(docs map[string]string, key string, doc *ast.CommentGroup, typ *ast.TypeSpec) {
	fields, ok := typ.Type.(*ast.StructType)
	if !ok {
		return
	}
	docs[key] = oneLine(doc.Text())
	for _, f := range fields.Fields.List {
		for _, name := range f.Names {
			docs[key+"."+name.Name] = oneLine(f.Doc.Text() + " " + f.Comment.Text())
		}
	}
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }
