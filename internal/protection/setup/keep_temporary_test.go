package setup

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestDecide_RaisesALoneZeroOnlyForAnOutage(t *testing.T) {
	const works, dead = sample.StateKeepsUp, sample.StateUnserved
	other := func(state sample.ServiceState, priority int, keeping Keeping) Other {
		return Other{QMgr: "QM2", State: state, Priority: priority, Keeping: keeping}
	}
	outage, recovery := beside(other(dead, 5, Keeps)), beside(other(works, 5, Keeps))
	stillLowered := beside(Other{QMgr: "QM2", State: works, Lowered: true, Avoided: true})
	ownReaderDies := func(k *kept) { k.in.State = dead }
	revert := func(k *kept) { k.in.Priority, k.memory.Temporary, k.memory.Reverted = 0, 0, true }
	for name, c := range map[string]struct {
		events []event
		want   int
	}{
		"no outage":                   {[]event{recovery}, 0},
		"a silent daemon":             {[]event{beside(other("", 5, ""))}, 0},
		"an outage":                   {[]event{outage}, 5},
		"a third instance is served":  {[]event{beside(other(dead, 5, Keeps), other(works, 2, Keeps))}, 0},
		"a third instance is at 0":    {[]event{beside(other(dead, 5, Keeps), other(works, 0, Keeps))}, 5},
		"a third instance stands in":  {[]event{beside(other(dead, 0, Keeps), other(works, 5, StandsIn))}, 5},
		"a hold":                      {[]event{func(k *kept) { k.in.Held = true }, outage}, 0},
		"a drain":                     {[]event{place(Undecided), outage}, 0},
		"no own reader":               {[]event{ownReaderDies, outage}, 0},
		"the outage ends":             {[]event{outage, recovery}, 0},
		"the other is still lowered":  {[]event{outage, stillLowered}, 5},
		"its daemon falls silent":     {[]event{outage, beside(other("", 0, ""))}, 5},
		"the own reader dies too":     {[]event{outage, ownReaderDies}, 0},
		"a person sets a value":       {[]event{outage, set(Values{7, "MEDIUM", "NOTFIXED"}), recovery}, 7},
		"a full deployment meanwhile": {[]event{outage, set(defaults), recovery}, 5},
		"a revert":                    {[]event{outage, revert, outage}, 0},
		"an outage after a revert":    {[]event{outage, revert, recovery, outage}, 5},
		"a second outage":             {[]event{outage, recovery, outage}, 5},
	} {
		k := newKept(t)
		k.in.State = works
		for _, e := range append([]event{set(atZero)}, c.events...) {
			e(k)
			k.sample()
			k.sample()
		}
		if k.in.Priority != c.want {
			t.Errorf("%s: the priority is %d, want %d", name, k.in.Priority, c.want)
		}
	}
}
