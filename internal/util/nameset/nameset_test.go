package nameset

import "testing"

func TestCovers(t *testing.T) {
	set := Set{"B", "B%1", "B.*", "C"}
	for name, want := range map[string]bool{"A": false, "B": true, "B*": false, "B%1": true, "B.": true, "B.*": true, "B.X*": true, "BX": false, "C1": false} {
		if set.Covers(name) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
}
