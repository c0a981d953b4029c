//go:build race

package proctest

// RaceEnabled reports whether the test runs under the race detector. If so, the program is built with it too.
const RaceEnabled = true
