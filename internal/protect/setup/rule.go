package setup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/tools/importer/ruletext"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/yamlfile"
)

var mqName = regexp.MustCompile(`^[A-Za-z0-9./_%]{1,48}$`)

// IsName reports whether s is a name of IBM MQ. Other texts could be patterns or commands.
func IsName(s string) bool { return mqName.MatchString(s) }

// IsLiteral reports whether a name in a rule selects only the queue of that name. The word all selects every queue.
func IsLiteral(s string) bool { return IsName(s) && s != "all" }

// Rule is an availability rule with only the keys that protect writes.
type Rule struct {
	Queue    string   `json:"queue"`
	Clusters []string `json:"cluster,omitempty"`
	By       string   `json:"by"` // priority or put
	MaxWait  string   `json:"max_wait"`
	Observe  bool     `json:"observe,omitempty"`
	Move     *Move    `json:"redistribute,omitempty"`
}

// Move has the options of a rule that moves waiting messages.
type Move struct {
	Backlog       bool `json:"backlog,omitempty"`
	Address       bool `json:"address,omitempty"`
	Nonpersistent bool `json:"nonpersistent,omitempty"`
	BackedOut     bool `json:"backed_out,omitempty"`
}

// Check rejects values that protect never writes.
func (r *Rule) Check() error {
	switch _, mistake := yamlfile.ParseDuration(r.MaxWait); {
	case !IsLiteral(r.Queue) || strings.HasPrefix(r.Queue, "SYSTEM."):
		return fmt.Errorf("%.60q is not the name of an application's queue", r.Queue)
	case slices.ContainsFunc(r.Clusters, func(name string) bool { return !IsLiteral(name) }):
		return fmt.Errorf("%.60q is not the name of a cluster", strings.Join(r.Clusters, ", "))
	case r.By != "priority" && r.By != "put":
		return fmt.Errorf("by is priority or put, not %.60q", r.By)
	case mistake != nil || !IsName(r.MaxWait): // Parse reads no blanks
		return fmt.Errorf("max_wait is a duration such as 1m, not %.60q", r.MaxWait)
	}
	return nil
}

// String returns the rule as one line of YAML.
func (r Rule) String() string {
	text := "availability: {queue: " + ruletext.Item(r.Queue)
	if len(r.Clusters) > 0 {
		text += ", cluster: " + ruletext.Names(r.Clusters)
	}
	text += ", by: " + ruletext.Item(r.By) + ", max_wait: " + ruletext.Item(r.MaxWait)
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

var ruleLine = regexp.MustCompile(`^- availability: \{queue: "?([^",]+)"?(?:, cluster: \[?([^:\]]+)\]?)?, by: (\w+), max_wait: "?([\w.]+)`)

// Parse reads a file that Render wrote. It accepts a rule only in the form of Rule.String, and so no other key.
func Parse(data []byte) (rules []Rule, err error) {
	for i, line := range strings.Split(strings.TrimPrefix(string(data), "\ufeff"), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' || line == "version: 2" || line == "situations:" {
			continue
		}
		has := func(key string) bool { return strings.Contains(line, key+": true") }
		r := Rule{Observe: has("observe")}
		if m := ruleLine.FindStringSubmatch(line); m != nil {
			r.Queue, r.By, r.MaxWait = m[1], m[3], m[4]
			r.Clusters = strings.FieldsFunc(m[2], func(c rune) bool { return strings.ContainsRune(`", `, c) })
		}
		if strings.Contains(line, "redistribute: ") {
			r.Move = &Move{Backlog: has("backlog"), Address: has("address"), Nonpersistent: has("nonpersistent"), BackedOut: has("backed_out")}
		}
		if r.Check() != nil || line != "- "+r.String() {
			return nil, fmt.Errorf("line %d has another form", i+1)
		}
		rules = append(rules, r)
	}
	return rules, nil
}

// Check rejects options that no rule can have.
func (o *Options) Check() error {
	r := Rule{Queue: "Q", By: cmp.Or(o.By, "priority"), MaxWait: cmp.Or(o.MaxWait, "1m")}
	if err := r.Check(); err != nil {
		return err
	}
	if loaded, problems := situations.Load(situations.File{Name: "rule", Data: Render([]Rule{r})}); loaded == nil {
		return errors.New("--max-wait: " + problems[slices.IndexFunc(problems, func(p situations.Problem) bool { return p.Severity == situations.SeverityError })].Message)
	}
	return nil
}
