package cmdline

import (
	"regexp"
	"slices"
	"strings"
)

const onFirstHost = " on the site's first host"

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// Shell returns words as a command for a shell.
func Shell(words ...string) string {
	words = slices.Clone(words)
	for i, word := range words {
		if !plainWord.MatchString(word) {
			words[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// Own returns a command of situationd that needs no --qmgr.
func Own(args ...string) string { return "situationd " + Shell(args...) }

// For returns a command of situationd for the daemon of a queue manager. It always has --qmgr, because the host may
// have several daemons, and the reader of an alert may be on another host.
func For(qmgr string, args ...string) string { return Own(args...) + " " + Shell("--qmgr", qmgr) }

// RunProtect returns the advice to run protect for a queue. Only the first host of a site has the operator's login.
func RunProtect(queue string, flags ...string) string {
	return "run " + Own(append([]string{"protect", queue}, flags...)...) + onFirstHost
}

// RunSync returns the advice that brings the stored rules to all daemons.
func RunSync() string { return "run " + Own("protect", "--sync") + onFirstHost }
