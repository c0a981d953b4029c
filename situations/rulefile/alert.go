package rulefile

import (
	"fmt"
	"net/url"
	"slices"
	"sort"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/alertlabel"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// reservedLabels are the labels that the daemon sets on every alert. A rule must not set them.
var reservedLabels = []string{"alertname", "severity", "qmgr", "queue", "cluster"}

// readAlert reads alert and its short form severity.
func (l *loader) readAlert(s *parsedSituation, entries yamlfile.Entries) *rule.Alert {
	severityNode := entries.Get("severity")
	n := entries.Get("alert")
	if n == nil && severityNode == nil {
		return nil
	}
	a := &rule.Alert{Severity: "warning", Description: s.Description}
	if n != nil {
		l.readAlertMap(a, n)
	}
	if severityNode != nil {
		if m := yamlfile.Follow(n); m != nil && m.Kind == yaml.MappingNode && hasKey(m, "severity") {
			l.Fail(l.At(entries.Key("severity")), "twice", "", "the severity is set twice, here and under the key alert; remove one")
		}
		a.Severity = l.OneOf(severityNode, "severity", severities)
	}
	return a
}

func hasKey(m *yaml.Node, name string) bool {
	for i := 0; i+1 < len(m.Content); i += 2 {
		if m.Content[i].Value == name {
			return true
		}
	}
	return false
}

func (l *loader) readAlertMap(a *rule.Alert, n *yaml.Node) {
	entries := l.readKeys(n, placeAlert, "write: alert: {severity: critical}")
	for _, e := range entries {
		switch e.Name {
		case "severity":
			a.Severity = l.OneOf(e.Value, "severity", severities)
		case "summary":
			a.Summary = l.readText(e.Value, "summary")
		case "description":
			a.Description = l.readText(e.Value, "description")
		case "runbook":
			a.Runbook = l.readText(e.Value, "runbook")
			if u, err := url.Parse(a.Runbook); a.Runbook != "" && (err != nil || u.Scheme == "") {
				l.Fail(l.At(e.Value), "value", "write: runbook: https://...", "runbook must be a URL")
			}
		case "labels":
			a.Labels = l.readLabels(e.Value)
		}
	}
}

func (l *loader) readLabels(n *yaml.Node) []rule.Label {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		l.Fail(l.At(n), "type", "write: labels: {service: orders}", "labels must be a map of keys and values; this is %s", l.KindOf(m))
		return nil
	}
	var out []rule.Label
	for i := 0; i+1 < len(m.Content) && i < 2*maxListItems; i += 2 {
		k, v := m.Content[i], m.Content[i+1]
		name := k.Value
		switch p := alertlabel.CheckName(name); {
		case p != nil:
			l.Fail(l.At(k), "label", p.Help, "%s", p.Message)
			continue
		case slices.Contains(reservedLabels, name) || (name == string(sample.GroupChannel) && l.group == sample.GroupChannel):
			l.Fail(l.At(k), "label", "", "the label %s is reserved, because situationd sets it on every alert", name)
			continue
		case slices.ContainsFunc(out, func(x rule.Label) bool { return x.Name == name }):
			l.Fail(l.At(k), "twice", "", "%s is listed twice", name)
			continue
		}
		if s := l.readText(v, fmt.Sprintf("the label %s", name), sample.StableAttributes(l.group)...); s != "" {
			out = append(out, rule.Label{Name: name, Value: s})
		}
	}
	sort.Slice(out, func(i, j int) bool { return out[i].Name < out[j].Name })
	return out
}
