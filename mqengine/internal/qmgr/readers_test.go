package qmgr

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// readersOf sends a ReadersReq and formats each reader: tag, idle time, state and unit of work.
func (r *rig) readersOf(c ConnID, req api.ReadersReq) string {
	r.t.Helper()
	res, ok := r.call(c, req).Result.(*api.ReadersResult)
	if !ok {
		r.t.Fatalf("the reply has no ReadersResult")
	}
	var list []string
	for i := range res.Readers {
		x := &res.Readers[i]
		text := fmt.Sprintf("%s %ds", x.Appl.Tag, (r.now.UnixMilli()-x.Asked)/1000)
		if x.Waiting {
			text += " waits"
		}
		if x.Unit > 0 {
			text += fmt.Sprintf(" unit %d/%ds", x.Unit, (r.now.UnixMilli()-x.Since)/1000)
		}
		if x.Stopped {
			text += " stopped"
		}
		list = append(list, text)
	}
	return strings.Join(list, "; ")
}

// A reader counts as hung if it makes no MQGET. A waiting get counts as activity, and so does a recent
// get that found nothing.
func TestReaders(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)", "DEFINE QALIAS(A) TARGET(Q)", "DEFINE QLOCAL(OTHER)")
	admin := r.connect(1, "admin")
	hung, waits, polls := r.connect(2, "hung"), r.connect(3, "waits"), r.connect(4, "polls")
	daemon := r.connect(5, "daemon")
	r.m.sessions.conns[daemon].appl.Owner = "token"
	putter := r.connect(6, "putter")

	hungQ, pollsQ := r.open(hung, "A", in), r.open(polls, "Q", in)
	to := r.open(putter, "Q", out)
	r.put(putter, to, "one")
	check(t, "the first get", r.get(hung, hungQ, mqi.MQGMO_SYNCPOINT), "one")
	r.open(daemon, "Q", in)
	waiting := r.send(waits, api.GetReq{Handle: r.open(waits, "Q", in), GMO: mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}})
	r.open(r.connect(7, "elsewhere"), "OTHER", in)
	r.after(70 * time.Second)
	check(t, "a get that finds nothing", r.get(polls, pollsQ, 0), "2033")
	r.after(5 * time.Second)

	check(t, "all readers", r.readersOf(admin, api.ReadersReq{Queue: "Q"}),
		"hung 75s unit 1/75s; waits 75s waits; polls 5s; daemon 75s")
	check(t, "another connection is named", r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true, Conns: []string{"00000000000000FF"}}),
		"hung 75s unit 1/75s; waits 75s waits; polls 5s; daemon 75s")
	check(t, "a longer idle time", r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true, Idle: 76_000, Owner: "token"}),
		"hung 75s unit 1/75s; waits 75s waits; polls 5s; daemon 75s")
	check(t, "the hung one", r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true, Idle: 60_000, Owner: "token"}),
		"hung 75s unit 1/75s stopped; waits 75s waits; polls 5s; daemon 75s")
	check(t, "Effects.Stopped", fmt.Sprint(r.stopped), fmt.Sprint([]ConnID{hung}))
	r.after(reservationTime)
	check(t, "its message goes to the reader that waits", r.answer(waiting), "one")
	check(t, "stop by name, although active", r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true, Conns: []string{"0000000000000003"}}),
		"waits 0s stopped; polls 9s; daemon 79s")
	check(t, "remaining readers", r.readersOf(admin, api.ReadersReq{Queue: "Q"}), "polls 9s; daemon 79s")
	check(t, "no queue", r.call(admin, api.ReadersReq{Queue: "NONE"}).Reason, mqi.MQRC_UNKNOWN_OBJECT_NAME)
}

func TestReaders_StopByJob(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)", "DEFINE QLOCAL(OTHER)")
	admin := r.connect(1, "admin")
	to := r.open(admin, "Q", out)
	take := func(id ConnID, tag string) (ConnID, api.GetReq) {
		c := r.connect(id, tag)
		h := r.open(c, "Q", in)
		r.put(admin, to, tag)
		check(t, "the get", r.get(c, h, mqi.MQGMO_SYNCPOINT), tag)
		return c, api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_WAIT | mqi.MQGMO_SYNCPOINT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}}
	}
	take(2, "blocked")
	retries, retry := take(3, "retries")
	take(4, "dies")
	r.step(Disconnect{Conn: 4, Abrupt: true})
	check(t, "the second message of a batch", r.get(retries, retry.Handle, mqi.MQGMO_SYNCPOINT), "dies")
	r.open(r.connect(5, "empty"), "Q", in)
	both, _ := take(8, "both")
	r.put(admin, r.open(admin, "OTHER", out), "other")
	check(t, "the message of another queue", r.get(both, r.open(both, "OTHER", in), mqi.MQGMO_SYNCPOINT), "other")
	waits, wait := take(6, "waits")
	r.after(5 * time.Second)
	take(7, "young")
	r.send(waits, wait)
	r.after(5 * time.Second)
	got := r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true, ByJob: true, Idle: 10_000})
	check(t, "the readers", got, "blocked 10s unit 1/10s stopped; retries 10s unit 2/10s; empty 10s; waits 5s waits unit 1/10s; young 5s unit 1/5s; both 10s unit 2/10s")
}

