// Package ruletext writes texts into rule files the way a person would: without
// quotes where YAML reads the text as it stands, in quotes everywhere else. The
// importers print their rules with it. Pure.
package ruletext
