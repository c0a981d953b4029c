package cmdutil

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// The environment variables that these commands pass on to a queue manager.
const (
	envApplName  = "MQAPPLNAME"
	envOwner     = "SITUATIOND_OWNER"
	envPrincipal = "SITUATIOND_PRINCIPAL"
)

// applTagMax is the maximum length of an APPLTAG (MQ_APPL_TAG_LENGTH).
const applTagMax = 28

// DataFlag adds the flag --data to a command.
func DataFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("data", "", "data directory (default SITUATIOND_DATA, else the system's directory)")
}

// DataDir returns the data folder: the given one, or else the default.
func (e *Env) DataDir(asked string) (string, error) {
	dir, err := mqengine.DataDir(asked, e.Getenv, e.UID)
	if err != nil {
		return "", Usagef("%w", err)
	}
	return dir, nil
}

// OwnDataDir is like DataDir, for commands that write to the folder. If root runs the command in another user's
// folder, the process switches to that user, because a service could not open root's files.
func (e *Env) OwnDataDir(asked string) (string, error) {
	dir, err := e.DataDir(asked)
	if err != nil {
		return "", err
	}
	if err := datadir.ActAsOwner(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", Failedf("%w", err)
	}
	return dir, nil
}

// Appl returns the identity of this process for a queue manager.
func (e *Env) Appl(program string) api.Appl {
	a := api.Appl{Tag: e.Getenv(envApplName), Owner: e.Getenv(envOwner), Principal: e.Principal(), PID: os.Getpid()}
	if a.Tag == "" {
		a.Tag = program
	}
	if len(a.Tag) > applTagMax {
		a.Tag = strings.ToValidUTF8(a.Tag[:applTagMax], "")
	}
	return a
}

// Principal returns the user whose authority records apply to this process's connections, or "".
func (e *Env) Principal() string { return e.Getenv(envPrincipal) }

// OnlyQMgr returns the running queue manager if there is exactly one. Commands use it when the user
// names none.
func OnlyQMgr(data string) (string, error) {
	list, err := mqengine.List(data)
	if err != nil {
		return "", err
	}
	var running []string
	for _, info := range list {
		if info.Status == mqengine.StatusRunning {
			running = append(running, info.Name)
		}
	}
	switch len(running) {
	case 1:
		return running[0], nil
	case 0:
		return "", mqi.Errorf("MQCONN", "", mqi.MQRC_Q_MGR_NOT_AVAILABLE, "no queue manager runs under %s", data)
	}
	return "", mqi.Errorf("MQCONN", "", mqi.MQRC_Q_MGR_NAME_ERROR, "several queue managers run, name one of %s", strings.Join(running, ", "))
}

// Connect connects to the named queue manager, or to the only running one.
func (e *Env) Connect(ctx context.Context, data, name, program string) (local.Conn, error) {
	if name == "" {
		var err error
		if name, err = OnlyQMgr(data); err != nil {
			return nil, err
		}
	}
	folder, err := mqengine.Folder(data, name)
	if err != nil {
		return nil, mqi.Errorf("MQCONN", name, mqi.MQRC_Q_MGR_NAME_ERROR, "%v", err)
	}
	conn, err := mqengine.Dial(ctx, folder, name, e.Appl(program))
	if mqi.ReasonOf(err) == mqi.MQRC_Q_MGR_NAME_ERROR {
		return nil, mqi.Errorf("MQCONN", name, mqi.MQRC_Q_MGR_NAME_ERROR, "there is no queue manager of that name under %s", data)
	}
	return conn, err
}

// EngineExit adds the exit code to an error of the engine.
func EngineExit(err error) error {
	var exit *ExitError
	var inUse *mqengine.InUseError
	switch {
	case err == nil || errors.As(err, &exit):
		return err
	case errors.As(err, &inUse), errors.Is(err, mqengine.ErrExists), errors.Is(err, mqi.MQRC_NOT_AUTHORIZED), errors.Is(err, fs.ErrPermission):
		return &ExitError{Code: ExitRefused, Err: err}
	case errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR), errors.Is(err, mqi.MQRC_Q_MGR_NOT_AVAILABLE), errors.Is(err, mqi.MQRC_CONNECTION_BROKEN):
		return &ExitError{Code: ExitUnreachable, Err: err}
	}
	return &ExitError{Code: ExitFailed, Err: err}
}

// CheckQMgrName validates the name of a queue manager on the command line.
func CheckQMgrName(verb, name string) error {
	if _, err := mqengine.FolderName(name); err != nil {
		return Usagef("%s: %w", verb, err)
	}
	return nil
}

// WorkloadFlag adds --workload.
func WorkloadFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("workload", "modern", "order of steps in the cluster workload algorithm: modern or v6")
}

func WorkloadOrder(word string) (workload.Order, error) {
	switch word {
	case "modern":
		return workload.Modern, nil
	case "v6":
		return workload.V6, nil
	}
	return 0, Usagef("--workload is modern or v6, not %q", word)
}

// Interrupted is the error of a run that a signal ended.
type Interrupted struct{ Signal os.Signal }

func (i Interrupted) Error() string { return fmt.Sprintf("ended by signal: %s", i.Signal) }

// Signalled replaces context.Canceled with the signal that caused it.
func Signalled(ctx context.Context, err error) error {
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// SignalExit returns an error with exit code 128 plus the signal's number if a signal cancelled ctx, or else nil.
func SignalExit(ctx context.Context) error {
	if interrupted, ok := errors.AsType[Interrupted](context.Cause(ctx)); ok {
		if s, ok := interrupted.Signal.(syscall.Signal); ok {
			return ExitSilently(128 + int(s))
		}
	}
	return nil
}

// Outlive keeps the signals from ending the process until stop is called. It catches them, because child processes
// would inherit an ignored signal. With SIGPIPE, a write to a closed stdout or stderr returns an error.
func Outlive(signals ...os.Signal) (stop func()) {
	unread := make(chan os.Signal, 1)
	signal.Notify(unread, signals...)
	return func() { signal.Stop(unread) }
}

// UntilSignal returns a context that ends on SIGINT or SIGTERM, with the signal as its cause.
func UntilSignal(parent context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(parent)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case s := <-signals:
			cancel(Interrupted{s})
		case <-ctx.Done():
		}
	}()
	return ctx, func() {
		signal.Stop(signals)
		cancel(nil)
		<-done
	}
}
