package slowtest

import (
	"flag"
	"testing"
)

// Wanted reports whether slow tests run.
func Wanted() bool { return flag.Lookup("test.run").Value.String() != "" }

// Mark skips a test unless slow tests run. The call must be the first statement of a top-level test, because the
// gate finds the slow tests by that line.
func Mark(t *testing.T) {
	t.Helper()
	if !Wanted() {
		t.Skip("slow; select it with -run")
	}
}
