package gameday

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// BenchmarkManyAtOnce measures the CPU time needed when an application server with many queues dies and returns.
// It measures the whole process: two daemons and five queue managers, including the samples taken meanwhile.
// The figure for draining includes the lowering.
func BenchmarkManyAtOnce(b *testing.B) {
	// Calls take no virtual time here. Otherwise the larger outage would last for more samples, whose cost has
	// nothing to do with the outage.
	for _, pause := range []*time.Duration{&commandTime, &moveTime, &commitTime} {
		was := *pause
		*pause = 0
		b.Cleanup(func() { *pause = was })
	}
	for _, queues := range []int{100, 1000} {
		b.Run(fmt.Sprintf("queues=%d", queues), func(b *testing.B) {
			var lower, restore, drain time.Duration
			for b.Loop() {
				onVirtualTime(b, func(t *testing.T) {
					l, r := serverOutage(t, queues, 0)
					lower, restore = lower+l, restore+r
				})
				onVirtualTime(b, func(t *testing.T) {
					d, _ := serverOutage(t, queues, 3)
					drain += d
				})
			}
			b.ReportMetric(0, "ns/op") // hide it: it is mostly the time to build the cluster
			for unit, sum := range map[string]time.Duration{"lower": lower, "restore": restore, "drain": drain} {
				b.ReportMetric(float64(sum.Milliseconds())/float64(b.N), unit+"-cpu-ms/op")
			}
		})
	}
}

// onVirtualTime runs fn in a synctest bubble. It starts a nested test, because synctest does not accept a benchmark.
func onVirtualTime(b *testing.B, fn func(*testing.T)) {
	all := func(_, _ string) (bool, error) { return true, nil }
	if !testing.RunTests(all, []testing.InternalTest{{Name: b.Name(), F: func(t *testing.T) { synctest.Test(t, fn) }}}) {
		b.FailNow()
	}
}

// serverOutage ends all readers of one instance while each of its queues holds some messages,
// and starts them again. It returns the processor time until every queue is lowered and
// drained, and until every queue is restored.
func serverOutage(t *testing.T, queues, messages int) (out, back time.Duration) {
	text := "version: 3\nsituations:\n  - availability: {queue: \"PAY.*\", cluster: C1, by: priority, redistribute: %s}\n"
	rules := func(site) (string, error) {
		if messages == 0 {
			return fmt.Sprintf(text, "never"), nil
		}
		return fmt.Sprintf(text, "true"), nil
	}
	ctx, cancel := context.WithCancel(t.Context())
	p := newPlay(ctx, t, site{queues: queues, noMonQ: true}, &contender{rules: rules}, scratch(t))
	defer p.close()
	defer cancel()
	p.build()
	server := p.openAll(p.instances[0], messages)
	p.openAll(p.instances[1], 0)
	p.startWatchdogs(rand.New(rand.NewPCG(1, 1)))
	p.wait(leadTime)

	abandon(ctx, server)
	out = p.processorTimeUntil(queues + queues*messages)
	p.wait(leadTime)
	p.openAll(p.instances[0], 0)
	return out, p.processorTimeUntil(2*queues + queues*messages)
}

// openAll opens every queue of an instance for input, and puts messages that it never gets.
func (p *play) openAll(in *instance, messages int) local.Conn {
	conn, err := in.connect(p.ctx, api.Appl{Tag: "server", PID: 1})
	if err != nil {
		p.t.Fatal(err)
	}
	for i := range p.site.queues {
		od := mqi.OD{ObjectName: p.site.queue(i)}
		_, _, err := conn.Open(p.ctx, od, mqi.MQOO_INPUT_SHARED)
		p.check(err)
		for range messages {
			msg := &local.Message{MD: mqi.NewMD(), Body: []byte("request")}
			msg.MD.Persistence = mqi.MQPER_PERSISTENT
			_, err := conn.Put1(p.ctx, od, msg, mqi.PMO{})
			p.check(err)
		}
	}
	return conn
}

// processorTimeUntil waits until the daemons have made the given number of ALTERs and moves, and returns the CPU
// time used meanwhile.
func (p *play) processorTimeUntil(changes int) time.Duration {
	used := func() time.Duration {
		var u unix.Rusage
		p.check(unix.Getrusage(unix.RUSAGE_SELF, &u))
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	runtime.GC()
	before, begin := used(), time.Now()
	done := func() int {
		w := p.watchdogsWork()
		return w.alters + w.moved
	}
	for done() < changes {
		if p.wait(time.Second); time.Since(begin) > quietTime {
			p.t.Fatalf("%d of %d changes after %v", done(), changes, quietTime)
		}
	}
	p.wait(time.Second) // the last changes are read back and recorded
	p.t.Logf("%d changes after %v", changes, time.Since(begin))
	return used() - before
}
