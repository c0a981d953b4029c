package killtest

import (
	"flag"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/proctest"
)

var rounds = flag.Int("kill.rounds", 0, "kills per test; 0 is the short form")

// program is the binary under test, built once.
var program proctest.Program

// standIn is the stand-in for IBM's library and the helper, built once.
var standIn mqitest.Build

func TestMain(m *testing.M) {
	proctest.ExecIntercepted()
	code := m.Run()
	program.Remove()
	standIn.Remove()
	os.Exit(code)
}

// roundsOr returns the number of kills: -kill.rounds if it is set, or else short.
func roundsOr(short int) int {
	if *rounds > 0 {
		return *rounds
	}
	return short
}

// pause sleeps while the processes run. It does not stand in for waiting on a condition: the moment of a kill is
// an input of these tests.
func pause(d time.Duration) { <-time.After(d) }

// between returns a random duration from least to most.
func between(r *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(r.Int64N(int64(most-least)+1))
}
