// Package ruletext formats values for rule files as a person would write them: in quotes only if YAML would
// otherwise change them. The importers print their rules with it. The package is pure.
package ruletext
