// Package wording formats lists of names and counted nouns, so that the messages of all commands
// read alike. It is pure.
package wording
