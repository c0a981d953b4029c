package protection

import (
	"slices"

	"github.com/situationd/situationd/internal/protection/rating"
)

// Preview returns the gaps that observing rules would have if they acted. It covers the queues that only such
// rules lower or drain.
func Preview(f *Facts) []Queue {
	var out []Queue
	for i := range f.Sample.Rows {
		c, ok := newChecker(f, &f.Sample.Rows[i])
		if !ok {
			continue
		}
		if rules := c.readerRules(); len(rules) > 0 && !slices.ContainsFunc(rules, acts) {
			c.checkAll(rules)
			if slices.ContainsFunc(rules, func(r coveringRule) bool { return r.isStored() }) {
				c.Gaps = slices.DeleteFunc(c.Gaps, isClosedByProtect)
			}
			out = append(out, c.Queue)
		}
	}
	return out
}

// isClosedByProtect reports whether protect closes a gap when it makes its rule act.
func isClosedByProtect(g Gap) bool {
	return slices.Contains([]rating.Code{rating.LeverAtZero, rating.ReserveTooLow, rating.Starved, rating.DefBind}, g.Code)
}

func acts(r coveringRule) bool { return !r.Observe }

// checkActing is checkAll for the rules that act. An observing rule protects nothing, and its limits are not gaps.
func (c *checker) checkActing(rules []coveringRule) {
	if len(rules) > 0 && !slices.ContainsFunc(rules, acts) {
		c.addGap(rating.Observe, rating.Off, c.actFix(rules), "its rules only observe")
		return
	}
	c.checkAll(slices.DeleteFunc(rules, func(r coveringRule) bool { return r.Observe }))
}
