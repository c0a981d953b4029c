package ruletext

import (
	"testing"

	"gopkg.in/yaml.v3"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

func TestValue_QuotesOnlyWhenNeeded(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		"Messages wait":          "Messages wait",
		"https://a.example/x":    "https://a.example/x",
		`QUEUE == "A" and X > 1`: `QUEUE == "A" and X > 1`,
		"ORDERS.*":               `"ORDERS.*"`,
		"no":                     `no`,
		"true":                   `"true"`,
		"12":                     `"12"`,
		"a: b":                   `"a: b"`,
		"a #b":                   `"a #b"`,
		"":                       `""`,
		"${QUEUE} is full":       `"${QUEUE} is full"`,
	} {
		if got := Value(in); got != want {
			t.Errorf("Value(%q) = %s, want %s", in, got, want)
		}
	}
}

// Any text that Value or List writes parses back unchanged.
func TestProperty_TextsReadBack(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOfN(rapid.StringMatching(`[ -~äé]{0,12}`), 1, 4).Draw(t, "texts")
		source := "value: " + Value(texts[0]) + "\nlist: " + List(texts) + "\n"
		var got struct {
			Value string
			List  []string
		}
		if err := yaml.Unmarshal([]byte(source), &got); err != nil {
			t.Fatalf("%v in\n%s", err, source)
		}
		if got.Value != texts[0] {
			t.Fatalf("%q became %q", texts[0], got.Value)
		}
		for i := range texts {
			if got.List[i] != texts[i] {
				t.Fatalf("%q became %q", texts[i], got.List[i])
			}
		}
	})
}
