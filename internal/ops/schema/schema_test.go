package schema

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// semanticCodes are the codes of mistakes that a schema cannot detect: wrong names, problems with other files, and
// conflicts between rules.
var semanticCodes = []string{
	"clash", "max-wait", "timezone", "cron", "file", "unreadable", "client", "tls", "pattern", "secret", "not-watched", "nothing-to-revert",
	"wrong-group", "contradiction", "label", "series", "time", "program", "unknown-attribute", "mqsc", "open", "put-and-rank", "loop",
}

func compile(t *testing.T, kind string) *jsonschema.Schema {
	t.Helper()
	text, err := Document(kind)
	if err != nil {
		t.Fatal(err)
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err = c.AddResource(kind+".json", doc); err != nil {
		t.Fatal(err)
	}
	s, err := c.Compile(kind + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

const rulesUnderTest = `version: 3
situations:
  - {name: S, watch: {queue: Q}, formula: CURDEPTH > 0}
`

// noActor is an Actor that does nothing. The results of rule tests do not matter here.
type noActor struct{}

func (noActor) RanInVain(rule.Key) bool { return false }

func (noActor) Simulate(time.Time, *sample.Observation, []rule.Intent, situations.ActorItems) []situations.ActionOutcome {
	return nil
}

// load returns the errors that the loader for this kind of file reports.
func load(kind, name string, text []byte, read func(string) ([]byte, error)) []yamlfile.Problem {
	var problems []yamlfile.Problem
	switch f := (yamlfile.File{Name: name, Data: text}); kind {
	case "rules":
		_, problems = rulefile.Load(f)
	case "tests":
		_, problems = situations.RunTests(f, situations.TestOptions{Read: read, Actor: func(string, time.Duration) situations.Actor { return noActor{} }})
	case "config":
		_, problems = config.Parse(name, text)
	}
	return slices.DeleteFunc(problems, func(p yamlfile.Problem) bool { return p.Severity != yamlfile.SeverityError })
}

// unresolvedName matches messages about a name that another part of the files does not define.
var unresolvedName = regexp.MustCompile("^no (situation|probe) is called |is not one of the test's items$|but a situation of that name still exists$")

// agree compares a schema with its loader. The schema must accept every file that the loader accepts, and reject
// every file that the loader rejects for its structure.
func agree(s *jsonschema.Schema, value any, problems []yamlfile.Problem) error {
	bad := s.Validate(value)
	formal := slices.IndexFunc(problems, func(p yamlfile.Problem) bool {
		return !p.IsFlaw && !slices.Contains(semanticCodes, p.Code) && !unresolvedName.MatchString(p.Message)
	})
	switch {
	case bad != nil && len(problems) == 0:
		return fmt.Errorf("the loader accepts the file, but the schema reports: %w", bad)
	case bad == nil && formal >= 0:
		return fmt.Errorf("the schema accepts the file, but the loader reports: %s [%s]", problems[formal].Message, problems[formal].Code)
	}
	return nil
}

// plain converts a YAML value to its JSON equivalent.
func plain(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for k := range v {
			v[k] = plain(v[k])
		}
	case map[any]any:
		out := map[string]any{}
		for k, x := range v {
			out[fmt.Sprint(k)] = plain(x)
		}
		return out
	case []any:
		for i := range v {
			v[i] = plain(v[i])
		}
	case time.Time: // only YAML 1.1 has timestamps
		return v.Format(time.DateOnly)
	}
	return v
}

// trialValues returns the values that are tried with every key. Most are invalid for a given key.
func trialValues() []any {
	return []any{
		nil, true, false, 0, 1, 5, 50, 1000, -1, 1.5,
		"", "true", "never", "once", "text", "a b", "x:y", "5m", "1h30m", "2d", "0s", "-5m", "5 m", "2 samples", "0 samples", "1 sample", "30%", "101%", "7",
		"0 3 * * *", "@hourly", "ENABLED", "disabled", "QUIESCE", "all", "any", "off", "revert", "each_item", "First_Item", "managed_system",
		"after_false", "every_sample", "act", "notify", "critical", "put", "rank", "DCQ1", "DCQ*", "!DCQ*", "QM2/DCQ1", "QM2/CHANNEL(TO.QM1)",
		strings.Repeat("Q", 49), strings.Repeat("x", 257),
		"Mon-Fri 06:00-20:00", "25:00", "DISPLAY QMGR", "DISPLAY", "http://127.0.0.1:9093", "https://u:p@h/", "ftp://h/", "socks5://h:1", "127.0.0.1:9420",
		"127.0.0.1", "10.0.0.0/24", "none", "UTC", "hosted", "local", "mqi", "mqweb", "client", "v6", "refuse", "warn", "debug", "json", "X-User",
		[]any{}, []any{"DCQ1"}, []any{"DCQ1", "!DCQ2"}, []any{5}, []any{nil}, []any{[]any{}}, []any{map[string]any{}}, []any{map[string]any{"x": 1}},
		map[string]any{}, map[string]any{"x": 1}, map[string]any{"x": "y"}, map[string]any{"x": []any{}},
	}
}

// scaffold is a valid file with a placeholder for one map, in which a key can be tried.
type scaffold struct {
	kind string
	file string // YAML with @ in place of the map
	base string // the other keys of that map, as YAML
}

const ruleFile = "version: 3\nsituations: [{name: S, watch: {queue: Q}, formula: CURDEPTH > 0, "

var scaffolds = map[string]scaffold{
	"a rule file":     {"rules", "@", "{version: 3, situations: [{name: S, watch: {queue: Q}, formula: CURDEPTH > 0}]}"},
	"defaults":        {"rules", "version: 3\ndefaults: @\nsituations: []", "{}"},
	"a situation":     {"rules", "version: 3\nsituations: [@]", "{name: S, watch: {queue: Q}, formula: CURDEPTH > 0}"},
	"watch":           {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{queue: Q}"},
	"sample":          {"rules", ruleFile + "sample: @}]", "{every: 5m}"},
	"act_again":       {"rules", ruleFile + "act_again: @}]", "{after: 5m}"},
	"until":           {"rules", ruleFile + "until: @}]", "{after: 5m}"},
	"maintenance":     {"rules", ruleFile + "maintenance: [@]}]", "{cron: 0 3 * * *, for: 1h}"},
	"guard":           {"rules", ruleFile + "guard: @}]", "{}"},
	"an action":       {"rules", ruleFile + "actions: [@]}]", "{priority: 1}"},
	"redistribute":    {"rules", ruleFile + "actions: [{redistribute: @}]}]", "{}"},
	"a probe":         {"rules", "version: 3\nprobes: [@]\nsituations: []", "{name: P}"},
	"stop_connection": {"rules", ruleFile + "actions: [{stop_connection: @}]}]", "{idle: 5s}"},
	"alert":           {"rules", ruleFile + "alert: @}]", "{}"},
	"availability":    {"rules", "version: 3\nsituations: [{availability: @}]", "{queue: Q, by: put}"},

	"a rule-test file": {"tests", "@", "{rule_files: [r.yaml], tests: [{items: {QM1/Q: {CURDEPTH: 0 1}}, expect: []}]}"},
	"a test":           {"tests", "{rule_files: [r.yaml], tests: [@]}", "{items: {QM1/Q: {CURDEPTH: 0 1}}, expect: [{at: 1m}]}"},
	"an expectation":   {"tests", "{rule_files: [r.yaml], tests: [{items: {QM1/Q: {CURDEPTH: 0 1}}, expect: [@]}]}", "{at: 1m, item: QM1/Q}"},

	"the configuration file": {"config", "@", "{queue_manager: {name: QM1}, rules: [r.yaml]}"},
	"queue_manager":          {"config", "{queue_manager: @, rules: [r.yaml]}", "{name: QM1}"},
	"hosted":                 {"config", "{queue_manager: {name: QM1, connect: hosted, hosted: @}, rules: [r.yaml]}", "{rest: 127.0.0.1:1}"},
	"mqi":                    {"config", "{queue_manager: {name: QM1, connect: mqi, mqi: @}, rules: [r.yaml]}", "{}"},
	"runmqsc":                {"config", "{queue_manager: {name: QM1, connect: runmqsc, runmqsc: @}, rules: [r.yaml]}", "{}"},
	"mqweb":                  {"config", "{queue_manager: {name: QM1, connect: mqweb, mqweb: @}, rules: [r.yaml]}", "{url: https://h}"},
	"tls_config":             {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], peers: [{url: https://h, tls_config: @}], http: {listen: 127.0.0.1:1}}", "{}"},
	"http":                   {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], http: @}", "{listen: 127.0.0.1:1}"},
	"proxy": {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], http: {listen: 127.0.0.1:1, external_url: http://h, proxy: @}}",
		"{from: [10.0.0.1]}"},
	"an alertmanager": {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], alertmanagers: [@]}", "{url: http://h}"},
	"a peer":          {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], peers: [@]}", "{url: http://h}"},
	"a webhook":       {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], webhooks: [@]}", "{url: http://h}"},
	"basic_auth":      {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], webhooks: [{url: http://h, basic_auth: @}]}", "{username: u}"},
	"authorization":   {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], webhooks: [{url: http://h, authorization: @}]}", "{credentials_file: r.yaml}"},
	"oauth2":          {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], webhooks: [{url: http://h, oauth2: @}]}", "{client_id: x, client_secret_file: r.yaml, token_url: http://h}"},
	"a header":        {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], webhooks: [{url: http://h, http_headers: {X: @}}]}", "{}"},
	"samples":         {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], samples: @}", "{}"},
	"journal":         {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], journal: @}", "{}"},
	"exec":            {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], exec: @}", "{}"},
	"mqsc":            {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], mqsc: @}", "{}"},
	"protect":         {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], protect: @}", "{}"},
	"connections":     {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], connections: @}", "{}"},
	"limits":          {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], limits: @}", "{}"},
	"log":             {"config", "{queue_manager: {name: QM1}, rules: [r.yaml], log: @}", "{}"},
}

// keyScaffolds are for keys that need other surrounding keys than the scaffold of their place has.
var keyScaffolds = map[string]scaffold{
	"watch.channel":            {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{}"},
	"watch.qmgr":               {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{}"},
	"an action.allow_last":     {"rules", ruleFile + "actions: [@]}]", "{put: DISABLED}"},
	"an action.weight":         {"rules", channelFile, "{}"},
	"an action.start_channel":  {"rules", channelFile, "{}"},
	"an action.stop_channel":   {"rules", channelFile, "{}"},
	"an action.suspend":        {"rules", managerFile, "{}"},
	"an action.resume":         {"rules", managerFile, "{}"},
	"a probe.name":             {"rules", "version: 3\nprobes: [@]\nsituations: []", "{tcp: h:1}"},
	"a probe.items":            {"rules", "version: 3\nprobes: [@]\nsituations: []", "{name: P, command: [x]}"},
	"a probe.attributes":       {"rules", "version: 3\nprobes: [@]\nsituations: []", "{name: P, command: [x], items: once}"},
	"watch.listener":           {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{}"},
	"watch.process":            {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{}"},
	"watch.host":               {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{}"},
	"watch.probe":              {"rules", "version: 3\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{}"},
	"watch.item":               {"rules", "version: 3\nprobes: [{name: P, command: [x], items: once}]\nsituations: [{name: S, formula: QMGR != \"\", watch: @}]", "{probe: P}"},
	"a probe.every":            {"rules", "version: 3\nprobes: [@]\nsituations: []", "{name: P, tcp: h:1}"},
	"a probe.timeout":          {"rules", "version: 3\nprobes: [@]\nsituations: []", "{name: P, tcp: h:1}"},
	"defaults.max_wait":        {"rules", "version: 3\ndefaults: @\nsituations: []", "{}"},
	"availability.clear_for":   {"rules", "version: 3\nsituations: [{availability: @}]", "{queue: Q, by: put}"},
	"a situation.on_clear":     {"rules", "version: 3\nsituations: [@]", "{name: S, watch: {queue: Q}, formula: CURDEPTH > 0, actions: [{put: DISABLED}]}"},
	"a situation.availability": {"rules", "version: 3\nsituations: [@]", "{}"},
}

const (
	channelFile = "version: 3\nsituations: [{name: S, watch: {channel: C}, formula: CHANNEL != \"\", actions: [@]}]"
	managerFile = "version: 3\nsituations: [{name: S, watch: {qmgr: Q}, formula: QMGR != \"\", actions: [@]}]"
)

// scaffoldOf returns the scaffold in which a key is tried. An action's verb is tried without other keys.
func scaffoldOf(key yamlfile.Key) scaffold {
	if s, ok := keyScaffolds[key.Place+"."+key.Name]; ok && s.file != "" {
		return s
	}
	s := scaffolds[key.Place]
	if key.Place == "an action" && slices.Contains(rulefile.ActionVerbs(), key.Name) {
		s.base = "{}"
	}
	return s
}

// with returns the scaffold's file, after change has edited the map.
func (s scaffold) with(t *testing.T, change func(map[string]any)) any {
	t.Helper()
	var base map[string]any
	if err := yaml.Unmarshal([]byte(s.base), &base); err != nil {
		t.Fatal(err)
	}
	change(base)
	if s.file == "@" {
		return base
	}
	var file any
	if err := yaml.Unmarshal([]byte(strings.Replace(s.file, "@", "HERE", 1)), &file); err != nil {
		t.Fatal(s.file, err)
	}
	return put(file, base)
}

// put replaces the string HERE with what, at any depth of in.
func put(in, what any) any {
	switch in := in.(type) {
	case string:
		if in == "HERE" {
			return what
		}
	case map[string]any:
		for k := range in {
			in[k] = put(in[k], what)
		}
	case []any:
		for i := range in {
			in[i] = put(in[i], what)
		}
	}
	return in
}

var update = flag.Bool("update", false, "write the files of packaging/schema, and the pages of keys and attributes")

// The files in packaging/schema must be up to date: the examples refer to them for editors, and packages install them.
func TestSchema_FilesAreUpToDate(t *testing.T) {
	t.Parallel()
	for _, kind := range Kinds() {
		name := filepath.Join("..", "..", "..", "packaging", "schema", kind+".schema.json")
		want, err := Document(kind)
		if err != nil {
			t.Fatal(err)
		}
		if *update {
			if err = os.WriteFile(name, want, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got, want) {
			t.Errorf("%s is outdated; run: go test ./internal/ops/schema -run Files -update", name)
		}
	}
}

// Every example names the right schema, with a valid path.
func TestSchema_ExamplesNameTheirSchema(t *testing.T) {
	t.Parallel()
	examples := filepath.Join("..", "..", "..", "examples")
	named := regexp.MustCompile(`(?m)\A# yaml-language-server: \$schema=(\S+/(\w+)\.schema\.json)$`)
	first := map[string]string{"rules": "\nversion:", "tests": "\nrule_files:", "config": "\nqueue_manager:", "clients": "\nmembers:"}
	// These have the formats of Prometheus, Compose or Kubernetes, and no schema here.
	foreign := []string{"members.yaml", "web.yaml", "client.yaml", "compose.yaml", "scrape.yaml", "prometheus-rule.yaml", "queue-managers.yaml"}
	for _, pattern := range []string{"*.yaml", "*/*.yaml"} {
		files, err := filepath.Glob(filepath.Join(examples, pattern))
		if err != nil || len(files) == 0 {
			t.Fatal(files, err)
		}
		for _, file := range files {
			if slices.Contains(foreign, filepath.Base(file)) {
				continue
			}
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			m := named.FindSubmatch(text)
			if m == nil {
				t.Errorf("%s names no schema in its first line", file)
				continue
			}
			if _, err = os.Stat(filepath.Join(filepath.Dir(file), string(m[1]))); err != nil {
				t.Error(file, err)
			}
			if !strings.Contains(string(text), first[string(m[2])]) {
				t.Errorf("%s is not a file for the schema %s", file, m[2])
			}
		}
	}
}

var allValues = flag.Bool("schema.all", false, "try every value with every key, not one in eight")

// Every key is tried with many values, omitted, and misspelt. The schema and the loader must agree each time.
func TestSchema_AgreesWithTheLoaders(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "r.yaml"), []byte(rulesUnderTest), 0o600); err != nil {
		t.Fatal(err)
	}
	read := func(string) ([]byte, error) { return []byte(rulesUnderTest), nil }
	schemas := map[string]*jsonschema.Schema{}
	for _, kind := range Kinds() {
		schemas[kind] = compile(t, kind)
	}
	tried := 0
	try := func(s scaffold, what string, change func(map[string]any)) {
		value := s.with(t, change)
		text, err := yaml.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		tried++
		if err := agree(schemas[s.kind], plain(value), load(s.kind, filepath.Join(dir, "f.yaml"), text, read)); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	for k, key := range slices.Concat(situations.Keys(), config.Keys()) {
		if alike := key; key.Place == "a peer" || key.Place == "a webhook" {
			if alike.Place = "an alertmanager"; slices.Contains(config.Keys(), alike) {
				continue // one function reads the shared keys of peers, webhooks and alertmanagers
			}
		}
		s := scaffoldOf(key)
		if s.file == "" {
			t.Fatalf("%s has no scaffold", key.Place)
		}
		for v, value := range trialValues() {
			if !*allValues && (k+v)%8 != 0 {
				continue
			}
			if _, text := value.(string); text && (key.Type == "formula" || key.Type == "MQSC command") {
				continue // formulas and MQSC have their own syntax, which the schema does not check
			}
			try(s, fmt.Sprintf("%s: %s: %.60v", key.Place, key.Name, value), func(m map[string]any) { m[key.Name] = value })
		}
		try(s, key.Place+" without "+key.Name, func(m map[string]any) { delete(m, key.Name) })
		try(s, key.Place+" with "+key.Name+"s", func(m map[string]any) { m[key.Name+"s"] = "x" })
	}
	for _, key := range []string{"backlog", "backed_out", "early", "to_idle"} { // actions and availability rules share the keys of redistribute, but only one of them accepts these
		for _, place := range []string{"an action", "availability"} {
			try(scaffoldOf(yamlfile.Key{Place: place, Name: "redistribute"}), place+": redistribute: "+key, func(m map[string]any) {
				delete(m, "priority")
				m["redistribute"] = map[string]any{key: true}
			})
		}
	}
	for _, backedOut := range []any{"once", true, false} {
		for _, toIdle := range []bool{true, false} {
			move := map[string]any{"backlog": true, "early": true, "to_idle": toIdle, "backed_out": backedOut, "max_job": "5s"}
			try(scaffoldOf(yamlfile.Key{Place: "availability", Name: "redistribute"}), fmt.Sprint("availability: ", move), func(m map[string]any) { m["redistribute"] = move })
		}
	}
	t.Logf("%d files", tried)
}

// The schema agrees with the loader on all YAML files in the repository, including those in test scripts.
func TestSchema_AcceptsFilesThatLoad(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	schemas := map[string]*jsonschema.Schema{}
	for _, kind := range Kinds() {
		schemas[kind] = compile(t, kind)
	}
	count := map[string]int{}
	check := func(name string, text []byte, read func(string) ([]byte, error)) {
		var value map[string]any
		if yaml.Unmarshal(text, &value) != nil {
			return
		}
		kind := ""
		switch {
		case value["situations"] != nil:
			kind = "rules"
		case value["rule_files"] != nil:
			kind = "tests"
		case value["queue_manager"] != nil:
			kind = "config"
		default:
			return
		}
		count[kind]++
		if err := agree(schemas[kind], plain(value), load(kind, name, text, read)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	root := filepath.Join("..", "..", "..")
	err := filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") && name != root || entry.Name() == "node_modules"):
			return filepath.SkipDir
		case filepath.Ext(name) == ".yaml":
			text, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			check(name, text, os.ReadFile)
		case filepath.Ext(name) == ".txtar":
			archive, err := txtar.ParseFile(name)
			if err != nil {
				return err
			}
			for _, f := range archive.Files {
				check(name+"/"+f.Name, f.Data, func(other string) ([]byte, error) {
					for _, o := range archive.Files {
						if o.Name == filepath.Base(other) {
							return o.Data, nil
						}
					}
					return nil, fs.ErrNotExist
				})
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if count["rules"] < 50 || count["tests"] < 5 || count["config"] < 30 {
		t.Errorf("too few files were found: %v", count)
	}
}
