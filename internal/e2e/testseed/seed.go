package testseed

import (
	"cmp"
	"flag"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"

	"pgregory.net/rapid"
)

const variable = "SITUATIOND_SEED"

// Seed returns the seed, and logs it if the test fails.
func Seed(tb testing.TB) uint64 {
	tb.Helper()
	text := cmp.Or(os.Getenv(variable), "1")
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil || seed == 0 {
		tb.Fatalf("%s is %q; set it to a whole number above 0", variable, text)
	}
	tb.Cleanup(func() {
		if tb.Failed() {
			tb.Logf("repeat it with %s=%d", variable, seed)
		}
	})
	return seed
}

// Rand returns a generator that starts from the seed.
func Rand(tb testing.TB) *rand.Rand {
	tb.Helper()
	return rand.New(rand.NewPCG(Seed(tb), 1))
}

// Check is rapid.Check with the seed.
func Check(tb testing.TB, property func(*rapid.T)) {
	tb.Helper()
	SeedRapid(tb)
	rapid.Check(tb, property)
}

var rapidSeeded sync.Once

// SeedRapid passes the seed to rapid, which accepts it only as a flag. An explicit -rapid.seed takes precedence,
// because rapid prints that flag to reproduce a failure.
func SeedRapid(tb testing.TB) {
	tb.Helper()
	seed := Seed(tb)
	rapidSeeded.Do(func() {
		if f := flag.Lookup("rapid.seed"); f.Value.String() == "0" {
			_ = f.Value.Set(strconv.FormatUint(seed, 10)) // the flag accepts any uint64
		}
	})
}
