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

// ErrFailed says that a check did not hold; which one has been printed.
var ErrFailed = errors.New("the demo's checks did not hold")

// show is one performance.
type show struct {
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
	audience bool // wait for somebody who opens the console
	watched  bool // somebody has
}

// Run performs the demo. ErrFailed is wrapped when everything ran and a check
// did not hold; any other error says what could not be done.
func Run(ctx context.Context, o Options) (err error) {
	if o.Speed <= 0 {
		o.Speed = 1
	}
	s := &show{timeline: newTimeline(o.Out, o.JSONL), notes: newLedger(), readers: map[string]*reader{}, journals: map[string]*follower{}}
	s.say("start", "", "three queue managers in a temporary folder: %s puts, %s and %s host %s in cluster %s", putterQM, deadQM, servedQM, queueName, clusterName)
	if s.interval, err = s.pace(&o); err != nil {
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
		s.say("daemon", name, "hosted on %s, API at http://%s/api/v1/status", daemon.HostedAddr(), daemon.Addr())
	}
	s.say("console", deadQM, "console at %s", s.cluster.daemons[deadQM].ConsoleURL())
	s.audience = o.Audience
	if err := s.perform(ctx); err != nil {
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

// pace reads the rules for how long a stage may take, and hurries rules that
// nobody would wait for if o allows it: rules often sample every five minutes.
func (s *show) pace(o *Options) (time.Duration, error) {
	longest, err := s.readRules(o)
	if err != nil {
		return 0, err
	}
	if o.Hurry && longest > longWait {
		o.Speed = min(longest.Seconds(), MaxSpeed)
		s.say("speed", "", "the rules sample every %v: everything runs %.0f times as fast (--speed 1 does not hurry)", longest, o.Speed)
	}
	s.maxWait = time.Duration(float64(s.maxWait) / o.Speed)
	return time.Duration(float64(longest) / o.Speed), nil
}

// readRules finds the lever of the rules, and returns their longest sample interval, at least the
// second of examples/rules.yaml. Rules that watch nothing of the demo would only be waited for.
func (s *show) readRules(o *Options) (time.Duration, error) {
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
		s.missed("a situation of %s watches %s in cluster %s on %s, the only queue of the demo", o.Rules, queueName, clusterName, deadQM)
	}
	return longest, nil
}

// limit ends a stage that waits for the rules and hangs.
func (s *show) limit() time.Duration { return patience + idleSamples*s.interval + s.maxWait }

func (s *show) missed(format string, args ...any) {
	s.failed = append(s.failed, fmt.Sprintf(format, args...))
}

// perform plays the stages in order. A stage that did not come about ends the
// play, since those after it build on it.
func (s *show) perform(ctx context.Context) error {
	var err error
	if s.putter, err = s.cluster.connect(ctx, putterQM, "putter"); err != nil {
		return err
	}
	defer func() { _ = s.putter.Disconnect(context.WithoutCancel(ctx)) }() // nothing of it is open by then
	for _, stage := range []func(context.Context) (bool, error){
		s.openReaders, s.runDaemons, s.waitChannels, s.waitNormal, s.seat, s.firstBatch, s.secondBatch, s.stopReader,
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

func (s *show) endReaders(ctx context.Context) error {
	var errs []error
	for name, r := range s.readers {
		if err := r.end(ctx); err != nil {
			errs = append(errs, fmt.Errorf("the reader on %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// keep prints what can be tried and waits.
func (s *show) keep(ctx context.Context, o *Options) {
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
