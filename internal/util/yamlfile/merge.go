package yamlfile

import (
	"regexp"
	"slices"

	"gopkg.in/yaml.v3"
)

// maxMergedKeys limits the entries that all merges of a file copy. Nested merges copy an entry once for each level.
const maxMergedKeys = 500_000

// mergeKeyBefore matches the end of the text before an alias that << merges, within maxMergeListLength characters.
var mergeKeyBefore = regexp.MustCompile(`<<:\s*(\[[^\]]*)?$`)

const maxMergeListLength = 200

// merger replaces each << of a file by the entries that it names, so that no reader has to know merges.
// A merged entry keeps its nodes, and a problem points to the line where the entry is written.
type merger struct {
	*Document
	unfinished []*yaml.Node // the node that is being resolved, and those around it
	copied     int
}

// resolve works from the inside out. An anchor precedes its aliases, so every source is resolved or unfinished.
func (m *merger) resolve(n *yaml.Node) bool {
	m.unfinished = append(m.unfinished, n)
	defer func() { m.unfinished = m.unfinished[:len(m.unfinished)-1] }()
	for _, sub := range n.Content {
		if !m.resolve(sub) {
			return false
		}
	}
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if Follow(n.Content[i]).Tag == "!!merge" {
			return m.merge(n, i)
		}
	}
	return true
}

// merge replaces the << at an index of a map. The map's own keys win, and then those of the earlier source.
func (m *merger) merge(n *yaml.Node, at int) bool {
	const help = "write: <<: *NAME, or <<: [*FIRST, *SECOND]; &NAME marks an earlier map"
	taken := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		key := Follow(n.Content[i])
		if i > at && key.Tag == "!!merge" {
			m.Fail(m.At(n.Content[i]), "twice", help, "<< is set twice; the first is on line %d", n.Content[at].Line)
			return false
		}
		taken[key.Value] = true
	}
	sources := n.Content[at+1 : at+2]
	if sources[0].Kind == yaml.SequenceNode {
		sources = sources[0].Content
	}
	var merged []*yaml.Node
	for _, written := range sources {
		source := Follow(written)
		m.copied += len(source.Content) / 2
		switch {
		case source.Kind != yaml.MappingNode:
			m.Fail(m.At(written), "type", help, "<< can merge only a map; this is %s", m.KindOf(source))
			return false
		case slices.Contains(m.unfinished, source):
			m.Fail(m.At(written), "yaml", help, "a map cannot be merged into itself or into one of its parts")
			return false
		case m.copied > maxMergedKeys:
			m.Abort(m.At(written), "merge less", "the merges of this file copy more than %d keys", maxMergedKeys)
			return false
		}
		start := len(merged)
		for pair := range slices.Chunk(source.Content, 2) {
			if !taken[Follow(pair[0]).Value] {
				merged = append(merged, pair...)
			}
		}
		for i := start; i < len(merged); i += 2 { // only now, so that the reader reports a key that a source has twice
			taken[Follow(merged[i]).Value] = true
		}
	}
	n.Content = slices.Replace(n.Content, at, at+2, merged...)
	return true
}

// Pairs returns the entries of a map whose keys are free, such as labels. It reports a key that is set twice.
// An empty value counts as a map without entries.
func (d *Document) Pairs(n *yaml.Node, name, help string) Entries {
	m := Follow(n)
	if m.Kind != yaml.MappingNode && m.Tag != "!!null" {
		d.Fail(d.At(n), "type", help, "%s must be a map; this is %s", name, d.KindOf(m))
		return nil
	}
	var out Entries
	lines := map[string]int{}
	for i := 0; i+1 < len(m.Content) && !d.GaveUp(); i += 2 {
		key := Follow(m.Content[i])
		switch {
		case key.Kind != yaml.ScalarNode:
			d.Fail(d.At(key), "yaml", "", "a key must be a plain word")
		case lines[key.Value] > 0:
			d.Fail(d.At(key), "twice", "remove one of the two", "%s is set twice; the first is on line %d", key.Value, lines[key.Value])
		default:
			out = append(out, Entry{key.Value, key, m.Content[i+1]})
		}
		lines[key.Value] = key.Line
	}
	return out
}

// prometheusMapping is Mapping for a file of Prometheus, in which maps may be empty.
func (d *Document) prometheusMapping(n *yaml.Node, section, help string) Entries {
	es := Entries{}
	for _, e := range d.Pairs(n, section, help) {
		if d.isJSON { // Go's JSON decoder ignores the case of keys
			for _, known := range d.kind.keysIn(section) {
				if Listed(e.Name, []string{known.Name}) != "" {
					e.Name, e.Key.Value = known.Name, known.Name
				}
			}
		}
		if !d.GaveUp() && d.checkKey(e.Key, e.Value, section) {
			es = append(es, e)
		}
	}
	return es
}
