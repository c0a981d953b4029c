package config

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"

	promconfig "github.com/prometheus/common/config"
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// effective is a configuration file with all defaults written out.
type effective struct {
	QueueManager  effectiveQMgr      `yaml:"queue_manager"`
	Observe       bool               `yaml:"observe"`
	Automation    []string           `yaml:"automation,omitempty"`
	Rules         []string           `yaml:"rules"`
	Data          string             `yaml:"data,omitempty"`
	HTTP          *effectiveHTTP     `yaml:"http,omitempty"`
	Alertmanagers []effectiveServer  `yaml:"alertmanagers"`
	AlertLabels   map[string]string  `yaml:"alert_labels,omitempty"`
	Peers         []effectiveServer  `yaml:"peers"`
	Webhooks      *[]effectiveServer `yaml:"webhooks,omitempty"` // an empty list differs from a missing key
	Journal       effectiveJournal   `yaml:"journal"`
	Samples       effectiveSamples   `yaml:"samples"`
	Exec          effectiveAllow     `yaml:"exec"`
	MQSC          effectiveAllow     `yaml:"mqsc"`
	Connections   effectiveStop      `yaml:"connections"`
	Protect       *effectiveProtect  `yaml:"protect,omitempty"` // omitted unless allowed, so that Digest matches that of the last release
	Limits        effectiveLimits    `yaml:"limits"`
	StartupGrace  string             `yaml:"startup_grace,omitempty"`
	Log           effectiveLog       `yaml:"log"`
}

type (
	effectiveQMgr struct {
		Name       string            `yaml:"name"`
		Connect    string            `yaml:"connect"`
		Hosted     *effectiveHosted  `yaml:"hosted,omitempty"`
		MQI        *effectiveMQI     `yaml:"mqi,omitempty"`
		RunMQSC    *effectiveRunMQSC `yaml:"runmqsc,omitempty"`
		MQWeb      *effectiveMQWeb   `yaml:"mqweb,omitempty"`
		Repository string            `yaml:"repository,omitempty"`
		TimeZone   string            `yaml:"time_zone,omitempty"`
	}
	effectiveHosted struct {
		Listen    string   `yaml:"listen"`
		TLS       string   `yaml:"tls,omitempty"`
		MQSC      []string `yaml:"mqsc"`
		Workload  string   `yaml:"workload"`
		REST      string   `yaml:"rest,omitempty"`
		WebConfig string   `yaml:"web_config,omitempty"`

		AMQP            string `yaml:"amqp,omitempty"`
		AMQPConfig      string `yaml:"amqp_config,omitempty"`
		AMQPIdleTimeout string `yaml:"amqp_idle_timeout,omitempty"`
	}
	effectiveHTTP struct {
		Listen        string          `yaml:"listen"`
		WebConfig     string          `yaml:"web_config"`
		TLS           string          `yaml:"tls,omitempty"`
		Operators     []string        `yaml:"operators,omitempty"`
		ExternalURL   string          `yaml:"external_url,omitempty"`
		ClientMetrics *bool           `yaml:"client_metrics,omitempty"`
		Proxy         *effectiveProxy `yaml:"proxy,omitempty"`
	}
	effectiveProxy struct {
		From         []string `yaml:"from"`
		UserHeader   string   `yaml:"user_header"`
		GroupsHeader string   `yaml:"groups_header,omitempty"`
	}
	effectiveServer struct {
		URL    string                      `yaml:"url,omitempty"`
		File   string                      `yaml:"file,omitempty"`
		Scheme string                      `yaml:"scheme,omitempty"`
		HTTP   promconfig.HTTPClientConfig `yaml:",inline"`
	}
	effectiveJournal struct {
		Path      string `yaml:"path"`
		OnFailure string `yaml:"on_failure"`
		Log       bool   `yaml:"log"`
	}
	effectiveSamples struct {
		Keep string `yaml:"keep"`
		Size string `yaml:"size"`
	}
	effectiveAllow struct {
		Allow []string `yaml:"allow"`
	}
	effectiveStop struct {
		Stop bool `yaml:"stop"`
	}
	effectiveProtect struct {
		Allow bool `yaml:"allow"`
	}
	effectiveLimits struct {
		Budget    int    `yaml:"budget,omitempty"`
		Breaker   string `yaml:"breaker"`
		LedgerTTL string `yaml:"ledger_ttl"`
	}
	effectiveLog struct {
		Level  string `yaml:"level"`
		Format string `yaml:"format"`
	}
)

