package siteinit

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/alertlabel"
)

// ParseAlertLabel reads NAME=VALUE, or NAME= for the removal of a label.
func ParseAlertLabel(text string) (name, value string, err error) {
	name, value, found := strings.Cut(text, "=")
	if !found {
		return "", "", errors.New("write NAME=VALUE, such as team=mq")
	}
	problem := alertlabel.CheckSiteName(name)
	if problem == nil && value != "" {
		problem = alertlabel.CheckValue(name, value)
	}
	if problem != nil {
		return "", "", problem
	}
	return name, value, nil
}

// checkAlertLabels reports whether a configuration file can have these labels.
func checkAlertLabels(labels map[string]string) error {
	problem := alertlabel.CheckCount(len(labels))
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		problem = cmp.Or(problem, alertlabel.CheckSiteName(name), alertlabel.CheckValue(name, labels[name]))
	}
	if problem != nil {
		return problem
	}
	return nil
}

// changedLabels returns the labels after the changes of a request. It returns nil for none, as a stored site has it.
func changedLabels(labels, changes map[string]string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, labels)
	maps.Copy(out, changes)
	maps.DeleteFunc(out, func(_, value string) bool { return value == "" })
	if len(out) == 0 {
		return nil
	}
	return out
}

// labelList returns the site's labels as the inside of a YAML map. Names are quoted, since YAML gives some
// words a meaning, such as null.
func (s *Site) labelList() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(s.AlertLabels)) {
		pairs = append(pairs, fmt.Sprintf("%q: %q", name, s.AlertLabels[name]))
	}
	return strings.Join(pairs, ", ")
}

// memberLabels returns the labels of a member in the members file. Prometheus copies them to its alerts, so
// that those take the same route as the daemon's.
func (s *Site) memberLabels(qmgr string) string {
	own := fmt.Sprintf("%s: %q", members.QMgrLabel, qmgr)
	if len(s.AlertLabels) == 0 {
		return own
	}
	return own + ", " + s.labelList()
}

// AlertLabels returns the labels that the site's alerts have once the plan is applied.
func (p *Plan) AlertLabels() map[string]string { return p.next.Site.AlertLabels }

// namespaceLabel returns the label without which an AlertmanagerConfig of the Prometheus Operator gets no alert, or nil.
// An existing site gets no new label, because its routes may depend on that. Its label follows a move of the daemons.
func (h *Host) namespaceLabel(labels map[string]string, isNewSite bool) map[string]string {
	const name = "namespace"
	if h.clients == nil || h.clients.kubernetes == nil {
		return nil
	}
	wasInKubernetes := h.History != nil && h.History.Kubernetes != nil
	followsDaemons := wasInKubernetes && labels[name] == h.History.Kubernetes.Namespace
	if isMissing := isNewSite && labels[name] == ""; isMissing || followsDaemons {
		return map[string]string{name: h.clients.kubernetes.Namespace}
	}
	return nil
}
