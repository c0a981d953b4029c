package mqadmin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// mqscRun is one run of mqsc.
type mqscRun struct {
	env     *cmdutil.Env
	data    string
	file    string
	qmgr    string
	noEcho  bool
	verify  bool
	wait    int    // in seconds; 0 runs the commands on the connected queue manager
	local   string // with wait: the queue manager to connect to
	conn    local.Conn
	remote  *mqengine.Remote
	in      io.Reader
	printer *mqsc.Printer
}

// NewMqscCommand returns the command that runs MQSC as runmqsc does.
func NewMqscCommand(env *cmdutil.Env) *cobra.Command {
	r := &mqscRun{env: env}
	cmd := &cobra.Command{
		Use:   "mqsc [-e] [-v] [-f FILE] [-w SECONDS [-m LOCALQM]] [QM]",
		Short: "Run MQSC commands, as runmqsc does",
		Long: "mqsc reads MQSC commands and prints the replies in the layout of runmqsc. The exit code is 0 if all\n" +
			"commands succeeded, 10 if one failed or had a syntax error, and 20 if none could run.\n" +
			"\n" +
			"With -w the commands go to the command server of another queue manager: as messages, through the\n" +
			"cluster or over channels of the local queue manager." + mqscTopicsHelp,
		Example: "  echo 'DISPLAY QLOCAL(*) CURDEPTH' | situationd mqsc QM1\n" +
			"  situationd mqsc -f qm1.mqsc QM1",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return notRun("mqsc takes one queue manager; usage: %s", cmd.UseLine())
			}
			return nil
		},
	}
	data := cmdutil.DataFlag(cmd)
	flags := cmd.Flags()
	flags.BoolVarP(&r.noEcho, "no-echo", "e", false, "do not print the commands")
	flags.BoolVarP(&r.verify, "verify", "v", false, "check the syntax, run nothing")
	flags.StringVarP(&r.file, "file", "f", "", "read the commands from this file")
	flags.IntVarP(&r.wait, "wait", "w", 0, "run the commands on a remote queue manager; seconds to wait for each reply")
	flags.StringVarP(&r.local, "local", "m", "", "with -w: local queue manager to connect to (optional if only one runs)")
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return notRun("mqsc: %w", cmdutil.FlagError(err)) })
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 1 {
			r.qmgr = args[0]
		}
		if err := r.checkRemote(flags.Changed("wait")); err != nil {
			return err
		}
		var err error
		if r.data, err = env.DataDir(*data); err != nil {
			return notRun("%w", err)
		}
		// Signals are not caught, because there is no unit of work to back out.
		return r.run(cmd.Context())
	}
	return cmd
}

// notRun returns the error of a run that could not start.
func notRun(format string, args ...any) error {
	return &cmdutil.ExitError{Code: mqsc.ExitNotRun, Err: fmt.Errorf(format, args...)}
}

func (r *mqscRun) run(ctx context.Context) error {
	r.in = r.env.Stdin
	if r.file != "" {
		f, err := os.Open(r.file)
		if err != nil {
			return notRun("mqsc: %w", err)
		}
		defer f.Close()
		r.in = f
	}
	r.printer = mqsc.NewPrinter(r.env.Stdout, !r.noEcho)
	if err := r.connect(ctx); err != nil {
		return err
	}
	if r.conn != nil {
		defer func() { _ = r.conn.Disconnect(ctx) }() // every command was its own unit of work
	}
	r.printer.Header(r.qmgr)
	broken := r.commands(ctx)
	if _, isNotText := errors.AsType[*textfile.NotTextError](broken); !isNotText { // it would say that all were processed
		r.printer.Summary(r.verify)
	}
	switch {
	case errors.Is(broken, mqengine.ErrNoResponse):
		return &cmdutil.ExitError{Code: mqsc.ExitFailed, Err: fmt.Errorf("mqsc: %w; the commands after this one were not sent", broken)}
	case broken != nil:
		return notRun("mqsc: %w", broken)
	case r.printer.Err() != nil:
		return &cmdutil.ExitError{Code: mqsc.ExitFailed, Err: fmt.Errorf("mqsc: %w", r.printer.Err())}
	}
	return cmdutil.ExitSilently(r.printer.ExitCode())
}

// connect connects, unless the commands are only verified. It reports a failure as runmqsc does, with
// details on stderr.
func (r *mqscRun) connect(ctx context.Context) error {
	if r.verify {
		return nil
	}
	name := r.qmgr
	if r.wait > 0 {
		name = r.local
	}
	conn, err := r.env.Connect(ctx, r.data, name, "runmqsc")
	if err == nil {
		r.conn = conn
		if r.wait > 0 {
			return r.openRemote(ctx)
		}
		r.qmgr, _ = conn.QMgr()
		return nil
	}
	id := "AMQ8146E"
	if errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR) {
		id = "AMQ8118E"
	}
	if errors.Is(err, mqi.MQRC_NOT_AUTHORIZED) {
		id = "AMQ8135E"
	}
	r.printer.Responses(mqsc.Reply(id))
	r.printer.Summary(false)
	return notRun("%w", err)
}

// commands runs the commands in order. It returns an error only if no further command can run.
func (r *mqscRun) commands(ctx context.Context) error {
	reader, inserts := mqsc.NewReader(r.in), mqsc.Inserts(r.qmgr, nil)
	for {
		it, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", cmp.Or(r.file, "the standard input"), err)
		}
		r.printer.Echo(it)
		switch {
		case it.End:
			return nil
		case it.Err != nil:
			r.printer.SyntaxError(it.Err)
			continue
		case it.Text == "":
			continue
		}
		text, blank := inserts.Expand(it.Text)
		cmd, bad := mqsc.Parse(text)
		if bad != nil {
			r.printer.SyntaxError(bad)
			continue
		}
		if r.verify {
			continue
		}
		if err := r.command(ctx, cmd); err != nil {
			return err
		}
		r.printer.Responses(mqsc.BlankInserts(blank)...)
	}
}

// command runs one command on the local or the remote queue manager.
func (r *mqscRun) command(ctx context.Context, cmd *mqsc.Command) error {
	if r.remote != nil {
		res, err := r.remote.Command(ctx, cmd)
		if errors.Is(err, mqengine.ErrNoResponse) {
			r.printer.Result(mqsc.Result{Failed: true, Responses: []mqsc.Response{mqsc.Reply("AMQ8416E")}})
		}
		if err == nil {
			r.printer.Remote(res.Failed, res.Text)
		}
		return err
	}
	res, err := r.conn.Command(ctx, cmd)
	if err == nil {
		r.printer.Result(res)
	}
	return err
}
