package members

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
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
	// MoreLabels has the labels of further groups that list targets of this queue manager.
	MoreLabels []map[string]string
	// Schemes has http or https for each target whose group has the label __scheme__.
	Schemes map[string]string
}

// URLs returns the address of each target. scheme applies to the targets without the label __scheme__.
func (m *Member) URLs(scheme string) []string {
	urls := make([]string, len(m.Targets))
	for i, target := range m.Targets {
		urls[i] = cmp.Or(m.Schemes[target], scheme) + "://" + target
	}
	return urls
}

// Select returns the members that have one of the names and match the labels, in their order. Each
// item of only is LABEL=VALUE. Values of the same label are alternatives; different labels must all
// match. An empty list does not restrict.
//
// A name or value that no member has is an error, because a typo must not look like success.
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

// label returns the value of a label in each group of the member. A missing label is empty, as in Prometheus.
func (m *Member) label(name string) []string {
	if name == QMgrLabel {
		return []string{m.QMgr}
	}
	values := []string{m.Labels[name]}
	for _, labels := range m.MoreLabels {
		values = append(values, labels[name])
	}
	return values
}

func (m *Member) matches(wanted map[string][]string) bool {
	for label, values := range wanted {
		if !slices.ContainsFunc(m.label(label), func(v string) bool { return slices.Contains(values, v) }) {
			return false
		}
	}
	return true
}

func checkLabelValue(all []Member, label, value string) error {
	labels := map[string]bool{QMgrLabel: true}
	for _, m := range all {
		for _, group := range append(slices.Clip(m.MoreLabels), m.Labels) {
			for name := range group {
				labels[name] = true
			}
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
	var values []string
	for i := range all {
		values = append(values, all[i].label(label)...)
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

// Hosts returns the hosts in the targets of some members.
func Hosts(all ...Member) (hosts []string) {
	for _, m := range all {
		for _, target := range m.Targets {
			host, _, _ := net.SplitHostPort(target) // Parse has checked it
			hosts = append(hosts, host)
		}
	}
	return hosts
}
