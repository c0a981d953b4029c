package yamlfile

import "gopkg.in/yaml.v3"

// A reader visits an anchored node once for each alias, so its work depends on the expanded size of a file.
const (
	maxExpandedBytes = 48 << 20
	bytesPerNode     = 16 // added to the length of a node's text
)

// checkAliases rejects a file whose aliases repeat too much of it.
func (d *Document) checkAliases() bool {
	sizes := map[*yaml.Node]int{} // of anchored nodes; an alias inside its own anchor counts as 0
	total := 0
	var measure func(n *yaml.Node) bool
	measure = func(n *yaml.Node) bool {
		before := total
		total += bytesPerNode + len(n.Value) + sizes[n.Alias]
		if total > maxExpandedBytes {
			d.Abort(d.At(n), "repeat less: use patterns, or one entry for all that are treated alike",
				"with its YAML aliases expanded, the file has more than %d MiB", maxExpandedBytes>>20)
			return false
		}
		for _, sub := range n.Content {
			if !measure(sub) {
				return false
			}
		}
		if n.Anchor != "" {
			sizes[n] = total - before
		}
		return true
	}
	return measure(d.Root)
}
