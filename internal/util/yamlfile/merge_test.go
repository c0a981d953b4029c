package yamlfile

import (
	"fmt"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

func TestRead_ResolvesMerges(t *testing.T) {
	t.Parallel()
	const anchors = "a: &a {x: 1, y: 1}\nb: &b {<<: {y: 2}, z: 2}\n"
	for text, want := range map[string]string{
		"{<<: *a}":             "x=1@1 y=1@1",
		"{<<: *a, x: 3}":       "y=1@1 x=3@3",
		"{x: 3, <<: *a}":       "x=3@3 y=1@1",
		"{<<: [*a, *b]}":       "x=1@1 y=1@1 z=2@2",
		"{<<: [*b, *a]}":       "y=2@2 z=2@2 x=1@1",
		"{<<: {x: 4, x: 5}}":   "x=4@3 x=5@3", // the reader reports that
		`{"<<": 1}`:            "<<=1@3",
		"{<<: 1}":              "3:9: error: << can merge only a map; this is a single value [type]",
		"{<<: [[*a]]}":         "3:10: error: << can merge only a map; this is a list [type]",
		"{<<: *a, <<: *b}":     "3:13: error: << is set twice; the first is on line 3 [twice]",
		"&c {<<: *c}":          "3:12: error: a map cannot be merged into itself or into one of its parts [yaml]",
		"&c {x: [{<<: [*c]}]}": "3:18: error: a map cannot be merged into itself or into one of its parts [yaml]",
		"\n  <<: *a\n  y: 4\n": "x=1@1 y=4@5",
	} {
		d := Read(File{Name: "f", Data: []byte(anchors + "c: " + text)}, testKind)
		var got []string
		for _, p := range d.Problems() {
			got = append(got, strings.TrimPrefix(p.String(), "f:"))
		}
		if d.Root != nil {
			for pairs := d.Root.Content[5].Content; len(pairs) > 0; pairs = pairs[2:] {
				got = append(got, fmt.Sprintf("%s=%s@%d", pairs[0].Value, pairs[1].Value, pairs[1].Line))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", text, got, want)
		}
	}
}

func TestRead_RefusesMergeBombs(t *testing.T) {
	t.Parallel()
	var doubling, nested strings.Builder
	doubling.WriteString("- &m0 {k: 1}\n")
	for i := range 60 {
		fmt.Fprintf(&doubling, "- &m%d {<<: [*m%d, *m%[2]d]}\n", i+1, i)
	}
	nested.WriteString("- &a\n")
	for i := range 1000 {
		fmt.Fprintf(&nested, "  k%d: 1\n", i)
	}
	nested.WriteString(strings.Repeat("- {<<: {<<: {<<: {<<: *a}}}}\n", 200))
	for text, want := range map[string]string{doubling.String(): "aliases expanded", nested.String(): "copy more than"} {
		if _, failed := read(t, text); !strings.Contains(failed, want) {
			t.Errorf("got %q, want %q", failed, want)
		}
	}
}

func TestRead_KeepsMergesForAnEditor(t *testing.T) {
	t.Parallel()
	root := Read(File{Data: []byte("<<: {a: 1}")}, &Kind{KeepsMerges: true}).Root
	if root.Content[0].Value != "<<" || root.Content[1].Kind != yaml.MappingNode {
		t.Errorf("the first key is %s", root.Content[0].Value)
	}
}
