package qmgr

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	inGroup   = mqi.MQMF_MSG_IN_GROUP
	lastIn    = mqi.MQMF_LAST_MSG_IN_GROUP
	segment   = mqi.MQMF_SEGMENT
	lastSeg   = mqi.MQMF_LAST_SEGMENT
	logical   = mqi.MQGMO_LOGICAL_ORDER
	complete  = mqi.MQGMO_COMPLETE_MSG
	allMsgs   = mqi.MQGMO_ALL_MSGS_AVAILABLE
	allSegs   = mqi.MQGMO_ALL_SEGMENTS_AVAILABLE
	browse1st = mqi.MQGMO_BROWSE_FIRST
	browseNxt = mqi.MQGMO_BROWSE_NEXT
)

// withFlags sets the message flags and puts in logical order.
func withFlags(flags int32) func(*api.PutReq) {
	return func(p *api.PutReq) { p.MD.MsgFlags, p.PMO.Options = flags, p.PMO.Options|mqi.MQPMO_LOGICAL_ORDER }
}

// groupAt sets the group id, sequence number, offset and flags, so that messages can be put in any order.
func groupAt(id byte, number, offset, flags int32) func(*api.PutReq) {
	return func(p *api.PutReq) {
		p.MD.GroupId, p.MD.MsgSeqNumber, p.MD.Offset, p.MD.MsgFlags = mqi.MsgId{id}, number, offset, flags
	}
}

func groupRig(t *testing.T) (*rig, ConnID, uint32) {
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)")
	c := r.connect(1, "app")
	return r, c, r.open(c, "Q", inOut|mqi.MQOO_BROWSE)
}

// In logical order, two interleaved groups are returned one after the other.
func TestLogicalOrder(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	for _, x := range []struct {
		text string
		f    func(*api.PutReq)
	}{
		{"a2", groupAt(1, 2, 0, inGroup)}, {"b1", groupAt(2, 1, 0, inGroup)}, {"single", nil}, {"a1", groupAt(1, 1, 0, inGroup)},
		{"b2", groupAt(2, 2, 0, lastIn)}, {"a3", groupAt(1, 3, 0, lastIn)},
	} {
		if x.f == nil {
			x.f = func(*api.PutReq) {}
		}
		r.put(c, h, x.text, x.f)
	}
	var got []string
	browse := []string{r.get(c, h, browse1st|logical)}
	for range 6 {
		browse = append(browse, r.get(c, h, browseNxt|logical))
	}
	check(t, "browsed", strings.Join(browse, " "), "b1 b2 single a1 a2 a3 2033")
	for range 7 {
		got = append(got, r.get(c, h, logical))
	}
	check(t, "got", strings.Join(got, " "), "b1 b2 single a1 a2 a3 2033")
}

// In the middle of a group, a get in logical order accepts only the group's next message.
func TestGroupIsWaitedFor(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	r.put(c, h, "a1", groupAt(1, 1, 0, inGroup))
	check(t, "first", r.get(c, h, logical), "a1")
	r.put(c, h, "other")
	r.put(c, h, "a3", groupAt(1, 3, 0, lastIn))
	check(t, "the second is not there", r.get(c, h, logical), "2033")
	req := getReq(h, logical|mqi.MQGMO_WAIT)
	req.GMO.WaitInterval = mqi.MQWI_UNLIMITED
	tag := r.send(c, req)
	check(t, "waits", r.answer(tag), "waiting")
	r.put(c, h, "again", func(*api.PutReq) {})
	check(t, "still waits", r.answer(tag), "waiting")
	r.put(c, h, "a2", groupAt(1, 2, 0, inGroup))
	check(t, "second message arrives", r.answer(tag), "a2")
	check(t, "the end", r.get(c, h, logical), "a3")
	check(t, "then the rest", r.get(c, h, logical), "other")
}

