package amqp_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

var modified = codec.Composite(codec.TypeModified) // as proton's release() sends it

// classes lists the messages of IN as a move sees them. Only the innocent ones have no suffix.
func (m *member) classes() string {
	messages, conn := m.browse("IN"), m.local()
	kept := func(noSuspects bool) []api.MoveKey {
		req := api.MoveReq{From: "IN", To: "ELSEWHERE", Max: 100, DryRun: true, KeepBackedOut: true, ListKept: true, NoSuspects: noSuspects}
		return must(conn.Move(m.t.Context(), req)).Kept
	}
	all, onlyFailed := kept(false), kept(true)
	var words []string
	for _, msg := range messages {
		word := string(msg.Body)
		isThis := func(key api.MoveKey) bool { return key.MsgId == msg.MD.MsgId }
		if slices.ContainsFunc(onlyFailed, isThis) {
			word += ":failed"
		} else if slices.ContainsFunc(all, isThis) {
			word += ":suspect"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// jms returns a peer that names itself like Qpid JMS.
func (m *member) jms() *peer {
	p := m.greeted()
	go p.listen()
	properties := codec.Map(codec.Symbol("product"), codec.String("QpidJMS"))
	p.send(codec.TypeOpen, codec.String("peer"), nil, nil, nil, nil, nil, nil, nil, nil, properties)
	p.begin(0, wideWindow)
	return p
}

// holding attaches a reader to IN, and waits for these deliveries.
func (p *peer) holding(bodies string) *peer {
	p.reader("IN")
	p.gets(bodies)
	return p
}

// working enlists the first message of IN. The reader then also holds the second.
func (p *peer) working() (tx codec.Value) {
	tx = p.declare()
	p.holding("0").answer(0, within(tx, accepted))
	p.gets("1")
	return tx
}

func (p *peer) closes() { p.send(codec.TypeClose) }

// answerLast withdraws the reader's credit first, so that the returned message stays on its queue.
func (p *peer) answerLast(id uint32, state codec.Value) {
	p.grant(0, id+1, 0, no)
	p.answer(id, state)
}

func forwardDespite(commands ...string) func(*member) {
	return func(m *member) {
		m.mqsc(commands...)
		p := m.jms()
		tx := p.working()
		p.put(p.sender("OUT"), tx, "result")
		p.commit(tx)
		p.wantError(codec.TypeDisposition, codec.RolledBack)
		p.closes()
	}
}

func localReader(maxLength int32, then func(conn local.Conn, get func())) func(*member) {
	return func(m *member) {
		ctx, conn := m.t.Context(), m.local()
		h, _, err := conn.Open(ctx, mqi.OD{ObjectName: "IN"}, mqi.MQOO_INPUT_SHARED)
		check(err)
		conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: maxLength})
		then(conn, func() {
			conn.Get(ctx, h, mqi.MD{MsgId: mqi.MsgId{1}}, mqi.GMO{MatchOptions: mqi.MQMO_MATCH_MSG_ID})
		})
		conn.Disconnect(ctx)
	}
}

// Each row of the policy in docs/protect.md. IN has three messages.
func TestReturns_Classes(t *testing.T) {
	const readAhead = "ALTER QLOCAL(IN) DEFREADA(YES)"
	backOut := func(conn local.Conn) { check(conn.Back(context.Background())) }
	for name, c := range map[string]struct {
		want string
		play func(m *member)
	}{
		"released":                 {"0 1 2", func(m *member) { m.peer().holding("0").answerLast(0, released) }},
		"behind an enlisted one":   {"0:suspect 1 2", func(m *member) { p := m.peer(); p.working(); p.conn.Close() }},
		"behind the oldest":        {"0:suspect 1 2", func(m *member) { m.mqsc(readAhead); m.peer().holding("0 1 2").closes() }},
		"unseen by Qpid JMS":       {"0 1 2", func(m *member) { m.jms().holding("0").closes() }},
		"a full queue":             {"0 1 2", forwardDespite("ALTER QLOCAL(OUT) MAXDEPTH(0)")},
		"a disabled queue":         {"0 1 2", forwardDespite("ALTER QLOCAL(OUT) PUT(DISABLED)")},
		"MAXUMSGS":                 {"0:suspect 1 2", forwardDespite("ALTER QMGR MAXUMSGS(2)")},
		"a result that is too big": {"0:suspect 1 2", forwardDespite("ALTER QLOCAL(OUT) MAXMSGL(1)")},
		"full memory": {"0 1 2", func(m *member) {
			check(m.qm.Put(m.t.Context(), "OUT", make([]byte, 1<<20)))
			forwardDespite("ALTER QMGR CUSTOM('NPMEMORY(1)')")(m)
		}},

		"rolled back, then declares": {"0:failed 1 2", func(m *member) { p := m.jms(); p.rollBack(p.working()); p.declare(); p.closes() }},
		"modified, then accepts": {"0:failed", func(m *member) {
			m.mqsc(readAhead)
			p := m.peer().holding("0 1 2")
			p.grant(0, 3, 0, no)
			p.answer(0, modified)
			p.answer(1, accepted)
			p.answer(2, accepted)
		}},
		"proton aborts, declares and closes": {"0:failed 1 2", func(m *member) {
			p := m.peer()
			tx, link := p.declare(), p.reader("IN")
			p.gets("0")
			p.grant(link, 1, 0, no)
			p.send(codec.TypeDisposition, yes, codec.Uint(0), nil, no, within(tx, accepted))
			p.rollBack(tx)
			p.declare()
			p.closes()
		}},
		"MQBACK, then a get": {"0:failed 1 2", localReader(-1, func(conn local.Conn, get func()) { backOut(conn); get() })},

		"rolled back, then closes": {"0:suspect 1 2", func(m *member) { p := m.jms(); p.rollBack(p.working()); p.closes() }},
		"modified":                 {"0:suspect 1 2", func(m *member) { m.peer().holding("0").answerLast(0, modified) }},
		"modified with all in its hand": {"0:suspect 1:suspect 2:suspect", func(m *member) {
			m.mqsc(readAhead)
			p := m.peer().holding("0 1 2")
			p.grant(0, 3, 0, no)
			for id := range uint32(3) {
				p.answer(id, failed)
			}
		}},
		"failed, then ends a reader": {"0:suspect 1 2", func(m *member) {
			localReader(-1, func(conn local.Conn, get func()) { backOut(conn); get() })(m)
			m.peer().holding("0").conn.Close()
		}},
		"the oldest after a release": {"0 1:suspect 2", func(m *member) {
			m.mqsc(readAhead)
			p := m.peer().holding("0 1 2")
			p.grant(0, 3, 0, no)
			p.answer(0, released)
			settle()
			p.closes()
		}},
		"Qpid JMS dies":            {"0:suspect 1 2", func(m *member) { m.jms().holding("0").conn.Close() }},
		"a reader of batches dies": {"0:suspect 1:suspect 2:suspect", func(m *member) { m.mqsc(readAhead); m.peer().holding("0 1 2").conn.Close() }},
		"MQBACK, then MQDISC":      {"0:suspect 1 2", localReader(-1, func(conn local.Conn, _ func()) { backOut(conn) })},
		"a short buffer":           {"0:suspect 1 2", localReader(0, func(_ local.Conn, get func()) { get() })},
	} {
		t.Run(name, func(t *testing.T) {
			onMember(t, func(t *testing.T, m *member) {
				m.fill("IN", 3)
				c.play(m)
				if got := m.classes(); got != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
			})
		})
	}
}

// The client counts the time to live from the send, so it sees the expiry a little earlier.
func TestReturns_ExpiredIsNoDeadLetter(t *testing.T) {
	for held, want := range map[time.Duration]string{8 * time.Second: "1", 9500 * time.Millisecond: "0", 11 * time.Second: "0"} {
		onMember(t, func(t *testing.T, m *member) {
			m.mqsc("ALTER QLOCAL(IN) BOQNAME(OUT)")
			msg := durable("request")
			msg.Header.TTL = 10 * time.Second
			check(m.app(nil).send("IN", msg))
			p := m.peer().holding("request")
			pass(held)
			p.answer(0, codec.Composite(codec.TypeModified, yes, yes))
			m.shows("QSTATUS(IN)", "CURDEPTH(0) UNCOM(NO)")
			m.shows("QSTATUS(OUT)", "CURDEPTH("+want+")")
		})
	}
}

func (m *member) returning() api.Returning {
	settle()
	sample := must(m.local().Sample(m.t.Context(), 0))
	return sample.Queues[slices.IndexFunc(sample.Queues, func(q local.QueueStatus) bool { return q.Name == "IN" })].Returning
}

// A reader with read-ahead gives back all that it holds after each failure, each in a frame of its own.
func TestReturns_OnlyTheFirstReleasedMessagePauses(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.mqsc("ALTER QLOCAL(IN) DEFREADA(YES)")
		for range 3 {
			m.fill("IN", 1)
			pass(time.Second)
		}
		p := m.peer().holding("0 0 0")
		var id uint32
		for range 11 {
			p.grant(0, id+3, 0, no)
			for range 3 {
				p.answer(id, released)
				id++
				pass(time.Millisecond)
			}
			p.grant(0, id, 3, no)
			settle()
		}
		if r := m.returning(); r.Depth != 1 || r.Streak != 1 || r.OldestOther-r.Oldest < 1000 || r.FirstJoinedAt-r.Oldest < 3000 {
			t.Errorf("after eleven rounds: %+v", r)
		}
		p.answer(id, accepted)
		if r := m.returning(); r.Oldest == 0 || r.Streak != 0 {
			t.Errorf("after a commit: %+v", r)
		}
		pass(time.Second)
		p.answer(id+2, accepted)
		if r := m.returning(); r != (api.Returning{}) {
			t.Errorf("after it was accepted: %+v", r)
		}
	})
}
