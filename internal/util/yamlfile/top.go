package yamlfile

import (
	"regexp"

	"gopkg.in/yaml.v3"
)

var topKey = regexp.MustCompile(`^["']?([a-z_]+)["']?[ \t]*:`)

// TopKeys returns the top-level keys of a file, which show its kind. If the text is not valid YAML,
// it returns the lines that look like such keys. The reader for that kind of file can then report
// the error.
func TopKeys(text []byte) []string {
	var names []string
	d := newDocument(File{Data: text}, &Kind{})
	if root, err := parseYAML(d.text()); err == nil && root != nil && root.Kind == yaml.MappingNode {
		for i := 0; i < len(root.Content); i += 2 {
			names = append(names, root.Content[i].Value)
		}
		return names
	}
	for _, line := range d.lines {
		if m := topKey.FindStringSubmatch(line); m != nil {
			names = append(names, m[1])
		}
	}
	return names
}
