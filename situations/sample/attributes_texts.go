package sample

import (
	"cmp"
	"strconv"
)

// Names that only texts have. A formula writes percent(CURDEPTH, MAXDEPTH), and needs no host name.
var (
	hostInText = Attribute{Name: "HOST", Type: TypeText,
		text: func(l *Loaded) string { return cmp.Or(l.Row.Host, "localhost") }}
	percentFullInText = Attribute{Name: "PERCENT_FULL", Type: TypeText,
		Bit: QueueTable.Lookup("CURDEPTH").Bit | QueueTable.Lookup("MAXDEPTH").Bit,
		text: func(l *Loaded) string {
			if l.Attrs.MAXDEPTH == 0 {
				return "100.0" // the queue takes no message
			}
			return strconv.FormatFloat(100*float64(l.Attrs.CURDEPTH)/float64(l.Attrs.MAXDEPTH), 'f', 1, 64)
		}}
)

// LookupInText returns the attribute behind ${NAME}, or nil.
func (t *Table) LookupInText(name string) *Attribute {
	switch a := t.Lookup(name); {
	case a != nil:
		return a
	case name == hostInText.Name:
		return &hostInText
	case name == percentFullInText.Name && t.Group == GroupQueue:
		return &percentFullInText
	}
	return nil
}
