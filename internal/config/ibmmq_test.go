package config

import (
	"bytes"
	"net/url"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	promconfig "github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// On IBM MQ the daemon only observes, unless the file sets "observe: false".
func TestParse_IBMMQ_ObservesByDefault(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	for text, want := range map[string]bool{
		"{name: QM2}":                                   false,
		"{name: QM2}\nobserve: true":                    true,
		"{name: QM2, connect: runmqsc}":                 true,
		"{name: QM2, connect: runmqsc}\nobserve: false": false,
	} {
		cfg, problems := Parse(filepath.Join(dir, "d.yaml"), []byte("queue_manager: "+text+"\nrules: [rules.yaml]\n"))
		if cfg == nil || cfg.Observe != want {
			t.Errorf("%s: %+v %v", text, cfg, problems)
		}
	}
}

// ibmKeys uses every key of each kind of connection to IBM MQ.
var ibmKeys = []string{
	`{name: QM2, connect: runmqsc, repository: QM1, runmqsc: {command: [docker, exec, -i, mq, runmqsc], timeout: 5s}}
observe: true
automation: [mqdeploy]`,
	`{name: QM2, connect: mqi, mqi: {library: qm2.mqsc, binding: client, channel: SITD.SVRCONN, host: "h(1414)",
  user: u, password_file: web.yml, certificate_label: l, helper: more-a.yaml}}`,
	`{name: QM2, connect: mqi, mqi: {ccdt: "file:///c.json", key_repository: /k/key.kdb, key_repository_password_file: web.yml}}`,
	`{name: QM2, connect: mqweb, mqweb: {url: "https://127.0.0.1:9443/", user: u, password_file: web.yml, gateway: QM1,
  proxy_url: "http://10.0.0.1:3128", no_proxy: localhost,
  tls_config: {ca_file: ca.pem, cert_file: cert.pem, key_file: key.pem, server_name: mq, insecure_skip_verify: true}}}`,
	`{name: QM2, connect: runmqsc}`,
	`{name: QM2, connect: mqi, time_zone: Asia/Tokyo, mqi: {ccdt: c.json, key_repository: ssl/key, model_queue: SITD.MODEL, grant_to: "GROUP('g')"}}`,
}

func TestParse_EveryKindOfIBMMQConnection_IsRead(t *testing.T) {
	t.Parallel()
	dir := folderWithSecrets(t)
	in := func(name string) string { return filepath.Join(dir, name) }
	want := []QueueManager{
		{Connect: RunMQSC, RunMQSC: RunMQSCOptions{Command: []string{"docker", "exec", "-i", "mq", "runmqsc"}, Timeout: 5 * time.Second}, Repository: "QM1"},
		{Connect: MQI, MQI: MQIOptions{
			Library: in("qm2.mqsc"), Binding: "client", Channel: "SITD.SVRCONN", Host: "h(1414)", User: "u", PasswordFile: in("web.yml"),
			CertificateLabel: "l", Helper: in("more-a.yaml"),
		}},
		{Connect: MQI, MQI: MQIOptions{Binding: "client", CCDT: "file:///c.json", KeyRepository: "/k/key.kdb", KeyPasswordFile: in("web.yml")}},
		{Connect: MQWeb, MQWeb: MQWebOptions{
			URL: "https://127.0.0.1:9443", User: "u", PasswordFile: in("web.yml"), Gateway: "QM1",
			TLS:   promconfig.TLSConfig{CAFile: in("ca.pem"), CertFile: in("cert.pem"), KeyFile: in("key.pem"), ServerName: "mq", InsecureSkipVerify: true},
			Proxy: promconfig.ProxyConfig{ProxyURL: promconfig.URL{URL: &url.URL{Scheme: "http", Host: "10.0.0.1:3128"}}, NoProxy: "localhost"},
		}},
		{Connect: RunMQSC, RunMQSC: RunMQSCOptions{Command: []string{"runmqsc", "-e"}, Timeout: 30 * time.Second}},
		{Connect: MQI, TimeZone: "Asia/Tokyo", MQI: MQIOptions{Binding: "client", CCDT: in("c.json"), KeyRepository: in("ssl/key"), ModelQueue: "SITD.MODEL", GrantTo: "GROUP('g')"}},
	}
	for i, text := range ibmKeys {
		cfg, problems := Parse(in("d.yaml"), []byte("queue_manager: "+text+"\nrules: [rules.yaml]\n"))
		if len(problems) > 0 {
			t.Fatal(text, problems)
		}
		want[i].Name, want[i].Hosted.Workload = "QM2", "modern"
		if diff := cmp.Diff(want[i], cfg.QueueManager, cmpOptions); diff != "" {
			t.Errorf("%s: -want +got:\n%s", text, diff)
		}
		var printed bytes.Buffer
		if err := cfg.Print(&printed); err != nil {
			t.Fatal(err)
		}
		again, problems := Parse(in("d.yaml"), printed.Bytes())
		if diff := cmp.Diff(cfg, again, cmpOptions); diff != "" {
			t.Errorf("printed and read again: %v %s", problems, diff)
		}
	}
}

// On IBM MQ the default startup grace period is longer. Explicit settings override the defaults.
func TestParse_IBMMQ_HasCautiousDefaults(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	const head = "queue_manager: {name: QM2, connect: runmqsc}\nrules: [rules.yaml]\n"
	for text, want := range map[string]Config{
		"": {},
		"startup_grace: 1s\nlimits: {breaker: off}\nmqsc: {allow: [alter ql App.*, refresh security, suspend]}\n": {
			StartupGrace: time.Second, MQSCAllow: []string{"ALTER QL App.*", "REFRESH SECURITY", "SUSPEND"},
		},
	} {
		cfg, problems := Parse(filepath.Join(dir, "d.yaml"), []byte(head+text))
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if cfg.StartupGrace != want.StartupGrace || cfg.Limits.Breaker != want.Limits.Breaker || !slices.Equal(cfg.MQSCAllow, want.MQSCAllow) {
			t.Errorf("%q: %+v", text, cfg)
		}
	}
}

func TestParse_IBMMQMistakes_AreReportedWithTheFix(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	for _, c := range []struct{ text, want string }{
		{"{name: QM2, runmqsc: {timeout: 5s}}", "1:37: error: runmqsc has no effect with connect: local [connect]"},
		{"{name: QM2, connect: runmqsc, runmqsc: {command: []}}", "1:65: error: command is empty [missing]"},
		{"{name: QM2, connect: runmqsc, runmqsc: {timeout: 5ms}}", "1:65: error: timeout must be at least 1s [range]"},
		{"{name: QM2, time_zone: UTC}", "1:39: error: time_zone has no effect with connect: local [connect]"},
		{"{name: QM2, connect: mqi, time_zone: Mars}", `1:53: error: there is no time zone "Mars" [timezone]`},
		{"{name: QM2, repository: QM1}", "1:40: error: repository has no effect with connect: local, which learns of other instances by itself [connect]"},
		{"{name: QM2, connect: runmqsc, repository: QM2}", "1:58: error: repository names the daemon's own queue manager [name]"},
		{"{name: QM2, connect: runmqsc}\nmqsc: {allow: [ALTER]}", "2:16: error: on IBM MQ an entry must have a verb, a type and a name or pattern, not ALTER [mqsc]"},
		{"{name: QM2, connect: runmqsc}\nobserve: maybe", "2:10: error: observe must be true or false, not maybe [unknown-value]"},
	} {
		_, problems := Parse(filepath.Join(dir, "d.yaml"), []byte("queue_manager: "+c.text+"\nrules: [rules.yaml]\n"))
		if !yamlfile.HasErrors(problems) {
			t.Errorf("%s was accepted", c.text)
			continue
		}
		if got := problems[0].String()[len(filepath.Join(dir, "d.yaml"))+1:]; got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.text, got, c.want)
		}
	}
}
