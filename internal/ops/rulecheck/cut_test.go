package rulecheck

import (
	"os"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

func TestMayBeCutOff_WarnsUnlessNoRulesAreMeant(t *testing.T) {
	t.Parallel()
	packaged, err := os.ReadFile("../../../packaging/etc/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		"# Our ru": 1, "version: 3\nsituations:": 1, "version: 3\nsituations:\n  # The first": 1,
		"version: 3\nsituations: []": 0, string(packaged): 0, ruleWith("A", "{event: x}"): 0,
	} {
		if got := MayBeCutOff(yamlfile.File{Name: "r.yaml", Data: []byte(text)}); len(got) != want || yamlfile.HasErrors(got) {
			t.Errorf("%q gives %v, want %d warnings", text, got, want)
		}
	}
}

// Deleting the only rule leaves the beginning of the last good version, as a cut-off save does.
func TestCurrent_InstalledFileIsNotCutOff(t *testing.T) {
	t.Parallel()
	const rule = "  - availability: {queue: ORDERS, cluster: C1, by: priority, max_wait: 1m}\n"
	for _, name := range []string{"../../../packaging/etc/rules.yaml", "testdata/rules-0.4.0.yaml", "testdata/rules-0.6.0.yaml"} {
		h := host{t, t.TempDir()}
		installed, err := os.ReadFile(name)
		h.must(err)
		h.write("rules.yaml", string(installed), 0o644)
		cfg := h.config("rules: [rules.yaml]")
		read := func(text string) Version {
			h.write("rules.yaml", text, 0o644)
			v, err := Current(cfg, h.dir)
			h.must(err)
			return v
		}
		opened := strings.Replace(string(installed), "situations: []", "situations:", 1)
		for _, head := range []string{opened, strings.Replace(opened, "version: 2", "version: 3", 1)} {
			h.must(read(head+"  # Orders\n"+rule).Save(cfg, h.dir))
			windows := strings.ReplaceAll(head, "\n", "\r\n")
			for _, text := range []string{head, windows, "\ufeff" + windows, strings.TrimSpace(head), head + "\n", head + "  \n", head + "  "} {
				if v := read(text); v.Rules == nil || v.Findings(cfg, false) != "" {
					t.Errorf("%s, saved as %q: %s", name, text, v.Findings(cfg, false))
				}
			}
			for _, text := range []string{head[:100], strings.TrimSuffix(head, "situations:\n"), head + "  # Ord"} {
				if v := read(text); v.Rules != nil {
					t.Errorf("%s is loaded although it is cut off: %q", name, text)
				}
			}
		}
	}
}
