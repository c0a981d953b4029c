package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxBacklog is the number of waiting requests at which the playground's sender pauses. It is far below MAXDEPTH.
const maxBacklog = 1000

// lookInterval is how often the playground looks at the backlog, the readers and the daemons.
const lookInterval = 500 * time.Millisecond

// usualRestore is the time after a restart from which the playground explains a missing restore.
const usualRestore = 9 * time.Second

// playground is the part of the demo that follows the outages with Options.Keep. One goroutine runs it.
type playground struct {
	*scenario
	backlog   int                  // the waiting requests at the last look
	refusals  []error              // the result of the last put on each queue
	printed   map[string]string    // the last text of each event that describes a state
	restarted map[string]time.Time // the readers whose restore the visitor is waiting for
}

// runPlayground sends requests, and carries out the visitor's orders to the readers, until ctx ends.
func (s *scenario) runPlayground(ctx context.Context) error {
	if err := writeScripts(s.cluster); err != nil {
		return fmt.Errorf("write the playground's commands: %w", err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	orders := make(chan string)
	inbox, err := startReader(ctx, s.cluster, putterQM, orderQueue, func(order string, _ time.Time) {
		select {
		case orders <- order:
		case <-ctx.Done():
		}
	})
	if err != nil {
		return err
	}
	// The last journal line of the outage belongs above the commands.
	_, _ = s.cluster.until(ctx, time.Second, func() (bool, error) {
		status := s.cluster.daemons[deadQM].Status()
		return !slices.ContainsFunc(s.queues, func(q *playedQueue) bool { return acting(status, q) }), nil
	})
	s.playsSince.Store(new(time.Now()))
	s.result(nil) // only now, so that a script can use the commands after this line
	s.plain("%s", instructions(s.cluster))
	if s.jsonl {
		s.write(line{Event: "kept", Text: s.cluster.dir})
	}
	p := &playground{scenario: s, refusals: make([]error, len(s.queues)), printed: map[string]string{}, restarted: map[string]time.Time{}}
	err = p.loop(ctx, orders)
	if ctx.Err() != nil {
		err = nil // an interrupt is the normal end
	}
	stop()
	return errors.Join(err, inbox.end(ctx))
}

func (p *playground) loop(ctx context.Context, orders <-chan string) error {
	requests, looks := time.NewTicker(p.requestGap), time.NewTicker(lookInterval)
	defer requests.Stop()
	defer looks.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case order := <-orders:
			p.carryOut(ctx, order)
		case <-requests.C:
			p.sendRequest(ctx)
		case <-looks.C:
			if err := p.look(ctx); err != nil {
				return err
			}
		}
	}
}

// carryOut runs an order of the script reader, such as "kill QM2".
func (p *playground) carryOut(ctx context.Context, order string) {
	verb, qmgr, _ := strings.Cut(order, " ")
	outcome, err := p.changeReader(ctx, verb, qmgr)
	delete(p.restarted, qmgr)
	switch {
	case err != nil:
		outcome = fmt.Sprintf("cannot %s the reader: %v", verb, err)
	case verb == "restart":
		p.restarted[qmgr] = time.Now()
	case len(p.loweredQueues(qmgr)) > 0:
		outcome += "; new requests for " + wording.Series(p.loweredQueues(qmgr)) + " avoid " + qmgr + " already"
	}
	p.printEvent("reader", qmgr, "%s", outcome)
}

func (p *playground) changeReader(ctx context.Context, verb, qmgr string) (outcome string, err error) {
	r := p.readers[qmgr]
	switch {
	case p.cluster.daemons[qmgr] == nil:
		return "", errors.New("only " + deadQM + " and " + servedQM + " have one")
	case verb == "restart":
		if r != nil {
			_ = p.endReader(ctx, qmgr) // a reader that has failed is replaced too
		}
		return "the reader is restarted", p.openReader(ctx, qmgr)
	case r == nil:
		return "", fmt.Errorf("the reader is dead; run ./reader restart %s", qmgr)
	case verb == "kill":
		return "the reader dies", p.endReader(ctx, qmgr)
	case verb == "freeze":
		r.hang()
		return "the reader freezes: it has the queue open, but reads nothing", nil
	}
	return "", errors.New("use kill, freeze or restart")
}

