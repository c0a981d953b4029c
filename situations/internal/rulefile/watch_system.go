package rulefile

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

// lintSystemPattern warns about a pattern that only SYSTEM objects can match.
func (l *loader) lintSystemPattern(g formula.Group, q *yaml.Node) {
	m := yamlfile.Follow(q)
	nodes := m.Content
	if m.Kind == yaml.ScalarNode {
		nodes = []*yaml.Node{m}
	}
	for _, n := range nodes {
		if strings.HasPrefix(n.Value, "SYSTEM.") && formula.IsPattern(n.Value) {
			l.Warn(l.At(n), "system-pattern", "name the "+string(g)+" exactly", "SYSTEM %ss are watched only when named exactly, so this pattern finds none", g)
		}
	}
}

// soughtSystemQueues are the SYSTEM queues that people look for with a pattern, which then has one of the words.
var soughtSystemQueues = []struct {
	name, queueType string
	words           []string
	help            string
}{
	{"SYSTEM.DEAD.LETTER.QUEUE", rule.TypeLocal, []string{"DEAD", "LETTER"}, "add that name to the list; or watch qmgr, and test DEADQDEPTH"},
	{"SYSTEM.CLUSTER.TRANSMIT.QUEUE", rule.TypeTransmission, []string{"TRANSMIT"}, "write in watch: type: transmission"},
}

// noteSkippedSystemQueues reports a pattern that seems to be meant for a SYSTEM queue, and skips it.
func (l *loader) noteSkippedSystemQueues(w *rule.Watch, n *yaml.Node) {
	for _, q := range soughtSystemQueues {
		seeks := func(pattern string) bool {
			hasWord := slices.ContainsFunc(q.words, func(word string) bool { return strings.Contains(pattern, word) })
			hasWarning := strings.HasPrefix(pattern, "SYSTEM.") // from lintSystemPattern
			return hasWord && !hasWarning && formula.Glob(pattern, q.name)
		}
		row := formula.Row{Queue: q.name, System: true, Transmission: q.queueType == rule.TypeTransmission}
		wantsOtherType := len(w.Types) > 0 && !slices.Contains(w.Types, rule.TypeLocal)
		isUnwanted := wantsOtherType || rule.Excludes(&w.Queue, q.name) || !w.Cluster.Empty()
		if slices.ContainsFunc(rule.Patterns(&w.Queue), seeks) && !isUnwanted && !w.Match(&row) {
			l.Note(l.At(n), "system-pattern", q.help, "patterns skip SYSTEM queues, so this rule does not watch %s", q.name)
		}
	}
}
