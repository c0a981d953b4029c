package formula

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// DescribeUnits describes the unit of each value in some formulas, such as "QTIME in microseconds".
// interval says when the samples are taken.
func DescribeUnits(interval string, formulas ...*Formula) (units []string) {
	add := func(name, unit string) {
		if text := name + " in " + unit; unit != "" && !slices.Contains(units, text) {
			units = append(units, text)
		}
	}
	for _, f := range formulas {
		termsOf(f).each(func(t *term) {
			switch {
			case t.form == formAttribute:
				add(t.attr.Name, unitOf(t.attr))
			case t.form == formHistory:
				add(t.history.text, t.history.unit(interval))
			case t.form == formHost && t.host.Kind == "HOST":
				add(t.host.text, unitOf(sample.HostTable.Lookup(t.host.Arg)))
			}
		})
	}
	return units
}

func unitOf(a *sample.Attribute) string {
	if a == sample.HostTable.Lookup("DISK") {
		return "percent of the disk of situationd's own folder"
	}
	return a.Unit
}

// LackedBy returns the attributes of some formulas that have no value in a row. BlankAges get one from the rule.
func LackedBy(row *sample.Row, formulas ...*Formula) (names []string) {
	for _, f := range formulas {
		termsOf(f).each(func(t *term) {
			attr := t.attr
			if t.form == formHistory {
				attr = t.history.attr
			}
			if attr != nil && slices.Contains(row.Missing, attr.Name) && !slices.Contains(sample.BlankAges(row), attr.Name) {
				names = append(names, attr.Name)
			}
		})
	}
	return names
}

// unit returns the unit of the call's result.
func (r *HistoryCall) unit(interval string) string {
	period := " since the last sample, taken " + interval
	if r.window > 0 {
		period = " in that period"
	}
	switch {
	case rateNames[r.Name] != "":
		return "messages a second"
	case r.Name == "PCTCHANGE":
		return "percent" + period
	case r.Name == "CHANGE":
		return cmp.Or(r.attr.Unit, "steps") + period
	}
	return unitOf(r.attr)
}
