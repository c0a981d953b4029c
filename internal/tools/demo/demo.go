package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/config/rulecheck"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/situations"
)

// ErrFailed means that a check failed. The failed checks have been printed.
var ErrFailed = errors.New("the demo's checks did not hold")

// scenario is the state of one run of the demo.
type scenario struct {
	*timeline
	cluster  *cluster
	lever    lever
	interval time.Duration // the longest sample interval of the rules
	maxWait  time.Duration // the longest max_wait of the rules
	graceEnd time.Time     // by then the daemons have taken the extra sample that ends their grace
	putter   mqengine.Conn
	notes    *ledger
	readers  map[string]*reader
	journals map[string]*follower
	failed   []string
	audience bool // wait for someone to open the console
	watched  bool // someone has opened it
}

// Run runs the demo. The error wraps ErrFailed if a check failed; any other error means that the demo could
// not run.
func Run(ctx context.Context, o Options) (err error) {
	if o.Speed <= 0 {
		o.Speed = 1
	}
	s := &scenario{timeline: newTimeline(o.Out, o.JSONL), notes: newLedger(), readers: map[string]*reader{}, journals: map[string]*follower{}}
	s.printEvent("start", "", "three queue managers in a temporary directory: %s puts, %s and %s host %s in cluster %s", putterQM, deadQM, servedQM, queueName, clusterName)
	if s.interval, err = s.chooseSpeed(&o); err != nil {
		return err
	}
	if len(s.failed) > 0 {
		s.result(s.failed)
		return fmt.Errorf("%w: %s", ErrFailed, s.failed[0])
	}
	if s.cluster, err = startCluster(ctx, &o); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.cluster.close()) }()
	var followers sync.WaitGroup
	following, stop := context.WithCancel(ctx)
	defer followers.Wait()
	defer stop()
	for _, name := range []string{deadQM, servedQM} {
		daemon := s.cluster.daemons[name]
		f := &follower{qmgr: name, read: func(ctx context.Context, after string, limit int) ([]json.RawMessage, string, error) {
			page, err := daemon.Actions(ctx, httpapi.ActionsQuery{After: after, Limit: limit})
			return page.Actions, page.Next, err
		}}
		s.journals[name] = f
		followers.Go(func() { f.follow(following, s.timeline) })
		s.printEvent("daemon", name, "hosted on %s, API at http://%s/api/v1/status", daemon.HostedAddr(), daemon.Addr())
	}
	s.printEvent("console", deadQM, "console at %s", s.cluster.daemons[deadQM].ConsoleURL())
	s.audience = o.Audience
	if err := s.runStages(ctx); err != nil {
		return err
	}
	if o.Keep && len(s.failed) == 0 {
		s.result(nil)
		s.keep(ctx, &o)
	}
	stop()
	followers.Wait()
	if err := s.endReaders(ctx); err != nil {
		return err
	}
	if !o.Keep || len(s.failed) > 0 {
		s.result(s.failed)
	}
	if len(s.failed) > 0 {
		return fmt.Errorf("%w: %d of them", ErrFailed, len(s.failed))
	}
	return s.err
}

// chooseSpeed reads the rules and returns their longest sample interval, scaled by the speed. If o.Hurry is
// set, it raises the speed for slow rules, which often sample only every five minutes.
func (s *scenario) chooseSpeed(o *Options) (time.Duration, error) {
	longest, err := s.readRules(o)
	if err != nil {
		return 0, err
	}
	if o.Hurry && longest > longWait {
		o.Speed = min(longest.Seconds(), MaxSpeed)
		s.printEvent("speed", "", "the rules sample every %v: everything runs %.0f times as fast (--speed 1 runs in real time)", longest, o.Speed)
	}
	s.maxWait = time.Duration(float64(s.maxWait) / o.Speed)
	return time.Duration(float64(longest) / o.Speed), nil
}

