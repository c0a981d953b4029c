package backend

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
)

// errorOf drops the result of a call.
func errorOf[T any](_ T, err error) error { return err }

// Every caller returns the error of IBM MQ. A lost connection and a timeout can both be retried, but only a
// lost connection makes the link disconnect.
func TestIBM_CallFails_ErrorIsClassified(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	stop := func(l *Link) error {
		readers, err := NewConnections(l, "", "").Stop(ctx, actions.StopOrder{Queue: "BASE", IDs: []string{fakeConnID}})
		if len(readers) > 0 && readers[0].Stopped {
			t.Error("the connection counts as stopped")
		}
		return err
	}
	look := func(l *Link) error { return errorOf(aliasQueue(t, NewMover(l, nil)).Look(ctx)) }
	for name, tt := range map[string]struct {
		failing      string
		do           func(*Link) error
		refusalFails bool // a rejected command must also return an error
	}{
		"record a lowering": {"DEFINE NAMELIST", func(l *Link) error {
			return NewKeeper(l).Keep(ctx, actions.Target{Queue: "PAY"}, []actions.Out{{Attr: "PUT", Before: "ENABLED", After: "DISABLED"}})
		}, true},
		"take the lease":   {"DEFINE NAMELIST", func(l *Link) error { return NewKeeper(l).TakeTurn(ctx, ibmmq.Turn{Owner: "A"}) }, true},
		"a rule's command": {"CLEAR", func(l *Link) error { return NewCommander(l, []string{"CLEAR"}).Command(ctx, "CLEAR QLOCAL(BASE)") }, true},
		"set": {"ALTER", func(l *Link) error {
			return NewManager(l).Set(ctx, "PAY", "QALIAS", []actions.Value{{Attr: "PUT", Value: "DISABLED"}})
		}, true},
		"read back":                    {"DISPLAY", func(l *Link) error { return errorOf(NewManager(l).ReadBack(ctx, "PAY", "QALIAS", []string{"PUT"})) }, true},
		"stop a connection":            {"STOP CONN", stop, true},
		"list handles":                 {"DISPLAY CONN(*)", stop, false},
		"describe a reader":            {"DISPLAY CONN(" + fakeConnID, stop, false},
		"find":                         {"DISPLAY", func(l *Link) error { _, _, err := l.Find(ctx, "QM2", "PAY"); return err }, false},
		"subscribe to a cluster queue": {"DISPLAY", func(l *Link) error { return l.Ask(ctx, "PAY") }, false},
		"read the queue's state":       {"DISPLAY", look, false},
		"security policy":              {"Protected", look, false},
		"routes":                       {"DISPLAY", func(l *Link) error { return errorOf(aliasQueue(t, NewMover(l, nil)).Routes(ctx)) }, false},
	} {
		for _, cause := range []error{mqi.MQRC_CONNECTION_BROKEN, context.DeadlineExceeded} {
			f, link := newFakeIBM(t)
			f.failing, f.err = tt.failing, cause
			err := tt.do(link)
			_, _, lost := link.Conn()
			if !errors.Is(err, cause) || !errors.Is(err, actions.ErrUnavailable) || (lost != nil) != isConnectionLost(cause) {
				t.Errorf("%s after %v: %v; link error: %v", name, cause, err, lost)
			}
		}
		if !tt.refusalFails {
			continue
		}
		f, link := newFakeIBM(t)
		f.failing, f.refusal = tt.failing, "AMQ8135E: Not authorized."
		if err := tt.do(link); err == nil || !strings.Contains(err.Error(), "AMQ8135E") || errors.Is(err, actions.ErrUnavailable) {
			t.Errorf("%s after a refusal: %v", name, err)
		}
	}
}

