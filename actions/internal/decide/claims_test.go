package decide

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Property 9: what the claims on an attribute come to does not depend on the
// order in which they came: all of one value have it, different ones leave what
// is there, and in the end what was found is back.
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
			if cl := c.get(here, attrRank); cl != nil {
				if cl.conflictingHolder(owner, values[i]) != nil {
					return
				}
				if value == values[i] {
					c.AddHolder(here, attrRank, owner, now)
					held[i] = true
					return
				}
			}
			c.BeginClaimedChange(here, attrRank, owner, value, values[i], now)
			c.ResolveDoubt(here, attrRank, values[i])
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
			cl := c.get(here, attrRank)
			back := cl.valueWithout(fmt.Sprint(i))
			c.BeginUnclaimedChange(here, attrRank, value, back)
			c.ResolveDoubt(here, attrRank, back)
			c.Release(here, attrRank, fmt.Sprint(i))
			value = back
			delete(held, i)
			for _, j := range leave[n+1:] { // those that waited have their turn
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

func TestDeployment_TheSameCreationTimeIsNotStoredAgain(t *testing.T) {
	t.Parallel()
	claims := NewClaimTable([]Claim{{Target: here, Attr: attrPriority, Created: "Monday"}})
	claims.SetCreated(here, attrPriority, "Monday")
	if put, _ := claims.Flush(); len(put) > 0 {
		t.Errorf("stored again: %+v", put)
	}
}
