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
func Confirm(env *Env, verb string) error {
	if !IsTerminal(env.Stdin) {
		return Usagef("%s: there is no terminal to ask on, and nothing was changed; add --yes to make the change", verb)
	}
	fmt.Fprint(env.Stderr, "Go on? [y/N] ")
	reply, _ := bufio.NewReader(io.LimitReader(env.Stdin, maxReply)).ReadString('\n') // the end of input means no
	if reply = strings.ToLower(strings.TrimSpace(reply)); reply != "y" && reply != "yes" {
		return Failedf("%s: nothing was changed", verb)
	}
	return nil
}
