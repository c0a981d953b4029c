package wording

import (
	"strings"
	"testing"
)

func TestFormula_ShortensOnlyLargeTablesAndLists(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{
		`X > ({a: 1, "}": 2, c: {d: 3}, e: 4, f: 5, g: 6}[Q] ?? 9)`: `X > ({...}[Q] ?? 9)`,
		"X in [" + strings.Repeat("1, ", 20) + "1] // it's [":       "X in [...] // it's [",
	} {
		if got := Formula(source); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for _, source := range []string{`{a: max(1, 2, 3, 4, 5, 6)}`, `X == "{,,,,,,}"`, `}], {`} {
		if got := Formula(source); got != source {
			t.Errorf("%s became %s", source, got)
		}
	}
}
