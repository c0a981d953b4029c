package yamlfile

import "gopkg.in/yaml.v3"

// maxMerges limits the maps that << adds to one map. A map can merge itself.
const maxMerges = 16

// Pairs returns the entries of a map whose keys are free, such as labels. It reports a key that is set twice,
// and adds the entries of the maps that << names. An empty value counts as a map without entries.
func (d *Document) Pairs(n *yaml.Node, name, help string) Entries {
	var out Entries
	taken := map[string]bool{}
	for pending, merges := []*yaml.Node{n}, 0; len(pending) > 0; merges++ {
		at, m := pending[0], Follow(pending[0])
		pending = pending[1:]
		switch {
		case merges > maxMerges:
			d.Fail(d.At(n), "too-long", "write the keys out", "%s merges more than %d maps", name, maxMerges)
			return nil
		case m.Tag == "!!null":
			continue
		case m.Kind != yaml.MappingNode:
			d.Fail(d.At(at), "type", help, "%s is a map; this is %s", name, d.KindOf(m))
			return nil
		}
		lines := map[string]int{}
		for i := 0; i+1 < len(m.Content) && !d.GaveUp(); i += 2 {
			key, value := Follow(m.Content[i]), m.Content[i+1]
			switch {
			case key.Kind != yaml.ScalarNode:
				d.Fail(d.At(key), "yaml", "", "a key is a plain word")
			case key.Tag == "!!merge" && value.Kind == yaml.SequenceNode:
				pending = append(append([]*yaml.Node{}, value.Content...), pending...)
			case key.Tag == "!!merge":
				pending = append([]*yaml.Node{value}, pending...)
			case lines[key.Value] > 0:
				d.Fail(d.At(key), "twice", "remove one of the two", "%s is set twice; the first is on line %d", key.Value, lines[key.Value])
			case !taken[key.Value]:
				out = append(out, Entry{key.Value, key, value})
				taken[key.Value] = true
			}
			lines[key.Value] = key.Line
		}
	}
	return out
}

// prometheusMapping is Mapping for a file of Prometheus, in which maps may be merged or empty.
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
