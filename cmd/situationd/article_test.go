package main

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
)

// TestArticle runs testdata/article, in which readers die in a cluster with seven queues, one for each way to
// lower an instance. The variants differ in whether the daemon hosts its queue manager, whose reader dies, and
// whether the names are random.
func TestArticle(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for i, v := range []struct {
		name                 string
		hosted, swap, random bool
	}{
		{name: "local"},
		{name: "hosted", hosted: true, random: true},
		{name: "swapped", swap: true, random: true},
	} {
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			names := plainNames()
			if v.random {
				names = randomNames(rand.New(rand.NewPCG(testseed.Seed(t), uint64(i))))
				t.Logf("%v", names)
			}
			// DEAD is the queue manager whose reader dies, and LIVE the one whose reader survives.
			names["DEAD"], names["LIVE"] = names["QM2"], names["QM3"]
			if v.swap {
				names["DEAD"], names["LIVE"] = names["QM3"], names["QM2"]
			}
			p := scriptParams("testdata/article")
			setup, condition := p.Setup, p.Condition
			p.Setup = func(e *testscript.Env) error {
				for key, value := range names {
					e.Setenv(key, value)
				}
				return setup(e)
			}
			p.Condition = func(name string) (bool, error) {
				if name == "hosted" {
					return v.hosted, nil
				}
				return condition(name)
			}
			testscript.Run(t, p)
		})
	}
}

// articleQueues are the script variables that name the queues, one for each way to lower an instance.
var articleQueues = []string{"QART", "QRANK", "QPRTY", "QAVP", "QAVR", "QAVY", "QEXEC"}

func plainNames() map[string]string {
	names := map[string]string{"CLUSTER": "C1", "CH1": "TO.QM1", "CH2": "TO.QM2", "CH3": "TO.QM3"}
	for _, q := range []string{"QM1", "QM2", "QM3"} {
		names[q] = q
	}
	for _, q := range articleQueues {
		names[q] = "DCQ." + q
	}
	return names
}

// randomNames returns distinct random names that use all characters allowed in MQ names.
func randomNames(r *rand.Rand) map[string]string {
	const first = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
	const later = first + "._%/._%/"
	var taken []string
	draw := func(most int) string {
		for {
			b := []byte{first[r.IntN(len(first))]}
			for n := 3 + r.IntN(most-3); len(b) < n; {
				b = append(b, later[r.IntN(len(later))])
			}
			// MQ distinguishes names that differ only in case, but they would confuse a reader of the test's log.
			if name := string(b); !slices.ContainsFunc(taken, func(t string) bool { return strings.EqualFold(t, name) }) {
				taken = append(taken, name)
				return name
			}
		}
	}
	names := map[string]string{}
	for _, q := range append([]string{"QM1", "QM2", "QM3", "CLUSTER"}, articleQueues...) {
		names[q] = draw(48)
	}
	for _, c := range []string{"CH1", "CH2", "CH3"} {
		names[c] = draw(20)
	}
	return names
}
