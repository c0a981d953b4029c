package rulecheck

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/config"
)

// host is a folder with the files of one daemon.
type host struct {
	*testing.T
	dir string
}

func (h host) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func (h host) write(name, text string, mode os.FileMode) {
	h.Helper()
	path := filepath.Join(h.dir, name)
	h.must(os.MkdirAll(filepath.Dir(path), 0o755))
	h.must(os.WriteFile(path, []byte(text), mode))
	h.must(os.Chmod(path, mode))
}

func (h host) config(lines string) *config.Config {
	h.Helper()
	h.write("mqm/lib64/libmqm_r.so", "", 0o644)
	qmgr := "queue_manager: {name: QM1, connect: mqi, mqi: {library: " + h.dir + "/mqm/lib64/libmqm_r.so}}\n"
	cfg, problems := config.ParseForDaemon(filepath.Join(h.dir, "d.yaml"), []byte(qmgr+lines+"\n"))
	if cfg == nil {
		h.Fatal(problems)
	}
	return cfg
}

// findings returns the text of a reload of rules/r.yaml.
func (h host) findings(permission string) string {
	h.Helper()
	cfg := h.config("rules: [rules/r.yaml]\n" + permission)
	v, err := Current(cfg, "")
	h.must(err)
	return v.Findings(cfg, false)
}

func ruleWith(name, action string) string {
	return "version: 3\nsituations:\n  - {name: " + name + ", watch: {queue: [PAY, 'APP.*', '!APP.X']}, formula: CURDEPTH > 0, actions: [" + action + "]}\n"
}

func TestThePrintedPermissionWorks(t *testing.T) {
	t.Parallel()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	h := host{t, dir}
	h.must(err)
	for _, name := range []string{"rules/a.sh", "ops/b, c.sh", "mqm/bin/runmqsc"} {
		h.write(name, "", 0o755)
	}
	h.must(os.Symlink("../ops/b, c.sh", dir+"/rules/link"))
	const alter = "{mqsc: 'ALTER QL(${QUEUE}) MAXDEPTH(9)'}"
	for _, c := range []struct{ action, present, want string }{
		{"{exec: [./a.sh]}", "", "exec: {allow: [@/rules/a.sh]}"},
		{"{exec: [./link]}, {exec: [./a.sh]}", "exec: {allow: [rules]}", `exec: {allow: [@/rules, "@/ops/b, c.sh"]}`},
		{"{exec: [runmqsc]}, {exec: [./a.sh]}", "", "exec: {allow: [@/mqm/bin/runmqsc, @/rules/a.sh]}"},
		{alter, "", `mqsc: {allow: ["ALTER QLOCAL APP.*", "ALTER QLOCAL PAY"]}`},
		{alter, "mqsc: {allow: [ALTER QLOCAL PAY]}", `mqsc: {allow: ["ALTER QLOCAL PAY", "ALTER QLOCAL APP.*"]}`},
		{alter, "mqsc: {allow: [ALTER QLOCAL APP.IN]}", `mqsc: {allow: ["ALTER QLOCAL APP.IN", "ALTER QLOCAL PAY"]}`},
		{`{mqsc: "CLEAR QLOCAL('${QMGR}.LOG')"}`, "", `mqsc: {allow: ["CLEAR QLOCAL *.LOG"]}`},
	} {
		h.write("rules/r.yaml", ruleWith("S", c.action), 0o644)
		text := h.findings(c.present)
		printed := regexp.MustCompile(`\w+: \{allow: .*`).FindString(text)
		if printed != strings.ReplaceAll(c.want, "@", dir) || !strings.Contains(text, restartHelp) {
			t.Errorf("%s: want %s in:\n%s", c.action, c.want, text)
		}
		if text := h.findings(printed); text != "" {
			t.Errorf("%s with %s:\n%s", c.action, printed, text)
		}
	}
}

func TestAnUnusableProgramIsReportedAtItsRule(t *testing.T) {
	t.Parallel()
	h := host{t, t.TempDir()}
	h.write("rules/plain", "", 0o644)
	h.write("rules/open", "", 0o777)
	for name, want := range map[string]string{"plain": "chmod +x", "open": "chmod o-w", "none": "not on this host"} {
		h.write("rules/r.yaml", ruleWith("First", "{event: x}")+
			"  - {name: S, watch: {queue: Q}, formula: 'PROBE(\"p\")', actions: [{event: x}]}\nprobes: [{name: p, command: [./"+name+"]}]\n", 0o644)
		text := h.findings("exec: {allow: [rules]}")
		if !strings.Contains(text, "r.yaml:4:5: warning: probe p ") || !strings.Contains(text, want) || strings.Contains(text, "{allow") {
			t.Errorf("%s: want %q, and no permission, in:\n%s", name, want, text)
		}
	}
}
