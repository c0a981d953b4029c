package members

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
)

const twoMembers = `- targets: ["mq2a.example.com:9420", "[::1]:9420"]     # both hosts
  labels: {__qmgr: QM2, site: zurich}
- targets: ["mq3.example.com:9420"]
  labels: {__qmgr: QM3, site: zurich}
`

func inUTF16(text string) string {
	out := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(text)) {
		out = append(out, byte(u), byte(u>>8))
	}
	return string(out)
}

func TestDecode_AcceptsAllEncodingsAndSyntaxes(t *testing.T) {
	want := []Member{
		{QMgr: "QM2", Targets: []string{"mq2a.example.com:9420", "[::1]:9420"}, Labels: map[string]string{"__qmgr": "QM2", "site": "zurich"}},
		{QMgr: "QM3", Targets: []string{"mq3.example.com:9420"}, Labels: map[string]string{"__qmgr": "QM3", "site": "zurich"}},
	}
	const asJSON = `[{"targets":["mq2a.example.com:9420","[::1]:9420"],"labels":{"__qmgr":"QM2","site":"zurich"}},` +
		`{"labels":{"site":"zurich","__qmgr":"QM3"},"targets":["mq3.example.com:9420"]}]`
	for name, text := range map[string]string{
		"plain":          twoMembers,
		"BOM and CRLF":   "\ufeff---\r\n" + strings.ReplaceAll(twoMembers, "\n", "\r\n"),
		"UTF-16":         inUTF16(twoMembers),
		"JSON":           asJSON,
		"JSON with tabs": strings.ReplaceAll(asJSON, ",", ",\n\t"),
		"JSON escapes":   strings.NewReplacer("zurich", `z\u0075rich`, "]}]", `]},{"labels":{"a":"\/ \ud83d\ude00"}}]`).Replace(asJSON),
		"JSON capitals":  strings.NewReplacer("targets", "Targets", "labels", "Labels").Replace(asJSON),
		"empty groups":   "- {}\n- targets: []\n- {targets: null, labels: {__qmgr: QM2}}\n" + twoMembers + "- labels: {site: bern}\n",
		"tags":           strings.ReplaceAll(twoMembers, "zurich", "!!str zurich"),
		"merged groups": `- &a {labels: &l {site: zurich}}
- {<<: *a, targets: [mq2a.example.com:9420, "[::1]:9420"], labels: {<<: [*l, {site: bern}], __qmgr: QM2}}
- {<<: {targets: [mq3.example.com:9420]}, labels: {__qmgr: QM3, <<: *l}}`,
		"merged labels": `- targets: [mq2a.example.com:9420, "[::1]:9420"]
  labels: &zurich {__qmgr: QM2, site: zurich}
- targets:
  - mq3.example.com:9420
  labels: {<<: *zurich, __qmgr: QM3}`,
	} {
		got, err := Decode("m.yaml", []byte(text))
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", name, err, diff)
		}
	}
}

func TestEachGroupHasItsOwnSchemeAndLabels(t *testing.T) {
	all, err := Decode("m.yaml", []byte(`- {targets: ["a:1"], labels: {__qmgr: A, __scheme__: https}}
- {targets: ["b:1"], labels: {__qmgr: B, __scheme__: http}}
- {targets: ["a:2"], labels: {__qmgr: A, topology.kubernetes.io/zone: z2}}`))
	if err != nil || len(all) != 2 {
		t.Fatal(all, err)
	}
	if got := fmt.Sprint(all[0].URLs("http"), all[1].URLs("https")); got != "[https://a:1 http://a:2] [http://b:1]" {
		t.Error(got)
	}
	if got, err := Select(all, []string{"topology.kubernetes.io/zone=z2"}, nil); err != nil || len(got) != 1 || got[0].QMgr != "A" {
		t.Error(got, err)
	}
}

