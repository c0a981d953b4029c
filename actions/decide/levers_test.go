package decide

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestReadyElsewhere(t *testing.T) {
	t.Parallel()
	type inst = sample.Instance
	local := func(f func(*inst)) inst {
		i := inst{QMgr: "QM2", Local: true, Put: true, Reachable: true}
		if f != nil {
			f(&i)
		}
		return i
	}
	remote := func(f func(*inst)) inst {
		i := inst{QMgr: "QM3", Put: true, Reachable: true}
		if f != nil {
			f(&i)
		}
		return i
	}
	lever := func(v sample.Verb, n int) Lever { return Lever{Lever: sample.Lever{Verb: v, Value: n}} }
	put, rank, prty := lever(sample.VerbPut, 0), lever(sample.VerbRank, 0), lever(sample.VerbPriority, 0)
	v6 := put
	v6.V6 = true
	tests := []struct {
		name  string
		lever Lever
		in    []inst
		want  int
	}{
		{"one other", put, []inst{local(nil), remote(nil)}, 1},
		{"no lever", Lever{}, []inst{local(nil), remote(nil)}, 1},
		{"only ours", put, []inst{local(nil)}, 0},
		{"put-disabled", put, []inst{local(nil), remote(func(i *inst) { i.Put = false })}, 0},
		{"suspended", put, []inst{local(nil), remote(func(i *inst) { i.Suspended = true })}, 0},
		{"unreachable", put, []inst{local(nil), remote(func(i *inst) { i.Reachable = false })}, 0},
		{"lower rank: ranks come before put", put, []inst{local(func(i *inst) { i.ClwlRank = 9 }), remote(nil)}, 0},
		{"lower rank before MQ 8", v6, []inst{local(func(i *inst) { i.ClwlRank = 9 }), remote(nil)}, 1},
		{"lower channel rank", put, []inst{local(func(i *inst) { i.ChannelRank = 1 }), remote(nil)}, 0},
		{"a third has the top rank but is down", put, []inst{
			local(nil), remote(nil), remote(func(i *inst) { i.ClwlRank, i.Reachable = 5, false }),
		}, 0},
		{"lower priority is enough when ours is disabled", put, []inst{local(func(i *inst) { i.ClwlPrty = 9 }), remote(nil)}, 1},
		{"rank strictly higher", rank, []inst{local(func(i *inst) { i.ClwlRank = 9 }), remote(func(i *inst) { i.ClwlRank = 9 })}, 1},
		{"rank equal after", rank, []inst{local(func(i *inst) { i.ClwlRank = 9 }), remote(nil)}, 0},
		{"rank: top only", rank, []inst{local(nil), remote(func(i *inst) { i.ClwlRank = 3 }), remote(func(i *inst) { i.ClwlRank = 9 })}, 1},
		{"rank: top is disabled", rank, []inst{local(nil), remote(func(i *inst) { i.ClwlRank = 3 }), remote(func(i *inst) { i.ClwlRank, i.Put = 9, false })}, 0},
		{"priority strictly higher", prty, []inst{local(func(i *inst) { i.ClwlPrty = 1 }), remote(func(i *inst) { i.ClwlPrty = 1 })}, 1},
		{"priority equal after", prty, []inst{local(func(i *inst) { i.ClwlPrty = 1 }), remote(nil)}, 0},
		{"priority: unreachable do not count", prty, []inst{
			local(nil), remote(func(i *inst) { i.ClwlPrty = 1 }), remote(func(i *inst) { i.ClwlPrty, i.Reachable = 9, false }),
		}, 1},
		{"priority: channel first", prty, []inst{local(func(i *inst) { i.ChannelPrty = 1 }), remote(func(i *inst) { i.ClwlPrty = 1 })}, 0},
		{"two others", put, []inst{local(nil), remote(nil), remote(func(i *inst) { i.QMgr = "QM4" })}, 2},
	}
	for _, tc := range tests {
		if got := ReadyElsewhere(sample.Row{Instances: tc.in, InstancesKnown: true}, tc.lever); got != tc.want {
			t.Errorf("%s: %d, want %d", tc.name, got, tc.want)
		}
	}
}

func TestDirection(t *testing.T) {
	t.Parallel()
	tests := []struct {
		attr, from, to string
		want           Direction
	}{
		{attrPut, enabled, disabled, Down},
		{attrPut, disabled, enabled, Up},
		{attrPut, disabled, disabled, Unchanged},
		{attrRank, "9", "0", Down},
		{attrRank, "0", "10", Up},
		{attrPriority, "3", "4", Up},
		{AttrUseQ, "QMGR", UseQAny, Unchanged},
		{attrRank, "?", "0", Unchanged},
	}
	for _, tc := range tests {
		if got := DirectionOf(tc.attr, tc.from, tc.to); got != tc.want {
			t.Errorf("%s %s to %s: %d, want %d", tc.attr, tc.from, tc.to, got, tc.want)
		}
	}
}
