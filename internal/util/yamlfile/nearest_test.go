package yamlfile

import "testing"

func TestEditDistance(t *testing.T) {
	t.Parallel()
	cases := []struct {
		a, b string
		want int
	}{{"", "", 0}, {"a", "", 1}, {"abc", "abd", 1}, {"CURDEPHT", "CURDEPTH", 1}, {"IPROCS", "IPPROCS", 1}, {"kitten", "sitting", 3}}
	for _, c := range cases {
		if got := editDistance(c.a, c.b); got != c.want {
			t.Errorf("%s to %s: %d, want %d", c.a, c.b, got, c.want)
		}
	}
	if got := Nearest("XYZZY", []string{"IPPROCS", "CURDEPTH", "PUT"}); got != "" {
		t.Errorf("XYZZY is near to %s", got)
	}
}
