package siteinit

import (
	"os"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

// takesARecipe checks that a rule file has this many entries, and that a recipe of version 3 can follow them.
func takesARecipe(t *testing.T, text string, entries int) {
	t.Helper()
	const recipe = "  - name: Full\n    watch: {queue: \"*\", type: local}\n    formula: CURDEPTH > 9\n    severity: minor\n"
	for added, data := range []string{text, text + recipe} {
		rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(data)})
		if len(problems) > 0 || len(rules.Situations) != entries+added {
			t.Errorf("want %d rules, and got the problems %v in:\n%s", entries+added, problems, data)
		}
	}
	if !isDefault("rules.yaml", []byte(text)) {
		t.Error("the file counts as edited")
	}
}

func TestRules_NewSite(t *testing.T) {
	t.Parallel()
	first, second, clients := newTestHost(t, "QM1"), newTestHost(t, "QM2"), newClientsSite(t, twoClients)
	first.init(Request{})
	second.init(Request{From: first.bundle()})
	clients.init(Request{})
	for _, text := range []string{first.read("rules.yaml"), second.read("rules.yaml"), clients.read("site/members/QM2/rules.yaml")} {
		takesARecipe(t, text, 0)
	}
}

// A site of release 0.6.0 keeps its rule files, and a new host gets the current default.
func TestRules_OlderSite(t *testing.T) {
	t.Parallel()
	const release, added = "6bc51de5", "site/members/QM2/rules.yaml"
	now := releasedDays[release]
	first, _ := releasedHosts(t, release)
	first.init(Request{Renew: true, Now: now})
	first.has("rules.yaml", "version: 2")
	joined := newTestHost(t, "QM7")
	joined.init(Request{From: first.bundle(), Now: now})
	takesARecipe(t, joined.read("rules.yaml"), 0)

	clients := releasedClients(t, release, "kubernetes")
	if err := os.Remove(clients.path(added)); err != nil {
		t.Fatal(err)
	}
	clients.init(Request{Now: now})
	takesARecipe(t, clients.read(added), 0)
}
