package account

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

const (
	// askTimeout leaves an AMQP client most of the time for its login.
	askTimeout = 3 * time.Second
	// answerLasts spares a directory one question for each connection. A change of a group applies after this time.
	answerLasts = 5 * time.Second
	maxAnswers  = 1000
)

// answers has the recent results by their command lines.
var answers = struct {
	sync.Mutex
	byCommand map[string]answer
}{byCommand: map[string]answer{}}

type answer struct {
	get     func() (string, error) // runs the program once, for all who wait
	askedAt time.Time
}

// ask returns the recent output of a program. It is blank if the program is missing or knows no such entry.
func ask(command ...string) (string, error) {
	key := strings.Join(command, " ")
	answers.Lock()
	a, ok := answers.byCommand[key]
	if !ok || time.Since(a.askedAt) > answerLasts {
		if len(answers.byCommand) >= maxAnswers {
			clear(answers.byCommand)
		}
		a = answer{sync.OnceValues(func() (string, error) { return run(command) }), time.Now()}
		answers.byCommand[key] = a
	}
	answers.Unlock()
	return a.get()
}

func run(command []string) (string, error) {
	if strings.ContainsRune(strings.Join(command, ""), 0) { // a message may name any user
		return "", nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append(os.Environ(), "LC_ALL=C")
	cmd.WaitDelay = time.Second
	output, err := cmd.Output()
	exit, _ := errors.AsType[*exec.ExitError](err)
	switch {
	case ctx.Err() != nil:
		return "", fmt.Errorf("%s has not answered within %v", command[0], askTimeout)
	case err == nil, errors.Is(err, exec.ErrNotFound):
		return string(output), nil
	case exit != nil && (exit.ExitCode() == 1 || exit.ExitCode() == 2): // id also exits with 1 for a group without a name
		return string(output), nil
	}
	return "", fmt.Errorf("run %s: %w", command[0], err)
}