func TestReaders_HaveNoJobWhoseMessageCannotMove(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		attributes string
		change     func(*message)
		want       string
	}{
		"plain":       {"", func(*message) {}, "job true, bound false"},
		"bound":       {"", func(m *message) { m.bind = bindOnOpen }, "job true, bound true"},
		"addressed":   {"", func(m *message) { m.addressed = true }, "job false, bound false"},
		"poison next": {"BOTHRESH(1)", func(*message) {}, "job false, bound false"},
		"in a group":  {"", func(m *message) { m.md.setGroup(groupFields{GroupId: mqi.MsgId{1}, MsgFlags: mqi.MQMF_MSG_IN_GROUP}) }, "job false, bound false"},
		"an AMQP group": {"", func(m *message) {
			m.rare = &rareParts{props: []mqi.Property{{Name: "JMSXGroupID", Value: []byte("g")}}}
		}, "job false, bound false"},
	} {
		r := newRig(t)
		r.define("DEFINE QLOCAL(Q) " + tt.attributes)
		c := r.connect(1, "reader")
		h := r.open(c, "Q", in|out)
		r.put(c, h, "job")
		msg := r.m.catalog.localQueue("Q").next(headOfQueue)
		msg.bind = bindNotFixed
		tt.change(msg)
		check(t, name+": the get", r.get(c, h, mqi.MQGMO_SYNCPOINT), "job")
		reader := r.must(c, api.ReadersReq{Queue: "Q"}).Result.(*api.ReadersResult).Readers[0]
		check(t, name, fmt.Sprintf("job %t, bound %t", reader.JobSince != 0, reader.JobIsBound), tt.want)
	}
}

// A waiting get counts as activity until the moment that it fails.
func TestReaders_WaitThatWasRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)")
	admin, app := r.connect(1, "admin"), r.connect(2, "app")
	h := r.open(app, "Q", in)
	r.send(app, api.GetReq{Handle: h, GMO: mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}})
	r.after(time.Hour)
	r.define("ALTER QLOCAL(Q) GET(DISABLED)")
	check(t, "just refused", r.readersOf(admin, api.ReadersReq{Queue: "Q", Stop: true, Idle: 1000}), "app 0s")
}

// IPPROCS and the list of handles match the open input handles, after any sequence of crashes and reconnects.
func TestProperty_ReadersAreOpenHandles(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		r := newRig(t)
		r.define("DEFINE QLOCAL(Q)", "DEFINE QALIAS(A) TARGET(Q)")
		open := map[ConnID][]uint32{}
		for range 25 {
			c := ConnID(rapid.IntRange(1, 3).Draw(rt, "application"))
			if _, connected := open[c]; !connected {
				open[r.connect(c, "reader")] = nil
			}
			switch what := rapid.SampledFrom([]string{"Q", "A", "close", "killed", "output", "exclusive", "ends", "crash"}).Draw(rt, "step"); what {
			case "Q", "A", "exclusive":
				req := api.OpenReq{OD: mqi.OD{ObjectName: what}, Options: mqi.MQOO_INPUT_SHARED}
				if what == "exclusive" {
					req.OD.ObjectName, req.Options = "Q", mqi.MQOO_INPUT_EXCLUSIVE
				}
				if res, ok := r.call(c, req).Result.(api.OpenResult); ok {
					open[c] = append(open[c], res.Handle)
				}
			case "output":
				r.open(c, "Q", out|mqi.MQOO_BROWSE)
			case "close":
				if len(open[c]) > 0 {
					r.must(c, api.CloseReq{Handle: open[c][0]})
					r.call(c, api.CloseReq{Handle: open[c][0]}) // a second close must not count again
					open[c] = open[c][1:]
				}
			case "killed", "ends":
				r.step(Disconnect{Conn: c, Abrupt: what == "killed"})
				delete(open, c)
			case "crash":
				r.crash()
				clear(open)
			}
			want := len(slices.Concat(open[1], open[2], open[3]))
			status, handles := r.mqsc("DISPLAY QSTATUS(Q) IPPROCS"), r.mqsc("DISPLAY QSTATUS(Q) TYPE(HANDLE) INPUT")
			if !strings.Contains(status, fmt.Sprintf("IPPROCS(%d)", want)) || strings.Count(handles, "INPUT(SHARED)")+strings.Count(handles, "INPUT(EXCL)") != want {
				rt.Fatalf("%d handles are open:\n%s\n%s", want, status, handles)
			}
		}
	})
}
