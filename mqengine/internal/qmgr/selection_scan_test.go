package qmgr

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	selectEU = "region = 'EU'"
	// longScan is a depth that a scan cannot pass in two turns.
	longScan = 3 * maxScanCost
)

func region(name string) func(*api.PutReq) {
	return func(req *api.PutReq) { req.Props = []mqi.Property{{Name: "region", Type: 's', Value: []byte(name)}} }
}

// scanRig has the queue Q, which connection 1 has open as handle 1.
type scanRig struct {
	*rig
	lastConn ConnID
}

func newScanRig(t *testing.T) *scanRig {
	r := &scanRig{newRig(t), 1}
	r.define("DEFINE QLOCAL(Q) MAXDEPTH(999999)")
	r.open(r.connect(1, "producer"), "Q", in|out)
	return r
}

func (r *scanRig) fill(name string, count int) {
	for i := range count {
		r.put(1, 1, fmt.Sprint(name, i), region(name))
	}
}

// reader returns a new connection, whose handle 1 selects messages of Q.
func (r *scanRig) reader(selector string) ConnID {
	r.lastConn++
	c := r.connect(r.lastConn, "reader")
	r.must(c, api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: in | mqi.MQOO_BROWSE, Selection: selector})
	return c
}

// getSlowly is a get that must need a long scan.
func (r *scanRig) getSlowly(c ConnID, options int32) string {
	r.t.Helper()
	tag := r.send(c, getReq(1, options))
	check(r.t, "a long scan", r.answer(tag), "waiting")
	r.after(time.Second)
	return r.answer(tag)
}

func TestSelection_LongScanHoldsUpOnlyItsConnection(t *testing.T) {
	t.Parallel()
	r := newScanRig(t)
	r.put(1, 1, "first", region("ASIA"))
	r.fill("US", longScan)
	r.fill("EU", 1)
	c := r.reader(selectEU)
	get, commit := r.send(c, getReq(1, mqi.MQGMO_SYNCPOINT)), r.send(c, api.CommitReq{})
	r.after(scanPause)
	check(t, "get and commit", r.answer(get)+" "+r.answer(commit), "waiting waiting")
	check(t, "a short scan", r.get(r.reader("region = 'ASIA'"), 1, 0), "first")
	r.after(time.Second)
	check(t, "get", r.answer(get), "EU0")
	check(t, "counts", r.counts("Q"), fmt.Sprint(longScan, "/0"))
}

func TestSelection_ScansShareATurnAndTakeTurns(t *testing.T) {
	t.Parallel()
	r := newScanRig(t)
	r.fill("US", 10)
	r.fill("ASIA", 1)
	r.fill("US", longScan)
	readers := []ConnID{r.reader(selectEU), r.reader(selectEU), r.reader("region = 'ASIA'")}
	for _, c := range readers {
		r.m.Step(r.now, Call{Conn: c, Tag: 1<<32 + uint64(c), Request: getReq(1, 0)}, &r.fx)
	}
	check(t, "cost of the turn", r.fx.scanCost, maxScanCost)
	r.settle()
	r.after(3 * scanPause)
	check(t, "the short scan", r.answer(1<<32+uint64(readers[2])), "ASIA0")
	check(t, "a long scan", r.answer(1<<32+uint64(readers[0])), "waiting")
}

func TestSelection_ParkedGetEndsLikeAWaitingOne(t *testing.T) {
	t.Parallel()
	r := newScanRig(t)
	r.fill("US", longScan)
	r.fill("EU", 1)
	c := r.reader(selectEU)
	parked, queued := r.send(c, getReq(1, 0)), r.send(c, getReq(1, 0))
	r.send(c, api.CancelReq{Tag: queued})
	r.send(c, api.CancelReq{Tag: parked})
	check(t, "cancelled", r.answer(parked)+" "+r.answer(queued), "2033 2033")
	r.send(c, getReq(1, 0))
	r.step(Disconnect{Conn: c})
	inhibited := r.send(r.reader(selectEU), getReq(1, 0))
	r.define("ALTER QLOCAL(Q) GET(DISABLED)")
	r.after(time.Second)
	check(t, "inhibited", r.answer(inhibited), "2016")
	check(t, "counts", r.counts("Q"), fmt.Sprint(longScan+1, "/0"))
	check(t, "selections", len(r.m.catalog.queues["Q"].selections), 1)
}

