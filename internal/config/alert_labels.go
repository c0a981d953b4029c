package config

import (
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/alertlabel"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

func (l *loader) alertLabels(n *yaml.Node) {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		l.errorf(n, "type", "write alert_labels: {team: mq}", "alert_labels must be a map; this is %s", l.KindOf(m))
		return
	}
	if l.refuseLabel(n, alertlabel.CheckCount(len(m.Content)/2)) {
		return
	}
	l.cfg.AlertLabels = map[string]string{}
	for i := 0; i+1 < len(m.Content); i += 2 {
		l.alertLabel(m.Content[i], m.Content[i+1])
	}
}

func (l *loader) alertLabel(key, value *yaml.Node) {
	name := key.Value
	if l.refuseLabel(key, alertlabel.CheckSiteName(name)) {
		return
	}
	if _, listed := l.cfg.AlertLabels[name]; listed {
		l.errorf(key, "twice", "remove one of them", "the label %s is listed twice", name)
		return
	}
	text, ok := l.Scalar(value, "the label "+name, "write "+name+": VALUE")
	if ok && !l.refuseLabel(value, alertlabel.CheckValue(name, text)) {
		l.cfg.AlertLabels[name] = text
	}
}

// refuseLabel reports the problem of a label, and whether there is one.
func (l *loader) refuseLabel(n *yaml.Node, p *alertlabel.Problem) bool {
	if p != nil {
		l.errorf(n, "label", p.Help, "%s", p.Message)
	}
	return p != nil
}
