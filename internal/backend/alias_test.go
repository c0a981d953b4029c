package backend

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
)

// A move of an alias reads the depth, the readers, GET and CLWLUSEQ from the base queue. It reads DEFBIND and
// the cluster instances from the alias.
func TestTransferQueue_Alias_ReadsEachAttributeFromTheRightQueue(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	m := NewMover(link, nil)
	q, begin := aliasQueue(t, m), time.Now().Add(-time.Second)
	s, err := q.Look(t.Context())
	if err != nil || s.Depth != 17 || s.Readers != 1 || !s.GetDisabled || s.UseQ != "ANY" || s.DefBind != "NOTFIXED" || s.Ready != 1 || !s.ReadyKnown {
		t.Errorf("state %+v, %v", s, err)
	}
	routes, err := q.Routes(t.Context())
	if err != nil || routes.Share["QM3"] != 1 || !strings.Contains(routes.Remedy, "ALTER QALIAS(PAY)") {
		t.Errorf("routes %+v, %v", routes, err)
	}
	if _, err := q.MoveUnit(t.Context(), redistribute.Unit{Max: 1}); err != nil || f.units[0].From != "BASE" || f.units[0].To != "PAY" || f.units[0].ToQMgr != "QM3" {
		t.Errorf("units %+v, %v", f.units, err)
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
		f, link := newFakeIBM(t)
		f.protected = tt.protected
		f.objects["DISPLAY QLOCAL(BASE)"] += tt.base
		if s, err := aliasQueue(t, NewMover(link, nil)).Look(t.Context()); err != nil || !strings.Contains(s.Refuse, tt.want) {
			t.Errorf("%q, %v; want %q", s.Refuse, err, tt.want)
		}
	}
	for _, gone := range []string{"DISPLAY QLOCAL(BASE)", "DISPLAY QALIAS(PAY)"} {
		f, link := newFakeIBM(t)
		delete(f.objects, gone)
		if s, err := aliasQueue(t, NewMover(link, nil)).Look(t.Context()); err == nil {
			t.Errorf("without an answer to %s: %+v", gone, s)
		}
	}
}

// A move opens the base queue for input. That handle does not count as a reader of the alias either.
func TestSource_Alias_MoverHandleIsNotAReader(t *testing.T) {
	t.Parallel()
	for reading, readers := range map[string]int{"BASE": 0, "PAY": 1} {
		_, link := newFakeIBM(t)
		s := NewSource(link, SourceOptions{
			QMgr:        "QM2",
			Wants:       Wants{Needs: func() situations.Needs { return situations.Needs{Queues: []string{"PAY"}} }},
			OpenedSince: func(queue string, _ time.Time) bool { return queue == reading },
		})
		obs, err := s.Sample(t.Context())
		if err != nil || len(obs.Rows) != 2 {
			t.Fatalf("%+v, %v", obs, err)
		}
		if row := obs.Rows[1]; row.Queue != "PAY" || row.Base != "BASE" || row.Type != "QALIAS" || len(row.Readers) != readers {
			t.Errorf("while a move reads %s: %+v", reading, row)
		}
	}
}

// On the embedded engine, too, messages leave the base queue and are put to the alias.
func TestMove_Alias_FromItsBaseToTheOtherInstance(t *testing.T) {
	t.Parallel()
	p := newPair(t, "")
	mqscRun(t, p.c2, "DEFINE QLOCAL(BASE) DEFBIND(OPEN)")
	mqscRun(t, p.c2, "DELETE QLOCAL(DCQ1)")
	mqscRun(t, p.c2, "DEFINE QALIAS(DCQ1) TARGET(BASE) CLUSTER(C1) DEFBIND(NOTFIXED) GET(DISABLED)")
	putMessages(t, p, 3, nil)
	mqscRun(t, p.c2, "ALTER QALIAS(DCQ1) PUT(DISABLED)")
	p.waitForRemote(t, "another instance", func(in *qmgr.Instance) bool { return in.Usable })
	<-p.link.Tried()
	alias := func(o *actions.Order) { o.Base, o.Type = "BASE", "QALIAS" }
	reader := connectApp(t, p.qm2, "")
	h := open(t, reader, "BASE", mqi.MQOO_INPUT_SHARED)
	if m := p.move(t, alias); m.Outcome != actions.MoveReader {
		t.Errorf("with a reader of the base queue: %+v", m)
	}
	if err := reader.Close(t.Context(), h, 0); err != nil {
		t.Fatal(err)
	}
	if m := p.move(t, alias); m.Err != nil || m.Start != 3 || depth(t, p.c2, "BASE") != 0 {
		t.Fatalf("result of the move: %+v", m)
	}
	eventually(t, "three messages on QM3", func() bool { return depth(t, p.c3, "DCQ1") == 3 })
}

// An alias has no CLWLUSEQ, so a put to an alias with a lowered priority still resolves locally. Its messages
// can move anyway: with the engine's MOVE, and through IBM's library if Order.Address allows the mover to name
// the target queue manager.
func TestMove_AliasLoweredByPriority(t *testing.T) {
	t.Parallel()
	for name, connect := range map[string]func(testing.TB, string) *pair{"embedded": newPair, "library": overLibrary} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := connect(t, "CLWLPRTY(5)")
			mqscRun(t, p.c2, "DEFINE QLOCAL(BASE)")
			mqscRun(t, p.c2, "DELETE QLOCAL(DCQ1)")
			mqscRun(t, p.c2, "DEFINE QALIAS(DCQ1) TARGET(BASE) CLUSTER(C1) DEFBIND(NOTFIXED) CLWLPRTY(0)")
			putMessages(t, p, 3, nil)
			p.waitForRemote(t, "another instance", func(in *qmgr.Instance) bool { return in.Usable })
			<-p.link.Tried()
			order := func(address bool) func(*actions.Order) {
				return func(o *actions.Order) {
					o.Base, o.Type, o.Address, o.Lever.Verb = "BASE", "QALIAS", address, situations.VerbPriority
				}
			}
			if name == "library" {
				if m := p.move(t, order(false)); m.Outcome != actions.MoveRefused || m.Reason != actions.AliasNeedsAddress {
					t.Errorf("without address: %+v", m)
				}
			}
			// The first run may find the channel still starting, and MQ then prefers the local instance.
			moved := 0
			eventually(t, "three moved messages", func() bool {
				moved += p.move(t, order(true)).Moved
				return moved == 3
			})
			if n := depth(t, p.c3, "DCQ1"); n != 3 {
				t.Errorf("QM3 has %d messages, want 3", n)
			}
		})
	}
}
