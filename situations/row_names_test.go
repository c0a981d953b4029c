package situations

import "testing"

func TestWatch_MatchesAnyName(t *testing.T) {
	t.Parallel()
	row := &Row{Queue: "PAY", Base: "PAY.LOCAL", Clusters: []string{"C1"}, OtherNames: []OtherName{{Name: "OLD.PAY", Clusters: []string{"C2"}}}}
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
