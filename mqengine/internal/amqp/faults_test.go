package amqp_test

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

// putLong sends a text of that size in many frames.
func (p *peer) putLong(handle uint32, transaction codec.Value, size int) {
	const piece = 60_000
	rest := codec.Describe(codec.TypeValue, codec.String(strings.Repeat("x", size)))
	for ; len(rest) > piece; rest = rest[piece:] {
		p.transfer(handle, within(transaction, nil), yes, rest[:piece])
	}
	p.transfer(handle, within(transaction, nil), no, rest)
}

func (p *peer) keepsItsLinks() {
	p.t.Helper()
	for _, f := range p.all(codec.TypeDetach) {
		p.t.Fatalf("a link has ended: %q", f.Body)
	}
}

func TestLongMessage_IsRefusedAlone(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.mqsc("ALTER QMGR MAXMSGL(32768)")
		p := m.peer()
		link := p.sender("OUT")
		p.putLong(link, nil, 500_000)
		p.wantError(codec.TypeDisposition, codec.MessageSizeExceeded)
		p.put(link, nil, "short")

		transaction := p.declare()
		p.put(link, transaction, "undone")
		p.putLong(link, transaction, 500_000)
		p.commit(transaction)
		p.wantError(codec.TypeDisposition, codec.RolledBack)
		m.holds("OUT", "short")

		m.mqsc("ALTER QMGR MAXMSGL(600000)")
		p.putLong(link, nil, 500_000)
		m.shows("QSTATUS(OUT)", "CURDEPTH(2)")
		p.keepsItsLinks()
	})
}

func TestGetDisabled_ReaderWaits(t *testing.T) {
	for _, object := range []string{"QLOCAL(IN)", "QALIAS(NAME)"} {
		onMember(t, func(t *testing.T, m *member) {
			m.mqsc("DEFINE QALIAS(NAME) TARGET(IN)", "ALTER QMGR INHIBTEV(ENABLED)")
			p := m.peer()
			p.reader("NAME")
			settle()
			m.mqsc("ALTER " + object + " GET(DISABLED)")
			m.fill("IN", 1)
			pass(10 * time.Second)
			p.gets("")
			m.shows("QSTATUS(SYSTEM.ADMIN.QMGR.EVENT)", "CURDEPTH(1)")
			m.mqsc("ALTER " + object + " GET(ENABLED)")
			pass(time.Second)
			p.gets("0")
			p.keepsItsLinks()
		})
	}
}

func TestGetDisabled_DrainIsAnsweredAtOnce(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 1)
		m.mqsc("ALTER QLOCAL(IN) GET(DISABLED)")
		p := m.peer()
		link := p.reader("IN")
		p.grant(link, 0, 1, yes)
		p.last(codec.TypeFlow)
		m.mqsc("ALTER QLOCAL(IN) GET(ENABLED)")
		p.grant(link, 1, 1, yes)
		p.gets("0")
	})
}

func TestGetDisabled_BrowserGetsTheError(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.mqsc("ALTER QLOCAL(IN) GET(DISABLED)")
		p := m.peer()
		link := p.attach(codec.Composite(codec.TypeSource, codec.String("IN"), nil, nil, nil, nil, nil, codec.Symbol("copy")), nil)
		p.grant(link, 0, 1, yes)
		p.wantError(codec.TypeDetach, "MQRC_GET_INHIBITED")
	})
}

func TestFullTransaction_ReaderWaitsForTheCommit(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 3)
		m.mqsc("ALTER QMGR MAXUMSGS(2)")
		p := m.peer()
		transaction := p.declare()
		p.reader("IN")
		for id, body := range []string{"0", "1"} {
			p.gets(body)
			p.answer(uint32(id), within(transaction, accepted))
		}
		p.gets("")
		p.commit(transaction)
		p.gets("2")
		p.keepsItsLinks()
	})
}

func TestFullBudget_LinksStay(t *testing.T) {
	slowtest.Mark(t)
	onMember(t, func(t *testing.T, m *member) {
		p, piece := m.peer(), make([]byte, 60_000)
		sender := p.sender("IN")
		p.putLong(sender, nil, 4_000_000)
		var unfinished uint32
		for range 67 { // these leave 3 MB of the connection's 256 MiB
			unfinished = p.sender("OUT")
			for range 66 {
				p.transfer(unfinished, nil, yes, piece)
			}
		}
		p.putLong(sender, nil, 4_000_000)
		p.wantError(codec.TypeDisposition, codec.LimitExceeded)
		p.put(sender, nil, "short")
		p.reader("IN")
		pass(3 * time.Second)
		p.gets("")
		p.keepsItsLinks()

		p.send(codec.TypeDetach, codec.Uint(unfinished), yes)
		pass(time.Second)
		if frames := p.all(codec.TypeTransfer); len(frames) < 2 {
			t.Errorf("the reader got %d frames, want the long message", len(frames))
		}
		m.holds("IN", "short")
	})
}

func TestAlterForce_LinksFollowTheAlias(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, qm2 *member) {
		qm1.mqsc("DEFINE QLOCAL(OLD)", "DEFINE QLOCAL(NEW)", "DEFINE QALIAS(FROM) TARGET(OLD)", "DEFINE QALIAS(TO) TARGET(OLD)")
		p := qm1.peer()
		p.reader("FROM")
		link := p.sender("TO")
		retarget := func(alias, target string) {
			settle()
			qm1.mqsc("ALTER QALIAS(" + alias + ") TARGET(" + target + ") FORCE")
		}
		retarget("FROM", "NEW")
		retarget("TO", "NEW")
		p.put(link, nil, "local")
		pass(time.Second)
		p.gets("local")
		qm1.shows("QSTATUS(OLD)", "IPPROCS(0) OPPROCS(0)")

		retarget("TO", "SYSTEM.ADMIN.COMMAND.QUEUE")
		p.put(link, nil, "forbidden")
		p.wantError(codec.TypeDisposition, codec.Unauthorized)
		retarget("TO", "IN")
		p.put(link, nil, "remote")
		pass(time.Second)
		qm2.holds("IN", "remote")
		p.keepsItsLinks()

		retarget("FROM", "SYSTEM.ADMIN.QMGR.EVENT")
		p.answer(0, accepted)
		p.wantError(codec.TypeDetach, codec.Unauthorized)
		qm1.shows("QSTATUS(NEW)", "CURDEPTH(0) IPPROCS(0) UNCOM(NO)")
	})
}
