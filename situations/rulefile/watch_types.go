package rulefile

import (
	"slices"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// readTypes reads the key type of a watch for queues.
func (l *loader) readTypes(g sample.Group, entries yamlfile.Entries) (types []string) {
	n := entries.Get("type")
	if n == nil || g != sample.GroupQueue {
		return nil
	}
	for _, item := range l.List(n, "type") {
		word := l.OneOf(item, "type", rule.QueueTypes())
		if word == "" {
			return nil
		}
		if !slices.Contains(types, word) {
			types = append(types, word)
		}
	}
	return types
}
