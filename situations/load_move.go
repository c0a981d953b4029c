package situations

import (
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// readServiceMoveKeys reads the keys of redistribute that only an availability rule may have. They rest on
// its max_wait, and on the states that it reports to peers.
func (l actionLoader) readServiceMoveKeys(a *Action, entries yamlfile.Entries, inAvailability bool) {
	read := func(key string) bool {
		n := entries.Get(key)
		if n != nil && !inAvailability {
			l.Fail(l.At(entries.Key(key)), "unknown-key", "leave it out, or write: availability: {queue: Q, by: priority, redistribute: {"+key+": true}}",
				"%s works only in an availability rule", key)
			return false
		}
		return n != nil && l.Boolean(n, key)
	}
	a.Backlog, a.BackedOut = read("backlog"), read("backed_out")
}

// rejectBacklogWithNever reports the key backlog in a map that also forbids all moves. The map is that of
// redistribute or of its availability rule. The result is true if the map has this fault.
func (l actionLoader) rejectBacklogWithNever(n *yaml.Node) bool {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		return false
	}
	var backlog *yaml.Node
	never := false
	for i := 0; i+1 < len(m.Content); i += 2 {
		key, value := m.Content[i], yamlfile.Follow(m.Content[i+1])
		if key.Value == "backlog" {
			backlog = key
		}
		never = never || key.Value == "never" || key.Value == "redistribute" && value.Value == "never"
	}
	if backlog == nil || !never {
		return false
	}
	l.Fail(l.At(backlog), "contradiction", "write either redistribute: {backlog: true} or redistribute: never",
		"backlog moves messages, and never forbids every move")
	return true
}
