package mover

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
)

// errorOf drops the result of a call.
func errorOf[T any](_ T, err error) error { return err }

// Every caller returns the error of IBM MQ. A lost connection and a timeout can both be retried, but only a
// lost connection makes the link disconnect.
func TestIBM_CallFails_ErrorIsClassified(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	stop := func(l *backend.Link) error {
		readers, err := backend.NewConnections(l, "", "").Stop(ctx, actions.StopOrder{Queue: "BASE", IDs: []string{backendtest.FakeConnID}})
		if len(readers) > 0 && readers[0].Stopped {
			t.Error("the connection counts as stopped")
		}
		return err
	}
	look := func(l *backend.Link) error { return errorOf(aliasQueue(t, New(l, nil, Options{})).Look(ctx)) }
	for name, tt := range map[string]struct {
		failing      string
		do           func(*backend.Link) error
		refusalFails bool // a rejected command must also return an error
	}{
		"record a lowering": {"DEFINE NAMELIST", func(l *backend.Link) error {
			return backend.NewKeeper(l).Keep(ctx, decide.Target{Queue: "PAY"}, []decide.Out{{Attr: "PUT", Before: "ENABLED", After: "DISABLED"}})
		}, true},
		"take the lease": {"DEFINE NAMELIST", func(l *backend.Link) error { return backend.NewKeeper(l).TakeTurn(ctx, ibmmq.Turn{Owner: "A"}) }, true},
		"a rule's command": {"CLEAR", func(l *backend.Link) error {
			return backend.NewCommander(l, []string{"CLEAR"}).Command(ctx, "CLEAR QLOCAL(BASE)")
		}, true},
		"set": {"ALTER", func(l *backend.Link) error {
			return backend.NewManager(l).Set(ctx, "PAY", "QALIAS", []decide.Value{{Attr: "PUT", Value: "DISABLED"}})
		}, true},
		"read back": {"DISPLAY", func(l *backend.Link) error {
			return errorOf(backend.NewManager(l).ReadBack(ctx, "PAY", "QALIAS", []string{"PUT"}))
		}, true},
		"stop a connection":            {"STOP CONN", stop, true},
		"list handles":                 {"DISPLAY CONN(*)", stop, false},
		"describe a reader":            {"DISPLAY CONN(" + backendtest.FakeConnID, stop, false},
		"find":                         {"DISPLAY", func(l *backend.Link) error { _, _, err := sampler.Find(ctx, l, "QM2", "PAY"); return err }, false},
		"subscribe to a cluster queue": {"DISPLAY", func(l *backend.Link) error { return l.Ask(ctx, "PAY") }, false},
		"read the queue's state":       {"DISPLAY", look, false},
		"security policy":              {"Protected", look, false},
		"routes":                       {"DISPLAY", func(l *backend.Link) error { return errorOf(aliasQueue(t, New(l, nil, Options{})).Routes(ctx)) }, false},
	} {
		for _, cause := range []error{mqi.MQRC_CONNECTION_BROKEN, context.DeadlineExceeded} {
			f, link := backendtest.NewFakeIBM(t)
			f.Failing, f.Err = tt.failing, cause
			err := tt.do(link)
			_, _, lost := link.Conn()
			if !errors.Is(err, cause) || !errors.Is(err, actions.ErrUnavailable) || (lost != nil) != ibmmq.ConnectionLost(cause) {
				t.Errorf("%s after %v: %v; link error: %v", name, cause, err, lost)
			}
		}
		if !tt.refusalFails {
			continue
		}
		f, link := backendtest.NewFakeIBM(t)
		f.Failing, f.Refusal = tt.failing, "AMQ8135E: Not authorized."
		if err := tt.do(link); err == nil || !strings.Contains(err.Error(), "AMQ8135E") || errors.Is(err, actions.ErrUnavailable) {
			t.Errorf("%s after a refusal: %v", name, err)
		}
	}
}

// A move is refused if the queue's security policy cannot be read, because its messages may be protected.
func TestLook_PolicyUnreadable_MoveIsRefused(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	q := aliasQueue(t, New(link, nil, Options{}))
	f.Failing, f.Err = "Protected", context.DeadlineExceeded
	if _, err := q.Look(t.Context()); err == nil {
		t.Error("Look succeeded although the inquiry of the policy timed out")
	}
	f.Err = mqi.MQRC_NOT_AUTHORIZED
	if state, err := q.Look(t.Context()); err != nil || !strings.Contains(state.Refuse, "MQRC_NOT_AUTHORIZED") {
		t.Errorf("%+v, %v", state, err)
	}
}

func TestLook_AnswerLacksTheDepth_Fails(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	const base = "DISPLAY QLOCAL(BASE)"
	f.Objects[base] = strings.Replace(f.Objects[base], "CURDEPTH(17) ", "", 1)
	if state, err := aliasQueue(t, New(link, nil, Options{})).Look(t.Context()); err == nil || !strings.Contains(err.Error(), "CURDEPTH") {
		t.Errorf("%+v, %v", state, err)
	}
}

// If a unit of work fails with an unknown outcome, the mover disconnects. The next unit connects again.
func TestMoveUnit_CallFails_NothingCountsAsMoved(t *testing.T) {
	t.Parallel()
	for failing, disconnects := range map[string]int{"Carrier": 0, "Transfer": 1} {
		f, link := backendtest.NewFakeIBM(t)
		q := aliasQueue(t, New(link, nil, Options{}))
		f.Failing, f.Err = failing, mqi.MQRC_CONNECTION_BROKEN
		if res, err := q.MoveUnit(t.Context(), redistribute.Unit{Max: 1}); !errors.Is(err, f.Err) || len(res.Moved) > 0 || f.Disconnected != disconnects {
			t.Errorf("%s fails: %+v, %v, %d disconnects", failing, res, err, f.Disconnected)
		}
		f.Failing = ""
		if res, err := q.MoveUnit(t.Context(), redistribute.Unit{Max: 1}); err != nil || res.Fate.Transit != 1 {
			t.Errorf("after %s has failed: %+v, %v", failing, res, err)
		}
	}
}

// A failed inquiry does not mean that the transmission queue is empty.
func TestLanded_InquiryFails_MessagesStayInTransit(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	m := New(link, nil, Options{})
	m.ibm.trackRun(7, "BASE", &transit{flows: map[string]*flow{"QM3": {sent: 5}}})
	was := statedb.Landing{Run: 7}
	was.Left.InTransit = 5
	f.Failing, f.Err = "DISPLAY", context.DeadlineExceeded
	if now, known := m.Landed(t.Context(), "PAY", &was); !known || now.Moved != 0 || now.Left.InTransit != 5 {
		t.Errorf("%+v, known %v", now, known)
	}
}