// Print writes the configuration file with its defaults. Loading the output gives the same configuration.
func (c *Config) Print(w io.Writer) error {
	out := effective{
		QueueManager: effectiveQMgr{Name: c.QueueManager.Name, Connect: string(c.QueueManager.Connect)},
		Observe:      c.Observe,
		Automation:   c.Automation,
		Rules:        orEmpty(c.RulePatterns),
		Data:         c.Data,
		Journal:      effectiveJournal(c.Journal),
		Samples:      effectiveSamples{yamlfile.FormatDuration(c.Samples.Keep), formatSize(c.Samples.Size)},
		Exec:         effectiveAllow{orEmpty(c.ExecAllow)},
		MQSC:         effectiveAllow{orEmpty(c.MQSCAllow)},
		Connections:  effectiveStop{c.StopConnections},
		Limits:       effectiveLimits{c.Limits.Budget, breakerText(c.Limits.Breaker), c.Limits.LedgerTTL.String()},
		Log:          effectiveLog(c.Log),
	}
	if c.AllowProtect {
		out.Protect = &effectiveProtect{Allow: true}
	}
	if c.GraceSet { // the default depends on the rules, so printing it would change the meaning
		out.StartupGrace = c.StartupGrace.String()
	}
	out.Alertmanagers, out.Peers = servers(c.Alertmanagers), servers(c.Peers)
	out.AlertLabels = c.AlertLabels
	if c.Webhooks != nil {
		list := servers(c.Webhooks)
		out.Webhooks = &list
	}
	if c.QueueManager.Connect == Hosted {
		out.QueueManager.Hosted = c.QueueManager.Hosted.effective()
	}
	out.QueueManager.ibm(&c.QueueManager)
	if c.HTTP != nil {
		out.HTTP = c.HTTP.effective()
	}
	encoder := yaml.NewEncoder(w)
	encoder.SetIndent(2)
	if err := encoder.Encode(out); err != nil {
		return fmt.Errorf("print the configuration file: %w", err)
	}
	return encoder.Close()
}

func servers(list []Endpoint) []effectiveServer {
	out := make([]effectiveServer, 0, len(list))
	for _, e := range list {
		out = append(out, effectiveServer(e))
	}
	return out
}

func (h *HTTP) effective() *effectiveHTTP {
	out := &effectiveHTTP{Listen: h.Listen, WebConfig: h.WebConfig, Operators: h.Operators}
	if h.TLSOff {
		out.TLS = "off"
	}
	if h.ExternalURL != nil {
		out.ExternalURL = h.ExternalURL.String()
	}
	if h.NoClientMetrics {
		out.ClientMetrics = new(false)
	}
	if h.Proxy != nil {
		out.Proxy = &effectiveProxy{UserHeader: h.Proxy.UserHeader, GroupsHeader: h.Proxy.GroupsHeader}
		for _, p := range h.Proxy.From {
			out.Proxy.From = append(out.Proxy.From, p.String())
		}
	}
	return out
}

// Changed returns the sorted top-level keys whose values differ between c and now.
func (c *Config) Changed(now *Config) []string {
	before, after := c.byKey(), now.byKey()
	var out []string
	for key := range after {
		if !reflect.DeepEqual(before[key], after[key]) {
			out = append(out, key)
		}
	}
	for key := range before {
		if _, ok := after[key]; !ok {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return out
}

// Digest returns a hash of the settings, so that a command can check whether a daemon runs with the same ones.
// The hash includes no secrets.
func (c *Config) Digest() string {
	sum := sha256.New()
	_ = c.Print(sum) // a hash accepts every write
	return hex.EncodeToString(sum.Sum(nil))
}

func (c *Config) byKey() map[string]any {
	var text bytes.Buffer
	out := map[string]any{}
	if c.Print(&text) != nil || yaml.Unmarshal(text.Bytes(), &out) != nil {
		return nil // unreachable: the output of Print is valid YAML
	}
	return out
}

func breakerText(share int) string {
	if share == 0 {
		return "off"
	}
	return strconv.Itoa(share) + "%"
}

func orEmpty(list []string) []string {
	if list == nil {
		return []string{}
	}
	return list
}

func (h *HostedOptions) effective() *effectiveHosted {
	out := &effectiveHosted{
		Listen: cmp.Or(h.Listen, "none"), MQSC: orEmpty(h.MQSC), Workload: h.Workload, REST: h.REST, WebConfig: h.WebConfig,
		AMQP: h.AMQP.Address, AMQPConfig: h.AMQP.UsersFile,
	}
	if h.TLSOff {
		out.TLS = "off"
	}
	if h.AMQP.Address != "" {
		out.AMQPIdleTimeout = yamlfile.FormatDuration(h.AMQP.IdleTimeout)
	}
	return out
}
