//go:build race

package main

// scriptPace multiplies the durations in timing-sensitive scripts. Under the race detector, every command takes
// several times as long.
const scriptPace = 4
