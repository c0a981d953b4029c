package setup

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/tools/importer/ruletext"
	"github.com/situationd/situationd/situations/yamlfile"
)

var mqName = regexp.MustCompile(`^[A-Za-z0-9./_%]{1,48}$`)

// IsName reports whether s is a name of IBM MQ. Other texts could be patterns or commands.
func IsName(s string) bool { return mqName.MatchString(s) }

// IsLiteral reports whether a name in a rule selects only the queue of that name. The word all selects every queue.
func IsLiteral(s string) bool { return IsName(s) && s != "all" }

// Rule is an availability rule with only the keys that protect writes.
type Rule struct {
	Queue   string `json:"queue" yaml:"queue"`
	By      string `json:"by" yaml:"by"` // priority or put
	MaxWait string `json:"max_wait" yaml:"max_wait"`
	Observe bool   `json:"observe,omitempty" yaml:"observe"`
	Move    *Move  `json:"redistribute,omitempty" yaml:"redistribute"`
}

// Move has the options of a rule that moves waiting messages.
type Move struct {
	Backlog       bool `json:"backlog,omitempty" yaml:"backlog"`
	Address       bool `json:"address,omitempty" yaml:"address"`
	Nonpersistent bool `json:"nonpersistent,omitempty" yaml:"nonpersistent"`
	BackedOut     bool `json:"backed_out,omitempty" yaml:"backed_out"`
}

// Check rejects values that protect never writes.
func (r *Rule) Check() error {
	switch _, mistake := yamlfile.ParseDuration(r.MaxWait); {
	case !IsLiteral(r.Queue) || strings.HasPrefix(r.Queue, "SYSTEM."):
		return fmt.Errorf("%.60q is not the name of an application's queue", r.Queue)
	case r.By != "priority" && r.By != "put":
		return fmt.Errorf("by is priority or put, not %.60q", r.By)
	case mistake != nil:
		return fmt.Errorf("max_wait is a duration such as 1m, not %.60q", r.MaxWait)
	}
	return nil
}

// String returns the rule as one line of YAML.
func (r Rule) String() string {
	text := "availability: {queue: " + ruletext.Item(r.Queue) + ", by: " + ruletext.Item(r.By) + ", max_wait: " + ruletext.Item(r.MaxWait)
	if r.Observe {
		text += ", observe: true"
	}
	if m := r.Move; m != nil {
		var keys []string
		for key, set := range map[string]bool{"backlog": m.Backlog, "address": m.Address, "nonpersistent": m.Nonpersistent, "backed_out": m.BackedOut} {
			if set {
				keys = append(keys, key+": true")
			}
		}
		slices.Sort(keys)
		text += ", redistribute: {" + strings.Join(keys, ", ") + "}"
	}
	return text + "}"
}

// Render returns a rule file. It sorts the rules, so that members with equal rules have equal revisions.
func Render(rules []Rule) []byte {
	var b bytes.Buffer
	b.WriteString("# Written by situationd protect.\nversion: 2\nsituations:\n")
	for _, r := range slices.SortedFunc(slices.Values(rules), func(x, y Rule) int { return strings.Compare(x.Queue, y.Queue) }) {
		fmt.Fprintf(&b, "  - %s\n", r)
	}
	return b.Bytes()
}

// Parse reads a file that Render wrote, and rejects all other keys.
func Parse(data []byte) (rules []Rule, err error) {
	var file struct {
		Version    int
		Situations []struct{ Availability Rule }
	}
	dec := yaml.NewDecoder(bytes.NewReader(data))
	dec.KnownFields(true)
	if err := dec.Decode(&file); err != nil {
		return nil, err
	}
	for _, s := range file.Situations {
		if err := s.Availability.Check(); err != nil {
			return nil, err
		}
		rules = append(rules, s.Availability)
	}
	return rules, nil
}
