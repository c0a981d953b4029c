package clusterlint

import (
	"fmt"
	"slices"
	"strings"
)

// Severity of a finding.
type Severity string

// An Error stops or misroutes messages now. A Warning does so only after another fault.
const (
	Error   Severity = "error"
	Warning Severity = "warning"
)

// Finding describes a faulty definition, or a mismatch between several definitions.
type Finding struct {
	Severity Severity `json:"severity"`
	Check    string   `json:"check"`   // a stable name, such as full-repositories
	Cluster  string   `json:"cluster"` // blank if it is about one queue manager
	QMgr     string   `json:"qmgr"`    // the queue manager to change; blank for the cluster
	Object   string   `json:"object"`
	Reason   string   `json:"reason"`
	// Consequence is the effect on messages.
	Consequence string `json:"consequence"`
	// MQSC corrects the fault on QMgr. It is empty if applications could depend on the definition, or
	// if only a person knows the right value.
	MQSC []string `json:"mqsc"`
}

// String returns the reason, the consequence and the commands, for people.
func (f *Finding) String() string {
	place := f.QMgr
	if place == "" {
		place = "cluster " + f.Cluster
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s: %s [%s]\n    %s\n", place, f.Severity, f.Reason, f.Check, f.Consequence)
	for _, command := range f.MQSC {
		fmt.Fprintf(&b, "    %s\n", command)
	}
	return b.String()
}

// Report has all findings.
type Report struct {
	Findings []Finding `json:"findings"`
	// Notes lists the data that could not be read.
	Notes []string `json:"notes"`
	// Asked is the number of queue managers that were asked.
	Asked int `json:"asked"`
}

// Errors reports whether a finding is an error.
func (r *Report) Errors() bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Severity == Error })
}

func (r *Report) add(f Finding) {
	if f.MQSC == nil {
		f.MQSC = []string{}
	}
	r.Findings = append(r.Findings, f)
}

// named joins names for use in a sentence. It lists the first five and counts the rest.
func named(names []string) string {
	const most = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	switch {
	case len(names) > most:
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	case len(names) > 1:
		return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
	}
	return strings.Join(names, "")
}
