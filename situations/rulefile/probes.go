package rulefile

import (
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Bounds and defaults of probes.
const (
	maxProbes            = 100
	defaultProbeInterval = 30 * time.Second
	defaultProbeTimeout  = 10 * time.Second
	minProbeInterval     = time.Second
)

// readProbes reads the list of probes.
func (l *loader) readProbes(n *yaml.Node) {
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode {
		l.Fail(l.At(n), "type", `write: - {name: health, http: "http://127.0.0.1:8080/health"}`, "probes must be a list; this is %s", l.KindOf(list))
		return
	}
	for _, item := range list.Content {
		switch n := len(l.rules.Probes); {
		case n == maxProbes:
			l.Fail(l.At(item), "too-long", "one probe with items: once can check many things", "there are more than %d probes", maxProbes)
		case n > 50*maxProbes:
			return
		}
		l.readProbe(item) // also over the limit, so that its situations do not report it as missing
	}
}

func (l *loader) readProbe(n *yaml.Node) {
	entries := l.Mapping(n, placeProbe, `write: - {name: health, http: "http://127.0.0.1:8080/health"}`)
	if entries == nil {
		return
	}
	p := rule.Probe{Every: defaultProbeInterval, Timeout: defaultProbeTimeout}
	if v := entries.Get("name"); v != nil {
		p.Name = l.readSituationName(v)
		if strings.ContainsAny(p.Name, "/()") {
			l.Fail(l.At(v), "name", "", "the name of a probe may not contain / or brackets")
		}
	} else {
		l.Fail(l.At(n), "missing", "write: name: health", "this probe has no name")
	}
	if slices.ContainsFunc(l.rules.Probes, func(o rule.Probe) bool { return o.Name == p.Name && p.Name != "" }) {
		l.Fail(l.At(entries.Get("name")), "twice", "", "another probe is called %s already", p.Name)
	}
	l.readProbeTarget(n, entries, &p)
	if v := entries.Get("every"); v != nil {
		p.Every = l.Duration(v, "every")
		if p.Every > 0 && p.Every < minProbeInterval {
			l.Fail(l.At(v), "value", "write: every: 30s", "a probe may run at most once a second")
		}
	}
	if v := entries.Get("timeout"); v != nil {
		p.Timeout = l.Duration(v, "timeout")
	}
	l.readProbeItems(entries, &p)
	l.rules.Probes = append(l.rules.Probes, p)
}

// maxAttributes is the number of attributes that fit in a table in addition to the common ones.
const maxAttributes = 50

var attributeName = regexp.MustCompile(`^[A-Z][A-Z0-9_]{0,47}$`)

// readProbeItems reads the keys that describe the output of a probe's program.
func (l *loader) readProbeItems(entries yamlfile.Entries, p *rule.Probe) {
	if v := entries.Get("items"); v != nil {
		p.Items = l.OneOf(v, "items", []string{"once", "stream"})
		if len(p.Command) == 0 {
			l.Fail(l.At(entries.Key("items")), "unknown-key", "it belongs to command", "only a probe with a command can have items")
		}
	}
	var declared []string
	if v := entries.Get("attributes"); v != nil {
		if p.Items == "" {
			l.Fail(l.At(entries.Key("attributes")), "unknown-key", "write: items: once", "a probe without items has no attributes of its own")
		}
		nodes := l.List(v, "attributes")
		if len(nodes) > maxAttributes {
			l.Fail(l.At(v), "too-long", "", "a probe may have at most %d attributes", maxAttributes)
			nodes = nil
		}
		for _, n := range nodes {
			s, ok := l.Scalar(n, "attributes", "write: attributes: [DEPTH, OWNER:text]")
			name, _ := strings.CutSuffix(s, ":text")
			switch {
			case !ok:
			case !attributeName.MatchString(name):
				l.Fail(l.At(n), "name", "write: attributes: [DEPTH, OWNER:text]", "%s is not a valid attribute name; use only capitals, digits and _", s)
			case sample.ProbeTable.Lookup(name) != nil || slices.Contains(declared, name) || slices.Contains(declared, name+":text") ||
				slices.Contains(formula.FunctionNames, name) || name == "HOST":
				l.Fail(l.At(n), "twice", "", "the name %s is already in use; choose another", name)
			default:
				declared = append(declared, s)
			}
		}
	}
	rule.DeclareAttributes(p, declared)
}

// readProbeTarget reads the probe's target: http, tcp or command.
func (l *loader) readProbeTarget(n *yaml.Node, entries yamlfile.Entries, p *rule.Probe) {
	targets := 0
	if v := entries.Get("http"); v != nil {
		targets++
		p.HTTP, _ = l.Scalar(v, "http", "")
		u, err := url.Parse(p.HTTP)
		isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
		switch {
		case !isHTTP || u.Host == "":
			l.Fail(l.At(v), "url", `write: http: "http://127.0.0.1:8080/health"`, "the key http must be an http or https address")
		case u.User != nil:
			l.Fail(l.At(v), "secret", "", "the address has a password in it; passwords do not belong in this file")
		default:
			l.isShortened(v, p.HTTP)
		}
	}
	if v := entries.Get("tcp"); v != nil {
		targets++
		p.TCP, _ = l.Scalar(v, "tcp", "")
		host, port, err := net.SplitHostPort(p.TCP)
		if _, portErr := strconv.ParseUint(port, 10, 16); err != nil || host == "" || portErr != nil {
			l.Fail(l.At(v), "value", `write: tcp: "127.0.0.1:8080"`, "tcp must be a host and a port")
		}
	}
	if v := entries.Get("command"); v != nil {
		targets++
		p.Command = l.readProgram(v, "command")
		for i, arg := range p.Command {
			if formula.HasPlaceholders(sample.QueueTable, arg) {
				l.Fail(l.At(yamlfile.Follow(v).Content[i]), "value", "", "${...} cannot be used in the command of a probe, because a probe does not run for one object")
			}
		}
	}
	if targets != 1 {
		l.Fail(l.At(n), "two-verbs", `write: http: "http://127.0.0.1:8080/health", or tcp, or command`, "a probe needs one of http, tcp and command; this one has %d of them", targets)
	}
}
