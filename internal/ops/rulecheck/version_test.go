package rulecheck

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/protection/setup"
)

func TestLastGood_FollowsTheConfigFile(t *testing.T) {
	t.Parallel()
	h := host{t, t.TempDir()}
	const permission = "\nmqsc: {allow: [CLEAR QLOCAL Q]}"
	h.write("a.yaml", ruleWith("A", "{mqsc: CLEAR QLOCAL(Q)}"), 0o644)
	h.write("more/b.yaml", ruleWith("B", "{exec: [./b.sh]}"), 0o644)
	h.must(WriteStored(h.dir, []setup.Rule{{Queue: "OLD", By: "priority", MaxWait: "1m"}}))
	cfg := h.config("rules: [a.yaml, 'more/*.yaml']" + permission)
	v, err := Current(cfg, h.dir)
	h.must(err)
	h.must(v.Save(cfg, h.dir))
	h.must(os.RemoveAll(h.dir + "/more"))
	good := lastGood(cfg, h.dir)
	if good == nil || good.Revision != v.Rules.Revision || good.Situations[1].Actions[0].Args[0] != h.dir+"/more/b.sh" {
		t.Fatalf("the copy differs from the files: %+v", good)
	}
	if info, err := os.Stat(h.dir + "/last-good/" + copyName); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the copy is not private: %v, %v", info, err)
	}

	h.must(WriteStored(h.dir, []setup.Rule{{Queue: "NEW", By: "priority", MaxWait: "1m"}}))
	for lines, want := range map[string]string{
		"rules: [a.yaml, 'more/*.yaml', added.yaml]" + permission: "A B NEW.idle",
		"rules: [a.yaml]" + permission:                            "A NEW.idle",
		"rules: [a.yaml, other.yaml]" + permission:                "",
		"rules: [a.yaml]":                                         "",
	} {
		var names []string
		if good := lastGood(h.config(lines), h.dir); good != nil {
			for _, s := range good.Situations {
				names = append(names, s.Name)
			}
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%q: got %q, want %q", lines, got, want)
		}
	}
	for _, text := range []string{"", "null", `{"format":2}`, `{"format":1,"files":[`} {
		h.write("last-good/"+copyName, text, 0o600)
		if lastGood(cfg, h.dir) != nil {
			t.Errorf("the copy %q was used", text)
		}
	}
}

func TestCurrent_NoRulesUnlessCutOff(t *testing.T) {
	t.Parallel()
	const (
		head = "# Zürich\nversion: 3\nsituations:\n"
		rule = "  - {name: A, watch: {queue: Q}, formula: CURDEPTH > 1, severity: minor}\n"
	)
	h := host{t, t.TempDir()}
	h.write("a.yaml", head, 0o644)
	h.write("b.yaml", head, 0o644) // the beginning of another file is not cut off
	cfg := h.config("rules: [a.yaml, b.yaml]")
	read := func(text string) Version {
		h.write("a.yaml", text, 0o644)
		v, err := Current(cfg, h.dir)
		h.must(err)
		return v
	}
	hasNone := func(text string) {
		t.Helper()
		if v := read(text); v.Rules == nil || len(v.Rules.Situations)+len(v.Problems) > 0 {
			t.Errorf("%q: %v", text, v.Problems)
		}
	}
	h.must(read(head+rule).Save(cfg, h.dir))
	cuts := []string{"\ufeff" + strings.ReplaceAll(head, "\n", "\r\n"), head + "\n"}
	for n := range len(head + "  -") {
		cuts = append(cuts, (head + rule)[:n])
	}
	for _, text := range cuts {
		v := read(text)
		if v.Rules != nil || !slices.Contains([]string{"yaml", "encoding"}, v.Problems[0].Code) && !strings.Contains(v.Findings(cfg, false), "situations: []") {
			t.Errorf("%q is not refused with the hint: %s", text, v.Findings(cfg, false))
		}
	}
	for _, text := range []string{
		head + "#" + rule, "version: 3\nsituations:", "version: 3\n# situations:\n#" + rule, "---\r\n  # off\r\n",
		"#" + strings.ReplaceAll(head+rule, "\n", "\n#"), strings.TrimSpace(head) + " []\n",
	} {
		hasNone(text)
	}
	for _, withoutRules := range []string{head + "#" + rule, strings.TrimSpace(head) + " []\n"} {
		h.must(read(withoutRules).Save(cfg, h.dir))
		hasNone(head)
	}
}