// With MQGMO_ALL_MSGS_AVAILABLE a group is visible only once it is complete.
func TestAllMessagesAvailable(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	req := getReq(h, logical|allMsgs|mqi.MQGMO_WAIT)
	req.GMO.WaitInterval = 60_000
	tag := r.send(c, req)
	r.put(c, h, "g1", groupAt(1, 1, 0, inGroup))
	r.put(c, h, "g3", groupAt(1, 3, 0, lastIn))
	check(t, "incomplete", r.answer(tag), "waiting")
	r.put(c, h, "g2-uncommitted", groupAt(1, 2, 0, inGroup), inUnit)
	check(t, "uncommitted", r.answer(tag), "waiting")
	r.must(c, api.CommitReq{})
	check(t, "complete", r.answer(tag), "g1")
	// The remaining messages are returned although the group is no longer complete.
	check(t, "second", r.get(c, h, logical|allMsgs), "g2-uncommitted")
	check(t, "third", r.get(c, h, logical|allMsgs), "g3")
	r.put(c, h, "x2", groupAt(2, 2, 0, lastIn))
	check(t, "a group without its beginning, any order", r.get(c, h, allMsgs), "2033")
	check(t, "without the option", r.get(c, h, 0), "x2")
}

// MQGMO_COMPLETE_MSG reassembles segments into one message.
func TestSegmentsArePutTogether(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	r.put(c, h, "one-", withFlags(segment), persistent)
	r.put(c, h, "two-", withFlags(segment), persistent)
	check(t, "not whole", r.get(c, h, complete), "2033")
	check(t, "not whole", r.get(c, h, allSegs), "2033")
	res := r.put(c, h, "three", withFlags(lastSeg), persistent)
	check(t, "returned offset", res.Offset, 8)
	check(t, "returned flags", res.MsgFlags, segment|lastSeg)
	r.crash()
	c = r.connect(1, "app")
	h = r.open(c, "Q", inOut|mqi.MQOO_BROWSE)
	check(t, "browsed whole", r.get(c, h, browse1st|complete), "one-two-three")
	check(t, "under the cursor", r.get(c, h, mqi.MQGMO_BROWSE_MSG_UNDER_CURSOR|complete), "one-two-three")
	req := getReq(h, complete)
	req.GMO.MaxLength = 6
	tag := r.send(c, req)
	check(t, "too long", r.answer(tag), "2080")
	check(t, "the length", r.replies[tag].Result.(*api.GetResult).Length, 13)
	check(t, "truncated text", r.texts[tag], "one-tw")
	tag = r.send(c, getReq(h, complete|mqi.MQGMO_SYNCPOINT))
	check(t, "got", r.answer(tag), "one-two-three")
	md := r.replies[tag].Result.(*api.GetResult).MD
	check(t, "no segment any more", fmt.Sprint(md.MsgFlags, md.Offset), "0 0")
	check(t, "in the unit", r.counts("Q"), "0/3")
	r.must(c, api.BackReq{})
	check(t, "back", r.counts("Q"), "3/0")
	check(t, "browse the second", r.get(c, h, browse1st)+r.get(c, h, browseNxt), "one-two-")
	check(t, "cursor is not on a first segment", r.get(c, h, mqi.MQGMO_MSG_UNDER_CURSOR|complete), "2034")
	check(t, "each alone", r.get(c, h, 0)+r.get(c, h, 0), "one-two-")
	check(t, "the last alone", r.get(c, h, logical), "2033")
}

