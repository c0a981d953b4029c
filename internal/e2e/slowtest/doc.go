// Package slowtest keeps long tests out of a plain `go test`. They run when -run selects them, so
// `go test -run . ./...` runs them all, and naming one is enough to run it. Only tests import the package.
package slowtest