// readRules finds the lever of the rules and returns their longest sample interval. The minimum is one
// second, the interval of examples/rules.yaml. Rules that do not watch the demo's queue fail a check at once,
// instead of by a timeout.
func (s *scenario) readRules(o *Options) (time.Duration, error) {
	longest := time.Second
	if o.Rules == "" {
		s.lever = priorityLever("0")
		return longest, nil
	}
	rules, problems, err := rulecheck.LoadAlone([]string{o.Rules}, nil)
	if err != nil {
		return 0, err
	}
	if rules == nil {
		return 0, &daemon.RulesError{Problems: problems}
	}
	row, watched := situations.Row{Queue: queueName, Clusters: []string{clusterName}}, false
	var actions []situations.Action
	for _, r := range rules.Situations {
		if r.Runs(deadQM) && r.Watch.Match(&row) {
			watched = true
			if r.Enabled && !r.Observe {
				actions = append(actions, r.Actions...)
			}
		}
		longest, s.maxWait = max(longest, r.Schedule.Interval(time.Now())), max(s.maxWait, r.MaxWait)
	}
	s.lever = leverOf(actions)
	if !watched {
		s.failCheck("a situation of %s watches %s in cluster %s on %s, the only queue of the demo", o.Rules, queueName, clusterName, deadQM)
	}
	return longest, nil
}

// limit returns the timeout of a stage that waits for the rules.
func (s *scenario) limit() time.Duration { return patience + idleSamples*s.interval + s.maxWait }

func (s *scenario) failCheck(format string, args ...any) {
	s.failed = append(s.failed, fmt.Sprintf(format, args...))
}

// runStages runs the stages in order. It stops at the first stage that fails, since later stages depend on
// it.
func (s *scenario) runStages(ctx context.Context) error {
	var err error
	if s.putter, err = s.cluster.connect(ctx, putterQM, "putter"); err != nil {
		return err
	}
	defer func() { _ = s.putter.Disconnect(context.WithoutCancel(ctx)) }() // the putter has no open handles by then
	for _, stage := range []func(context.Context) (bool, error){
		s.openReaders, s.runDaemons, s.waitChannels, s.waitNormal, s.awaitViewer, s.firstBatch, s.secondBatch, s.stopReader,
		s.waitLowered, s.waitRead, s.returnReader, s.waitNormal, s.finalChecks,
	} {
		ok, err := stage(ctx)
		if err != nil {
			return err
		}
		if !ok {
			return nil
		}
	}
	return nil
}

func (s *scenario) endReaders(ctx context.Context) error {
	var errs []error
	for name, r := range s.readers {
		if err := r.end(ctx); err != nil {
			errs = append(errs, fmt.Errorf("the reader on %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// keep prints commands that the user can try, and waits until ctx is cancelled.
func (s *scenario) keep(ctx context.Context, o *Options) {
	program := o.Program
	if program == "" {
		program = "situationd"
	}
	s.plain("\nThe cluster goes on running until this is interrupted. The console is at %s\nIn another terminal:\n\n", s.cluster.daemons[deadQM].ConsoleURL())
	s.plain("  export SITUATIOND_DATA=%s\n", s.cluster.dir)
	for _, command := range []string{
		"status --qmgr " + deadQM + " --watch",
		"actions --qmgr " + deadQM,
		"lowered --qmgr " + deadQM,
		"q -I" + queueName + " -m" + deadQM + " -w60",
		"q -o" + queueName + " -m" + putterQM + "        # type #100, end with Ctrl-D",
	} {
		s.plain("  %s %s\n", program, command)
	}
	s.plain("  echo 'DISPLAY QCLUSTER(%s) CLUSQMGR %s' | %s mqsc %s\n\n", queueName, s.lever.attribute, program, putterQM)
	if s.jsonl {
		s.write(line{Event: "kept", Text: s.cluster.dir})
	}
	<-ctx.Done()
}
