package rulefile

import (
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// readWatch reads the key watch, which selects items of one group.
func (l *loader) readWatch(n *yaml.Node) rule.Watch {
	entries := l.readKeys(n, placeWatch, "write: watch: {queue: DCQ1}")
	w := rule.Watch{Group: sample.GroupQueue, Queue: rule.NewNames(), Channel: rule.NewNames(), QMgr: rule.NewNames(), Cluster: rule.NewNames()}
	if entries == nil {
		return w
	}
	var groupKeys []string
	for _, g := range sample.AllGroups() {
		v := entries.Get(string(g))
		if v == nil {
			continue
		}
		groupKeys = append(groupKeys, string(g))
		if len(groupKeys) > 1 {
			l.Fail(l.At(entries.Key(string(g))), "two-groups", "write a situation for each",
				"a situation may watch only one kind of object; this one watches %s and %s", groupKeys[0], groupKeys[1])
			break
		}
		w.Group = g
		switch g {
		case sample.GroupQueue, sample.GroupChannel, sample.GroupListener:
			*rule.WatchedNames(&w) = l.readNames(v, string(g), false)
			w.Types = l.readTypes(g, entries)
		case sample.GroupQMgr:
			*rule.WatchedNames(&w) = l.readNames(v, string(g), false)
		default:
			w.Other = l.readNonMQWatch(g, v, entries)
		}
	}
	if len(groupKeys) == 0 && len(entries) == len(yamlfile.Follow(n).Content)/2 { // an unknown key is already reported
		l.Fail(l.At(n), "missing", `write: queue: "*"`, "watch names no queue")
	}
	if entries.Key("item") != nil && w.Group != sample.GroupProbe {
		l.Fail(l.At(entries.Key("item")), "unknown-key", "it belongs to probe", "the key item has no effect with %s", w.Group)
	}
	if entries.Key("type") != nil && w.Group != sample.GroupQueue {
		help := "it belongs to queue"
		if value := entries.Get("type"); value != nil && w.Group == sample.GroupChannel {
			help = channelTypeHelp(yamlfile.Follow(value).Value)
		}
		l.Fail(l.At(entries.Key("type")), "unknown-key", help, "the key type has no effect with %s", w.Group)
	}
	if c := entries.Get("cluster"); c != nil {
		if w.Group != sample.GroupQueue && w.Group != sample.GroupChannel && w.Group != sample.GroupQMgr {
			l.Fail(l.At(entries.Key("cluster")), "unknown-key", "use it only with queue, channel or qmgr", "%s cannot belong to a cluster", sample.Noun(w.Group))
		}
		w.Cluster = l.readNames(c, "cluster", false)
	}
	return w
}

var mqPattern = regexp.MustCompile(`^!?[A-Za-z0-9./_%*?]+$`)

const maxMQName = 48

// readNames reads a list of names, patterns and excludes.
func (l *loader) readNames(n *yaml.Node, key string, allowAll bool) rule.Names {
	var out []string
	nodes := l.List(n, key)
	if len(nodes) > maxListItems {
		l.Fail(l.At(n), "too-long", "", "%s lists more than %d names", key, maxListItems)
		return rule.NewNames()
	}
	for _, item := range nodes {
		s, ok := l.Scalar(item, key, "")
		if !ok {
			continue
		}
		if allowAll && s == "all" {
			if len(nodes) > 1 {
				l.Fail(l.At(item), "value", "", `"all" cannot be combined with names`)
			}
			return rule.NewNames()
		}
		list, isList := l.expandList(item, s)
		if !isList {
			list = []string{s}
		}
		if !l.used.addNames(l.Document, n, len(list)) {
			return rule.NewNames()
		}
		for _, name := range list {
			if l.checkMQName(item, name, isList) {
				out = append(out, name)
			}
		}
	}
	return rule.NewNames(out...)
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
		l.Fail(at, "name", "a name may have letters, digits and . / _ %; a pattern may also have * and ?", "%q is not a valid MQ name", s)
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
		isExclusion := r == '!' && i == 0
		if !sample.IsMQName(string(r)) && !(r == '*' || r == '?' || isExclusion) {
			return l.Stretch(yamlfile.Follow(n), i, i+1)
		}
	}
	return l.At(n)
}

