package cmdutil

import (
	"errors"
	"fmt"
)

// The exit codes of all commands except mqsc and q, which use the codes of the programs that they replace.
const (
	ExitOK          = 0
	ExitFailed      = 1 // errors found, or the run failed
	ExitUsage       = 2 // wrong usage, or input that cannot be read
	ExitUnreachable = 4 // queue manager or daemon unreachable
	ExitRefused     = 5 // not allowed, or in use by another process
)

// ExitError ends the process with Code. Err is printed as one line. It is nil if the command has
// already printed its messages.
type ExitError struct {
	Code int
	Err  error
}

func (e *ExitError) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit %d", e.Code)
	}
	return e.Err.Error()
}

func (e *ExitError) Unwrap() error { return e.Err }

func Usagef(format string, args ...any) error {
	return &ExitError{Code: ExitUsage, Err: fmt.Errorf(format, args...)}
}

func Failedf(format string, args ...any) error {
	return &ExitError{Code: ExitFailed, Err: fmt.Errorf(format, args...)}
}

func Unreachablef(format string, args ...any) error {
	return &ExitError{Code: ExitUnreachable, Err: fmt.Errorf(format, args...)}
}

func Refusedf(format string, args ...any) error {
	return &ExitError{Code: ExitRefused, Err: fmt.Errorf(format, args...)}
}

// ExitSilently returns an error that sets the exit code and prints nothing.
func ExitSilently(code int) error {
	if code == ExitOK {
		return nil
	}
	return &ExitError{Code: code}
}

// ExitCode returns the exit code for an error, and whether the error must still be printed.
func ExitCode(err error) (code int, show bool) {
	if err == nil {
		return ExitOK, false
	}
	if exit, ok := errors.AsType[*ExitError](err); ok {
		return exit.Code, exit.Err != nil
	}
	return ExitFailed, true
}
