package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/ruletext"
	"github.com/situationd/situationd/internal/util/wording"
)

const (
	// maxOwnRules keeps the file within the limits of rule files, with room for the site's other rules.
	maxOwnRules = 3000
	// namesPerRule is the longest list that a rule file accepts.
	namesPerRule = 1000
)

// WriteRules writes a rule file that observes the queues with the advice Protect. Each rule is named after
// its queue, so the names of its alert and its records do not depend on the other queues.
func (r *Report) WriteRules(w io.Writer) error {
	var b strings.Builder
	comment := func(text string) { b.WriteString(strings.TrimSpace(ruletext.Comment(printable(text))) + "\n") }
	r.writePreface(comment)
	comment("These rules only observe. `situationd actions` lists what they would do. If you agree with each entry, remove observe: true.")
	comment("They move no messages: MQ cannot tell whether their order matters, so the application's owner decides.")
	var protected []*Queue
	var unprepared []string
	for i := range r.Queues {
		switch q := &r.Queues[i]; {
		case q.Advice == Prepare:
			unprepared = append(unprepared, q.Name+" ("+q.Reason+")")
		case q.Advice != Protect:
		case !setup.IsLiteral(q.Name) || slices.ContainsFunc(q.Clusters, func(c string) bool { return !setup.IsName(c) }):
			comment(fmt.Sprintf("The queue %q is left out, because a rule cannot name it or its cluster.", q.Name))
		default:
			protected = append(protected, q)
		}
	}
	if len(unprepared) > 0 {
		comment("Left out until prepared: " + wording.List(unprepared, maxNamed) + ".")
	}
	if len(protected) == 0 {
		comment("The report does not advise protecting any queue.")
		b.WriteString("version: 3\nsituations: []\n")
	} else {
		b.WriteString("version: 3\nsituations:\n")
	}
	writeRulesOf(&b, protected)
	_, err := io.WriteString(w, b.String())
	return err
}

// writeRulesOf writes one rule for each name, in the order of the report. The queues beyond maxOwnRules share rules.
func writeRulesOf(b *strings.Builder, queues []*Queue) {
	var names []string
	clusters, reasons := map[string][]string{}, map[string]string{}
	for _, q := range queues {
		if clusters[q.Name] == nil { // unrelated clusters may have queues of one name
			names = append(names, q.Name)
		}
		clusters[q.Name] = append([]string{}, sortedSet(clusters[q.Name], q.Clusters)...)
		reasons[q.Name] = cmp.Or(reasons[q.Name], q.Reason)
	}
	const rule = "  - availability:\n      name: %s\n      cluster: %s\n      by: priority\n      observe: true\n      queue:"
	shared := map[string][]string{}
	for i, name := range names {
		where := ruletext.Names(clusters[name])
		if i >= maxOwnRules {
			shared[where] = append(shared[where], name)
			continue
		}
		if reasons[name] != "" {
			b.WriteString("  " + ruletext.Comment(name+": "+reasons[name]+".") + "\n")
		}
		fmt.Fprintf(b, rule+" %[1]s\n", ruletext.Item(name), where)
	}
	for _, where := range slices.Sorted(maps.Keys(shared)) {
		for list := range slices.Chunk(shared[where], namesPerRule) {
			fmt.Fprintf(b, rule+"\n", ruletext.Item(list[0]+"-and-others"), where)
			for _, name := range list {
				b.WriteString("        - " + ruletext.Item(name) + "\n")
			}
		}
	}
}

// writePreface writes the report's headline and notes as comments, because the file's reader may never see the report.
func (r *Report) writePreface(comment func(string)) {
	comment("From situationd report: " + r.Headline() + ".")
	for _, s := range r.Silent {
		comment("No answer from " + s.QMgr + ": " + s.Reason + ".")
	}
	for _, note := range r.Notes {
		comment("Note: " + note + ".")
	}
}

// printable replaces all but printable ASCII, so that a comment stays one line in every code page.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, text)
}
