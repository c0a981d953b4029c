package mqengine

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// BenchmarkSelector measures an empty get with a selector, by the number of messages that do not match. It also
// reports the reader's first scan, and a put with a get on another queue during each of the two.
func BenchmarkSelector(b *testing.B) {
	for _, depth := range []int{1000, 100_000, 1_000_000} {
		b.Run(fmt.Sprint(depth), func(b *testing.B) { benchmarkSelector(b, depth) })
	}
}

func benchmarkSelector(b *testing.B, depth int) {
	ctx := b.Context()
	qm, _ := startFolder(b, b.TempDir())
	c := connectTo(b, qm)
	run(b, c, "ALTER QMGR CUSTOM('NPMEMORY(1024)')")
	run(b, c, "DEFINE QLOCAL(DEEP) MAXDEPTH(999999999)")
	run(b, c, "DEFINE QLOCAL(OTHER)")
	order := &local.Message{MD: mqi.NewMD(), Props: []mqi.Property{{Name: "region", Type: 's', Value: []byte("US")}}}
	out := open(b, c, "DEEP", mqi.MQOO_OUTPUT)
	for range depth {
		if _, err := c.Put(ctx, out, order, mqi.PMO{}); err != nil {
			b.Fatal(err)
		}
	}
	in, _, err := c.Open(ctx, mqi.OD{ObjectName: "DEEP", SelectionString: "region = 'EU'"}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		b.Fatal(err)
	}
	emptyGet := func() {
		if _, err := c.Get(ctx, in, mqi.MD{}, mqi.GMO{MaxLength: -1}); !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
			b.Fatal(err)
		}
	}

	var firstScan time.Duration
	duringScan := roundTripsDuring(b, qm, func() {
		start := time.Now()
		emptyGet()
		firstScan = time.Since(start)
	})
	duringGets := roundTripsDuring(b, qm, func() {
		for b.Loop() {
			emptyGet()
		}
	})
	b.ReportMetric(float64(duringGets[len(duringGets)/2].Microseconds()), "µs-median-trip")
	b.ReportMetric(firstScan.Seconds()*1000, "ms-first-scan")
	b.ReportMetric(slices.Max(duringScan).Seconds()*1000, "ms-longest-trip-in-scan")
}

// roundTripsDuring puts and gets on the queue OTHER while work runs, and returns the sorted times.
func roundTripsDuring(b *testing.B, qm *QueueManager, work func()) (trips []time.Duration) {
	ctx, c := b.Context(), connectTo(b, qm)
	h := open(b, c, "OTHER", mqi.MQOO_INPUT_SHARED|mqi.MQOO_OUTPUT)
	var isDone atomic.Bool
	var client sync.WaitGroup
	client.Go(func() {
		for len(trips) == 0 || !isDone.Load() {
			start := time.Now()
			_, putErr := c.Put(ctx, h, &local.Message{MD: mqi.NewMD()}, mqi.PMO{})
			_, getErr := c.Get(ctx, h, mqi.MD{}, mqi.GMO{MaxLength: -1})
			trips = append(trips, time.Since(start))
			if err := errors.Join(putErr, getErr); err != nil {
				b.Error(err)
				return
			}
		}
	})
	work()
	isDone.Store(true)
	client.Wait()
	slices.Sort(trips)
	return trips
}
