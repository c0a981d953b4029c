package setup

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
)

// Change is one attribute of one object.
type Change struct {
	Type, Name, Attr string
	From, To         string // From is "" until the daemon has read it
}

func (c Change) String() string { return Alter(c.Type, c.Name, c.Attr, c.To) }

// ByObject groups changes, so that each group needs one ALTER.
func ByObject(changes []Change) (groups [][]Change) {
	index := map[string]int{}
	for _, c := range changes {
		i, found := index[c.Name]
		switch {
		case !found:
			index[c.Name] = len(groups)
			groups = append(groups, []Change{c})
		case !slices.Contains(groups[i], c): // aliases can share a base queue
			groups[i] = append(groups[i], c)
		}
	}
	return groups
}

// definitions returns each object with its new attributes, such as QLOCAL('A') CLWLPRTY(5), after a prefix.
func definitions(prefix string, changes []Change) (list []string) {
	for _, group := range ByObject(changes) {
		text := prefix + group[0].Type + "(" + cmdline.MQSC(group[0].Name) + ")"
		for _, c := range group {
			text += " " + c.Attr + "(" + c.To + ")"
		}
		list = append(list, text)
	}
	return list
}

// ScriptLine returns the attributes that the site's own script should give an instance.
func (p *Prepared) ScriptLine(in *Local) string {
	return strings.Join(definitions("", p.valuesOn(in.QMgr).changes(in.Type, in.Queue, in.Base)), ", ")
}

// Changes returns the changes that prepare an instance for a rule. A priority of 0 keeps the present one.
func Changes(in *Instance, r *Rule, priority int) []Change {
	v := Values{Priority: priority}
	if in.NoMonQ {
		v.MonQ = preparedMonQ
	}
	if in.Bound && r.SetsBinding() {
		v.DefBind = preparedDefBind
	}
	return v.changes(in.Type, in.Queue, in.Base)
}

// changes returns a change for each value that is set. MONQ belongs to the base queue of an alias.
func (v Values) changes(kind, queue, base string) (list []Change) {
	if v.Priority > 0 {
		list = append(list, Change{Type: kind, Name: queue, Attr: AttrPriority, To: strconv.Itoa(v.Priority)})
	}
	if v.MonQ != "" {
		list = append(list, Change{Type: "QLOCAL", Name: base, Attr: AttrMonQ, To: v.MonQ})
	}
	if v.DefBind != "" {
		list = append(list, Change{Type: kind, Name: queue, Attr: AttrDefBind, To: v.DefBind})
	}
	return list
}