func TestIBM_SampleFails_ConnectionIsDropped(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	s := NewSource(link, SourceOptions{QMgr: "QM2"})
	if _, err := s.Sample(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.failing, f.err = "DISPLAY", mqi.MQRC_CONNECTION_BROKEN
	obs, err := s.Sample(t.Context())
	if _, _, lost := link.Conn(); obs != nil || !errors.Is(err, f.err) || lost == nil || !s.Latest().Stale {
		t.Errorf("%+v, %v; link error: %v", obs, err, lost)
	}
}

// If the call fails, a daemon must not conclude that this kind of connection does not support locks.
func TestKeeper_LockFails_IsNotHeld(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	f.failing, f.err = "Lock", mqi.MQRC_NOT_AUTHORIZED
	for _, want := range []error{f.err, ErrNotConnected} {
		if held, can, err := NewKeeper(link).Lock(t.Context()); held || !can || !errors.Is(err, want) {
			t.Errorf("held %v, can %v, %v; want %v", held, can, err, want)
		}
		link.close(t.Context())
	}
}

// A move is refused if the queue's security policy cannot be read, because its messages may be protected.
func TestLook_PolicyUnreadable_MoveIsRefused(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	q := aliasQueue(t, NewMover(link, nil))
	f.failing, f.err = "Protected", context.DeadlineExceeded
	if _, err := q.Look(t.Context()); err == nil {
		t.Error("Look succeeded although the inquiry of the policy timed out")
	}
	f.err = mqi.MQRC_NOT_AUTHORIZED
	if state, err := q.Look(t.Context()); err != nil || !strings.Contains(state.Refuse, "MQRC_NOT_AUTHORIZED") {
		t.Errorf("%+v, %v", state, err)
	}
}

func TestLook_AnswerLacksTheDepth_Fails(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	const base = "DISPLAY QLOCAL(BASE)"
	f.objects[base] = strings.Replace(f.objects[base], "CURDEPTH(17) ", "", 1)
	if state, err := aliasQueue(t, NewMover(link, nil)).Look(t.Context()); err == nil || !strings.Contains(err.Error(), "CURDEPTH") {
		t.Errorf("%+v, %v", state, err)
	}
}

func TestSample_RecordsRefused_TheLeaseEntryIsUnknown(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	var got *Records
	source := NewSource(link, SourceOptions{QMgr: "QM2", OnRecords: func(_ *situations.Observation, r *Records) { got = r }})
	for failing, unknown := range map[string]bool{"": false, "DISPLAY NAMELIST": true} {
		f.failing, f.refusal = failing, "AMQ8149S: IBM MQ object damaged."
		if _, err := source.Sample(t.Context()); err != nil || (got.Entry() == nil) != unknown {
			t.Errorf("%q fails: entry %+v, %v", failing, got.Entry(), err)
		}
	}
}

// If a unit of work fails with an unknown outcome, the mover disconnects. The next unit connects again.
func TestMoveUnit_CallFails_NothingCountsAsMoved(t *testing.T) {
	t.Parallel()
	for failing, disconnects := range map[string]int{"Carrier": 0, "Transfer": 1} {
		f, link := newFakeIBM(t)
		q := aliasQueue(t, NewMover(link, nil))
		f.failing, f.err = failing, mqi.MQRC_CONNECTION_BROKEN
		if res, err := q.MoveUnit(t.Context(), redistribute.Unit{Max: 1}); !errors.Is(err, f.err) || len(res.Moved) > 0 || f.disconnected != disconnects {
			t.Errorf("%s fails: %+v, %v, %d disconnects", failing, res, err, f.disconnected)
		}
		f.failing = ""
		if res, err := q.MoveUnit(t.Context(), redistribute.Unit{Max: 1}); err != nil || res.Fate.Transit != 1 {
			t.Errorf("after %s has failed: %+v, %v", failing, res, err)
		}
	}
}

// A failed inquiry does not mean that the transmission queue is empty.
func TestLanded_InquiryFails_MessagesStayInTransit(t *testing.T) {
	t.Parallel()
	f, link := newFakeIBM(t)
	m := NewMover(link, nil)
	m.ibm.trackRun(7, "BASE", &transit{flows: map[string]*flow{"QM3": {sent: 5}}})
	was := actions.Landing{Run: 7}
	was.Left.InTransit = 5
	f.failing, f.err = "DISPLAY", context.DeadlineExceeded
	if now, known := m.Landed(t.Context(), "PAY", &was); !known || now.Moved != 0 || now.Left.InTransit != 5 {
		t.Errorf("%+v, known %v", now, known)
	}
}
