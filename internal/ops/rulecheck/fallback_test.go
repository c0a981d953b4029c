package rulecheck

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// describeFallback returns the situations of a fallback, and after a bar the files that it leaves out.
func describeFallback(f Fallback) string {
	if f.Rules == nil {
		return "no start"
	}
	var words []string
	for _, s := range f.Rules.Situations {
		words = append(words, s.Name)
	}
	words = append(words, "|")
	for _, name := range f.LeftOut {
		words = append(words, filepath.Base(name))
	}
	return strings.Join(words, " ")
}

func TestFallback_HasTheFilesThatLoad(t *testing.T) {
	t.Parallel()
	const (
		refused = "version: 1\nsituations:\n  - {name: Old, watch: {queue: Q}, formula: CURDEPTH > 1, severity: minor}\n"
		missing = ""
	)
	file := func(name, formula string) string {
		return "version: 3\nsituations:\n  - {name: " + name + ", watch: {queue: Q}, formula: '" + formula + "', severity: minor}\n"
	}
	a, b := file("A", `SITUATION("B")`), file("B", "CURDEPTH > 1")
	for name, c := range map[string]struct{ a, b, want string }{
		"unchanged":                   {a, b, "P.idle A B | old.yaml"},
		"a valid edit":                {file("New", "CURDEPTH > 2"), b, "P.idle New B | old.yaml"},
		"a typo in the file referred": {a, b + "]", "P.idle A B | old.yaml"},
		"cut off":                     {a, "version: 3\nsituations:\n", "P.idle A B | old.yaml"},
		"missing":                     {missing, missing, "P.idle A B | old.yaml"},
		"refers to a refused rule":    {file("New", `SITUATION("Old")`), b, "P.idle A B | old.yaml"},
		"takes a name of protect":     {file("P.idle", "CURDEPTH > 2"), b, "P.idle A B | old.yaml"},
	} {
		h := host{t, t.TempDir()}
		h.must(WriteStored(h.dir, []setup.Rule{{Queue: "P", By: "priority", MaxWait: "1m"}}))
		cfg := h.config("rules: [a.yaml, b.yaml, old.yaml]")
		var good Version
		for file, text := range map[string]string{"a.yaml": a, "b.yaml": b, "old.yaml": refused} {
			good.files = append(good.files, yamlfile.File{Name: file, Dir: h.dir, Data: []byte(text)})
		}
		h.must(good.Save(cfg, h.dir))
		for file, text := range map[string]string{"a.yaml": c.a, "b.yaml": c.b, "old.yaml": refused} {
			if text != missing {
				h.write(file, text, 0o644)
			}
		}
		if got := describeFallback(FallbackOf(cfg, h.dir)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFallback_WithoutACopy_NeedsAnEarlierRun(t *testing.T) {
	t.Parallel()
	h := host{t, t.TempDir()}
	h.write("a.yaml", ruleWith("A", "{event: x}"), 0o644)
	h.write("b.yaml", ruleWith("B", "{mqsc: CLEAR QLOCAL(Q)}"), 0o644) // the configuration file does not permit it
	h.write(StoredFile, "damaged", 0o644)
	cfg := h.config("rules: [a.yaml, b.yaml, gone.yaml]")
	if got := describeFallback(FallbackOf(cfg, h.dir)); got != "no start" {
		t.Errorf("a new daemon: %s", got)
	}
	h.must(os.WriteFile(datadir.StatePath(h.dir), nil, 0o600))
	if got, want := describeFallback(FallbackOf(cfg, h.dir)), "A | "+StoredFile+" b.yaml gone.yaml"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	h.write("a.yaml", "]", 0o644)
	if got := describeFallback(FallbackOf(cfg, h.dir)); !strings.HasPrefix(got, "| ") {
		t.Errorf("no file loads: %s", got)
	}
}
