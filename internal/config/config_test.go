package config

import (
	"bytes"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	promconfig "github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// folder creates a temporary folder with the files that the tests' configuration files refer to.
func folder(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"rules.yaml", "more-a.yaml", "more-b.yaml", "qm2.mqsc", "web.yml"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("x\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const everyKey = `queue_manager:
  name: QM2
  connect: hosted
  hosted: {listen: "127.0.0.1:1415", tls: off, mqsc: [qm2.mqsc], workload: v6, rest: "127.0.0.1:9443", web_config: web.yml, amqp: ":5672", amqp_config: apps.yml, amqp_idle_timeout: 10m}
rules: [rules.yaml, "more-*.yaml"]
data: state
http:
  listen: "127.0.0.1:9420"
  web_config: web.yml
  tls: off
  operators: [alice, "group:mqops"]
  external_url: https://mq.example.com/situationd
  client_metrics: false
  proxy: {from: [10.0.0.5, "fd00::/8"], user_header: x-user, groups_header: X-Groups}
alertmanagers: [{url: "http://127.0.0.1:9093/"}]
alert_labels: {team: mq, tier: 1}
peers: []
journal: {path: journal/a.jsonl, on_failure: warn}
samples: {keep: 2d, size: 500MB}
exec: {allow: [more-a.yaml]}
mqsc: {allow: [alter]}
connections: {stop: true}
protect: {allow: true}
limits: {budget: 7, breaker: off, ledger_ttl: 2m}
startup_grace: 0s
log: {level: debug, format: json}
`

// cmpOptions makes cmp handle the unexported fields of netip.Prefix and of Prometheus's ProxyConfig.
var cmpOptions = cmp.Options{cmpopts.EquateComparable(netip.Prefix{}), cmpopts.IgnoreUnexported(promconfig.ProxyConfig{})}

func TestParse_EveryKey_IsRead(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	in := func(name string) string { return filepath.Join(dir, name) }
	got, problems := Parse(in("situationd.yaml"), []byte(everyKey))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	want := &Config{
		Path: in("situationd.yaml"),
		QueueManager: QueueManager{Name: "QM2", Connect: Hosted,
			Hosted: HostedOptions{Listen: "127.0.0.1:1415", MQSC: []string{in("qm2.mqsc")}, Workload: "v6", REST: "127.0.0.1:9443", WebConfig: in("web.yml"),
				AMQP: AMQP{Address: ":5672", UsersFile: in("apps.yml"), IdleTimeout: 10 * time.Minute, TLSOff: true, Setting: hostedTLSOff}, TLSOff: true}},
		RulePatterns: []string{in("rules.yaml"), in("more-*.yaml")},
		Rules:        []string{in("rules.yaml"), in("more-a.yaml"), in("more-b.yaml")},
		Data:         in("state"),
		HTTP: &HTTP{
			Listen: "127.0.0.1:9420", WebConfig: in("web.yml"), Operators: []string{"alice", "group:mqops"}, TLSOff: true,
			ExternalURL:     &url.URL{Scheme: "https", Host: "mq.example.com", Path: "/situationd/"},
			NoClientMetrics: true, Proxy: &Proxy{
				From:       []netip.Prefix{netip.MustParsePrefix("10.0.0.5/32"), netip.MustParsePrefix("fd00::/8")},
				UserHeader: "X-User", GroupsHeader: "X-Groups",
			},
		},
		AlertLabels:   map[string]string{"team": "mq", "tier": "1"},
		Alertmanagers: []Endpoint{NewEndpoint("http://127.0.0.1:9093")},
		Journal:       Journal{Path: "journal/a.jsonl", OnFailure: "warn"},
		Samples:       Samples{Keep: 48 * time.Hour, Size: 500e6},
		ExecAllow:     []string{in("more-a.yaml")},
		MQSCAllow:     []string{"ALTER"},

		StopConnections: true,
		AllowProtect:    true,

		Limits:   Limits{Budget: 7, LedgerTTL: 2 * time.Minute},
		GraceSet: true,
		Log:      Log{Level: "debug", Format: "json"},
	}
	if diff := cmp.Diff(want, got, cmpOptions); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestParse_MinimalFile_GetsDefaults(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	got, problems := Parse(filepath.Join(dir, "d.yaml"), []byte("queue_manager: {name: QM2}\nrules: [rules.yaml]\n"))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if got.QueueManager.Connect != Local || got.HTTP != nil || got.GraceSet || got.StartupGrace != 0 {
		t.Errorf("defaults: %+v", got)
	}
}

// The output of --print parses to the same configuration.
func TestPrint_RoundTrips(t *testing.T) {
	t.Parallel()
	dir := folderWithSecrets(t)
	for _, text := range []string{everyKey, endpointKeys, "queue_manager: {name: QM2}\nrules: [rules.yaml]\n"} {
		first, problems := Parse(filepath.Join(dir, "d.yaml"), []byte(text))
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		var printed bytes.Buffer
		if err := first.Print(&printed); err != nil {
			t.Fatal(err)
		}
		second, problems := Parse(filepath.Join(dir, "d.yaml"), printed.Bytes())
		if len(problems) > 0 {
			t.Fatalf("%v in\n%s", problems, printed.String())
		}
		if diff := cmp.Diff(first, second, cmpOptions); diff != "" {
			t.Errorf("-first +second:\n%s", diff)
		}
	}
}

// Each mistake produces exactly one problem, with its position.
func TestParse_Mistakes_AreReportedWithPositionAndFix(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	const good = "queue_manager: {name: QM2}\nrules: [rules.yaml]\n"
	for _, c := range []struct{ text, want string }{
		{"", "1:1: error: the file is empty [missing]"},
		{"[]\n", "1:1: error: the configuration file must be a map of keys and values; this is a list [type]"},
		{"rules: [rules.yaml]\n", "1:1: error: the file names no queue_manager [missing]"},
		{"queue_manager: {name: QM2}\n", "1:1: error: the file names no rules [missing]"},
		{"queue_manager: {nam: QM2}\nrules: [rules.yaml]\n", "1:17: error: queue_manager has no key nam; did you mean name? [unknown-key]"},
		{"queue_manager: {connect: local}\nrules: [rules.yaml]\n", "1:16: error: queue_manager has no name [missing]"},
		{"queue_manager: {name: Q M}\nrules: [rules.yaml]\n", "1:23: error: the name \"Q M\" holds ' ': only A-Z a-z 0-9 . / _ % are allowed [name]"},
		{"queue_manager: {name: QM2, connect: mqweb}\nrules: [rules.yaml]\n", "1:16: error: connect: mqweb needs the address of the REST API [missing]"},
		{"queue_manager: {name: QM2, connect: hostd}\nrules: [rules.yaml]\n", "1:37: error: connect is never hostd; it is hosted, local, mqi, runmqsc or mqweb; did you mean hosted? [unknown-value]"},
		{"queue_manager: {name: QM2, hosted: {listen: \"127.0.0.1:1\"}}\nrules: [rules.yaml]\n", "1:36: error: hosted has no effect with connect: local [connect]"},
		{"queue_manager: {name: QM2, connect: hosted, hosted: {rest: \"0.0.0.0:1\"}}\nrules: [rules.yaml]\n", "1:60: error: everybody who reaches 0.0.0.0:1 could administer the queue manager [open]"},
		{"queue_manager: {name: QM2, connect: hosted, hosted: {web_config: web.yml}}\nrules: [rules.yaml]\n", "1:66: error: web_config is for the REST API, which has no address [missing]"},
		{"queue_manager: {name: QM2, connect: hosted, hosted: {mqsc: [no.mqsc]}}\nrules: [rules.yaml]\n", "1:61: error: there is no file " + filepath.Join(dir, "no.mqsc") + " [file]"},
		{good + "http: {listen: 9420}\n", "3:16: error: listen must be host:port, not 9420 [address]"},
		{good + "http: {listen: \"127.0.0.1:99999\"}\n", "3:16: error: 99999 is not a port; ports are numbers from 0 to 65535 [address]"},
		{good + "http: {}\n", "3:7: error: http has no listen address [missing]"},
		{good + "alertmanagers: [{url: \"127.0.0.1:9093\"}]\n", "3:23: error: url must be an http or https address, not 127.0.0.1:9093 [url]"},
		{good + "alertmanagers: [{url: \"http://me:secret@h\"}]\n", "3:23: error: url has a password in it; passwords do not belong in this file [secret]"},
		{good + "peers: [{url: \"ftp://h\"}]\n", "3:15: error: url must be an http or https address, not ftp://h [url]"},
		{good + "peers: [{file: rules.yaml, url: \"http://h\"}]\n", "3:9: error: a peer may have a url or a file, but not both [twice]"},
		{good + "peers: [{url: \"http://h\", scheme: https}]\n", "3:35: error: scheme applies only to a members file [scheme]"},
		{good + "peers: [{}]\n", "3:9: error: a peer has no url [missing]"},
		{good + "peers: [{url: \"http://h\"}, {url: \"http://h/\"}]\n", "3:28: error: http://h is listed twice [twice]"},
		{good + "limits: {budget: many}\n", "3:18: error: budget must be a whole number from 1 to 100000, not many [range]"},
		{good + "alert_labels: [team]\n", "3:15: error: alert_labels must be a map; this is a list [type]"},
		{good + "alert_labels: {cost-center: 7}\n", "3:16: error: \"cost-center\" is not a valid label name [label]"},
		{good + "alert_labels: {severity: page}\n", "3:16: error: the label severity is reserved for situationd and Prometheus [label]"},
		{good + "alert_labels: {team: \"\"}\n", "3:22: error: the label team has no value [label]"},
		{good + "alert_labels: {team: a, team: b}\n", "3:25: error: the label team is listed twice [twice]"},
		{good + "startup_grace: 10\n", "3:16: error: 10 has no unit [duration]"},
		{good + "startup_grace: soon\n", "3:16: error: soon is not a duration [duration]"},
		{good + "data: !x\n", "3:7: error: a value that starts with ! is a tag to YAML and would be lost; put it in quotes [yaml]"},
		{good + "rules: [rules.yaml]\n", "3:1: error: rules is set twice; the first is on line 2 [twice]"},
		{good + "log:\n\tlevel: info\n", "4:1: error: this line is indented with a tab; YAML needs spaces [yaml]"},
		{"queue_manager: {name: QM2}\nrules: rules.yaml\n", "2:8: error: rules must be a list; this is a single value [type]"},
		{"queue_manager: {name: QM2}\nrules: [none.yaml]\n", "2:9: error: there is no file " + filepath.Join(dir, "none.yaml") + " [file]"},
		{good + "samples: {size: 5}\n", "3:17: error: size must be off, or a whole number of MB or GB from 1MB to 9999GB, not 5 [range]"},
		{"a: [\n", "1:4: error: this [ is never closed [yaml]"},
		{good + "---\na: b\n", "3:1: error: a file may contain only one YAML document, but --- begins a second [yaml]"},
	} {
		file := filepath.Join(dir, "d.yaml")
		cfg, problems := Parse(file, []byte(c.text))
		if len(problems) != 1 || cfg != nil {
			t.Errorf("%q: %v", c.text, problems)
			continue
		}
		if got := strings.TrimPrefix(problems[0].String(), file+":"); got != c.want {
			t.Errorf("%q:\n got %s\nwant %s", c.text, got, c.want)
		}
	}
}

func TestShortfalls_NameTheSetting(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	cfg, problems := Parse(filepath.Join(dir, "d.yaml"), []byte("queue_manager: {name: QM2}\nrules: [rules.yaml]\nhttp: {listen: \"0.0.0.0:9420\"}\n"))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if got := cfg.Shortfalls(nil, nil, nil, nil); len(got) != 1 || !strings.HasSuffix(got[0].Fix, "write tls: off under http") {
		t.Errorf("%v", got)
	}
}

// Access settings that are unsafe or have no effect are reported.
func TestParse_Access_IsChecked(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	for text, want := range map[string]string{
		`tls: required`:      "the key tls accepts only the value off here, not required [value]",
		`operators: [alice]`: "no user can log in on the port, so http.operators has no effect [nobody]",
		`web_config: web.yml, operators: [alice, alice]`:                                    "alice is listed twice [twice]",
		`web_config: web.yml, operators: ["group:"]`:                                        "an operator must be a user, or group:NAME, not group: [value]",
		`proxy: {from: [10.0.0.5]}`:                                                         "http.proxy needs external_url: the daemon accepts a browser's changes only from that address [missing]",
		`external_url: "https://mq.example", proxy: {user_header: X-User}`:                  "http.proxy lacks the key from, which lists the addresses of the proxy [missing]",
		`external_url: "https://mq.example", proxy: {from: [everywhere]}`:                   "the key from must list addresses or networks, not everywhere [address]",
		`external_url: "https://mq.example", proxy: {from: ["0.0.0.0/0"]}`:                  "the key from must list addresses or networks, not 0.0.0.0/0 [address]",
		`external_url: "https://mq.example", proxy: {from: [127.0.0.1]}`:                    "the proxy is on this host, so every user of this host can send the proxy's headers and pose as anybody; if web_config has users, the impostor also needs one of their passwords [loopback]",
		`external_url: "https://mq.example", proxy: {from: [10.0.0.5], user_header: "X Y"}`: "user_header must be the name of a header, not X Y [value]",
		`external_url: "ftp://mq.example"`:                                                  "external_url must be an http or https address, not ftp://mq.example [url]",
		`web_config: web.yml, operators: alice`:                                             "",
	} {
		_, problems := Parse(filepath.Join(dir, "d.yaml"), []byte("queue_manager: {name: QM2}\nrules: [rules.yaml]\nhttp: {listen: \"127.0.0.1:9420\", "+text+"}\n"))
		if len(problems) == 0 {
			t.Errorf("%s: no problem, want %q", text, want)
			continue
		}
		if got := problems[0].String(); !strings.HasSuffix(got, want) {
			t.Errorf("%s:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestParse_ManyMistakes_AreBounded(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&text, "key%d: 1\n", i)
	}
	if _, problems := Parse("d.yaml", []byte(text.String())); len(problems) != 21 {
		t.Errorf("%d problems, want 20 and a count of the others", len(problems))
	}
}

func TestLoad_TooLarge_IsRefused(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "d.yaml")
	if err := os.WriteFile(file, bytes.Repeat([]byte("#\n"), maxFileSize), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := Load(file); err == nil {
		t.Error("Load accepted a file of 2 MiB")
	}
	if _, _, err := Load(file + "x"); !os.IsNotExist(err) {
		t.Errorf("a missing file: %v", err)
	}
}

func TestRuleFiles_FindsFilesAddedAfterLoading(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	cfg, problems := Parse(filepath.Join(dir, "d.yaml"), []byte("queue_manager: {name: Q}\nrules: [\"more-*.yaml\", more-b.yaml]\n"))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if err := os.WriteFile(filepath.Join(dir, "more-0.yaml"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := cfg.RuleFiles()
	want := []string{filepath.Join(dir, "more-0.yaml"), filepath.Join(dir, "more-a.yaml"), filepath.Join(dir, "more-b.yaml")}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v %s", err, diff)
	}
}

// Durations accept days, as they do in rule files.
func TestParse_Duration_AcceptsDays(t *testing.T) {
	t.Parallel()
	cfg, problems := Parse(filepath.Join(folder(t), "d.yaml"), []byte("queue_manager: {name: Q}\nrules: [rules.yaml]\nlimits: {ledger_ttl: 1d}\n"))
	if cfg == nil || cfg.Limits.LedgerTTL != 24*time.Hour {
		t.Errorf("1d is %+v, %v", cfg, problems)
	}
}

// A key that is in the table but that no code reads would be accepted and ignored. So every key must appear in
// everyKey, endpointKeys or ibmKeys, whose tests compare the parsed values.
func TestKeys_EachIsInTheExample(t *testing.T) {
	t.Parallel()
	all := everyKey + endpointKeys
	for _, text := range ibmKeys {
		all += text
	}
	for _, k := range Keys() {
		if !k.Later && !strings.Contains(all, k.Name+":") {
			t.Errorf("%s has a key %s that everyKey, endpointKeys and ibmKeys omit", k.Place, k.Name)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(everyKey))
	f.Add([]byte("queue_manager: {name: QM2}\nrules: [rules.yaml]\n"))
	f.Add([]byte("a: &x [*x]\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		cfg, problems := Parse("d.yaml", text)
		failed := false
		for _, p := range problems {
			failed = failed || p.Severity == yamlfile.SeverityError
			if p.Line < 1 || p.Column < 1 || p.Message == "" {
				t.Errorf("problem without position or text: %+v", p)
			}
		}
		if failed == (cfg != nil) {
			t.Errorf("configuration %v with problems %v", cfg, problems)
		}
	})
}

func TestParse_BooleansAndOff_IgnoreCase(t *testing.T) {
	t.Parallel()
	name := filepath.Join(folder(t), "situationd.yaml")
	want, _ := Parse(name, []byte(everyKey))
	got, problems := Parse(name, []byte(strings.NewReplacer(": true", ": True", ": off", ": OFF").Replace(everyKey)))
	if len(problems) > 0 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, problems)
	}
}
