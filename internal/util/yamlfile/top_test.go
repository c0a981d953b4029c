package yamlfile

import (
	"slices"
	"testing"
)

func TestTopKeys(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"version: 3\nsituations:\n  - name: A\n":      {"version", "situations"},
		`{"queue_manager": {"name": "QM1"}}`:          {"queue_manager"},
		"\ufeffqueue_manager:\r\n\tname: Q\r\nrules:": {"queue_manager", "rules"}, // a tab: YAML cannot read it
		"- a\n": nil,
		"":      nil,
	} {
		if got := TopKeys([]byte(text)); !slices.Equal(got, want) {
			t.Errorf("%q has %v, want %v", text, got, want)
		}
	}
}
