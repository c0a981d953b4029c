package demo

import (
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
)

// comparison is the result of both outages.
type comparison struct {
	OutageS  float64 `json:"outage_s"`
	MaxWaitS float64 `json:"max_wait_s"` // 0 if the rules have no max_wait
	Without  figures `json:"without"`
	With     figures `json:"with"`
}

// figures are the measurements of one outage.
type figures struct {
	Waiting      int     `json:"waiting"` // at the end of the outage
	Late         int     `json:"late"`    // read after more than max_wait; 0 if the rules have none
	LongestWaitS float64 `json:"longest_wait_s"`
}

func compare(without, with *outage, length, maxWait time.Duration) *comparison {
	measure := func(o *outage) figures {
		f := figures{Waiting: o.waitingAt(o.diedAt.Add(length)), LongestWaitS: seconds(o.longestWait())}
		if maxWait > 0 {
			f.Late = o.late(maxWait)
		}
		return f
	}
	return &comparison{OutageS: seconds(length), MaxWaitS: seconds(maxWait), Without: measure(without), With: measure(with)}
}

// seconds returns a duration in seconds, with three decimals at most.
func seconds(d time.Duration) float64 { return float64(d.Milliseconds()) / 1000 }

// table returns the two results side by side.
func (c *comparison) table() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	row := func(label, without, with string) { fmt.Fprintf(w, "%s\t%s\t%s\n", label, without, with) }
	row("", "without situationd", "with situationd")
	row(fmt.Sprintf("requests still waiting after %g s", c.OutageS), strconv.Itoa(c.Without.Waiting), strconv.Itoa(c.With.Waiting))
	if c.MaxWaitS > 0 {
		row(fmt.Sprintf("requests that waited over %g s", c.MaxWaitS), strconv.Itoa(c.Without.Late), strconv.Itoa(c.With.Late))
	}
	row("longest wait", fmt.Sprintf("%.1f s, until the restart", c.Without.LongestWaitS), fmt.Sprintf("%.1f s", c.With.LongestWaitS))
	_ = w.Flush() // a strings.Builder does not fail
	return b.String()
}