// With MQMF_SEGMENTATION_ALLOWED, the queue manager splits a message that exceeds MAXMSGL.
func TestQueueManagerSplitsIntoSegments(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q) MAXMSGL(40) MAXDEPTH(3)")
	c := r.connect(1, "app")
	h := r.open(c, "Q", inOut)
	long := strings.Repeat("0123456789", 9)
	may := func(p *api.PutReq) { p.MD.MsgFlags |= mqi.MQMF_SEGMENTATION_ALLOWED }
	check(t, "segmentation not allowed", r.call(c, r.putReq(h, long)).Reason, mqi.MQRC_MSG_TOO_BIG_FOR_Q)
	r.put(c, h, long, may, persistent)
	check(t, "three of 32 bytes", r.counts("Q"), "3/0")
	check(t, "no room for more", r.call(c, r.putReq(h, long, may)).Reason, mqi.MQRC_Q_FULL)
	r.crash()
	c = r.connect(1, "app")
	h = r.open(c, "Q", inOut)
	check(t, "whole", r.get(c, h, complete), long)
	r.put(c, h, long, may, persistent, inUnit)
	r.must(c, api.BackReq{})
	r.put(c, h, long, may)
	check(t, "one", r.get(c, h, 0), long[:32])
	check(t, "two", r.get(c, h, 0), long[32:64])
	check(t, "three", r.get(c, h, 0), long[64:])
	headers, bodies := stored(r)
	check(t, "nothing is left", fmt.Sprint(headers, bodies, len(r.bodies)), "0 0 0")
}

// MAXUMSGS limits the segments of one message, even for a put outside syncpoint.
func TestSegmentsAreAUnitOfWork(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q) MAXMSGL(16)", "ALTER QMGR MAXUMSGS(2)")
	c := r.connect(1, "app")
	h := r.open(c, "Q", inOut)
	may := withFlags(mqi.MQMF_SEGMENTATION_ALLOWED)
	long := strings.Repeat("0123456789abcdef", 3)
	for what, unit := range map[string]func(*api.PutReq){"outside": func(*api.PutReq) {}, "inside": inUnit} {
		check(t, what+" a unit", r.call(c, r.putReq(h, long, may, unit)).Reason, mqi.MQRC_SYNCPOINT_LIMIT_REACHED)
	}
	check(t, "no segment remains", r.counts("Q"), "0/0")
	r.put(c, h, long[:32], may)
	check(t, "two", r.counts("Q"), "2/0")
}

// Puts and gets in logical order report an abandoned group, inconsistent options and invalid fields.
func TestLogicalOrderViolations(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	put := func(change ...func(*api.PutReq)) string {
		reply := r.call(c, r.putReq(h, "xx", change...))
		return fmt.Sprint(reply.CompCode, int(reply.Reason))
	}
	failed, warned := fmt.Sprint(mqi.MQCC_FAILED), fmt.Sprint(mqi.MQCC_WARNING)
	r.put(c, h, "g", withFlags(inGroup))
	check(t, "not in the group", put(withFlags(0)), failed+" 2241")
	check(t, "another unit", put(withFlags(inGroup), inUnit), failed+" 2245")
	check(t, "persistence", put(withFlags(inGroup), persistent), failed+" 2185")
	r.put(c, h, "g", withFlags(inGroup|segment))
	check(t, "no segment", put(withFlags(inGroup)), failed+" 2242")
	check(t, "inconsistent last-in-group flag", put(withFlags(lastIn|segment)), failed+" 2242")
	check(t, "logical message abandoned", put(), warned+" 2242")
	r.put(c, h, "g", withFlags(inGroup))
	check(t, "group abandoned", put(), warned+" 2241")
	check(t, "after leaving logical order", put(), fmt.Sprint(mqi.MQCC_OK, 0))
	r.put(c, h, "g", withFlags(inGroup))
	reply := r.call(c, api.CloseReq{Handle: h})
	check(t, "closed in the middle", fmt.Sprint(reply.CompCode, int(reply.Reason)), warned+" 2241")
	check(t, "closed", r.get(c, h, 0), "2019")

	h = r.open(c, "Q", inOut|mqi.MQOO_BROWSE)
	check(t, "one", r.get(c, h, logical|mqi.MQGMO_SYNCPOINT), "g")
	check(t, "another unit", r.get(c, h, logical), "2245")
	tag := r.send(c, getReq(h, mqi.MQGMO_SYNCPOINT))
	check(t, "after leaving logical order", fmt.Sprint(r.replies[tag].CompCode, int(r.replies[tag].Reason), r.texts[tag]), warned+" 2241g")
	r.must(c, api.BackReq{})
	check(t, "browse", r.get(c, h, browse1st|logical), "g")
	check(t, "browse without logical order", r.get(c, h, browseNxt), "2259")
	check(t, "no handle", r.call(c, api.PutReq{OD: mqi.OD{ObjectName: "Q"}, MD: mqi.NewMD(), PMO: mqi.PMO{Options: mqi.MQPMO_LOGICAL_ORDER}}).Reason, mqi.MQRC_OPTIONS_ERROR)
	for want, change := range map[string]func(*api.PutReq){
		"2249": func(p *api.PutReq) { p.MD.MsgFlags = 1 << 7 },
		"2250": func(p *api.PutReq) { p.MD.MsgSeqNumber = 0 },
		"2251": func(p *api.PutReq) { p.MD.Offset = 5 },
		"2252": func(p *api.PutReq) { p.MD.OriginalLength, p.MD.MsgFlags, p.MD.MsgType = -7, segment, mqi.MQMT_REPORT },
		"2253": func(p *api.PutReq) { p.MD.MsgFlags, p.Body = segment, BodyRef{} },
		"2029": func(p *api.PutReq) { p.MD.MsgType = 77 },
		"2061": func(p *api.PutReq) { p.MD.Report = 0x00040000 },
		"2027": func(p *api.PutReq) { p.MD.Report = mqi.MQRO_COA },
	} {
		check(t, "put", put(change), failed+" "+want)
	}
}

