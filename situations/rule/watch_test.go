package rule

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestWatch_Match(t *testing.T) {
	t.Parallel()
	app := sample.Row{Queue: "APP.ORDERS", Clusters: []string{"C1", "C2"}}
	cases := []struct {
		name    string
		queue   []string
		cluster []string
		row     sample.Row
		want    bool
	}{
		{"named", []string{"APP.ORDERS"}, nil, app, true},
		{"another", []string{"APP"}, nil, app, false},
		{"generic", []string{"APP.*"}, nil, app, true},
		{"star in the middle", []string{"A*ERS"}, nil, app, true},
		{"question marks", []string{"APP.ORDER?"}, nil, app, true},
		{"everything", []string{"*"}, nil, app, true},
		{"excluded", []string{"*", "!APP.*"}, nil, app, false},
		{"only excludes", []string{"!X*"}, nil, app, true},
		{"excluded by name though named", []string{"APP.ORDERS", "!APP.ORDERS"}, nil, app, false},
		{"in the cluster", []string{"*"}, []string{"C2"}, app, true},
		{"in another cluster", []string{"*"}, []string{"C3"}, app, false},
		{"not clustered", []string{"*"}, []string{"*"}, sample.Row{Queue: "LOCAL"}, false},
		{"SYSTEM by pattern", []string{"*"}, nil, sample.Row{Queue: "SYSTEM.DEFAULT"}, false},
		{"SYSTEM by SYSTEM pattern", []string{"SYSTEM.*"}, nil, sample.Row{Queue: "SYSTEM.DEFAULT"}, false},
		{"SYSTEM by name", []string{"SYSTEM.DEFAULT"}, nil, sample.Row{Queue: "SYSTEM.DEFAULT", System: true}, true},
		{"dynamic by pattern", []string{"*"}, nil, sample.Row{Queue: "AMQ.1", Dynamic: true}, false},
		{"transmission by pattern", []string{"*"}, nil, sample.Row{Queue: "QM9", Transmission: true}, false},
		{"transmission by name", []string{"QM9"}, nil, sample.Row{Queue: "QM9", Transmission: true}, true},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := Watch{Queue: NewNames(c.queue...), Cluster: NewNames(c.cluster...)}
			if got := w.Match(&c.row); got != c.want {
				t.Errorf("%v", got)
			}
		})
	}
}

func TestWatch_MatchesAnyName(t *testing.T) {
	t.Parallel()
	row := &sample.Row{Queue: "PAY", Base: "PAY.LOCAL", Clusters: []string{"C1"}, OtherNames: []sample.OtherName{{Name: "OLD.PAY", Clusters: []string{"C2"}}}}
	for name, c := range map[string]struct {
		watch Watch
		want  bool
	}{
		"the base queue":                   {Watch{Queue: NewNames("PAY.LOCAL")}, true},
		"another alias":                    {Watch{Queue: NewNames("OLD.*")}, true},
		"the cluster of another alias":     {Watch{Queue: NewNames("*"), Cluster: NewNames("C2")}, true},
		"another cluster":                  {Watch{Queue: NewNames("*"), Cluster: NewNames("C3")}, false},
		"another queue":                    {Watch{Queue: NewNames("ORDERS")}, false},
		"everything except the row's name": {Watch{Queue: NewNames("*", "!PAY")}, false},
	} {
		if got := c.watch.matchesAnyName(row); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestWatch_ThePatternOfAMoveSkipsReplyQueues(t *testing.T) {
	t.Parallel()
	move, put := Action{Verb: sample.VerbRedistribute}, Action{Verb: sample.VerbPut}
	for _, c := range []struct {
		watch, queue string
		action       Action
		want         bool
	}{
		{"APP.*", "APP.REPLY", move, false},
		{"APP.*", "APP.RESP.EU", move, false},
		{"APP.*", "APP.RESPITE", move, true},
		{"APP.REPLY", "APP.REPLY", move, true},
		{"APP.*", "APP.REPLY", put, true},
	} {
		s := &Situation{Watch: Watch{Queue: NewNames(c.watch)}, Actions: []Action{c.action}}
		SelectTypes(s)
		if got := s.Watch.Match(&sample.Row{Queue: c.queue}); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
