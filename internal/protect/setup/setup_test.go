package setup

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func instances(priorities ...int) (list []Instance) {
	for i, p := range priorities {
		list = append(list, Instance{QMgr: fmt.Sprint("QM", i+1), Queue: "Q", Base: "Q", Type: "QLOCAL", Clusters: []string{"C1"}, Priority: p})
	}
	return list
}

func TestMake_KeepsTheOrderOfPriorities(t *testing.T) {
	for want, before := range map[string][]int{
		"map[QM1:5 QM2:5]": {0, 0}, "map[]": {3, 7}, "map[QM1:1]": {0, 5}, "map[QM1:1 QM2:2]": {0, 1, 4},
	} {
		p, err := Make(instances(before...), nil, &Options{})
		if err != nil || fmt.Sprint(p.Priorities) != want {
			t.Errorf("%v: got %v, %v; want %s", before, p, err, want)
		}
	}
}

func TestMake_SilentMemberMayHaveAnInstance(t *testing.T) {
	list, o := instances(0, 0), &Options{Silent: []string{"QM9"}}
	if _, err := Make(list, nil, o); err == nil || !strings.Contains(err.Error(), "may have an instance") {
		t.Errorf("no repository knows the instances: got %v", err)
	}
	list[0].Others = []string{"QM2"}
	if _, err := Make(list, nil, o); err != nil {
		t.Errorf("a repository knows the instances: got %v", err)
	}
}

func TestMake_NeedsTwoInstancesInOneCluster(t *testing.T) {
	for second, refused := range map[string]bool{"C2": true, "C2 C2": true, "C2 C1": false} {
		list := instances(0, 0)
		list[1].Clusters = strings.Fields(second)
		if _, err := Make(list, nil, &Options{}); (err != nil) != refused {
			t.Errorf("instances in C1 and in %s: got %v", second, err)
		}
	}
}

func TestMake_KeepsTheStoredOptions(t *testing.T) {
	for _, stored := range []Rule{
		{Queue: "Q", Clusters: []string{"C1"}, By: "put", MaxWait: "5m", Observe: true, Move: &Move{Backlog: true, Address: true, Nonpersistent: true, BackedOut: true}},
		{Queue: "Q", Clusters: []string{"C1"}, By: "priority", MaxWait: "1m"},
	} {
		if p, err := Make(instances(5, 5), &stored, &Options{MoveIfNew: true}); err != nil || !reflect.DeepEqual(p.Rule, stored) {
			t.Errorf("got %v, %v; want %v", p, err, stored)
		}
	}
}

func TestParse_ReadsOddNamesBack(t *testing.T) {
	for _, name := range []string{"pay/in%", "%x", "007", "1e3", "null", "true", ".inf", "..", "by", "observe"} {
		for _, clusters := range [][]string{{}, {name}, {"C1", name}} {
			want := []Rule{{Queue: name, Clusters: clusters, By: "put", MaxWait: "1m30s", Move: &Move{Address: true}}}
			if got, err := Parse(Render(want)); err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("got %v, %v; want %v", got, err, want)
			}
		}
	}
}