// A backout restores the handle's position in the group.
func TestBackoutRestoresGroupPosition(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	for i, flags := range []int32{inGroup, inGroup, lastIn} {
		r.put(c, h, fmt.Sprint("g", i+1), withFlags(flags))
	}
	const sync = logical | mqi.MQGMO_SYNCPOINT
	check(t, "one", r.get(c, h, sync), "g1")
	r.must(c, api.CommitReq{})
	check(t, "two", r.get(c, h, sync), "g2")
	check(t, "three", r.get(c, h, sync), "g3")
	r.must(c, api.BackReq{})
	check(t, "two again", r.get(c, h, sync), "g2")
	r.must(c, api.BackReq{})
	put := func(flags int32) api.PutResult { return r.put(c, h, "p", withFlags(flags), inUnit) }
	first := put(inGroup)
	r.must(c, api.CommitReq{})
	check(t, "second", put(inGroup).MsgSeqNumber, 2)
	check(t, "third", put(inGroup).MsgSeqNumber, 3)
	r.must(c, api.BackReq{})
	again := put(lastIn)
	check(t, "second again", again.MsgSeqNumber, 2)
	check(t, "the same group", again.GroupId, first.GroupId)
}

// For any order of arrival, logical order returns each group whole and in order.
// With MQGMO_ALL_MSGS_AVAILABLE it returns no incomplete group.
func TestLogicalOrderForAnyArrivalOrder(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		r := newRig(t)
		r.define("DEFINE QLOCAL(Q)")
		c := r.connect(1, "app")
		h := r.open(c, "Q", inOut)
		type part struct{ group, number, segment, size int }
		var parts []part
		want := map[int]string{}
		for g := 1; g <= rapid.IntRange(1, 4).Draw(rt, "groups"); g++ {
			size := rapid.IntRange(1, 4).Draw(rt, "size")
			missing := rapid.IntRange(0, 3).Draw(rt, "missing") // one group in four lacks its last segment
			var texts []string
			for n := 1; n <= size; n++ {
				segments := rapid.IntRange(1, 3).Draw(rt, "segments")
				for s := range segments {
					if missing != 1 || n != size || s != segments-1 {
						parts = append(parts, part{g, n, s, segments})
					}
				}
				texts = append(texts, strings.Repeat(fmt.Sprint(g, n), segments))
			}
			if missing != 1 {
				want[g] = strings.Join(texts, ",")
			}
			for i := range parts {
				if parts[i].group == g && parts[i].number == size {
					parts[i].number = -size // a negative number marks the group's last message
				}
			}
		}
		for _, p := range rapid.Permutation(parts).Draw(rt, "order") {
			flags, number := inGroup, p.number
			if number < 0 {
				flags, number = inGroup|lastIn, -number
			}
			if p.size > 1 {
				flags |= segment
				if p.segment == p.size-1 {
					flags |= lastSeg
				}
			}
			text := fmt.Sprint(p.group, number)
			r.put(c, h, text, groupAt(byte(p.group), int32(number), int32(p.segment*len(text)), flags), persistent)
		}
		if rapid.Bool().Draw(rt, "restart") {
			r.crash()
			c = r.connect(1, "app")
			h = r.open(c, "Q", inOut)
		}
		got := map[int][]string{}
		last := 0
		for {
			tag := r.send(c, getReq(h, logical|complete|allMsgs))
			text := r.answer(tag)
			if text == "2033" {
				break
			}
			g := int(r.replies[tag].Result.(*api.GetResult).MD.GroupId[0])
			if len(got[g]) > 0 && last != g {
				rt.Fatalf("group %d was interleaved with another", g)
			}
			last = g
			got[g] = append(got[g], text)
		}
		if len(got) != len(want) {
			rt.Fatalf("got %v, want %v", got, want)
		}
		for g, text := range want {
			if strings.Join(got[g], ",") != text {
				rt.Fatalf("group %d: got %v, want %s", g, got[g], text)
			}
		}
	})
}

