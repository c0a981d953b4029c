package cli

import (
	"strings"

	"github.com/situationd/situationd/internal/httpapi"
)

// maxPrintedConcerns limits the problems above the tables of the status.
const maxPrintedConcerns = 10

// writeAttention prints the console's headline and the problems that need a person. A daemon of an earlier
// release has neither.
func writeAttention(a *httpapi.Attention, line func(format string, args ...any)) {
	if a == nil {
		return
	}
	line("%s. %s", a.Headline, a.More)
	shown := a.Problems[:min(len(a.Problems), maxPrintedConcerns)]
	for i := range shown {
		p := &shown[i]
		text := strings.Join(strings.Fields(p.Problem+" "+p.Did+" "+p.Helps), " ")
		if p.Item != "" {
			text = p.Item + ": " + text
		}
		line("needs you: %s", text)
	}
	if n := a.NeedYou + a.Elsewhere - len(shown); n > 0 {
		line("needs you: %d more; the console lists them", n)
	}
}
