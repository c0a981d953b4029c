package qmgr

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A get by id finds the same message with the index as with a scan.
func TestIndexAgreesWithScan(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		m := New(Config{Name: "QM1"})
		q := &queue{name: "Q", attr: &queueAttr{}}
		id := func(name string) mqi.MsgId { return mqi.MsgId{byte(rapid.IntRange(1, 4).Draw(t, name))} }
		var all []*message
		for range rapid.IntRange(indexFrom, 100).Draw(t, "messages") {
			m.queues.seq++
			msg := &message{seq: m.queues.seq, lane: uint8(rapid.IntRange(0, 2).Draw(t, "lane")), state: msgAvailable}
			msg.md.MsgId, msg.md.CorrelId = id("msgid"), id("correlid")
			msg.md.setGroup(groupFields{GroupId: id("groupid")})
			m.queues.insert(q, msg)
			if rapid.IntRange(0, 9).Draw(t, "indexes") == 0 {
				q.indexBy(idKind(rapid.IntRange(0, int(idKinds)-1).Draw(t, "kind")))
			}
			all = append(all, msg)
			if rapid.IntRange(0, 3).Draw(t, "fate") == 0 {
				i := rapid.IntRange(0, len(all)-1).Draw(t, "which")
				m.queues.extract(q, all[i])
				all = append(all[:i], all[i+1:]...)
			}
			if len(all) > 0 && rapid.Bool().Draw(t, "hold") {
				all[rapid.IntRange(0, len(all)-1).Draw(t, "which")].state = msgGot
			}
		}
		w := matcherOf(rapid.SampledFrom([]int32{1, 2, 3, 5, 6, 7}).Draw(t, "match"), &mqi.MD{MsgId: id("msgid"), CorrelId: id("correlid"), GroupId: id("groupid")})
		p := position{rapid.IntRange(0, 9).Draw(t, "lane"), rapid.Uint64Range(0, m.queues.seq).Draw(t, "after")}
		var want *message
		for msg := q.next(p); msg != nil && want == nil; msg = q.next(msg.position()) {
			if msg.available() && w.matches(msg) {
				want = msg
			}
		}
		if got := q.find(&w, p); got != want {
			t.Fatalf("index finds %+v, a scan %+v", got, want)
		}
	})
}
