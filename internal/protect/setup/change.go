package setup

import (
	"slices"
	"strconv"
)

// Change is one attribute of one object.
type Change struct {
	Type, Name, Attr string
	From, To         string // From is "" until the daemon has read it
}

func (c Change) String() string { return Alter(c.Type, c.Name, c.Attr, c.To) }

// commands returns one ALTER for each object.
func commands(changes []Change) (list []string) {
	var objects []string
	for _, c := range changes {
		if i := slices.Index(objects, c.Name); i >= 0 {
			list[i] += " " + c.Attr + "(" + c.To + ")"
			continue
		}
		objects, list = append(objects, c.Name), append(list, c.String())
	}
	return list
}

// Changes returns the changes that prepare an instance for a rule. A priority of 0 keeps the present one.
func Changes(in *Instance, r *Rule, priority int) (list []Change) {
	if priority > 0 {
		list = append(list, Change{Type: in.Type, Name: in.Queue, Attr: "CLWLPRTY", To: strconv.Itoa(priority)})
	}
	if in.NoMonQ {
		list = append(list, Change{Type: "QLOCAL", Name: in.Base, Attr: "MONQ", To: "MEDIUM"})
	}
	if in.Bound && r.Move != nil {
		list = append(list, Change{Type: in.Type, Name: in.Queue, Attr: "DEFBIND", To: "NOTFIXED"})
	}
	return list
}