func TestMistakesHavePositionAndFix(t *testing.T) {
	one := func(target, labels string) string {
		return fmt.Sprintf("- {targets: [%q], labels: {%s}}\n", target, labels)
	}
	for _, c := range []struct{ text, want string }{
		{"", "m.yaml:1:1: the file is empty; write: - {targets"},
		{"# later\n", "m.yaml:1:1: the file is empty"},
		{"[]", "m.yaml:1:1: the list of members is empty"},
		{"targets: [a:1]", "a members file must be a list; this is a map"},
		{`- {targets: ["a:1"]`, "m.yaml:1:3: this { is never closed; correct the line; if the file is cut off, copy it again"},
		{"<html>", "a members file must be a list; this is a single value"},
		{one("a:1", "__qmgr: A") + one("a:1", "__qmgr: A"), "m.yaml:2:39: the queue manager A is listed twice; the first is on line 1; list all hosts"},
		{one("a:1", "__qmgr: A") + one("A:01", "__qmgr: B"), "m.yaml:2:14: the target A:01 is listed twice; the first is on line 1"},
		{one("a:1", "site: x"), "m.yaml:1:3: a member has no label __qmgr with the name of its queue manager; write labels: {__qmgr: NAME}"},
		{one("a:1", "__qmgr: ~"), "a member has no label __qmgr"},
		{one("a:1", "qmgr: A"), "write __qmgr instead of qmgr"},
		{one("a:1", "__qmgr:A"), "a space is missing after the colon that follows __qmgr"},
		{one("a:1", "__qmgr: A B"), "__qmgr is not the name of a queue manager"},
		{one("a:1", "__qmgr: A, __qmgr: B"), "__qmgr is set twice"},
		{one("a:1", "__qmgr: A, __scheme__: ftp"), "m.yaml:1:54: __scheme__ is never ftp; it is http or https"},
		{"[\n {\"labels\": {\"ü\": \"\\/\", \"__qmgr\": \"A B\"},\n\"targets\": [\"a:1\"]}]", "m.yaml:2:35: __qmgr is not the name"},
		{one("a:1", "__qmgr: A") + "-", "m.yaml:2:2: a member must be a map"},
		{one("https://a:1/", "__qmgr: A"), `has a scheme; a target must be HOST:PORT; write "a:1"`},
		{one("a", "__qmgr: A"), `the target a has no port; write "a:9420"`},
		{one("::1", "__qmgr: A"), `has no port; write "[::1]:9420"`},
		{one("a(1414)", "__qmgr: A"), "is not HOST:PORT"},
		{one("a:1/metrics", "__qmgr: A"), "is not HOST:PORT"},
		{one("a:70000", "__qmgr: A"), "is not HOST:PORT"},
		{one(":9420", "__qmgr: A"), "is not HOST:PORT"},
		{one("u:secret@a:1", "__qmgr: A"), "a target may not contain a user or password"},
		{"- {targets: [], labels: {__qmgr: A}}", "no member has targets"},
		{"- {targets: 'a:1', labels: {__qmgr: A}}", `write targets: ["a:1"]`},
		{"- {labels: {__qmgr: A}}", "no member has targets"},
		{"- {target: [a:1], labels: {__qmgr: A}}", "did you mean targets?"},
		{"- {targets: [a:1], labels: &l {<<: *l}}", "cannot be merged into itself"},
	} {
		got, err := Decode("m.yaml", []byte(c.text))
		if got != nil || err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "more)") {
			t.Errorf("%q: got %v, %v; want one error with %q", c.text, got, err, c.want)
		}
	}
}

func TestLoadReadsLargeFilesAndRefusesHugeOnes(t *testing.T) {
	groups := make([]map[string]any, 3000)
	for i := range groups {
		groups[i] = map[string]any{"targets": []string{fmt.Sprintf("mq%d:9420", i)}, "labels": map[string]string{"__qmgr": fmt.Sprint("QM", i)}}
	}
	oneLine, err := json.Marshal(groups)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "members.json")
	if err := os.WriteFile(path, oneLine, 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := Load(path); err != nil || len(got) != len(groups) {
		t.Errorf("got %d members, %v", len(got), err)
	}
	if err := os.Truncate(path, 1<<30); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path); err == nil || !strings.Contains(err.Error(), "is too long") {
		t.Errorf("a file of 1 GiB: %v", err)
	}
}

func TestSelect(t *testing.T) {
	all := []Member{
		{QMgr: "A", Labels: map[string]string{"site": "zurich", "env": "prod"}},
		{QMgr: "B", Labels: map[string]string{"site": "geneva", "env": "prod"}},
		{QMgr: "C", Labels: map[string]string{"site": "bern"}},
	}
	for _, c := range []struct{ only, qmgrs, want string }{
		{"", "", "ABC"},
		{"env=prod", "", "AB"},
		{"site=bern site=zurich", "", "AC"},
		{"site=bern site=zurich env=prod", "", "A"},
		{"env=", "", "C"},
		{"env=prod", "C B", "B"},
		{"site=bern", "A", "no member matches all of site=bern, A"},
		{"site", "", `"site" is not LABEL=VALUE, such as site=zurich`},
		{"rack=1", "", "no member has the label rack; the file has __qmgr, env, site"},
		{"site=bern site=Zurich", "", "no member has site=Zurich; did you mean zurich?"},
		{"", "A b", "the members file has no queue manager b; did you mean B?"},
	} {
		chosen, err := Select(all, strings.Fields(c.only), strings.Fields(c.qmgrs))
		var got strings.Builder
		for _, m := range chosen {
			got.WriteString(m.QMgr)
		}
		if err != nil {
			got.WriteString(err.Error())
		}
		if got.String() != c.want {
			t.Errorf("%q, %q: got %q, want %q", c.only, c.qmgrs, &got, c.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(twoMembers))
	f.Add([]byte(inUTF16(twoMembers)))
	f.Add([]byte(`[{"targets":["a:1"],"labels":&l {"__qmgr":"A",<<: *l}}]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := Decode("m.yaml", data)
		if (err == nil) == (len(all) == 0) {
			t.Fatalf("%d members, error %v", len(all), err)
		}
		seen := map[string]bool{}
		for _, m := range all {
			if m.QMgr == "" || seen[m.QMgr] || len(m.Targets) == 0 || strings.ContainsAny(strings.Join(m.Targets, ""), "/@?# ") {
				t.Fatalf("accepted %+v", m)
			}
			seen[m.QMgr] = true
		}
	})
}
