package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// dimension is a quantity, such as the number of queues, that the growth benchmark multiplies by ten.
type dimension struct {
	name  string
	count int      // the smaller size
	steps []string // run calls meter.step once for each
	run   func(ctx context.Context, o options, m *meter) error
}

func dimensions() []dimension {
	return []dimension{
		{"queues", 2000, []string{"define as cluster queues", "restart", "display all"}, growQueues},
		{"messages", 50_000, []string{"put, 1 KiB each", "restart", "get"}, growMessages},
		{"members", 30, []string{"join a cluster", "all learn of a queue"}, growMembers},
	}
}

const growthRounds = 3

// growth prints the median cost of each step at two sizes. Each size runs in a separate process.
func (s *suite) growth(ctx context.Context) error {
	fmt.Fprint(s.out, "\n### Growth: ten times as many\n\n| | step | processor time, ms | ratio | live heap after it, MiB | ratio |\n|---|---|---|---|---|---|\n")
	for _, d := range dimensions() {
		var sizes [2][]map[string]string
		for range growthRounds {
			for i, count := range []int{d.count, 10 * d.count} {
				figures, err := s.measureGrowth(ctx, d.name, count)
				if err != nil {
					return err
				}
				sizes[i] = append(sizes[i], figures)
			}
		}
		for i, step := range d.steps {
			fmt.Fprintf(s.out, "| %d and %d %s | %s |", d.count, 10*d.count, d.name, step)
			for _, key := range []string{"ms", "mib"} {
				a, b := medianOf(sizes[0], key+strconv.Itoa(i)), medianOf(sizes[1], key+strconv.Itoa(i))
				fmt.Fprintf(s.out, " %.1f and %.1f | %.1f |", a, b, b/a)
			}
			fmt.Fprintln(s.out)
		}
	}
	return nil
}

func medianOf(rounds []map[string]string, key string) float64 {
	var values []float64
	for _, figures := range rounds {
		values = append(values, number(figures, key))
	}
	slices.Sort(values)
	return median(values)
}

func (s *suite) measureGrowth(ctx context.Context, name string, count int) (_ map[string]string, err error) {
	dir, err := s.tempDir()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	server, err := startSituationd(ctx, s, dir) // creates the queue manager
	if err != nil {
		return nil, err
	}
	server.stop()
	return runClient(ctx, 10*time.Minute, append(server.args, "-window", "256", "-count", strconv.Itoa(count), name)...)
}

// meter prints the cost of steps. After a step has failed it skips the others.
type meter struct {
	steps int
	err   error
}

func (m *meter) step(work func() error) {
	if m.err != nil {
		return
	}
	var before, after syscall.Rusage
	m.err = errors.Join(syscall.Getrusage(syscall.RUSAGE_SELF, &before), work(), syscall.Getrusage(syscall.RUSAGE_SELF, &after))
	used := after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()
	fmt.Printf("ms%d=%f mib%d=%f\n", m.steps, float64(used)/1e6, m.steps, float64(liveHeap())/(1<<20))
	m.steps++
}

// aroundRestart measures three steps: first, a restart of the queue manager, and last.
func (m *meter) aroundRestart(ctx context.Context, o options, first, last func(*mqengine.QueueManager) error) error {
	opt := mqengine.Options{Name: "BENCH", Folder: o.socket}
	qm, err := mqengine.Start(ctx, opt)
	if err != nil {
		return err
	}
	m.step(func() error { return first(qm) })
	m.err = errors.Join(m.err, qm.Close())
	m.step(func() (err error) {
		qm, err = mqengine.Start(ctx, opt)
		return err
	})
	if m.err != nil {
		return m.err
	}
	m.step(func() error { return last(qm) })
	return errors.Join(m.err, qm.Close())
}

func growQueues(ctx context.Context, o options, m *meter) error {
	return m.aroundRestart(ctx, o, func(qm *mqengine.QueueManager) error {
		_, err := qm.Command(ctx, "DEFINE CHANNEL(TO.BENCH) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(1414)') CLUSTER(C1)", "ALTER QMGR REPOS(C1)")
		if err != nil {
			return err
		}
		return repeat(o, func(i int) error {
			_, err := qm.Command(ctx, fmt.Sprintf("DEFINE QLOCAL(APP.Q%d) CLUSTER(C1)", i))
			return err
		})
	}, func(qm *mqengine.QueueManager) error {
		_, err := qm.Command(ctx, "DISPLAY QLOCAL(APP.*) CURDEPTH")
		return err
	})
}

func growMessages(ctx context.Context, o options, m *meter) error {
	each := func(call func(local.Conn, local.Handle) error) func(*mqengine.QueueManager) error {
		return func(*mqengine.QueueManager) error {
			conn, h, end, err := openQueue(ctx, o, mqi.MQOO_OUTPUT|mqi.MQOO_INPUT_SHARED)
			if err != nil {
				return err
			}
			defer end()
			return repeat(o, func(int) error { return call(conn, h) })
		}
	}
	put := func(c local.Conn, h local.Handle) error { return putOne(ctx, c, h, randomBody(o.size)) }
	get := func(c local.Conn, h local.Handle) error {
		_, err := c.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_NO_SYNCPOINT, MaxLength: -1})
		return err
	}
	return m.aroundRestart(ctx, o, each(put), each(get))
}

// growMembers runs all members in this process, so the figures cover the whole cluster.
func growMembers(ctx context.Context, o options, m *meter) error {
	names := make([]string, max(o.count, 1))
	for i := range names {
		names[i] = "QM" + strconv.Itoa(i+1)
	}
	var cluster *mqengine.Cluster
	m.step(func() (err error) {
		cluster, err = mqengine.NewCluster(ctx, "C1", names...)
		return err
	})
	if m.err != nil {
		return m.err
	}
	m.step(func() error {
		if _, err := cluster.QMgr(names[len(names)-1]).Command(ctx, "DEFINE QLOCAL(APP.Q) CLUSTER(C1)"); err != nil {
			return err
		}
		return cluster.Settle(ctx)
	})
	return errors.Join(m.err, cluster.Close())
}
