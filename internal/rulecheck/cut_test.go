package rulecheck

import (
	"os"
	"testing"

	"github.com/situationd/situationd/situations"
)

func TestMayBeCutOff_WarnsUnlessNoRulesAreMeant(t *testing.T) {
	t.Parallel()
	packaged, err := os.ReadFile("../../packaging/etc/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		"# Our ru": 1, "version: 3\nsituations:": 1, "version: 3\nsituations:\n  # The first": 1,
		"version: 3\nsituations: []": 0, string(packaged): 0, ruleWith("A", "{event: x}"): 0,
	} {
		if got := MayBeCutOff(situations.File{Name: "r.yaml", Data: []byte(text)}); len(got) != want || situations.HasErrors(got) {
			t.Errorf("%q gives %v, want %d warnings", text, got, want)
		}
	}
}