// readNonMQWatch reads the watched names for processes, the host or a probe.
func (l *loader) readNonMQWatch(g sample.Group, v *yaml.Node, entries yamlfile.Entries) rule.Names {
	if g == sample.GroupProbe {
		return l.readProbeWatch(v, entries)
	}
	list := l.readNonMQNames(v, string(g))
	if g == sample.GroupProcess { // each entry is one item, even if it is a pattern
		for _, name := range list {
			if strings.HasPrefix(name, "!") {
				l.Fail(l.At(v), "name", "", "watch: {process: ...} does not support exclusions such as %s, because each entry is one object", name)
			}
		}
		return rule.LiteralNames(list...)
	}
	return rule.NewNames(list...)
}

func (l *loader) readNonMQNames(v *yaml.Node, key string) []string {
	var out []string
	nodes := l.List(v, key)
	if len(nodes) > maxListItems {
		l.Fail(l.At(v), "too-long", "", "%s lists more than %d names", key, maxListItems)
		return nil
	}
	for _, n := range nodes {
		s, ok := l.Scalar(n, key, "")
		if !ok {
			continue
		}
		list, isList := l.expandList(n, s)
		if !isList {
			list = []string{s}
		}
		for _, name := range list {
			if !sample.IsNonMQName(name) {
				l.Fail(l.At(n), "name", "a ? in a pattern stands for any character, a blank too", "%q is not a name here: it has a blank, a quote, a colon or a bracket", name)
				continue
			}
			out = append(out, name)
		}
	}
	return out
}

// readProbeWatch reads which items of which probe are watched.
func (l *loader) readProbeWatch(v *yaml.Node, entries yamlfile.Entries) rule.Names {
	name, ok := l.Scalar(v, "probe", "write: watch: {probe: NAME}")
	if !ok {
		return rule.NewNames()
	}
	p := rule.FindProbe(l.rules, name)
	if p == nil {
		l.Fail(l.At(v), "name", "", "no probe is called %s%s", name, similarProbeHint(l.rules, name))
		return rule.NewNames()
	}
	items := entries.Get("item")
	switch {
	case p.Items == "" && items != nil:
		l.Fail(l.At(entries.Key("item")), "value", "write in the probe: items: once", "the probe %s prints no items", name)
		return rule.NewNames()
	case p.Items == "":
		return rule.LiteralNames(name)
	case items == nil:
		return rule.NewNames(name + "/*")
	}
	var list []string
	for _, item := range l.readNonMQNames(items, "item") {
		if bare, excluded := strings.CutPrefix(item, "!"); excluded {
			list = append(list, "!"+name+"/"+bare)
		} else {
			list = append(list, name+"/"+item)
		}
	}
	if !slices.ContainsFunc(list, func(s string) bool { return !strings.HasPrefix(s, "!") }) {
		list = append(list, name+"/*") // the list only excludes, so start from all items
	}
	return rule.NewNames(list...)
}

func similarProbeHint(rs *rule.Set, name string) string {
	names := make([]string, len(rs.Probes))
	for i := range rs.Probes {
		names[i] = rs.Probes[i].Name
	}
	if similar := yamlfile.Nearest(name, names); similar != "" {
		return "; did you mean " + similar + "?"
	}
	return ""
}

// tableOf returns the attributes of the watched items.
func (l *loader) tableOf(w *rule.Watch) *sample.Table {
	if rule.WatchedGroup(w) == sample.GroupProbe {
		if name := rule.WatchedProbe(w); name != "" {
			if p := rule.FindProbe(l.rules, name); p != nil {
				return rule.ItemTable(p)
			}
		}
	}
	return sample.TableOf(rule.WatchedGroup(w))
}
