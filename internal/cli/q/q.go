package q

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// qRun is one run of q.
type qRun struct {
	*qOptions
	env  *cmdutil.Env
	conn local.Conn // the connection for the input, or the only one
	to   local.Conn // the connection for the output; may be conn
	qmgr string     // the name of conn's queue manager
	in   local.Handle
	from string // resolved name of the input queue
	outs []qOutput
	sink io.Writer // the file of -F when getting
	disk syncFile  // the regular file that receives the got messages, if any

	replies    local.Handle // -r+
	replyQ     string       // the reply queue that messages name
	replyQMgr  string
	properties []mqi.Property // the properties for new messages, from #p

	scan  qScan // -h
	done  int   // messages put, or got
	unit  int   // messages since the last commit
	every int   // commit after this many messages; 0 for no syncpoint
	dirty bool  // there is work under syncpoint
	batch bool  // every is only an upper limit; see getInBatch
	begin time.Time
	far   qProgress
}

// qOutput is one output queue.
type qOutput struct {
	od     mqi.OD
	handle local.Handle
	same   bool // it has the name of the input queue
}

// NewCommand returns the command q, which works like the q of SupportPac MA01.
func NewCommand(env *cmdutil.Env) *cobra.Command {
	return &cobra.Command{
		Use:                "q [-I Q | -i Q] [-o Q] [-m QM] [options]",
		Short:              "Put, get, browse and move messages",
		Long:               qUsage,
		Example:            qExample,
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			o, err := Parse(args)
			if err != nil {
				return cmdutil.Usagef("q: %w", err)
			}
			if o.help {
				_, err := io.WriteString(env.Stdout, qUsage+"Examples\n"+qExample+"\n")
				return err
			}
			r := &qRun{qOptions: o, env: env}
			ctx, stop := cmdutil.UntilSignal(cmd.Context())
			defer stop()
			if err = r.connect(ctx); err == nil {
				err = r.run(ctx)
			}
			return r.exitOf(ctx, err)
		},
	}
}

// exitOf returns the exit code of a run. As in MA01, that is the reason code modulo 256.
func (r *qRun) exitOf(ctx context.Context, err error) error {
	if exit := cmdutil.SignalExit(ctx); exit != nil {
		return exit
	}
	var exit *cmdutil.ExitError
	if err == nil || errors.As(err, &exit) {
		return err
	}
	reason := mqi.ReasonOf(err)
	code := int(reason) % 256
	if code == 0 {
		code = 1
	}
	var call *mqi.Error
	switch {
	case !errors.As(err, &call):
		code = cmdutil.ExitFailed
	case reason == mqi.MQRC_NO_MSG_AVAILABLE:
		code = 0
	case r.exit == 'c' && call.CompCode == mqi.MQCC_WARNING:
		code = 4
	case r.exit == 'c':
		code = 8
	}
	if r.exit == 'z' {
		code = 0
	}
	if code == 0 {
		fmt.Fprintf(r.env.Stderr, "q: %s\n", cmdutil.OneLine(err.Error()))
		return nil
	}
	return &cmdutil.ExitError{Code: code, Err: err}
}

// run does the work and disconnects. It commits the open units of work if there was no error.
func (r *qRun) run(ctx context.Context) error {
	r.begin = time.Now()
	r.far = newQProgress(r.env.Stderr, r.progress, r.begin)
	err := r.work(ctx)
	now := time.Now()
	r.far.end(r.done, now)
	if r.timings {
		r.printTimes(now.Sub(r.begin))
	}
	// An error or a signal backs out the open unit of work.
	end := context.WithoutCancel(ctx)
	if err == nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	if err != nil && r.dirty && !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
		for _, c := range r.conns() {
			err = errors.Join(err, c.Back(end))
		}
		r.verbosef(1, "backed out")
	}
	if err == nil {
		err = r.flush(end)
	}
	if err == nil && r.close != 0 {
		err = r.closeQueue(end)
	}
	if r.noDisc {
		return err
	}
	for _, c := range r.conns() {
		err = errors.Join(err, c.Disconnect(end))
	}
	return err
}

// connect connects to the queue manager, and to a second one if the output is there.
func (r *qRun) connect(ctx context.Context) error {
	dir, err := r.env.DataDir(r.data)
	if err != nil {
		return err
	}
	name := ""
	if len(r.qmgrs) > 0 {
		name = r.qmgrs[0]
	}
	if r.conn, err = r.env.Connect(ctx, dir, name, "q"); err != nil {
		return err
	}
	r.qmgr, _ = r.conn.QMgr()
	r.verbosef(1, "connected to %s", r.qmgr)
	r.to = r.conn
	if len(r.qmgrs) > 1 {
		if r.to, err = r.env.Connect(ctx, dir, r.qmgrs[1], "q"); err != nil {
			return errors.Join(err, r.conn.Disconnect(context.WithoutCancel(ctx)))
		}
		r.verbosef(1, "connected to %s", r.qmgrs[1])
	}
	return nil
}

// conns returns the connections, output first. The output commits first, so a crash between the two commits
// duplicates a message instead of losing it.
func (r *qRun) conns() []local.Conn {
	if r.to != r.conn {
		return []local.Conn{r.to, r.conn}
	}
	return []local.Conn{r.conn}
}

