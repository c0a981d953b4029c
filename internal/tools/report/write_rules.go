package report

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/importer/ruletext"
	"github.com/situationd/situationd/internal/wording"
)

// mqName matches the names of IBM MQ. Other texts could be patterns or commands, so they are never written as names.
var mqName = regexp.MustCompile(`^[A-Za-z0-9./_%]{1,48}$`)

// namesPerRule is the longest list that a rule file accepts.
const namesPerRule = 1000

// WriteRules writes a rule file that observes the queues to protect, with one rule for each set of clusters.
func (r *Report) WriteRules(w io.Writer) error {
	var b strings.Builder
	comment := func(text string) { b.WriteString(strings.TrimSpace(ruletext.Comment(printable(text))) + "\n") }
	r.writePreface(comment)
	comment("These rules only observe. Remove observe: true when each \"would\" in `situationd actions` is right.")
	comment("They move no messages: MQ cannot tell whether their order matters, so the application's owner decides.")
	byClusters, unprepared := map[string][]string{}, []string(nil)
	for i := range r.Queues {
		switch q := &r.Queues[i]; {
		case q.Advice == Prepare:
			unprepared = append(unprepared, q.Name+" ("+q.Reason+")")
		case q.Advice != Protect:
		case !isLiteral(q.Name) || slices.ContainsFunc(q.Clusters, func(c string) bool { return !mqName.MatchString(c) }):
			comment(fmt.Sprintf("The queue %q is left out, because a rule cannot name it or its cluster.", q.Name))
		default:
			clusters := ruletext.Names(q.Clusters)
			byClusters[clusters] = append(byClusters[clusters], q.Name)
		}
	}
	if len(unprepared) > 0 {
		comment("Left out until prepared: " + wording.List(unprepared, maxNamed) + ".")
	}
	if len(byClusters) == 0 {
		comment("No queue has the advice protect.")
		b.WriteString("version: 2\nsituations: []\n")
	} else {
		b.WriteString("version: 2\nsituations:\n")
	}
	count := 0
	for _, clusters := range slices.Sorted(maps.Keys(byClusters)) {
		for names := range slices.Chunk(sortedSet(byClusters[clusters]), namesPerRule) {
			name := "protect"
			if count++; count > 1 {
				name += fmt.Sprint("-", count)
			}
			fmt.Fprintf(&b, "  - availability:\n      name: %s\n      cluster: %s\n      by: priority\n      observe: true\n      queue:\n", name, clusters)
			for _, queue := range names {
				b.WriteString("        - " + ruletext.Item(queue) + "\n")
			}
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// isLiteral reports whether a name in a rule selects only the queue of that name. The word all selects every queue.
func isLiteral(name string) bool { return mqName.MatchString(name) && name != "all" }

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
