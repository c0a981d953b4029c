package decide

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// The order of claims on an attribute does not matter. Rules that want the same value share it, a rule that wants
// another value waits, and the original value is restored in the end.
func TestProperty_ClaimsDoNotDependOnOrder(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		values := rapid.SliceOfN(rapid.SampledFrom([]string{"0", "3"}), 2, 4).Draw(rt, "values")
		order := rapid.Permutation(seq(len(values))).Draw(rt, "order")
		leave := rapid.Permutation(seq(len(values))).Draw(rt, "leave")
		c := NewClaimTable(nil)
		now := time.Unix(0, 0)
		value := "9"
		held := map[int]bool{}
		want := func(i int) { // as setOnQueue and the engine do
			owner := fmt.Sprint(i)
			if cl := c.get(localQueue, attrRank); cl != nil {
				if cl.conflictingHolder(owner, values[i]) != nil {
					return
				}
				if value == values[i] {
					c.AddHolder(localQueue, attrRank, owner, now)
					held[i] = true
					return
				}
			}
			c.BeginClaimedChange(localQueue, attrRank, owner, value, values[i], now)
			c.ResolveDoubt(localQueue, attrRank, values[i])
			value, held[i] = values[i], true
		}
		for _, i := range order {
			want(i)
		}
		same := !slices.ContainsFunc(values, func(v string) bool { return v != values[0] })
		if same && (value != values[0] || len(held) != len(values)) {
			rt.Fatalf("all want %s: it is %s, held by %v", values[0], value, held)
		}
		for i := range held {
			if values[i] != value {
				rt.Fatalf("%d holds %s while it is %s", i, values[i], value)
			}
		}
		for n, i := range leave {
			if !held[i] {
				continue
			}
			cl := c.get(localQueue, attrRank)
			back := cl.valueWithout(fmt.Sprint(i))
			c.BeginUnclaimedChange(localQueue, attrRank, value, back)
			c.ResolveDoubt(localQueue, attrRank, back)
			c.Release(localQueue, attrRank, fmt.Sprint(i))
			value = back
			delete(held, i)
			for _, j := range leave[n+1:] { // the waiting rules try again
				if !held[j] {
					want(j)
				}
			}
		}
		if value != "9" || len(c.All()) > 0 {
			rt.Fatalf("in the end %s, claims %+v", value, c.All())
		}
	})
}

func seq(n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = i
	}
	return out
}
