package formula

import (
	"slices"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// attributesWithValue returns the attributes whose list of possible values contains the given one.
func attributesWithValue(t *sample.Table, value string) []*sample.Attribute {
	var out []*sample.Attribute
	for i := range t.List {
		if slices.Contains(t.List[i].Values, value) {
			out = append(out, &t.List[i])
		}
	}
	return out
}

// otherGroupWith returns another group that has an attribute of this name, for error messages.
func otherGroupWith(t *sample.Table, name string) (sample.Group, bool) {
	for _, g := range sample.AllGroups() {
		if g != t.Group && sample.TableOf(g).Lookup(name) != nil {
			return g, true
		}
	}
	return "", false
}

// UnknownNameError returns the error message for a name that is not in the table, with a suggestion.
// upperName is the same name in capitals; the suggestion is based on it.
func UnknownNameError(t *sample.Table, upperName, name string) (message, help string) {
	message = name + " is not an attribute of " + sample.Noun(t.Group)
	if g, ok := otherGroupWith(t, upperName); ok && upperName == name {
		message += "; it belongs to " + sample.Noun(g)
	} else if n := yamlfile.Nearest(upperName, t.Names()); n != "" {
		message += "; did you mean " + n + "?"
	}
	return message, "list them: situationd attributes " + string(t.Group)
}