// sendRequest puts one request. A refused put is no error, because the visitor's rules may disable all instances.
func (p *playground) sendRequest(ctx context.Context) {
	if p.backlog >= maxBacklog {
		p.printChange("put", putterQM, fmt.Sprintf("pauses while %d requests are waiting", maxBacklog))
		return
	}
	body := p.sender.nextBody()
	p.refusals[p.sender.turn()] = p.sender.put(ctx, body)
	state := p.sender.describe()
	if err := cmp.Or(p.refusals...); err != nil {
		state = "cannot send: " + err.Error()
	}
	p.backlog++ // until the next look counts them
	if ctx.Err() == nil {
		p.printChange("put", putterQM, state)
	}
}

// look reports failed readers and faulty rule files, and counts the backlog. It fails if a part of the cluster has ended.
func (p *playground) look(ctx context.Context) error {
	if err := p.cluster.failure(); err != nil {
		return err
	}
	for qmgr, r := range p.readers {
		if err := r.failure(); err != nil {
			_ = p.endReader(ctx, qmgr) // it returns the same error
			delete(p.restarted, qmgr)
			p.printEvent("reader", qmgr, "the reader dies: %v", err)
		}
	}
	p.explainSlowRestores()
	p.printChange("rules", "", p.rulesFault())
	p.printChange("warning", "", p.rulesWarning())
	p.backlog = 0
	for qmgr, queues := range map[string][]string{putterQM: {transmitQueue}, deadQM: p.queueNames(), servedQM: p.queueNames()} {
		depth, err := p.cluster.depth(ctx, qmgr, queues...)
		if err != nil {
			return fmt.Errorf("count the requests on %s: %w", qmgr, err)
		}
		p.backlog += depth
	}
	return nil
}

// explainSlowRestores prints a hint if a restarted reader gets no requests. The rule waits longer after each failure,
// and a visitor causes many.
func (p *playground) explainSlowRestores() {
	for qmgr, at := range p.restarted {
		if time.Since(at) < usualRestore {
			continue
		}
		delete(p.restarted, qmgr)
		for _, queue := range p.loweredQueues(qmgr) {
			p.printEvent("hint", qmgr, "situationd waits longer after each failure; to end the wait: ./%s", cmdline.For(qmgr, "revert", queue))
		}
	}
}

// loweredQueues returns the played queues that the daemon of a queue manager has lowered.
func (p *playground) loweredQueues(qmgr string) []string {
	lowered := map[string]bool{}
	for _, l := range p.cluster.daemons[qmgr].API().Lowered().Lowered {
		lowered[l.Queue] = true
	}
	return slices.DeleteFunc(p.queueNames(), func(queue string) bool { return !lowered[queue] })
}

// rulesFault returns the first error in the rule files, or "". Both daemons read the same files.
func (p *playground) rulesFault() string {
	fault := p.cluster.daemons[deadQM].Status().Rules.Error
	if fault == "" {
		return ""
	}
	fault = strings.TrimPrefix(fault, daemon.ErrBadFiles.Error()+": ")
	fault = strings.ReplaceAll(fault, p.cluster.dir+"/", "") // the visitor is in that folder
	return "the previous rules stay in force: " + fault + "; ./situationd check FILE has the details"
}

// rulesWarning returns the warning about a rule that watches nothing, or "". The usual cause is a misspelt name.
func (p *playground) rulesWarning() string {
	for _, w := range p.cluster.daemons[deadQM].Status().Warnings {
		if w.Code == catalog.WatchesNothing {
			return w.Text
		}
	}
	return ""
}

// printChange prints an event unless its text is empty or unchanged.
func (p *playground) printChange(event, qmgr, text string) {
	if text != "" && text != p.printed[event] {
		p.printEvent(event, qmgr, "%s", text)
	}
	p.printed[event] = text
}
