package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
)

// ErrFailed means that a check failed. The failed check has been printed.
var ErrFailed = errors.New("a check of the demo failed")

// scenario is the state of one run of the demo. Its durations are already divided by the speed.
type scenario struct {
	*timeline
	ruleFacts
	requestGap   time.Duration
	outageLength time.Duration
	readLimit    time.Duration // an unread request counts as missing after this time
	spedUp       bool          // the daemons run faster than the clock
	audience     bool          // wait for someone to open the console
	keep         bool          // the playground follows
	watched      bool          // someone has opened it

	narrator       *narrator
	alerts         *alertPrinter
	cluster        *cluster
	admin          local.Conn // displays putterQM's view of the cluster
	sender         *sender
	readers        map[string]application
	journals       map[string]*follower
	background     sync.WaitGroup // the sender and the followers
	daemonsStarted time.Time
	without, with  *outage
}

// Run runs the demo. The error wraps ErrFailed if a check failed; any other error means that the demo could
// not run.
func Run(ctx context.Context, o Options) error {
	if o.Speed <= 0 {
		o.Speed = 1
	}
	s := &scenario{
		timeline:   newTimeline(o.Out, o.JSONL, o.Rules != ""),
		requestGap: spedUp(requestGap, o.Speed), outageLength: spedUp(outageLength, o.Speed), audience: o.Audience, keep: o.Keep,
		readers: map[string]application{}, journals: map[string]*follower{}, without: newOutage(), with: newOutage(),
	}
	err := s.run(ctx, &o)
	if errors.As(err, new(failedCheck)) {
		s.result(strings.Split(err.Error(), "\n")) // a reader's error may follow the check, and explain it
		return fmt.Errorf("%w: %w", ErrFailed, err)
	}
	if err == nil && !o.Keep {
		s.result(nil)
	}
	return cmp.Or(err, s.err)
}

func (s *scenario) run(ctx context.Context, o *Options) (err error) {
	if s.ruleFacts, err = readRules(o.Rules); err != nil {
		return err
	}
	s.printText("start", putterQM+" sends requests to "+wording.Series(s.queueNames())+", read on "+deadQM+" and "+servedQM+".\n"+
		"The reader on "+deadQM+" dies twice under the same traffic.")
	s.chooseSpeed(o)
	s.readLimit = cmp.Or(o.readLimit, s.limit())
	s.narrator = newNarrator(s.timeline, s.queues)
	s.alerts = newAlertPrinter(s.narrator)
	url, stopAlerts, err := s.alerts.serve()
	if err != nil {
		return err
	}
	defer stopAlerts()
	o.alertURL = url
	if s.cluster, err = startCluster(ctx, o, s.queues); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.endApplications(ctx), s.cluster.close()) }()
	running, stop := context.WithCancel(ctx)
	defer s.background.Wait()
	defer stop()
	if err := s.runOutages(running); err != nil {
		return err
	}
	if !o.Keep { // no journal line or alert may follow the comparison
		s.alerts.mute()
		stop()
		s.background.Wait()
	}
	s.printComparison(compare(s.without, s.with, s.outageLength, s.maxWait))
	if o.Keep {
		return s.runPlayground(running)
	}
	return nil
}

// chooseSpeed sets the speed of the daemons. If o.Hurry is set, it raises that speed for slow rules, which often
// sample only every five minutes. The traffic keeps its pace.
func (s *scenario) chooseSpeed(o *Options) {
	if o.Hurry && s.interval > longWait {
		o.Speed = min(s.interval.Seconds(), MaxSpeed)
		s.printText("speed", fmt.Sprintf("The rules sample every %v. Here they run %.0f times as fast, so real waits are longer (--speed 1 shows them).", s.interval, o.Speed))
	}
	s.spedUp = o.Speed > 1
	s.interval = spedUp(s.interval, o.Speed)
	s.maxWait = spedUp(s.maxWait, o.Speed)
}

// endApplications ends the readers, and closes the demo's other connections.
func (s *scenario) endApplications(ctx context.Context) error {
	var errs []error
	for name := range s.readers {
		errs = append(errs, s.endReader(ctx, name))
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	// These connections have no unit of work, and a cancelled call may have broken them.
	if s.sender != nil {
		_ = s.sender.conn.Disconnect(ctx)
	}
	if s.admin != nil {
		_ = s.admin.Disconnect(ctx)
	}
	return errors.Join(errs...)
}
