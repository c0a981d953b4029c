package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// The schedule of a round.
const (
	sendEvery   = 250 * time.Millisecond // on each queue
	healthyFor  = 40 * time.Second       // the daemons need 30 s to regard a reader as steady
	sendingFor  = 60 * time.Second       // after the fault
	outageFor   = 75 * time.Second
	recoveryMax = 2 * time.Minute // a message that is not done by then is lost
	quietFor    = 7 * time.Second // the wait for repeated work; Spring reconnects every 5 s
)

// outageContender is a column of the table.
type outageContender struct {
	name      string
	isArtemis bool
	isTuned   bool // Artemis' cluster connection has the short timeouts of its manual's example
	// disconnects adds Artemis' slow-consumer policy KILL, or our rule with stop_connection.
	disconnects bool
	protect     []string // flags of `protect`; without any, no daemon runs
	// targets limit the longest wait by fault, apart from the messages that the reader holds.
	targets map[string]time.Duration
	// heldTargets limit the wait of those messages.
	heldTargets map[string]time.Duration
}

func (c outageContender) String() string { return c.name }

func outageContenders() []outageContender {
	moving := waitTargets(32*time.Second, 36*time.Second)
	toIdle := waitTargets(7*time.Second, 12*time.Second)
	inHand := map[string]time.Duration{"killed": 9 * time.Second, "frozen": 14 * time.Second, "blocked": 14 * time.Second}
	return []outageContender{
		{name: "no-watchdog"},
		{name: "protect", protect: []string{"--move"}, targets: moving},
		{name: "to-idle", protect: []string{"--move", "--to-idle"}, targets: toIdle},
		{name: "recipe", protect: []string{"--move", "--to-idle", "--backed-out-once"}, disconnects: true, targets: toIdle, heldTargets: inHand},
		{name: "artemis", isArtemis: true},
		{name: "artemis-kill", isArtemis: true, disconnects: true},
		{name: "artemis-tuned", isArtemis: true, isTuned: true},
	}
}

func waitTargets(hung, slow time.Duration) map[string]time.Duration {
	return map[string]time.Duration{"killed": 5 * time.Second, "frozen": hung, "blocked": hung, "slow": slow}
}

type cellKey struct{ fault, contender string }

// outages plays several cells at the same time: each contender has a cluster, and each fault a queue in it.
type outages struct {
	*amqpRun
	faults     []fault
	contenders []outageContender
	together   int // contenders that play at the same time
	worst      map[cellKey]outcome
}

func outagesMain(args []string) error {
	r, flags := newAMQPRun("outages", 1)
	o := &outages{amqpRun: r, faults: faults(), contenders: outageContenders(), worst: make(map[cellKey]outcome)}
	selectFlag(flags, "rows", &o.faults)
	selectFlag(flags, "contenders", &o.contenders)
	flags.IntVar(&o.together, "together", 2, "contenders that play at the same time")
	return r.execute(flags, args, o.measure)
}

func (o *outages) measure(ctx context.Context) error {
	if o.together < 1 {
		return errors.New("outages: -together must be positive")
	}
	for n := 1; n <= o.rounds; n++ {
		for _, faults := range groupFaults(o.faults) {
			for contenders := range slices.Chunk(o.contenders, o.together) {
				if err := o.playRound(ctx, n, faults, contenders); err != nil {
					return fmt.Errorf("round %d: %w", n, err)
				}
			}
		}
	}
	o.printSummary()
	return o.printDetails()
}

func (o *outages) playRound(ctx context.Context, n int, faults []fault, contenders []outageContender) (err error) {
	var clusters []*outageCluster
	defer func() {
		for _, c := range clusters {
			err = errors.Join(err, c.stop())
		}
	}()
	for _, contender := range contenders {
		o.logf("round %d: starting %s", n, contender)
		s, err := o.newSite(fmt.Sprintf("%s-%s-%d", contender, faults[0], n))
		if err != nil {
			return err
		}
		c := &outageCluster{site: s, contender: contender, faults: faults}
		clusters = append(clusters, c)
		if err := c.start(ctx); err != nil {
			return fmt.Errorf("%s: %w", contender, err)
		}
	}
	faultAt := time.Now().Add(healthyFor)
	o.logf("round %d: sending; the outage begins at %s, for %v", n, faultAt.Format(time.TimeOnly), outageFor)
	plays, ctx := errgroup.WithContext(ctx)
	for _, c := range clusters {
		plays.Go(func() error {
			if err := c.play(ctx, faultAt); err != nil {
				return fmt.Errorf("%s: %w", c.contender, err)
			}
			return nil
		})
	}
	if err := plays.Wait(); err != nil {
		return err
	}
	for _, c := range clusters {
		if err := o.score(c, faultAt); err != nil {
			return fmt.Errorf("%s: %w", c.contender, err)
		}
	}
	return nil
}

func (o *outages) score(c *outageCluster, faultAt time.Time) error {
	queues, err := c.readHistories()
	if err != nil {
		return err
	}
	for _, f := range c.faults {
		result := scoreOutage(queues[f.queue()], f.holds, faultAt)
		result.isValid = wasShared(queues[f.queue()], faultAt)
		o.logf("%s, %s: %s", f, c.contender, result.summary())
		key := cellKey{f.name, c.contender.name}
		o.worst[key] = o.worst[key].worse(result)
	}
	return nil
}