// A locked message is visible only to the handle that locked it.
func TestBrowseLock(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	r.put(c, h, "one", persistent)
	r.put(c, h, "two")
	d := r.connect(2, "other")
	g := r.open(d, "Q", inOut|mqi.MQOO_BROWSE)
	const lock = mqi.MQGMO_LOCK
	check(t, "locked", r.get(c, h, browse1st|lock), "one")
	check(t, "counts", r.counts("Q"), "2/0")
	check(t, "invisible to a browse", r.get(d, g, browse1st), "two")
	check(t, "invisible to a get", r.get(d, g, mqi.MQGMO_SYNCPOINT), "two")
	check(t, "nothing else", r.get(d, g, 0), "2033")
	r.must(d, api.BackReq{})
	check(t, "visible to its handle", r.get(c, h, mqi.MQGMO_BROWSE_MSG_UNDER_CURSOR|lock), "one")
	check(t, "the lock follows the cursor", r.get(c, h, browseNxt|lock), "two")
	check(t, "free again", r.get(d, g, browse1st), "one")
	r.must(c, api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_UNLOCK, MaxLength: -1}})
	check(t, "unlocked", r.get(d, g, browseNxt), "two")
	check(t, "no lock any more", r.get(c, h, mqi.MQGMO_UNLOCK), "2209")

	check(t, "locked", r.get(c, h, browse1st|lock), "one")
	req := getReq(g, mqi.MQGMO_WAIT)
	req.GMO.WaitInterval = mqi.MQWI_UNLIMITED
	check(t, "the other", r.get(d, g, 0), "two")
	tag := r.send(d, req)
	check(t, "waits for the lock", r.answer(tag), "waiting")
	r.must(c, api.CloseReq{Handle: h})
	check(t, "closing unlocks", r.answer(tag), "one")

	h = r.open(c, "Q", inOut|mqi.MQOO_BROWSE)
	r.put(c, h, "three", persistent)
	check(t, "locked", r.get(c, h, browse1st|lock), "three")
	check(t, "under the cursor", r.get(c, h, mqi.MQGMO_MSG_UNDER_CURSOR|mqi.MQGMO_SYNCPOINT), "three")
	check(t, "got", r.counts("Q"), "0/1")
	r.step(Disconnect{Conn: c, Abrupt: true})
	check(t, "back", r.get(d, g, browse1st|lock), "three")
	check(t, "the end of the queue unlocks", r.get(d, g, browseNxt), "2033")
	check(t, "free", r.get(d, g, 0), "three")
}

