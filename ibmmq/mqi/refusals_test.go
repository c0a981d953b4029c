package mqi

import (
	"context"
	"errors"
	"testing"

	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// errorOf drops the result of a call.
func errorOf[T any](_ T, err error) error { return err }

func TestOpen_CallRefused_ReasonIsReturned(t *testing.T) {
	t.Parallel()
	data := startQMgr(t)
	for _, c := range []call{{"MQOPEN", 0}, {"MQINQ", 0}, {"MQCLOSE", 0}, {"MQOPEN", 1}, {"MQOPEN", 2}} {
		t.Run(c.String(), func(t *testing.T) {
			dir := t.TempDir()
			c.fail(t, dir, mqi.MQRC_NOT_AUTHORIZED)
			r, err := Open(conntest.Context(t), options(t, data, "MQSTANDIN_FAULTS="+dir))
			if err == nil {
				t.Fatal("connected", r.Close(context.Background()))
			}
			if mqi.ReasonOf(err) != mqi.MQRC_NOT_AUTHORIZED {
				t.Error(err)
			}
		})
	}
}

func TestConn_CallRefused_ReasonIsReturned(t *testing.T) {
	t.Parallel()
	units := newFailingUnits(t)
	u, ctx := units.next(t), conntest.Context(t)
	c, od := u.conn, mqi.OD{ObjectName: u.req.From}
	h := conntest.Open(t, c, u.req.From, conntest.OutputAndInput)
	for _, tt := range []struct {
		verb string
		do   func() error
	}{
		{"MQOPEN", func() error { _, _, err := c.Open(ctx, od, mqi.MQOO_OUTPUT); return err }},
		{"MQPUT", func() error { return errorOf(c.Put(ctx, h, conntest.Message("x"), mqi.PMO{})) }},
		{"MQPUT1", func() error { return errorOf(c.Put1(ctx, od, conntest.Message("x"), mqi.PMO{})) }},
		{"MQGET", func() error { return errorOf(c.Get(ctx, h, mqi.NewMD(), mqi.GMO{MaxLength: -1})) }},
		{"MQCMIT", func() error { return c.Commit(ctx) }},
		{"MQBACK", func() error { return c.Back(ctx) }},
		{"MQCLOSE", func() error { return c.Close(ctx, h, 0) }},
	} {
		call{tt.verb, 0}.fail(t, u.faults, mqi.MQRC_RESOURCE_PROBLEM)
		if err := tt.do(); mqi.ReasonOf(err) != mqi.MQRC_RESOURCE_PROBLEM {
			t.Errorf("%s returned %v", tt.verb, err)
		}
	}
}

// A Runner returns the reason of a refused call, and the same request succeeds afterwards.
func TestRunner_CallRefused_ReasonIsReturned(t *testing.T) {
	t.Parallel()
	units, dir, ctx := newFailingUnits(t), t.TempDir(), conntest.Context(t)
	conntest.Command(t, units.app, "DEFINE QLOCAL(Q)")
	conntest.Command(t, units.app, "DEFINE QLOCAL("+eventQueue+") REPLACE")
	r, err := Open(ctx, options(t, units.data, "MQSTANDIN_FAULTS="+dir))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close(context.Background()) })
	r.stopWatcher() // the periodic MQGET of an idle connection would consume an injected fault
	r.watcher.Wait()

	run := func() error { return errorOf(r.Run(ctx, []*mqsc.Command{{Verb: "DISPLAY", Noun: "QMGR", All: true}})) }
	subscribe := func() error { return r.Subscribe(ctx, "Q") }
	changes := func() error { return errorOf(r.Changes(ctx)) }
	protected := func() error { return errorOf(r.Protected(ctx, "Q")) }
	lock := func() error {
		held, err := r.Lock(ctx, "Q")
		if held != (err == nil) {
			t.Errorf("Lock returned %v, %v", held, err)
		}
		return err
	}
	carrier := func() error {
		c, err := r.Carrier(ctx)
		if c != nil {
			return errors.Join(err, c.Disconnect(ctx))
		}
		return err
	}
	for _, tt := range []struct {
		name, verb string
		do         func() error
	}{
		{"Run", "MQPUT", run}, {"Run", "MQGET", run},
		{"Subscribe", "MQOPEN", subscribe}, {"Subscribe", "MQCLOSE", subscribe},
		{"Changes", "MQOPEN", changes}, {"Changes", "MQGET", changes},
		{"Protected", "MQPUT", protected}, {"Protected", "MQGET", protected},
		{"Lock", "MQOPEN", lock}, {"Carrier", "MQCONNX", carrier},
	} {
		call{tt.verb, 0}.fail(t, dir, mqi.MQRC_NOT_AUTHORIZED)
		if err := tt.do(); mqi.ReasonOf(err) != mqi.MQRC_NOT_AUTHORIZED {
			t.Errorf("%s with a refused %s returned %v", tt.name, tt.verb, err)
		}
		if err := tt.do(); err != nil {
			t.Errorf("%s after a refused %s returned %v", tt.name, tt.verb, err)
		}
	}
	if _, _, err := units.app.Open(ctx, mqi.OD{ObjectName: "Q"}, mqi.MQOO_INPUT_SHARED); !errors.Is(err, mqi.MQRC_OBJECT_IN_USE) {
		t.Errorf("an open of the locked queue returned %v", err)
	}
}
