// Package rating has the words of a protection verdict: the state of a queue, and the level and code of each gap.
// Package protection makes the verdicts. The words stand apart, so that the API can use them without depending on the
// configuration.
package rating
