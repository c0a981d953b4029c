package config

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// reader reads the values of a configuration file, and reports each problem with its position.
type reader struct{ *yamlfile.Document }

// key is one key of a mapping, with the function that reads its value. Each key also needs an entry in
// keys.go.
type key struct {
	name string
	read func(*yaml.Node)
}

func (r *reader) errorf(n *yaml.Node, code, help, format string, args ...any) {
	r.Fail(r.At(n), code, help, format, args...)
}

func (r *reader) warnf(n *yaml.Node, code, help, format string, args ...any) {
	r.Warn(r.At(n), code, help, format, args...)
}

func (r *reader) failed() bool { return r.FailedSince(0) }

// mapping calls the read function of every known key.
func (r *reader) mapping(n *yaml.Node, place string, keys ...key) {
	for _, e := range r.Mapping(n, place, "") {
		if at := slices.IndexFunc(keys, func(k key) bool { return k.name == e.Name }); at >= 0 {
			keys[at].read(e.Value)
		}
	}
}

// text reads a single value; an empty one is an error.
func (r *reader) text(n *yaml.Node, what string) (string, bool) {
	value, ok := r.Scalar(n, what, "")
	if ok && strings.TrimSpace(value) == "" {
		r.errorf(n, "missing", "", "%s has no value", what)
		return "", false
	}
	return value, ok
}

// choice reads one of the given words.
func (r *reader) choice(n *yaml.Node, what string, into *string, words ...string) {
	if word := r.OneOf(n, what, words); word != "" {
		*into = word
	}
}

func (r *reader) duration(n *yaml.Node, what string, least time.Duration, into *time.Duration) bool {
	value, ok := r.text(n, what)
	if !ok {
		return false
	}
	d, bad := yamlfile.ParseDuration(value)
	if bad != nil {
		r.errorf(n, "duration", bad.Help, "%s", bad.Message)
		return false
	}
	if d < least {
		r.errorf(n, "range", "", "%s must be at least %s", what, yamlfile.FormatDuration(least))
		return false
	}
	*into = d
	return true
}

func (r *reader) number(n *yaml.Node, what string, least, most int, into *int) {
	value, ok := r.text(n, what)
	if !ok {
		return
	}
	number, err := strconv.Atoi(value)
	if err != nil || number < least || number > most {
		r.errorf(n, "range", "", "%s must be a whole number from %d to %d, not %s", what, least, most, value)
		return
	}
	*into = number
}

// list calls read for every item of a list.
func (r *reader) list(n *yaml.Node, what string, read func(*yaml.Node)) {
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode {
		help := ""
		if list.Kind == yaml.ScalarNode && list.Value != "" {
			help = "write [" + strings.TrimSpace(list.Value) + "]"
		}
		r.errorf(n, "type", help, "%s must be a list; this is %s", what, r.KindOf(list))
		return
	}
	for _, item := range list.Content {
		read(item)
	}
}
