package siteinit

import (
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

var errNotMerged = errors.New("init cannot edit this YAML")

// parseYAML returns the map or list at the top of a file, or nil if it has none.
func parseYAML(text string) *yaml.Node {
	root := yamlfile.Read(yamlfile.File{Data: []byte(text)}, &yamlfile.Kind{OfPrometheus: true, KeepsMerges: true}).Root
	var value any
	if root == nil || root.Kind == yaml.ScalarNode || root.Decode(&value) != nil {
		return nil
	}
	return root
}

// mergeText returns the edited file with init's change from base to next, and the values that both have changed. It
// returns nil if the file needs no change.
func mergeText(base, next string, edited []byte) (merged []byte, conflicts []string, err error) {
	decoded, _ := textfile.Decode(edited) // parseYAML refuses a wrong encoding
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(decoded)
	root, nextRoot := parseYAML(text), parseYAML(next)
	if root == nil || root.Kind != nextRoot.Kind {
		return nil, nil, errNotMerged
	}
	var m merger
	want := m.merge(nil, parseYAML(base), nextRoot, root)
	if sameValue(want, root) {
		return nil, nil, nil
	}
	// An unusual layout, such as JSON, is written anew. Reading the result back shows whether that is necessary.
	result, err := splice(text, root, want)
	if err != nil || !sameValue(parseYAML(result), want) {
		result, err = encodeYAML(want)
	}
	if err != nil || !sameValue(parseYAML(result), want) {
		return nil, nil, errNotMerged
	}
	if text != decoded {
		result = strings.ReplaceAll(result, "\n", "\r\n")
	}
	return []byte(result), m.conflicts, nil
}

// entries returns the top of a file in pieces: a key with its value, or an item.
func entries(root *yaml.Node) [][]*yaml.Node {
	if root.Kind == yaml.MappingNode {
		return slices.Collect(slices.Chunk(root.Content, 2))
	}
	return slices.Collect(slices.Chunk(root.Content, 1))
}

// splice rewrites only the entries of text that differ in want, so that all other lines keep their bytes.
func splice(text string, root, want *yaml.Node) (string, error) {
	old, wanted := entries(root), entries(want)
	if len(old) == 0 || root.Style&yaml.FlowStyle != 0 {
		return "", errNotMerged
	}
	lines := slices.Collect(strings.Lines(strings.TrimSuffix(text, "\n") + "\n"))
	starts := make([]int, 0, len(old)+1)
	for _, entry := range old {
		starts = append(starts, entry[0].Line-1)
	}
	starts = append(starts, len(lines))
	first := lines[starts[0]]
	indent := first[:len(first)-len(strings.TrimLeft(first, " "))]
	out := slices.Clone(lines[:starts[0]])
	for i, entry := range old {
		own, between := cutComments(lines[starts[i]:starts[i+1]])
		switch {
		case len(wanted) == 0 || !isVersionOf(wanted[0], entry):
			own = nil
		case slices.Equal(wanted[0], entry):
			wanted = wanted[1:]
		default:
			var err error
			if own, err = encodeEntry(root.Kind, wanted[0], indent); err != nil {
				return "", err
			}
			wanted = wanted[1:]
		}
		out = append(append(out, own...), between...)
	}
	for _, entry := range wanted {
		added, err := encodeEntry(root.Kind, entry, indent)
		if err != nil {
			return "", err
		}
		out = append(out, added...)
	}
	return strings.Join(out, ""), nil
}

// isVersionOf reports whether two entries have the same key, or are the same member.
func isVersionOf(a, b []*yaml.Node) bool {
	return a[0] == b[0] || (len(a) == 1 && itemName(a[0]) == itemName(b[0]))
}

// cutComments separates an entry's lines from the comments and blank lines that follow it.
func cutComments(lines []string) (own, following []string) {
	end := len(lines)
	for end > 0 {
		if line := strings.TrimSpace(lines[end-1]); line != "" && line[0] != '#' {
			break
		}
		end--
	}
	return lines[:end], lines[end:]
}

// encodeEntry returns the lines of an entry without the comments around it, which splice takes from the text.
func encodeEntry(kind yaml.Kind, entry []*yaml.Node, indent string) ([]string, error) {
	first := *entry[0]
	first.HeadComment = ""
	text, err := encodeYAML(&yaml.Node{Kind: kind, Content: append([]*yaml.Node{&first}, entry[1:]...)})
	lines, _ := cutComments(slices.Collect(strings.Lines(text)))
	for i := range lines {
		lines[i] = indent + lines[i]
	}
	return lines, err
}

func encodeYAML(n *yaml.Node) (string, error) {
	var b strings.Builder
	encoder := yaml.NewEncoder(&b)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(n), encoder.Close())
	return b.String(), err
}
