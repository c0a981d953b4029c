package schema

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// fillPage replaces each line "@table NAME" of a template in testdata with the table of that name.
func fillPage(t *testing.T, page string, tables map[string]string) string {
	t.Helper()
	template, err := os.ReadFile(filepath.Join("testdata", page+".in"))
	if err != nil {
		t.Fatal(err)
	}
	text := string(template)
	for name, table := range tables {
		mark := "@table " + name + "\n"
		if !strings.Contains(text, mark) {
			t.Errorf("testdata/%s.in lacks the line %q", page, mark)
		}
		text = strings.Replace(text, mark, table, 1)
	}
	return text
}

// isRequired reports whether a place's shape requires the key, whatever other keys it has.
func isRequired(shape any, key string) bool {
	n, _ := shape.(node)
	names, _ := n["required"].([]any)
	parts, _ := n["allOf"].([]any)
	if otherwise, ok := n["else"]; ok { // a situation that is no availability rule
		parts = []any{otherwise}
	}
	return slices.Contains(names, any(key)) || slices.ContainsFunc(parts, func(part any) bool { return isRequired(part, key) })
}

func keyRow(k yamlfile.Key) string {
	if isRequired(shapes[k.Place], k.Name) {
		k.Default = "required"
	}
	if place, ok := strings.CutPrefix(k.Doc, "as in "); ok {
		k.Doc = fmt.Sprintf("As in [%s](#%s).", place, strings.ReplaceAll(place, " ", "-"))
	}
	return fmt.Sprintf("| `%s` | %s | %s | %s |\n", k.Name, k.Type, k.Default, k.Doc)
}

// keyTables returns a table for each place in the schemas of rule files and rule tests.
func keyTables() map[string]string {
	tables := map[string]string{}
	for _, k := range situations.Keys() {
		if tables[k.Place] == "" {
			tables[k.Place] = "| key | value | default | meaning |\n|---|---|---|---|\n"
		}
		tables[k.Place] += keyRow(k)
	}
	return tables
}

func attributeTable(list []sample.Attribute) string {
	var b strings.Builder
	b.WriteString("| name | value | meaning |\n|---|---|---|\n")
	for _, a := range list {
		value := a.Type
		if len(a.Values) > 0 {
			value = strings.Join(a.Values, ", ")
		} else if a.Unit != "" {
			value = a.Unit
		}
		switch {
		case a.Monitoring && a.Group == sample.GroupChannel:
			a.Doc += "; needs MONCHL"
		case a.Monitoring:
			a.Doc += "; needs MONQ"
		case !sample.AvailableOnIBMMQ(&a):
			a.Doc += "; embedded engine only"
		case len(a.Connect) < len(sample.Ways()):
			a.Doc += "; IBM MQ only"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", a.Name, value, a.Doc)
	}
	return b.String()
}

// attributeTables returns a table for each group, and one of the functions. Queues have every function.
func attributeTables() map[string]string {
	tables := map[string]string{"functions": attributeTable(sample.FunctionTable(sample.GroupQueue))}
	for _, g := range sample.AllGroups() {
		tables[string(g)] = attributeTable(sample.AttributeTable(g))
	}
	return tables
}

func TestManual_FilesOfKeysAndAttributesAreUpToDate(t *testing.T) {
	t.Parallel()
	for page, tables := range map[string]map[string]string{"rule-keys.md": keyTables(), "attributes.md": attributeTables()} {
		name, want := filepath.Join("..", "..", "..", "docs", "reference", page), fillPage(t, page, tables)
		if *update {
			if err := os.WriteFile(name, []byte(want), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, string(got)); diff != "" {
			t.Errorf("docs/reference/%s is outdated; edit the tables in the code or testdata/%[1]s.in, and run: make manual\n%s", page, diff)
		}
	}
}
