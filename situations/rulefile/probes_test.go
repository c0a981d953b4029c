package rulefile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

const hostAndProbeRules = `version: 3
defaults: {sample: 1m, for: 1 sample}
probes:
  - {name: health, http: "http://127.0.0.1:8080/health", every: 10s, timeout: 2s}
  - {name: port, tcp: "127.0.0.1:8080"}
  - {name: script, command: [/opt/check.sh, "a b"]}
situations:
  - {name: Busy, watch: {qmgr: QM1}, formula: HOST.CPU > 90 or HOST.MEMORY > 95 or HOST.DISK > 90, severity: major}
  - {name: Dead, watch: {qmgr: QM1}, formula: 'PROCESSES("orders*") == 0', severity: critical}
  - {name: Sick, watch: {queue: Q}, formula: 'not PROBE("health") and CURDEPTH > 5', severity: critical}
`

func TestProbes_Mistakes(t *testing.T) {
	t.Parallel()
	for old, replacement := range map[string][2]string{
		`PROBE("health")`:                     {`PROBE("helth")`, "no probe is called helth; did you mean health?"},
		`HOST.CPU`:                            {`HOST.cpu`, "write: HOST.CPU > 90"},
		`HOST.DISK`:                           {`HOST.SWAP`, "unknown host attribute; use one of HOST.CPU, HOST.MEMORY, HOST.DISK"},
		`PROCESSES("orders*")`:                {`PROCESSES(orders)`, "PROCESSES needs one pattern of program names, in quotes"},
		`tcp: "127.0.0.1:8080"`:               {`tcp: 8080`, "tcp must be a host and a port"},
		`name: port`:                          {`name: health`, "another probe is called health already"},
		`every: 10s`:                          {`every: 10ms`, "a probe may run at most once a second"},
		`"a b"`:                               {`"${QUEUE}"`, "cannot be used in the command of a probe"},
		`{name: port, tcp: "127.0.0.1:8080"}`: {`{name: port}`, "a probe needs one of http, tcp and command; this one has 0 of them"},
		`http://127.0.0.1:8080/health`:        {`http://u:p@127.0.0.1/`, "passwords do not belong in this file"},
	} {
		rs, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte(strings.Replace(hostAndProbeRules, old, replacement[0], 1))})
		if rs != nil || !strings.Contains(string(yamlfile.FormatText(problems)), replacement[1]) {
			t.Errorf("%s:\n%s\nwant %s", replacement[0], yamlfile.FormatText(problems), replacement[1])
		}
	}
	if rs, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte(hostAndProbeRules)}); rs == nil || len(problems) > 0 {
		t.Errorf("%s", yamlfile.FormatText(problems))
	}
}

const otherGroupRules = `version: 3
defaults: {sample: 1m, for: 1 sample}
probes:
  - {name: broker, command: [/opt/broker.sh], items: once, attributes: [IPPROCS, DEPTH, "OWNER:text"]}
  - {name: health, tcp: "127.0.0.1:8080"}
situations:
  - {name: Port, watch: {listener: "*"}, formula: STATUS != "RUNNING", actions: [{mqsc: "START LISTENER(${LISTENER})"}]}
  - {name: Dead, watch: {process: [orders, "pay*"]}, formula: COUNT == 0, actions: [{event: "${PROCESS} is dead"}]}
  - {name: Stuck, watch: {probe: broker, item: ["orders.*", "!orders.test"]}, formula: DEPTH > 0 and IPPROCS == 0 and OWNER != "test", actions: [{exec: [/opt/free.sh, "${ITEM}", "${OWNER}"]}]}
  - {name: Sick, watch: {probe: health}, formula: RESULT == "FAILED" or TIME > 1000, severity: major}
  - {name: Full, watch: {host: "*"}, formula: DISK > 90 and CHANGE(DISK) >= 0, severity: major}
`

func TestOtherGroups_Mistakes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, replacement, want string }{
		{"probe: health}", "probe: helth}", "no probe is called helth; did you mean health?"},
		{"probe: health}", "probe: health, item: x}", "the probe health prints no items"},
		{"{host: \"*\"}", "{host: \"*\", item: x}", "item has no effect with host"},
		{"[orders, ", "[order reader, ", `"order reader" is not a name here`},
		{"DEPTH > 0", "DEPT > 0", "DEPT is not an attribute of a probe; did you mean DEPTH?"},
		{`OWNER != "test"`, "OWNER > 5", "OWNER"},
		{"attributes: [IPPROCS,", "attributes: [TIME,", "TIME is already in use; choose another"},
		{"attributes: [IPPROCS,", "attributes: [readers,", "readers is not a valid attribute name"},
		{`tcp: "127.0.0.1:8080"`, `tcp: "127.0.0.1:8080", items: once`, "only a probe with a command can have items"},
		{"actions: [{event: \"${PROCESS} is dead\"}]", "actions: [{put: DISABLED}]", "put acts on a queue; this situation watches a process"},
		{"${OWNER}", "${OWNR}", "${OWNR} is not an attribute of a probe; did you mean ${OWNER}?"},
	} {
		if !strings.Contains(otherGroupRules, c.old) {
			t.Fatal(c.old)
		}
		rs, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte(strings.Replace(otherGroupRules, c.old, c.replacement, 1))})
		if rs != nil || !strings.Contains(string(yamlfile.FormatText(problems)), c.want) {
			t.Errorf("%s:\n%s\nwant %s", c.replacement, yamlfile.FormatText(problems), c.want)
		}
	}
}

func TestLoad_ProbeOverTheLimitIsNotMissing(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	text.WriteString("version: 3\nprobes:\n")
	for i := range maxProbes + 5 {
		fmt.Fprintf(&text, "  - {name: p%d, tcp: \"127.0.0.1:1\"}\n", i)
	}
	fmt.Fprintf(&text, "situations: [{name: Down, watch: {probe: p%d}, formula: not PROBE(\"p%d\"), severity: minor}]\n", maxProbes, maxProbes+4)
	if _, problems := Load(yamlfile.File{Name: "r.yaml", Data: []byte(text.String())}); len(problems) != 1 || problems[0].Code != "too-long" {
		t.Errorf("%s", yamlfile.FormatText(problems))
	}
}
