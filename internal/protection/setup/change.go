package setup

import "strconv"

// Change is one attribute of one object.
type Change struct {
	Type, Name, Attr string
	From, To         string // From is "" until the daemon has read it
}

func (c Change) String() string { return Alter(c.Type, c.Name, c.Attr, c.To) }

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
