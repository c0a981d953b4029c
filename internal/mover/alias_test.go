package mover

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/sample"
)

// A move of an alias reads the depth, the readers, GET and CLWLUSEQ from the base queue. It reads DEFBIND and
// the cluster instances from the alias.
func TestTransferQueue_Alias_ReadsEachAttributeFromTheRightQueue(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	m := New(link, nil, Options{})
	q, begin := aliasQueue(t, m), time.Now().Add(-time.Second)
	s, err := q.Look(t.Context())
	if err != nil || s.Depth != 17 || s.Readers != 1 || !s.GetDisabled || s.UseQ != "ANY" || s.DefBind != "NOTFIXED" || s.Ready != 1 || !s.ReadyKnown {
		t.Errorf("state %+v, %v", s, err)
	}
	routes, err := q.Routes(t.Context())
	if err != nil || routes.Share["QM3"] != 1 || !strings.Contains(routes.Remedy, "ALTER QALIAS(PAY)") {
		t.Errorf("routes %+v, %v", routes, err)
	}
	if _, err := q.MoveUnit(t.Context(), redistribute.Unit{Max: 1}); err != nil || f.Units[0].From != "BASE" || f.Units[0].To != "PAY" || f.Units[0].ToQMgr != "QM3" {
		t.Errorf("units %+v, %v", f.Units, err)
	}
	if !m.OpenedSince("BASE", begin) || m.OpenedSince("PAY", begin) {
		t.Error("the move's handle must count as open on the base queue, not on the alias")
	}
}

func TestTransferQueue_Alias_EitherQueueForbidsTheMove(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ protected, base, want string }{
		{"PAY", "", "protects PAY"}, {"BASE", "", "protects BASE"}, {"", " STREAMQ(COPY)", "STREAMQ(COPY)"},
	} {
		f, link := backendtest.NewFakeIBM(t)
		f.Secured = tt.protected
		f.Objects["DISPLAY QLOCAL(BASE)"] += tt.base
		if s, err := aliasQueue(t, New(link, nil, Options{})).Look(t.Context()); err != nil || !strings.Contains(s.Refuse, tt.want) {
			t.Errorf("%q, %v; want %q", s.Refuse, err, tt.want)
		}
	}
	for _, gone := range []string{"DISPLAY QLOCAL(BASE)", "DISPLAY QALIAS(PAY)"} {
		f, link := backendtest.NewFakeIBM(t)
		delete(f.Objects, gone)
		if s, err := aliasQueue(t, New(link, nil, Options{})).Look(t.Context()); err == nil {
			t.Errorf("without an answer to %s: %+v", gone, s)
		}
	}
}

// On the embedded engine, too, messages leave the base queue and are put to the alias.
func TestMove_Alias_FromItsBaseToTheOtherInstance(t *testing.T) {
	t.Parallel()
	p := backendtest.NewPair(t, "")
	backendtest.MQSC(t, p.C2, "DEFINE QLOCAL(BASE) DEFBIND(OPEN)")
	backendtest.MQSC(t, p.C2, "DELETE QLOCAL(DCQ1)")
	backendtest.MQSC(t, p.C2, "DEFINE QALIAS(DCQ1) TARGET(BASE) CLUSTER(C1) DEFBIND(NOTFIXED) GET(DISABLED)")
	putMessages(t, p, 3, nil)
	backendtest.MQSC(t, p.C2, "ALTER QALIAS(DCQ1) PUT(DISABLED)")
	p.WaitForRemote(t, "another instance", func(in *api.Instance) bool { return in.Usable })
	<-p.Link.Tried()
	alias := func(o *actions.Order) { o.Base, o.Type = "BASE", "QALIAS" }
	reader := backendtest.ConnectApp(t, p.QM2, "")
	h := backendtest.Open(t, reader, "BASE", mqi.MQOO_INPUT_SHARED)
	if m := move(t, p, alias); m.Outcome != redistribute.Reader {
		t.Errorf("with a reader of the base queue: %+v", m)
	}
	if err := reader.Close(t.Context(), h, 0); err != nil {
		t.Fatal(err)
	}
	if m := move(t, p, alias); m.Err != nil || m.Start != 3 || backendtest.Depth(t, p.C2, "BASE") != 0 {
		t.Fatalf("result of the move: %+v", m)
	}
	backendtest.Eventually(t, "three messages on QM3", func() bool { return backendtest.Depth(t, p.C3, "DCQ1") == 3 })
}

// An alias has no CLWLUSEQ, so a put to an alias with a lowered priority still resolves locally. Its messages
// can move anyway: with the engine's MOVE, and through IBM's library if Order.Address allows the mover to name
// the target queue manager.
func TestMove_AliasLoweredByPriority(t *testing.T) {
	t.Parallel()
	for name, connect := range map[string]func(testing.TB, string) *backendtest.Pair{"embedded": backendtest.NewPair, "library": overLibrary} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := connect(t, "CLWLPRTY(5)")
			backendtest.MQSC(t, p.C2, "DEFINE QLOCAL(BASE)")
			backendtest.MQSC(t, p.C2, "DELETE QLOCAL(DCQ1)")
			backendtest.MQSC(t, p.C2, "DEFINE QALIAS(DCQ1) TARGET(BASE) CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(0)")
			putMessages(t, p, 3, nil)
			p.WaitForRemote(t, "another instance", func(in *api.Instance) bool { return in.Usable })
			<-p.Link.Tried()
			order := func(address bool) func(*actions.Order) {
				return func(o *actions.Order) {
					o.Base, o.Type, o.Address, o.Lever.Verb = "BASE", "QALIAS", address, sample.VerbPriority
				}
			}
			if name == "library" {
				if m := move(t, p, order(false)); m.Outcome != redistribute.Refused || m.Reason != decide.AliasNeedsAddress {
					t.Errorf("without address: %+v", m)
				}
			}
			// The first run may find the channel still starting, and MQ then prefers the local instance.
			moved := 0
			backendtest.Eventually(t, "three moved messages", func() bool {
				moved += move(t, p, order(true)).Moved
				return moved == 3
			})
			if n := backendtest.Depth(t, p.C3, "DCQ1"); n != 3 {
				t.Errorf("QM3 has %d messages, want 3", n)
			}
		})
	}
}

var aliasOrder = actions.Order{Queue: "PAY", Base: "BASE", Type: "QALIAS", Address: true}

func aliasQueue(t *testing.T, m *Mover) moveSource {
	t.Helper()
	q, err := m.openSource(aliasOrder)
	if err != nil {
		t.Fatal(err)
	}
	return q
}
