package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"syscall"
	"time"
)

const (
	jmsQueue = "BENCH.Q"
	// fillBatch is the size of the transactions that fill or empty the queue outside the measurement.
	fillBatch = 500
	// artemisBuffer shortens the timeout of the journal's buffer to 0.1 ms. The default allows only 300 syncs a second.
	artemisBuffer = "-Dbench.bufferNanos=100000"
)

// jmsContender is a column of the table.
type jmsContender string

const (
	defaultWindow jmsContender = "situationd"
	readAhead     jmsContender = "read-ahead"
	lastRelease   jmsContender = releaseName
	artemis       jmsContender = "artemis"
)

func (c jmsContender) String() string { return string(c) }

// jmsRow is a row of the table.
type jmsRow struct {
	name, title string
	measured    string // "send", "receive" or "pool"
	batch       int    // messages in a transaction, or 0 for none
	count       int
	judged      jmsContender // its ratio to Artemis must reach goal
	goal        float64
}

func (r jmsRow) String() string { return r.name }
func (r jmsRow) isPool() bool   { return r.measured == "pool" }
func (r jmsRow) isMemory() bool { return r.name == "memory" }

func jmsRows() []jmsRow {
	return []jmsRow{
		{"send", "send, one at a time", "send", 0, 2000, defaultWindow, level},
		{"commit", "receive, commit each", "receive", 1, 2000, defaultWindow, 1.5},
		{"batch", "receive, commit every 100", "receive", 100, 8000, defaultWindow, 0.8},
		{"auto", "receive, auto-acknowledge", "receive", 0, 8000, readAhead, 1},
		{"pool", "go-amqp, 20 workers, jobs of 50 ms", "pool", 0, poolMessages, defaultWindow, level},
		{name: "memory"},
	}
}

// throughput measures one client at a time against single brokers.
type throughput struct {
	*amqpRun
	rows       []jmsRow
	contenders []jmsContender
	warmUps    int
	scale      float64
}

func throughputMain(args []string) error {
	r, flags := newAMQPRun("throughput")
	t := &throughput{amqpRun: r, rows: jmsRows(), contenders: []jmsContender{defaultWindow, readAhead, lastRelease, artemis}}
	selectFlag(flags, "rows", &t.rows)
	selectFlag(flags, "contenders", &t.contenders)
	flags.IntVar(&t.warmUps, "warm-ups", 3, "rounds before the measured ones")
	flags.Float64Var(&t.scale, "scale", 1, "factor for the number of messages in a round, and for the pool's time")
	return r.execute(flags, args, t.measure)
}

func (t *throughput) measure(ctx context.Context) error {
	if t.scale <= 0 || t.warmUps < 0 {
		return errors.New("throughput: -scale must be positive, and -warm-ups not negative")
	}
	if err := dropAbsentRelease(t.amqpRun, &t.contenders); err != nil {
		return err
	}
	wantsMemory := slices.ContainsFunc(t.rows, jmsRow.isMemory)
	t.rows = slices.DeleteFunc(t.rows, jmsRow.isMemory)
	if len(t.rows) > 0 {
		if err := t.compareRates(ctx); err != nil {
			return err
		}
	}
	if wantsMemory {
		return t.compareMemory(ctx)
	}
	return nil
}

// jmsBroker is a running contender.
type jmsBroker struct {
	*process
	contender jmsContender
	url       string
}

func (c jmsContender) start(ctx context.Context, s *site) (jmsBroker, error) {
	addresses, err := freeAddresses(1)
	if err != nil {
		return jmsBroker{}, err
	}
	b := jmsBroker{contender: c, url: "amqp://" + addresses[0]}
	const define = "DEFINE QLOCAL(" + jmsQueue + ") MAXDEPTH(99999999)"
	switch c {
	case defaultWindow:
		b.process, err = s.startQueueManager(ctx, "BENCH", addresses[0], define)
	case readAhead:
		b.process, err = s.startQueueManager(ctx, "READAHEAD", addresses[0], define+" DEFREADA(YES)")
	case lastRelease:
		b.process, err = s.withRelease().startQueueManager(ctx, "RELEASE", addresses[0], define)
	case artemis:
		broker, err := s.startArtemis(ctx, 0, []string{jmsQueue}, addresses, []string{artemisBuffer})
		if err != nil {
			return jmsBroker{}, err
		}
		b.process = broker.process
	}
	return b, err
}

func (s *site) startLoad(ctx context.Context, jvmOptions ...string) (*jvm, error) {
	args := append(jvmOptions, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "bench.Load")
	return s.startJVM(ctx, "client", "clients", args...)
}

// compareRates uses the same brokers and client in all rounds, because a new JVM is slow.
func (t *throughput) compareRates(ctx context.Context) (err error) {
	s, err := t.newSite("rates")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop()) }()
	var running []jmsBroker
	for _, c := range t.contenders {
		b, err := c.start(ctx, s)
		if err != nil {
			return err
		}
		defer b.end(syscall.SIGTERM) // a build with a profiler writes its file at a normal exit
		t.logf("%s is process %d", c, b.cmd.Process.Pid)
		running = append(running, b)
	}
	client, err := s.startLoad(ctx)
	if err != nil {
		return err
	}
	rates := make(rateTable)
	for n := range t.warmUps + t.rounds {
		if n == t.warmUps {
			t.logf("the warm-up is over")
			clear(rates)
		}
		for _, row := range t.rows {
			scale := t.scale
			if row.isPool() && n < t.warmUps {
				scale *= poolWarmUpShare
			}
			for i := range running {
				b := running[(n+i)%len(running)]
				perSecond, err := row.measure(ctx, client, b.url, scale)
				if err != nil {
					return fmt.Errorf("%s, %s: %w", row, b.contender, err)
				}
				t.logf("%s, %s: %.0f a second", row, b.contender, perSecond)
				key := rateKey{row.name, b.contender}
				rates[key] = append(rates[key], perSecond)
			}
		}
	}
	t.printRates(rates)
	return nil
}

// measure fills the queue and empties it, and returns the rate of the step that the row measures.
func (r jmsRow) measure(ctx context.Context, client *jvm, url string, scale float64) (_ float64, err error) {
	count := int(math.Ceil(float64(r.count) * scale))
	if r.isPool() {
		if err := client.do(ctx, "send", url, jmsQueue, count, fillBatch); err != nil {
			return 0, err
		}
		return measurePool(ctx, url, count, time.Duration(float64(poolFor)*scale))
	}
	var answer string
	for _, step := range []string{"send", "receive"} {
		if step == r.measured {
			answer, err = client.ask(ctx, step, url, jmsQueue, count, r.batch)
		} else {
			err = client.do(ctx, step, url, jmsQueue, count, fillBatch)
		}
		if err != nil {
			return 0, err
		}
	}
	return strconv.ParseFloat(answer, 64)
}
