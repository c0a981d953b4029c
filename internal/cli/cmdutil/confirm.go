package cmdutil

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

// maxReply limits the answer to a question.
const maxReply = 256

// Confirm asks whether a command may make the change that it has described, and returns an error unless the answer is
// yes. Without a terminal it asks nothing.
func Confirm(env *Env, verb string) error { return ConfirmWith(env, verb, "Go on?") }

// ConfirmWith is like Confirm, with another question.
func ConfirmWith(env *Env, verb, question string) error {
	if err := NeedTerminal(env, verb); err != nil {
		return err
	}
	if !Ask(env, question) {
		return Failedf("%s: nothing was changed", verb)
	}
	return nil
}

// NeedTerminal returns the error of Confirm if there is no terminal, so that a command can fail before it begins.
func NeedTerminal(env *Env, verb string) error {
	if !IsTerminal(env.Stdin) {
		return Usagef("%s: there is no terminal to ask on, and nothing was changed; add --yes to make the change", verb)
	}
	return nil
}

// Ask asks a question on the terminal, and reports whether the answer is yes.
func Ask(env *Env, question string) bool { return IsYes(Reply(env, question)) }

// Reply asks a question on the terminal, and returns the answer in lower case.
func Reply(env *Env, question string) string {
	fmt.Fprint(env.Stderr, question+" [y/N] ")
	reply, _ := bufio.NewReader(io.LimitReader(env.Stdin, maxReply)).ReadString('\n') // the end of input means no
	return strings.ToLower(strings.TrimSpace(reply))
}

// IsYes reports whether the result of Reply means yes.
func IsYes(reply string) bool { return reply == "y" || reply == "yes" }
