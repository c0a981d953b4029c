package yamlfile

import (
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"gopkg.in/yaml.v3"
)

var testKind = &Kind{Begin: "write: a: 1", Keys: []Key{{Place: "top", Name: "list"}, {Place: "top", Name: "text"}}}

// read returns the content of a file as decoded by the YAML library, or the first error.
func read(t *testing.T, data string) (any, string) {
	t.Helper()
	d := Read(File{Name: "f", Data: []byte(data)}, testKind)
	problems := d.Problems()
	if HasErrors(problems) != (d.Root == nil) {
		t.Fatalf("%q: %v, and a root: %v", data, problems, d.Root != nil)
	}
	if d.Root == nil {
		return nil, strings.TrimPrefix(problems[0].String(), "f:")
	}
	var out any
	if err := d.Root.Decode(&out); err != nil {
		t.Fatal(err)
	}
	return out, ""
}

func utf16File(text string, order func(uint16) []byte, mark bool) string {
	if mark {
		text = "\ufeff" + text
	}
	var b strings.Builder
	for _, u := range utf16.Encode([]rune(text)) {
		b.Write(order(u))
	}
	return b.String()
}

// Encoding, line endings and similar differences between editors do not change a file's content.
func TestRead_EncodingsAndLineEndings(t *testing.T) {
	t.Parallel()
	const plain = "list:\n  - a\n  - b: 5m\ntext: für\n"
	want, failed := read(t, plain)
	if failed != "" {
		t.Fatal(failed)
	}
	little := func(u uint16) []byte { return []byte{byte(u), byte(u >> 8)} }
	big := func(u uint16) []byte { return []byte{byte(u >> 8), byte(u)} }
	for name, text := range map[string]string{
		"byte order mark":         "\ufeff" + plain,
		"Windows":                 strings.ReplaceAll(plain, "\n", "\r\n"),
		"old Macintosh":           strings.ReplaceAll(plain, "\n", "\r"),
		"UTF-16 LE":               utf16File(plain, little, true),
		"UTF-16 BE":               utf16File(plain, big, true),
		"DOS end of file":         plain + "\x1a",
		"no last line end":        strings.TrimSuffix(plain, "\n"),
		"blanks at the end":       strings.ReplaceAll(plain, "\n", "  \n"),
		"no-break spaces":         strings.NewReplacer("  - ", "\u00a0 -\u00a0", ": 5m", ":\u00a05m\u00a0", "text: ", "text:\u202f").Replace(plain),
		"ideographic space":       strings.ReplaceAll(plain, "text: ", "text:\u3000"),
		"document marks":          "---\n" + plain + "...\n",
		"trailing empty document": plain + "---\n",
		"directive":               "# x\n%YAML 1.2\n---\n" + plain,
		"indented as a whole":     "  " + strings.TrimSuffix(strings.ReplaceAll(plain, "\n", "\n  "), "  "),
		"comments everywhere":     "# x\n" + strings.ReplaceAll(plain, "\n", " # x\n"),
		"JSON":                    `{"list": ["a", {"b": "5m"}], "text": "für"}`,
		"keys and texts quoted":   "\"list\":\n- 'a'\n- \"b\": '5m'\n'text': \"für\"\n",
	} {
		got, failed := read(t, text)
		if diff := cmp.Diff(want, got); diff != "" || failed != "" {
			t.Errorf("%s: %s\n%s", name, failed, diff)
		}
	}
	for text, place := range map[string]string{utf16File(plain, little, false): "1:2", strings.ReplaceAll(plain, "ü", "\xfc"): "4:8"} {
		if _, got := read(t, text); got != place+": error: this is not UTF-8 [encoding]" {
			t.Errorf("%q: %s", text, got)
		}
	}
	if d := Read(File{Data: []byte("[\"f\xfcr\"]")}, &Kind{OfPrometheus: true}); d.Root != nil {
		t.Error("JSON in Windows-1252 was read")
	}
}

func TestRead_WrongIndentation_ReportsThePosition(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"a: 1\n b: 2\n":                         "2:2: error: b begins in column 2, but a on line 1 begins in column 1; the two must line up [yaml]",
		" a: 1\nb: 2\n":                         "1:2: error: a begins in column 2, but b on line 2 begins in column 1; the two must line up [yaml]",
		"a:\n  - b: 1\n - c: 1\n":               "3:2: error: this item begins in column 2, but the item on line 2 begins in column 3; the two must line up [yaml]",
		"a:\n  - b: 1\n  c: 1\n":                "3:3: error: c begins in column 3, but b on line 2 begins in column 5; the two must line up [yaml]",
		"a:\n  b: 1\n   c: 1\n":                 "3:4: error: c begins in column 4, but b on line 2 begins in column 3; the two must line up [yaml]",
		"a:\n    b: {c: 1}\n   \"d\": 1\n":      "3:4: error: this key begins in column 4, but b on line 2 begins in column 5; the two must line up [yaml]",
		"a: >\n    text\n  more\nb: 1\n":        "3:3: error: this line is neither a key with its value nor part of the text above [yaml]",
		"a:\n  b: |\n    c: 1\n   d: 2\ne: 1\n": "4:4: error: d begins in column 4, but b on line 2 begins in column 3; the two must line up [yaml]",
	} {
		if _, got := read(t, text); got != want {
			t.Errorf("%q:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestDocument_Boolean_TakesTheSpellingsOfYAML(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{"true": true, "True": true, "TRUE": true, "false": false, "FALSE": false} {
		d := Read(File{Name: "f", Data: []byte("text: " + text)}, testKind)
		if got := d.Boolean(d.Root.Content[1], "text"); got != want || d.Count() > 0 {
			t.Errorf("%s is %v, %v", text, got, d.Problems())
		}
	}
}

// FuzzRead checks that any input yields either a root node or an error, and that each problem has a position.
func FuzzRead(f *testing.F) {
	for _, s := range []string{"a: 1\n b: 2\n", "- a\n -\n", "\xff\xfea\x00:\x00", "a:\u00a0>\n x\n y: z", "'a': [b, {c: d}]\n- e", "a: &x 1\nb: *x\n", "%YAML 1.2\n---\n"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		d := Read(File{Name: "f", Data: data}, testKind)
		problems := d.Problems()
		if HasErrors(problems) != (d.Root == nil) {
			t.Fatalf("%v, and a root: %v", problems, d.Root != nil)
		}
		for _, p := range problems {
			if p.Line < 1 || p.Column < 1 || p.Length < 1 || p.Message == "" {
				t.Errorf("problem without a valid position: %+v", p)
			}
		}
		if d.Root != nil && d.Root.Kind == yaml.AliasNode {
			t.Error("the root is an alias")
		}
	})
}
