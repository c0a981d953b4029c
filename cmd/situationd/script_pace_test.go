//go:build !race

package main

// scriptPace multiplies the durations in timing-sensitive scripts.
const scriptPace = 1
