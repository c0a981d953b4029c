package mqadmin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/deadletter"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// NewRunmqdlqCommand returns the command that handles dead letters by a rules table, as IBM's runmqdlq does.
func NewRunmqdlqCommand(env *cmdutil.Env) *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "runmqdlq [QUEUE [QM]] [-f FILE] [--data DIR]",
		Short: "Retry, forward or discard dead letters",
		Long: "runmqdlq handles the messages of a dead-letter queue by a rules table of IBM MQ, which it reads from\n" +
			"standard input or a file. Without QUEUE it uses INPUTQ of the table, or the dead-letter queue of the\n" +
			"queue manager. This table sends back messages that a full queue refused, tries that twice, and ends:\n" +
			"\n" +
			"  WAIT(NO)\n" +
			"  REASON(MQRC_Q_FULL) ACTION(RETRY) RETRY(2)\n" +
			"\n" +
			"Messages return without their dead-letter header. Messages that match no rule stay.",
		Example: "  situationd runmqdlq SYSTEM.DEAD.LETTER.QUEUE QM1 -f dlq.rules",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 2 {
				return cmdutil.Usagef("runmqdlq takes a queue and a queue manager; usage: %s", cmd.UseLine())
			}
			return nil
		},
	}
	data := cmdutil.DataFlag(cmd)
	cmd.Flags().StringVarP(&file, "file", "f", "", "file with the rules table")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		dir, err := env.DataDir(*data)
		if err != nil {
			return err
		}
		table, err := rulesTable(env, file)
		if err != nil {
			return cmdutil.Usagef("runmqdlq: %w", err)
		}
		args = append(args, "", "")
		if args[0] != "" {
			table.InputQ = strings.TrimSpace(args[0]) // as in IBM MQ, a blank means the dead-letter queue
		}
		if args[1] != "" {
			table.InputQMgr = strings.TrimSpace(args[1])
		}
		ctx, stop := cmdutil.UntilSignal(cmd.Context())
		defer stop()
		return handleDeadLetters(ctx, env, dir, table)
	}
	return cmd
}

func rulesTable(e *cmdutil.Env, file string) (*deadletter.Table, error) {
	in := e.Stdin
	if file != "" {
		f, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		in = f
	}
	return deadletter.ParseRules(in)
}

func handleDeadLetters(ctx context.Context, e *cmdutil.Env, data string, table *deadletter.Table) error {
	conn, err := e.Connect(ctx, data, table.InputQMgr, "runmqdlq")
	if err != nil {
		return cmdutil.EngineExit(fmt.Errorf("runmqdlq: %w", err))
	}
	defer func() { _ = conn.Disconnect(context.WithoutCancel(ctx)) }() // every message was its own unit of work
	if table.InputQ == "" {
		if table.InputQ, err = deadQueue(ctx, conn); err != nil {
			return cmdutil.EngineExit(fmt.Errorf("runmqdlq: %w", err))
		}
	}
	report(e, "AMQ8708I: Dead-letter queue handler started to process INPUTQ(%s).", table.InputQ)
	h := deadletter.Handler{Conn: conn, Queue: table.InputQ, Table: table, Log: func(line string) { report(e, "%s", cmdutil.OneLine(line)) }}
	counts, err := h.Run(ctx)
	if err != nil {
		return cmdutil.EngineExit(fmt.Errorf("runmqdlq: %w", err))
	}
	report(e, "%d retried, %d forwarded, %d discarded, %d left on %s", counts.Retried, counts.Forwarded, counts.Discarded, counts.Left, table.InputQ)
	return nil
}

// report prints a line. It ignores errors, so that a closed output does not stop the handler.
func report(e *cmdutil.Env, format string, args ...any) {
	_, _ = io.WriteString(e.Stdout, fmt.Sprintf(format, args...)+"\n")
}

// deadQueue returns the name of the queue manager's dead-letter queue.
func deadQueue(ctx context.Context, conn local.Conn) (string, error) {
	cmd, err := mqsc.ParseCommand("DISPLAY QMGR DEADQ")
	if err != nil {
		return "", err
	}
	res, err := conn.Command(ctx, cmd)
	if err != nil {
		return "", err
	}
	if err := res.Err(); err != nil {
		return "", err
	}
	if name := res.Responses[0].Value("DEADQ"); name != "" {
		return name, nil
	}
	return "", errors.New("the queue manager has no dead-letter queue: set it with ALTER QMGR DEADQ(...), or name a queue")
}
