// Package situationd holds the changelog, whose first numbered heading is the version of the programs.
// The program itself is in cmd/situationd.
package situationd

import _ "embed" // for Changelog

// Changelog is the text of CHANGELOG.md.
//
//go:embed CHANGELOG.md
var Changelog string
