package alertlabel

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The limits of a site's labels, which every alert repeats.
const (
	MaxLabels      = 30
	MaxValueLength = 200 // characters
)

// NamePattern is the form of a label's name in Alertmanager.
const NamePattern = `^[a-zA-Z_][a-zA-Z0-9_]*$`

var namePattern = regexp.MustCompile(NamePattern)

// Problem is the reason why a label is refused, with its fix.
type Problem struct{ Message, Help string }

func (p *Problem) Error() string { return p.Message + "; " + p.Help }

// IsName reports whether Alertmanager accepts a label of this name.
func IsName(name string) bool { return namePattern.MatchString(name) }

// CheckName returns the problem of a name that a person chose, or nil. Prometheus reserves the prefix __.
func CheckName(name string) *Problem {
	if IsName(name) && !strings.HasPrefix(name, "__") {
		return nil
	}
	return &Problem{fmt.Sprintf("%.80q is not a valid label name", name), "use only letters, digits and _, and do not begin with a digit or __"}
}

// Reserved lists the labels that identify an alert. The daemon sets them, or Prometheus does for its alerts.
func Reserved() []string {
	return []string{
		"alertname", "severity", "qmgr", "queue", "cluster", "situation", "channel", "listener", "process", "probe", "host",
		"peer", "peer_qmgr", "job", "instance",
	}
}

// CheckSiteName returns the problem of a name that all alerts of a site shall have, or nil.
func CheckSiteName(name string) *Problem {
	if slices.Contains(Reserved(), name) {
		return &Problem{"the label " + name + " is reserved for situationd and Prometheus", "choose another name, such as site_" + name}
	}
	return CheckName(name)
}

// CheckValue returns the problem of the value of a site's label, or nil.
func CheckValue(name, value string) *Problem {
	switch {
	case strings.TrimSpace(value) == "":
		return &Problem{"the label " + name + " has no value", "give it a value, or leave it out"}
	case utf8.RuneCountInString(value) > MaxValueLength:
		return &Problem{fmt.Sprintf("the label %s is longer than %d characters", name, MaxValueLength), "shorten it"}
	case !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl):
		return &Problem{"the label " + name + " is not one line of text", "remove its line breaks and control characters"}
	}
	return nil
}

// CheckCount returns the problem of a site with this many labels, or nil.
func CheckCount(n int) *Problem {
	if n <= MaxLabels {
		return nil
	}
	return &Problem{fmt.Sprintf("there are %d labels, and at most %d are allowed", n, MaxLabels), "keep only the labels that Alertmanager needs for routing"}
}