// A handle with a selection string sees only matching messages.
func TestSelection(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	colour := func(v string) func(*api.PutReq) {
		return func(p *api.PutReq) {
			p.Props = append(p.Props, mqi.Property{Name: "colour", Type: 's', Value: []byte(v)},
				mqi.Property{Name: "usr.weight", Type: 'i', Value: []byte{0, 0, 0, 0, 0, 0, 0, byte(len(v))}})
		}
	}
	open := func(text string, options int32) Reply {
		return r.call(c, api.OpenReq{OD: mqi.OD{ObjectName: "Q"}, Options: options, Selection: text})
	}
	red := open("colour = 'red' AND weight = 3", in|mqi.MQOO_BROWSE).Result.(api.OpenResult).Handle
	req := getReq(red, mqi.MQGMO_WAIT)
	req.GMO.WaitInterval = mqi.MQWI_UNLIMITED
	tag := r.send(c, req)
	r.put(c, h, "plain")
	r.put(c, h, "blue1", colour("blue"))
	check(t, "waits", r.answer(tag), "waiting")
	r.put(c, h, "red1", colour("red"))
	check(t, "selected", r.answer(tag), "red1")
	r.put(c, h, "red2", colour("red"), persistent, priority(5))
	r.put(c, h, "red3", colour("red"), persistent)
	check(t, "browsed", r.get(c, red, browse1st)+r.get(c, red, browseNxt)+r.get(c, red, browseNxt), "red2red32033")
	r.crash()
	c = r.connect(1, "app")
	red = open("usr.colour LIKE 'r%' AND Root.MQMD.Priority < 5 AND Root.MQMD.Persistence = 1", in).Result.(api.OpenResult).Handle
	check(t, "by the descriptor", r.get(c, red, 0), "red3")
	check(t, "no more", r.get(c, red, 0), "2033")
	id := r.put(c, r.open(c, "Q", out), "id").MsgId
	one := open(fmt.Sprintf(`Root.MQMD.MsgId = "0x%x" AND JMSPriority = 0 AND JMSDeliveryMode = 'NON_PERSISTENT' AND Root.MQMD.PutDate = '20260504'`, id), in).Result.(api.OpenResult).Handle
	check(t, "by the identifier", r.get(c, one, 0), "id")
	check(t, "invalid selector", open("colour == 1", in).Reason, mqi.MQRC_SELECTOR_SYNTAX_ERROR)
	check(t, "too long", open(strings.Repeat("x", 10241), in).Reason, mqi.MQRC_SELECTION_STRING_ERROR)
	check(t, "the limit", open(strings.Repeat("x", 10241), in).Detail, "the selector has 10241 bytes, and the limit is 10240; shorten it")
	check(t, "the limit of nesting", strings.Contains(open(strings.Repeat("(", 201), in).Detail, "deeper than 200"), true)
	check(t, "not for output", open("colour = 1", out).Reason, mqi.MQRC_SELECTION_STRING_ERROR)
}

// A group with an expired message is incomplete.
func TestExpiredGroupIsNotComplete(t *testing.T) {
	t.Parallel()
	r, c, h := groupRig(t)
	r.put(c, h, "g1", groupAt(1, 1, 0, inGroup))
	r.put(c, h, "g2", groupAt(1, 2, 0, lastIn), func(p *api.PutReq) { p.MD.Expiry = 10 })
	check(t, "complete", r.get(c, h, browse1st|allMsgs), "g1")
	r.after(2 * time.Second)
	check(t, "incomplete", r.get(c, h, browse1st|allMsgs), "2033")
}
