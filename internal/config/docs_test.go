package config

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write docs/reference/daemon-file.md from the table of keys")

const document = "../../docs/reference/daemon-file.md"

const likeAlertmanager = "Also `tls_config` and the three proxy keys of [an Alertmanager](#an-item-of-alertmanagers).\n\n"

// introductions holds the text before the table of some sections.
var introductions = map[string]string{
	placeAlertmanager: `The keys beside ` + "`url`" + ` have the names and meaning that Prometheus gives them. Passwords and tokens come from files, which
are read again when they change. A proxy is used only if a key names it, or with ` + "`proxy_from_environment`" + `.

`,
	"journal":   "These maps are at the top of the file too. Write `exec.allow` as `exec: {allow: [/opt/ops]}`.\n\n",
	placeMQWeb:  likeAlertmanager,
	placeOAuth2: likeAlertmanager,
	placePeer: `A peer is the daemon of another queue manager. An item has all keys of an item of alertmanagers. These differ:

`,
	placeWebhook: `Add an item if the address of a webhook action needs a login, a certificate or a proxy. For an address that matches no item, the daemon uses no password and no proxy.
Without the key ` + "`webhooks`" + `, it tries the proxy of the environment if it cannot connect directly.

An item has all keys of an item of alertmanagers. These differ:

`,
}

// smallMaps share one table, in which a key has the name that the other pages use, such as exec.allow.
var smallMaps = []string{"journal", "samples", "exec", "mqsc", "connections", "protect", "limits", "log"}

func headingOf(place string) string {
	if slices.Contains(smallMaps, place) {
		return "Records, permissions and limits"
	}
	headings := map[string]string{
		placeTop: "At the top", placeAlertmanager: "An item of alertmanagers", placePeer: "An item of peers",
		placeWebhook: "An item of webhooks", placeHeader: "A header of `http_headers`",
	}
	if heading, ok := headings[place]; ok {
		return heading
	}
	return "`" + place + "`"
}

// keysDocument generates docs/reference/daemon-file.md from the table of keys that the parser uses.
func keysDocument() []byte {
	var b bytes.Buffer
	b.WriteString(`# The configuration file

This file names the queue manager that a daemon watches, and the rule files. Only ` + "`queue_manager: {name}`" + `
and ` + "`rules`" + ` are required. Relative paths are relative to the file. Start with ` + "`examples/situationd.yaml`" + `;
` + "`situationd check --print FILE`" + ` prints a file with all defaults.
`)
	heading := ""
	for _, k := range Keys() {
		if k.Later {
			continue
		}
		if next := headingOf(k.Place); next != heading {
			heading = next
			fmt.Fprintf(&b, "\n## %s\n\n%s| key | value | default | meaning |\n|---|---|---|---|\n", heading, introductions[k.Place])
		}
		if alike := k; k.Place != placeAlertmanager && introductions[k.Place] != "" {
			alike.Place = placeAlertmanager
			if slices.Contains(Keys(), alike) {
				continue // the introduction covers the shared keys
			}
		}
		if slices.Contains(smallMaps, k.Name) && k.Place == placeTop {
			continue // its keys have their own rows
		}
		name := k.Name
		if slices.Contains(smallMaps, k.Place) {
			name = k.Place + "." + name
		}
		value := strings.ReplaceAll(k.Type, "true or false", "boolean")
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", name, value, strings.ReplaceAll(k.Default, "|", `\|`), k.Doc)
	}
	return b.Bytes()
}

func TestKeys_AreDocumented(t *testing.T) {
	t.Parallel()
	want := keysDocument()
	if *update {
		if err := os.WriteFile(document, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(document)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("docs/reference/daemon-file.md does not match the table of keys; run: go test ./internal/config -run Documented -update\n%s", diff)
	}
}
