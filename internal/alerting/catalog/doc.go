// Package catalog lists every kind of problem that a running daemon reports, and who learns of it. The headline, the
// status, the console, doctor and the alerts all follow this table.
//
// A new warning needs a row in kinds.go, the code that raises it, and a line in docs/reference/findings.md.
//
// The package is pure.
package catalog
