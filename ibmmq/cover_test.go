package ibmmq

import (
	"strings"
	"testing"
)

func TestCheapest(t *testing.T) {
	for name, tt := range map[string]struct {
		wanted, others, widest string
		repliesPerCommand      int
		want                   string
	}{
		"no others":           {"A.1 A.2", "", "*", 1, "A.*"},
		"others":              {"A.1 A.2", "A.3 A.4", "*", 1, "A.1 A.2"},
		"others, distant":     {"A.1 A.2", "A.3 A.4", "*", 16, "A.*"},
		"two dense groups":    {"A.1 A.2 A.3 C.1 C.2 C.3", "B.1 B.2", "*", 1, "A.* C.*"},
		"a name is a prefix":  {"A A.1 A.2", "AB AC", "*", 1, "A A.*"},
		"generic names":       {"A.1* A.2* B", "C D", "*", 1, "A.* B"},
		"beyond the widest":   {"A.1 A.2 B.1 B.2", "", "A.* B.1 B.2", 16, "A.* B.1 B.2"},
		"a name is no prefix": {"A A1", "", "A A1", 16, "A A1"},
	} {
		known := catalog{requested: strings.Fields(tt.widest), queues: strings.Fields(tt.others), repliesPerCommand: tt.repliesPerCommand}
		if got, _ := known.cheapest(strings.Fields(tt.wanted)); strings.Join(got, " ") != tt.want {
			t.Errorf("%s: %v, want %s", name, got, tt.want)
		}
	}
}
