package situations

import (
	"regexp"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

var (
	mqName    = regexp.MustCompile(`^[A-Za-z0-9./_%]+$`)
	mqPattern = regexp.MustCompile(`^!?[A-Za-z0-9./_%*?]+$`)
)

const maxMQName = 48

// readNames reads a list of names, patterns and excludes.
func (l *loader) readNames(n *yaml.Node, key string, allowAll bool) Names {
	var out []string
	nodes := l.List(n, key)
	if len(nodes) > maxListItems {
		l.Fail(l.At(n), "too-long", "", "%s lists more than %d names", key, maxListItems)
		return NewNames()
	}
	for _, item := range nodes {
		s, ok := l.Scalar(item, key, "")
		if !ok {
			continue
		}
		if allowAll && s == "all" {
			if len(nodes) > 1 {
				l.Fail(l.At(item), "value", "", "all cannot be combined with names")
			}
			return NewNames()
		}
		list, isList := l.expandList(item, s)
		if !isList {
			list = []string{s}
		}
		if !l.used.addNames(l.Document, n, len(list)) {
			return NewNames()
		}
		for _, name := range list {
			if l.checkMQName(item, name, isList) {
				out = append(out, name)
			}
		}
	}
	return NewNames(out...)
}

// checkMQName checks an MQ name or pattern. fromList is set if the name comes from a named list.
func (l *loader) checkMQName(item *yaml.Node, s string, fromList bool) bool {
	bare := strings.TrimPrefix(s, "!")
	switch {
	case !mqPattern.MatchString(s):
		at := l.At(item)
		if !fromList {
			at = l.invalidCharPosition(item, s)
		}
		l.Fail(at, "name", "a name has letters, digits and . / _ %; a pattern also * and ?", "%q is not a valid MQ name", s)
	case len(bare) > maxMQName:
		l.Fail(l.At(item), "name", "", "%s has %d characters; an MQ name has at most %d", s, len(bare), maxMQName)
	default:
		return true
	}
	return false
}

// invalidCharPosition returns the position of the first character that a name must not contain.
func (l *loader) invalidCharPosition(n *yaml.Node, s string) yamlfile.Place {
	for i, r := range []rune(s) {
		if !mqName.MatchString(string(r)) && !(r == '*' || r == '?' || r == '!' && i == 0) {
			return l.Stretch(yamlfile.Follow(n), i, i+1)
		}
	}
	return l.At(n)
}
