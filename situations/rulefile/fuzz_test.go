package rulefile

import (
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

// goWords are Go internals that must never appear in a message about a rule file.
var goWords = []string{"yaml.Node", "interface {}", "map[string]", "situations.", "*ast.", "reflect.", "strconv.", "runtime error", "invalid memory", "goroutine"}

func seedRules(f *testing.F) {
	for _, name := range []string{"../testdata/base.yaml", "testdata/availability_rank.yaml", "../../examples/article.yaml", "../../examples/rules.yaml", "../../examples/channels.yaml"} {
		if b, err := os.ReadFile(name); err == nil {
			f.Add(b)
		}
	}
	for _, s := range []string{
		"", "version: 3", "version: 3\nsituations: []\n", "- - - -", "[[[[[", "{a: {b: {c: *x}}}", "a: &x {b: *x}\n", "a: |\n  x\n b: >\n",
		ruleHead + ruleTail, ruleHead + "    formula: \"IPPROCS \\u003d\\x3d 0\"\n", "\ufeffversion: 3\r\n", "%YAML 1.1\n---\na: b\n...\n",
		ruleHead + "    formula: >-\n\n      IPPROCS\n\n      = 0\n", "? a\n: b\n", "a: 'x''y\n z'\n", "key: !tag *a &b\n",
	} {
		f.Add([]byte(s))
	}
}

// FuzzLoad checks that any input yields either rules or errors. Each problem must have a position inside the
// file and a message without Go internals.
func FuzzLoad(f *testing.F) {
	seedRules(f)
	f.Fuzz(func(t *testing.T, data []byte) {
		rs, ps := Load(yamlfile.File{Name: "fuzz.yaml", Data: data})
		if (rs == nil) != yamlfile.HasErrors(ps) {
			t.Fatalf("rules %v with problems %v", rs != nil, ps)
		}
		lines := strings.Count(string(data), "\n") + strings.Count(string(data), "\r") + 1
		for _, p := range ps {
			if p.Line < 1 || p.Line > lines || p.Column < 1 || p.Length < 1 || p.Message == "" || p.Code == "" {
				t.Errorf("problem without a valid position: %+v", p)
			}
			for _, w := range goWords {
				if strings.Contains(p.Message, w) && !strings.Contains(string(data), w) {
					t.Errorf("the message contains a Go term: %s", p.Message)
				}
			}
		}
		if text := yamlfile.FormatText(ps); !utf8.Valid(text) && utf8.Valid(data) {
			t.Errorf("the text form is not UTF-8: %q", text)
		}
		if rs == nil {
			return
		}
		printed := rule.Print(rs)
		if back, ps := Load(yamlfile.File{Name: "print.yaml", Data: printed}); back == nil {
			t.Errorf("the printed rules do not load:\n%s\n%s", printed, yamlfile.FormatText(ps))
		}
	})
}