// A second scan of the deep queue would not answer at once.
func TestSelection_ExaminesNoMessageTwice(t *testing.T) {
	t.Parallel()
	r := newScanRig(t)
	r.put(1, 1, "uncommitted", region("EU"), inUnit)
	r.fill("EU", 1)
	r.fill("US", longScan)
	c, browser, retries := r.reader(selectEU), r.reader(selectEU), r.reader("Root.MQMD.BackoutCount > 0")
	check(t, "browse", r.get(browser, 1, mqi.MQGMO_BROWSE_NEXT), "EU0")
	check(t, "first scan of the browser", r.getSlowly(browser, mqi.MQGMO_BROWSE_NEXT), "2033")
	check(t, "empty browse", r.get(browser, 1, mqi.MQGMO_BROWSE_NEXT), "2033")
	check(t, "first scan for retries", r.getSlowly(retries, 0), "2033")
	check(t, "get", r.get(c, 1, mqi.MQGMO_SYNCPOINT), "EU0")
	check(t, "first scan", r.getSlowly(c, 0), "2033")
	check(t, "empty get beside held matches", r.get(c, 1, 0), "2033")
	r.must(c, api.BackReq{})
	r.must(1, api.CommitReq{})
	r.put(1, 1, "urgent", region("EU"), priority(9))
	check(t, "changed message", r.get(retries, 1, mqi.MQGMO_BROWSE_FIRST), "EU0")
	check(t, "gets", r.drain(c, 1), "urgent uncommitted EU0")
}

func TestSelection_RemembersFewMatchesAndMissesNone(t *testing.T) {
	t.Parallel()
	const count = maxMatches + 10
	r := newScanRig(t)
	r.fill("EU", count)
	c := r.reader(selectEU)
	lane := &r.m.catalog.queues["Q"].selections[0].lanes[0]
	for _, options := range []int32{mqi.MQGMO_BROWSE_NEXT, mqi.MQGMO_SYNCPOINT, 0} {
		for i := range count {
			equal(t, "message", r.get(c, 1, options), fmt.Sprint("EU", i))
			equal(t, "is bounded", len(lane.matches) <= maxMatches, true)
		}
		equal(t, "end", r.get(c, 1, options), "2033")
		r.must(c, api.BackReq{})
	}
}

func TestSelection_AgreesWithAPlainScan(t *testing.T) {
	t.Parallel()
	r := newScanRig(t)
	q := r.m.catalog.queues["Q"]
	options := []int32{0, mqi.MQGMO_SYNCPOINT, mqi.MQGMO_BROWSE_FIRST, mqi.MQGMO_BROWSE_NEXT, mqi.MQGMO_BROWSE_NEXT | mqi.MQGMO_LOCK}
	testseed.Check(t, func(t *rapid.T) {
		readers := []ConnID{r.reader(selectEU), r.reader("Root.MQMD.BackoutCount = 1"), r.reader("Root.MQMD.BackoutCount <> 1")}
		defer func() {
			for _, c := range readers {
				r.step(Disconnect{Conn: c})
			}
			r.must(1, api.BackReq{})
			r.drain(1, 1)
		}()
		for i := range 100 {
			c := rapid.SampledFrom(readers).Draw(t, "reader")
			switch rapid.IntRange(0, 5).Draw(t, "action") {
			case 0, 1:
				req := r.putReq(1, fmt.Sprint("m", i), region(rapid.SampledFrom([]string{"EU", "US"}).Draw(t, "region")))
				req.MD.Priority = rapid.Int32Range(0, 2).Draw(t, "priority")
				req.PMO.Options = rapid.SampledFrom([]int32{0, mqi.MQPMO_SYNCPOINT}).Draw(t, "syncpoint")
				r.must(1, req)
			case 2:
				r.must(rapid.SampledFrom([]ConnID{1, c}).Draw(t, "unit"), rapid.SampledFrom([]api.Request{api.BackReq{}, api.CommitReq{}}).Draw(t, "end"))
			default:
				h, o := r.m.sessions.conns[c].handles[0], rapid.SampledFrom(options).Draw(t, "options")
				from, want := headOfQueue, "2033"
				if o&mqi.MQGMO_BROWSE_NEXT != 0 && h.cursor.seq != 0 {
					from = h.cursor
				}
				h.withLockedVisible(func() {
					if msg := q.find(&matcher{selection: h.selection}, from); msg != nil {
						want = r.body(msg.body)
					}
				})
				if got := r.get(c, 1, o); got != want {
					t.Fatalf("got %s, but a plain scan finds %s", got, want)
				}
			}
		}
	})
}
