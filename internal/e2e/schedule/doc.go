// Package schedule lets a seed order the goroutines of a testing/synctest bubble, so that a test repeats exactly.
// That needs a build with .ci/overlay, which changes a few lines of Go's runtime with the files in testdata.
// docs/design/0025-seeded-schedule.md has the reason.
//
// Only tests import the package. It starts no goroutines.
package schedule
