package console

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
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

var update = flag.Bool("update", false, "write apidoc.json and docs/reference/http-api.md")

const (
	commentsFile = "apidoc.json"
	apiDocument  = "../../docs/reference/http-api.md"
)

// The table of endpoints lists exactly the routes that the handlers register.
func TestOpenAPI_HasEveryRoute(t *testing.T) {
	t.Parallel()
	var served, described []string
	pattern := regexp.MustCompile(`\.Handle(?:Func)?\("((?:GET|POST) /[^"]*)"`)
	for _, dir := range []string{".", "../httpapi"} {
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

// docs/reference/http-api.md must match the table of endpoints. With -update, the test regenerates it, and also copies the
// comments of the API's types and fields to apidoc.json. A field without a comment gets no description.
func TestOpenAPI_ManualIsUpToDate(t *testing.T) {
	t.Parallel()
	if *update {
		docs, err := json.MarshalIndent(comments(t), "", " ")
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string][]byte{commentsFile: append(docs, '\n'), apiDocument: httpDocument()} {
			if err := os.WriteFile(name, text, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	got, err := os.ReadFile(apiDocument)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(httpDocument()), string(got)); diff != "" {
		t.Errorf("docs/reference/http-api.md does not match the table; run: go test ./internal/console -run OpenAPI -update\n%s", diff)
	}
	if _, err := openapi(); err != nil {
		t.Error(err)
	}
}

// comments returns the doc comments of the types and fields that requests and responses use.
func comments(t *testing.T) map[string]string {
	t.Helper()
	docs := map[string]string{}
	for _, dir := range []string{"../mover/trail", "../mover/hops", "../../actions", "../../actions/journal", "../httpapi", "../incident", "../judgement", "../peers/estate", "../protection/setup", "../tools/report", "."} {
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

// httpDocument generates docs/reference/http-api.md.
func httpDocument() []byte {
	var b bytes.Buffer
	b.WriteString(apiIntroduction)
	for _, section := range sections {
		fmt.Fprintf(&b, "\n## %s\n\n| request | answer | parameters |\n|---|---|---|\n", section)
		for i := range endpoints {
			e := &endpoints[i]
			if e.section != section {
				continue
			}
			var params []string
			for _, p := range e.allParameters() {
				if p.kind != "path" {
					params = append(params, "`"+p.name+"`")
				}
			}
			if e.body != nil {
				params = append(params, "JSON: "+keysOf(reflect.TypeOf(e.body)))
			}
			who := ""
			if e.operator {
				who = " (operators)"
			}
			fmt.Fprintf(&b, "| `%s %s`%s | %s | %s |\n", e.method, e.path, who, strings.ReplaceAll(e.summary, "|", `\|`), strings.Join(params, " "))
		}
	}
	return b.Bytes()
}

func keysOf(t reflect.Type) string {
	var keys []string
	for f := range t.Fields() {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		keys = append(keys, "`"+tag+"`")
	}
	return strings.Join(keys, " ")
}

const apiIntroduction = `# The HTTP API

A daemon serves this API on the port of ` + "`http`" + ` in its file, and on ` + "`daemon.sock`" + ` in its data directory.
` + "`GET /api/v1/openapi.json`" + ` describes every parameter, status code and field, as an OpenAPI 3.1 document.

    curl -s http://127.0.0.1:9420/api/v1/overview
    curl -s --unix-socket /var/lib/situationd/daemon/QM2/daemon.sock http://daemon/api/v1/status
    curl -s -u alice:SECRET -H 'Content-Type: application/json' -d '{"queue":"DCQ1","for":"2h"}' http://127.0.0.1:9420/api/v1/hold

**Rights.** Everybody who reaches the port can read, unless its web configuration requires a login. Requests marked
"operators" change something. Everybody who can open ` + "`daemon.sock`" + ` may send them. On the port they need a user or a client certificate of the
web configuration. To allow only some users, list them: ` + "`http: {operators: [alice]}`" + `. The daemon refuses requests from pages of other sites.

**Answers** are JSON. Times are RFC 3339 in UTC. ` + "`null`" + ` means unknown, never 0. An error is ` + "`{\"error\": \"one sentence\"}`" + ` with a
status code of 400 or more. Later releases may add keys, but never rename or remove one. The console's routes refuse unknown
parameters. If a body has an unknown key, the error names it in "unknown_key".

**Protocol.** The status, a drain's state and the answers to peers have the key "protocol", which is 4. The number grows when a release adds an ability.

**Limits.** A body has at most 64 KiB. For protect and a dry run it has at most 8 MiB, with 100,000 entries in all its lists.
A peer's report has at most 64 MiB and 200,000 entries. Each text from another daemon is cut at 2,000 characters, and its control characters are replaced.
`
