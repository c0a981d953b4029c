package mqsc

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// subject is a type of object or a status display: something that has attributes.
type subject struct {
	name  string
	group string      // the noun that it shares with others, such as CHANNEL; else its name
	kind  object.Kind // KindNone for a status display
	attrs []*object.Attr
}

func subjects() []subject {
	var all []subject
	for k := object.QLocal; k <= object.QMgr; k++ {
		group := k.Noun()
		if k.IsQueue() {
			group = "QUEUE"
		}
		all = append(all, subject{k.String(), group, k, object.Attrs(k)})
	}
	for _, v := range []struct {
		name string
		view object.View
	}{
		{"QSTATUS TYPE(QUEUE)", object.ViewQueueStatus}, {"QSTATUS TYPE(HANDLE)", object.ViewHandleStatus},
		{"QCLUSTER", object.ViewQCluster}, {"CLUSQMGR", object.ViewClusQMgr}, {"CHSTATUS", object.ViewChStatus},
		{"CONN TYPE(CONN)", object.ViewConn}, {"CONN TYPE(HANDLE)", object.ViewConnHandle},
		{"QMSTATUS", object.ViewQMStatus}, {"LSSTATUS", object.ViewLsStatus}, {"CLUSLOG", object.ViewClusLog},
	} {
		noun, _, _ := strings.Cut(v.name, " ")
		all = append(all, subject{name: v.name, group: noun, attrs: v.view.Attrs()})
	}
	return all
}

// attributesHelp describes the selected attributes in alphabetical order. Subjects share an entry if its text is the
// same for them. An entry names its subjects unless the selection has only one.
func attributesHelp(selected func(subject, *object.Attr) bool) string {
	var entries []string
	having, names := map[string][]string{}, map[string]bool{}
	for _, s := range subjects() {
		for _, a := range s.attrs {
			if !selected(s, a) {
				continue
			}
			entry := attributeHelp(a, s.kind)
			if having[entry] == nil {
				entries = append(entries, entry)
			}
			having[entry] = append(having[entry], s.name)
			names[s.name] = true
		}
	}
	slices.Sort(entries)
	var b strings.Builder
	for _, entry := range entries {
		b.WriteString(entry)
		if len(names) > 1 || len(entries) == 1 {
			b.WriteString("    In " + strings.Join(having[entry], ", ") + ".\n")
		}
	}
	return b.String()
}

// attributeHelp describes an attribute of a kind of object, or of a status display if k is KindNone.
func attributeHelp(a *object.Attr, k object.Kind) string {
	head := strings.Join(append([]string{a.Keyword}, a.Synonyms...), ", ") + "  " + valuesHelp(a)
	lines := []string{a.Doc}
	if k != object.KindNone {
		if d := a.DefaultFor(k); d != "" && !a.Live && !a.Key {
			head += "; default " + d
		}
		if a.ReadOnly || a.Live {
			head += "; read-only"
		}
		if a.Cluster && !a.Key {
			head += "; shared with the cluster"
		}
		if a.Force {
			lines = append(lines, "Needs FORCE while the object is open.")
		}
		if a.Absent != "" {
			lines = append(lines, "Other values than the default are refused: "+a.Absent+".")
		} else if a.Idle != "" {
			lines = append(lines, "Has no effect: "+a.Idle+".")
		}
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" })
	return strings.Join(append([]string{head}, lines...), "\n    ") + "\n"
}

func valuesHelp(a *object.Attr) string {
	switch a.Type {
	case object.Int:
		s := fmt.Sprintf("%d to %d", a.Min, a.Max)
		for _, w := range a.Words {
			s += ", " + w.Name
		}
		return s
	case object.Enum:
		return strings.TrimPrefix(strings.Join(a.Values, " "), " ")
	case object.Flag:
		return a.Keyword + " or " + a.NoForm()
	case object.List:
		if a.MaxItems == 0 {
			return "names"
		}
		return fmt.Sprintf("up to %d names", a.MaxItems)
	case object.Name:
		return fmt.Sprintf("name of up to %d characters", a.MaxLen)
	case object.Pair:
		return "two values"
	}
	return fmt.Sprintf("text of up to %d characters", a.MaxLen)
}
