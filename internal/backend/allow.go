package backend

import (
	"fmt"
	"path"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// Allows reports whether mqsc.allow permits a command. An entry is a verb, a verb with a type, or both
// with a pattern for the name, such as ALTER QLOCAL APP.*. anyName ignores the patterns, for checks
// that run before the queue's name is known.
func Allows(allow []string, cmd *mqsc.Command, anyName bool) bool {
	for _, entry := range allow {
		words := strings.Fields(entry)
		if len(words) == 0 {
			continue
		}
		want := &mqsc.Command{Verb: words[0]}
		if len(words) > 1 {
			if head, syntaxErr := mqsc.ParseHead(words[0] + " " + words[1]); syntaxErr == nil {
				want = head
			}
		}
		if want.Verb != cmd.Verb || (want.Noun != "" && want.Noun != cmd.Noun) {
			continue
		}
		if len(words) < 3 || anyName {
			return true
		}
		if matches, err := path.Match(strings.ReplaceAll(words[2], "/", "\x00"), strings.ReplaceAll(cmd.Name, "/", "\x00")); err == nil && matches {
			return true
		}
	}
	return false
}

// Permission returns the entry of mqsc.allow that a command needs: its verb, and with byName also its
// type and name.
func Permission(cmd *mqsc.Command, byName bool) string {
	switch {
	case !byName:
		return cmd.Verb
	case cmd.Name == "":
		return cmd.Verb + " " + cmd.Noun
	}
	return fmt.Sprintf("%s %s %s", cmd.Verb, cmd.Noun, cmd.Name)
}
