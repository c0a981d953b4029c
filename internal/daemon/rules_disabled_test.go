package daemon

import (
	"fmt"
	"slices"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
)

func TestDisabledRules_DescribeOnlyTheirOwnValues(t *testing.T) {
	t.Parallel()
	disabled := findDisabledRules(&rule.Set{Situations: []*rule.Situation{{Name: "On", Enabled: true}, {Name: "Off", RenamedFrom: "Old"}}})
	value := func(item, attr string, rules ...string) decide.Standing {
		return decide.Standing{Out: decide.Out{Target: decide.Target{QMgr: "QM1", Queue: item}, Attr: attr, Before: "5", After: "0"}, Rules: rules}
	}
	got := disabled.describe([]decide.Standing{
		value("A", "CLWLPRTY", "On"), value("B", "CLWLPRTY", "Off", "On"), value("C", "CLWLPRTY", "Off", actions.DrainName),
		value("CHANNEL(X)", "CLWLPRTY", "Old"), value("CHANNEL(X)", "CLWLRANK", "Off"), value("D", "CLWLPRTY"),
	})
	want := "CHANNEL(X) stays at CLWLPRTY(0) CLWLRANK(0), because its rule Off has enabled: false; " +
		"run situationd revert 'CHANNEL(X)' --qmgr QM1 to restore CLWLPRTY(5) CLWLRANK(5)"
	if !slices.Equal(got, []string{want}) {
		t.Errorf("got %q", got)
	}
	var many []decide.Standing
	for i := range maxLeftoverWarnings + 3 {
		many = append(many, value(fmt.Sprint("Q", i), "CLWLPRTY", "Off"))
	}
	if rest := disabled.describe(many)[maxLeftoverWarnings:]; !slices.Equal(rest, []string{"3 more values are lowered; situationd lowered --qmgr QM1 lists all"}) {
		t.Errorf("the list ends with %q", rest)
	}
}
