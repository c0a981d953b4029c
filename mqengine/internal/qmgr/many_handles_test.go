package qmgr

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
)

var openTemporary = &call.Open{OpenReq: api.OpenReq{Options: mqi.MQOO_INPUT_AS_Q_DEF}, Temporary: true}

func TestTemporaryQueue_SortsNoQueues(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for c := range ConnID(3) {
		r.must(r.connect(c+1, "requester"), openTemporary)
		r.step(Disconnect{Conn: c})
	}
	r.must(3, openTemporary)
	check(t, "the queues were sorted", r.m.catalog.sorted != nil, false)
}

func TestReaderList_GrowsInPlaceAndKeepsOldSamples(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)")
	q := r.m.catalog.queues["Q"]
	arrays := map[*api.Reader]bool{}
	for c := range ConnID(64) {
		r.open(r.connect(c+1, fmt.Sprint(c+1)), "Q", out)
		r.open(c+1, "Q", in)
		arrays[&q.readers[0]] = true
	}
	check(t, "few copies", len(arrays) < 16, true)

	sample := q.counts(false).Readers
	before := fmt.Sprint(sample)
	for c := range ConnID(64) {
		if id := 64 - c; id != 5 && id != 9 {
			r.step(Disconnect{Conn: id})
			r.open(r.connect(100, "passing"), "Q", in)
			r.step(Disconnect{Conn: 100})
		}
	}
	check(t, "the old sample", fmt.Sprint(sample), before)
	equal(t, "readers", len(q.readers), 2)
	check(t, "tags", q.readers[0].Tag+" "+q.readers[1].Tag, "5 9")
}

// BenchmarkManyHandles measures one open and its close among many.
func BenchmarkManyHandles(b *testing.B) {
	for name, open := range map[string]api.Request{"temporary": openTemporary, "readers": api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: in}} {
		for _, count := range []ConnID{512, 4096} {
			b.Run(fmt.Sprint(name, "=", count), func(b *testing.B) {
				r := newRig(b)
				r.define("DEFINE QLOCAL(Q)")
				for b.Loop() {
					for c := range count {
						r.must(r.connect(c+1, "client"), open)
					}
					for c := range count {
						r.step(Disconnect{Conn: c + 1})
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(count), "ns/handle")
			})
		}
	}
}