func (r *qRun) work(ctx context.Context) error {
	r.every = r.commit
	moves := r.input != "" && len(r.outputs) > 0 && !r.browse
	if r.every == 0 && (moves || r.echo || len(r.outputs) > 1) {
		// Without syncpoint, a crash could lose a message in transit, or leave it on only some of the
		// output queues.
		r.every = 1
	}
	if r.input == "" {
		return r.produce(ctx)
	}
	if err := r.openInput(ctx); err != nil {
		return err
	}
	if len(r.outputs) > 0 {
		return r.move(ctx)
	}
	return r.consumeTo(ctx)
}

func (r *qRun) openInput(ctx context.Context) error {
	options := mqi.MQOO_INPUT_SHARED
	switch {
	case r.browse:
		options = mqi.MQOO_BROWSE // not for input, so that browsing does not count as a reader
	case r.exclusive:
		options = mqi.MQOO_INPUT_EXCLUSIVE
	}
	if r.filter != "" {
		options |= mqi.MQOO_BROWSE
	}
	if len(r.outputs) > 0 {
		options |= mqi.MQOO_SAVE_ALL_CONTEXT
	}
	od := mqi.OD{ObjectName: r.input, SelectionString: r.selector}
	if named := r.target(r.input); named.ObjectQMgrName == r.qmgr { // otherwise the separator is part of the name
		od.ObjectName, r.input = named.ObjectName, named.ObjectName
	}
	h, res, err := r.conn.Open(ctx, od, options|r.quiescing(mqi.MQOO_FAIL_IF_QUIESCING))
	if err != nil {
		return err
	}
	r.in, r.from = h, res.ResolvedQName
	if r.from == "" {
		r.from = r.input
	}
	r.verbosef(1, "opened %s", r.from)
	return nil
}

// consumeTo calls consume, and writes to the file of -F if there is one.
func (r *qRun) consumeTo(ctx context.Context) error {
	switch r.whole {
	case "":
		return r.consume(ctx)
	case "/dev/stdout": // the shell may have opened a file with content for appending
		r.sink = cmdutil.Raw(r.env.Stdout)
		return r.consume(ctx)
	}
	if info, err := os.Stat(r.whole); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		return cmdutil.Usagef("q: cannot write messages to %s: the file is not empty; name a new file, or move this one away", r.whole)
	}
	// Two runs can find the same file empty. Both append, so neither overwrites the messages of the other.
	f, err := os.OpenFile(r.whole, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666) //nolint:gosec // the umask decides, as for a redirection
	if err != nil {
		return cmdutil.Usagef("q: %w", err)
	}
	r.sink = f
	return errors.Join(r.consume(ctx), f.Close())
}

// quiescing returns the given FAIL_IF_QUIESCING option, or 0 with -xq.
func (r *qRun) quiescing(option int32) int32 {
	if r.goOn {
		return 0
	}
	return option
}

// count counts a message, and commits when the unit of work is full.
func (r *qRun) count(ctx context.Context) error {
	r.done++
	r.far.step(r.done, time.Now)
	if r.every == 0 {
		return nil
	}
	r.unit++
	if r.unit < r.every {
		return nil
	}
	return r.flush(ctx)
}

// flush commits the open unit of work.
func (r *qRun) flush(ctx context.Context) error {
	if r.unit == 0 {
		return nil
	}
	if err := r.syncOutput(); err != nil {
		return err
	}
	for _, c := range r.conns() {
		// A signal must not back out a message that is already written.
		if err := c.Commit(context.WithoutCancel(ctx)); err != nil {
			return err
		}
	}
	r.verbosef(3, "%s committed", wording.Count(r.unit, "message"))
	r.unit = 0
	return nil
}

// closeQueue closes the input queue, or the only output queue, with the options of -aD or -aP.
func (r *qRun) closeQueue(ctx context.Context) error {
	conn, h := r.conn, r.in
	if r.input == "" && len(r.outs) == 1 {
		conn, h = r.to, r.outs[0].handle
	}
	if h == 0 {
		return cmdutil.Usagef("q: -aD and -aP delete the input queue, or the only output queue that is open")
	}
	return conn.Close(ctx, h, r.close)
}

// limited reports whether the limit of -L is reached.
func (r *qRun) limited() bool { return r.limit > 0 && r.done >= r.limit }

// verbosef prints a message on stderr if -v is at least level.
func (r *qRun) verbosef(level int, format string, args ...any) {
	if r.verbose >= level {
		fmt.Fprintf(r.env.Stderr, "q: "+format+"\n", args...)
	}
}

// printTimes prints the timings of -t in MA01's format.
func (r *qRun) printTimes(d time.Duration) {
	ms := float64(d) / float64(time.Millisecond)
	fmt.Fprintf(r.env.Stderr, "%d Iterations in %.2f ms, Average = %.2fms or %.1f per second\n",
		r.done, ms, ms/float64(max(r.done, 1)), float64(r.done)/max(d.Seconds(), 1e-6))
}

// putSyncpoint returns the put option for -p.
func (r *qRun) putSyncpoint(persistence int32) int32 {
	if r.every > 0 && (!r.ifPers || persistence == mqi.MQPER_PERSISTENT) {
		r.dirty = true
		return mqi.MQPMO_SYNCPOINT
	}
	return mqi.MQPMO_NO_SYNCPOINT
}

// getSyncpoint returns the get option for -p.
func (r *qRun) getSyncpoint() int32 {
	if r.every == 0 || r.browse {
		return mqi.MQGMO_NO_SYNCPOINT
	}
	r.dirty = true
	if r.ifPers {
		return mqi.MQGMO_SYNCPOINT_IF_PERSISTENT
	}
	return mqi.MQGMO_SYNCPOINT
}
