package members

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/wording"
	"github.com/situationd/situationd/situations/yamlfile"
)

// QMgrLabel is the label with the name of the queue manager. Prometheus drops labels that begin with __.
const QMgrLabel = "__qmgr"

// Member is one queue manager.
type Member struct {
	QMgr string
	// Targets has HOST:PORT of each daemon. A highly available queue manager has several.
	Targets []string
	// Labels has all labels, including QMgrLabel.
	Labels map[string]string
}

// Select returns the members that have one of the names and match the labels, in their order. Each
// item of only is LABEL=VALUE. Values of the same label are alternatives; different labels must all
// match. An empty list does not restrict.
//
// A name or value that no member has is an error, because a typing mistake must not look like success.
func Select(all []Member, only, qmgrs []string) ([]Member, error) {
	wanted := map[string][]string{}
	for _, condition := range only {
		label, value, ok := strings.Cut(condition, "=")
		if !ok || label == "" {
			return nil, fmt.Errorf("%q is not LABEL=VALUE, such as site=zurich", condition)
		}
		if err := checkLabelValue(all, label, value); err != nil {
			return nil, err
		}
		wanted[label] = append(wanted[label], value)
	}
	names := valuesOf(all, QMgrLabel)
	for _, name := range qmgrs {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("the members file has no queue manager %s%s", name, suggest(name, names))
		}
	}
	var chosen []Member
	for _, m := range all {
		if m.matches(wanted) && (len(qmgrs) == 0 || slices.Contains(qmgrs, m.QMgr)) {
			chosen = append(chosen, m)
		}
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no member matches all of %s", strings.Join(slices.Concat(only, qmgrs), ", "))
	}
	return chosen, nil
}

// label returns the value of a label. A missing label is empty, as in Prometheus.
func (m *Member) label(name string) string {
	if name == QMgrLabel {
		return m.QMgr
	}
	return m.Labels[name]
}

func (m *Member) matches(wanted map[string][]string) bool {
	for label, values := range wanted {
		if !slices.Contains(values, m.label(label)) {
			return false
		}
	}
	return true
}

func checkLabelValue(all []Member, label, value string) error {
	labels := map[string]bool{QMgrLabel: true}
	for _, m := range all {
		for name := range m.Labels {
			labels[name] = true
		}
	}
	if !labels[label] {
		return fmt.Errorf("no member has the label %s%s", label, suggest(label, slices.Sorted(maps.Keys(labels))))
	}
	if values := valuesOf(all, label); !slices.Contains(values, value) {
		return fmt.Errorf("no member has %s=%s%s", label, value, suggest(value, slices.DeleteFunc(values, func(v string) bool { return v == "" })))
	}
	return nil
}

// valuesOf returns the distinct values of a label, sorted.
func valuesOf(all []Member, label string) []string {
	values := make([]string, len(all))
	for i := range all {
		values[i] = all[i].label(label)
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func suggest(word string, known []string) string {
	if same := yamlfile.Listed(word, known); same != "" {
		return "; did you mean " + same + "?"
	}
	if len(known) == 0 {
		return ""
	}
	return "; the file has " + wording.List(known, 5)
}
