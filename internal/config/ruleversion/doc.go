// Package ruleversion lists how the version of a rule file changes what the daemon does with its rules.
// Code that acts on rules, or judges them, asks for a property here and never compares versions.
// The keys and defaults of each version belong to package situations.
package ruleversion
