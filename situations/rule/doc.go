// Package rule is the model of checked and compiled rules: a Set of situations, each with its watched items,
// schedule, formulas and actions. An Intent is the list of actions that one edge of a situation requests.
//
// The package answers questions that need only the rules, or the rules and one sample: which items they watch,
// which attributes must be sampled, and when a sample is due. Package rulefile builds a Set, and package
// situations evaluates it over time.
//
// The package is pure.
//
// Files:
//
//	rule.go                   Set and Situation
//	action.go intent.go       actions, intents and the limits of guards
//	availability.go           the situations that an availability rule becomes
//	watch*.go probe.go        watched items, and probes
//	schedule.go cron.go       the times of samples
//	calendar*.go              the hours of served, during and maintenance
//	maintenance.go            maintenance windows
//	needs.go                  the data that a sample must have
//	unfound.go                items and attributes that the rules need and a sample lacks
//	print.go changes.go       rules as text, and the differences between two sets
package rule
