package siteinit

import (
	"reflect"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// merger applies init's change of a YAML file to the copy that a person has edited. It compares three versions of
// each value: base is what init wrote, next is what init would write now, and edited is what the file has. A missing
// value is nil. The nodes that stay are returned as they are, so a caller can see what has changed.
type merger struct {
	// conflicts names the values that both sides have changed. init's value wins in the result.
	conflicts []string
}

func (m *merger) merge(path []string, base, next, edited *yaml.Node) *yaml.Node {
	switch {
	case sameValue(base, next), sameValue(next, edited):
		return edited
	case edited == nil && base == nil:
		return next
	case edited != nil && allOfKind(yaml.MappingNode, base, next, edited):
		return m.mergeMaps(path, base, next, edited)
	case edited != nil && allOfKind(yaml.SequenceNode, base, next, edited) && hasNamedItems(base) && hasNamedItems(next):
		return m.mergeLists(path, base, next, edited)
	}
	if !sameValue(base, edited) {
		m.conflicts = append(m.conflicts, strings.Join(path, "."))
	}
	if next == nil || edited == nil {
		return next
	}
	replaced := *next
	replaced.LineComment = edited.LineComment
	return &replaced
}

func (m *merger) mergeMaps(path []string, base, next, edited *yaml.Node) *yaml.Node {
	out := emptyCopy(edited)
	keys := keysOf(edited)
	for _, key := range keysOf(next) {
		if valueOf(edited, key.Value) == nil {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		name := key.Value
		if value := m.merge(append(slices.Clip(path), name), valueOf(base, name), valueOf(next, name), valueOf(edited, name)); value != nil {
			out.Content = append(out.Content, key, value)
		}
	}
	if next == nil && len(out.Content) == 0 {
		return nil
	}
	return out
}

// mergeLists merges the members, or the Alertmanagers, one by one.
func (m *merger) mergeLists(path []string, base, next, edited *yaml.Node) *yaml.Node {
	out := emptyCopy(edited)
	baseItems := namedItems(base)
	nextItems := namedItems(next)
	editedItems := namedItems(edited)
	items := itemsOf(edited)
	for _, item := range itemsOf(next) {
		if editedItems[itemName(item)] == nil {
			items = append(slices.Clip(items), item)
		}
	}
	for i, item := range items {
		name := itemName(item)
		if i >= len(itemsOf(edited)) {
			item = nil
		}
		itemPath := append(slices.Clip(path), name)
		removed := baseItems[name] != nil && nextItems[name] == nil
		switch {
		case !removed:
			item = m.merge(itemPath, baseItems[name], nextItems[name], item)
		case memberName(item) != "" || sameValue(baseItems[name], item): // a member's labels leave with it
			item = nil
		default:
			m.conflicts = append(m.conflicts, strings.Join(itemPath, "."))
			item = nil
		}
		if item != nil {
			out.Content = append(out.Content, item)
		}
	}
	if next == nil && len(out.Content) == 0 {
		return nil
	}
	return out
}

func emptyCopy(n *yaml.Node) *yaml.Node {
	out := *yamlfile.Follow(n)
	out.Content = nil
	out.Anchor = n.Anchor
	return &out
}

func sameValue(a, b *yaml.Node) bool {
	if a == nil || b == nil {
		return a == b
	}
	var first, second any
	return a.Decode(&first) == nil && b.Decode(&second) == nil && reflect.DeepEqual(first, second)
}

func allOfKind(kind yaml.Kind, nodes ...*yaml.Node) bool {
	return !slices.ContainsFunc(nodes, func(n *yaml.Node) bool { return n != nil && yamlfile.Follow(n).Kind != kind })
}

func itemsOf(n *yaml.Node) []*yaml.Node {
	if n == nil {
		return nil
	}
	return yamlfile.Follow(n).Content
}

func keysOf(n *yaml.Node) (keys []*yaml.Node) {
	for pair := range slices.Chunk(itemsOf(n), 2) {
		keys = append(keys, pair[0])
	}
	return keys
}

// valueOf returns the value below a path of keys, or nil.
func valueOf(n *yaml.Node, path ...string) *yaml.Node {
	if len(path) == 0 || n == nil {
		return n
	}
	if yamlfile.Follow(n).Kind != yaml.MappingNode {
		return nil
	}
	for pair := range slices.Chunk(itemsOf(n), 2) {
		if pair[0].Value == path[0] {
			return valueOf(pair[1], path[1:]...)
		}
	}
	return nil
}

// textOf returns the scalar below a path of keys, or "".
func textOf(n *yaml.Node, path ...string) string {
	if value := valueOf(n, path...); value != nil {
		return yamlfile.Follow(value).Value
	}
	return ""
}

func memberName(item *yaml.Node) string { return textOf(item, "labels", members.QMgrLabel) }

// itemName returns what identifies a member or an Alertmanager in its list, or "".
func itemName(item *yaml.Node) string { return memberName(item) + textOf(item, "url") }

func hasNamedItems(list *yaml.Node) bool {
	return !slices.ContainsFunc(itemsOf(list), func(item *yaml.Node) bool { return itemName(item) == "" })
}

func namedItems(list *yaml.Node) map[string]*yaml.Node {
	items := map[string]*yaml.Node{}
	for _, item := range itemsOf(list) {
		items[itemName(item)] = item
	}
	return items
}
