package ibmmq

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// failing is a Runner that calls answer for commands with the prefix command. All other changes succeed.
type failing struct {
	script
	command string
	answer  func() ([]mqsc.Result, error)
	locks   []error // results of the next calls of Lock
	other   error   // result of Subscribe and Close
}

func (f *failing) Abilities() Abilities { return Abilities{Locker: f, Subscriber: f} }

func (*failing) Unlock(context.Context) error { return nil }

func (f *failing) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	for _, cmd := range cmds {
		if f.command != "" && strings.HasPrefix(cmd.Text, f.command) {
			return f.answer()
		}
	}
	if cmds[0].Verb != "DISPLAY" {
		return make([]mqsc.Result, 1), nil
	}
	return f.script.Run(ctx, cmds)
}

func (f *failing) Lock(context.Context, string) (bool, error) {
	err := f.locks[0]
	f.locks = f.locks[1:]
	return err == nil, err
}

func (f *failing) Subscribe(context.Context, string) error { return f.other }
func (f *failing) Close(context.Context) error             { return f.other }

func openFailing(t *testing.T, o Options) (*failing, *Conn) {
	t.Helper()
	f := &failing{script: script{answers: map[string]string{
		"DISPLAY QMGR": aboutQM2, "DISPLAY QALIAS(PAY)": aliasQueue("PAY", "BASE", "C1"),
		"DISPLAY QLOCAL(APP.ORDERS)": ordersQueue, "DISPLAY CLUSQMGR": twoMembers,
	}}}
	c, err := Open(t.Context(), f, o)
	if err != nil {
		t.Fatal(err)
	}
	return f, c
}

func failedWith(text string) func() ([]mqsc.Result, error) {
	return func() ([]mqsc.Result, error) {
		return []mqsc.Result{{Failed: true, Responses: mqsc.ParseResponses(text)}}, nil
	}
}

// errorOf drops the result of a call.
func errorOf[T any](_ T, err error) error { return err }

func TestConn_CommandFails_IsAnError(t *testing.T) {
	t.Parallel()
	ctx, lowered := t.Context(), Kept{Kind: "QUEUE", Name: "Q", Changes: []KeptChange{{"PUT", "ENABLED", "DISABLED"}}}
	for _, tt := range []struct {
		name, command  string
		do             func(*Conn) error
		refusalIsError bool // a refused command must return an error rather than a result
	}{
		{"open", "DISPLAY QMGR", func(c *Conn) error { return errorOf(Open(ctx, c.runner, Options{})) }, true},
		{"keep", "DEFINE NAMELIST", func(c *Conn) error { return c.Keep(ctx, lowered) }, true},
		{"delete a record", "DELETE NAMELIST", func(c *Conn) error { return c.Keep(ctx, Kept{Kind: "QUEUE", Name: "Q"}) }, true},
		{"take the turn", "DEFINE NAMELIST", func(c *Conn) error { return c.TakeTurn(ctx, Turn{Owner: "A"}) }, true},
		{"give up the turn", "DELETE NAMELIST", func(c *Conn) error { return c.TakeTurn(ctx, Turn{}) }, true},
		{"define the lock", "DEFINE QLOCAL", func(c *Conn) error { _, _, err := c.Lock(ctx); return err }, true},
		{"command", "DISPLAY QLOCAL", func(c *Conn) error { return errorOf(c.Command(ctx, displayCommand("QLOCAL", "Q"))) }, false},
		{"send", "CLEAR", func(c *Conn) error { return errorOf(c.Send(ctx, "CLEAR", "QLOCAL", "CLEAR QLOCAL(Q)")) }, false},
		{"sample", "DISPLAY QMSTATUS", func(c *Conn) error { return errorOf(c.Sample(ctx, Need{})) }, false},
		{"look", "DISPLAY QMSTATUS", func(c *Conn) error { return errorOf(c.Look(ctx, Need{})) }, false},
		{"base of an alias", "DISPLAY QLOCAL(BASE)", func(c *Conn) error { return errorOf(c.Sample(ctx, Need{Queues: []string{"PAY"}})) }, false},
	} {
		try := func(answer func() ([]mqsc.Result, error)) error {
			f, c := openFailing(t, Options{})
			f.command, f.answer, f.locks = tt.command, answer, []error{mqi.MQRC_UNKNOWN_OBJECT_NAME, mqi.MQRC_UNKNOWN_OBJECT_NAME}
			return tt.do(c)
		}
		if err := try(func() ([]mqsc.Result, error) { return nil, mqi.MQRC_CONNECTION_BROKEN }); !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) {
			t.Errorf("%s, connection lost: %v", tt.name, err)
		}
		if err := try(func() ([]mqsc.Result, error) { return nil, nil }); err == nil {
			t.Errorf("%s succeeds without an answer", tt.name)
		}
		if err := try(failedWith("AMQ8135E: Not authorized.")); tt.refusalIsError && (err == nil || !strings.Contains(err.Error(), "AMQ8135E")) {
			t.Errorf("%s, refused: %v", tt.name, err)
		}
		if err := try(failedWith("AMQ8147E: IBM MQ object not found.")); tt.command == "DELETE NAMELIST" && err != nil {
			t.Errorf("%s, already deleted: %v", tt.name, err)
		}
	}
}

func TestLock_OpenFails_IsNotHeld(t *testing.T) {
	t.Parallel()
	for _, locks := range [][]error{{mqi.MQRC_NOT_AUTHORIZED}, {mqi.MQRC_UNKNOWN_OBJECT_NAME, mqi.MQRC_NOT_AUTHORIZED}} {
		f, c := openFailing(t, Options{})
		f.locks = locks
		if held, can, err := c.Lock(t.Context()); held || !can || !errors.Is(err, mqi.MQRC_NOT_AUTHORIZED) {
			t.Errorf("after %v: held %v, can %v, %v", locks, held, can, err)
		}
	}
}

// If the subscription fails, the repositories were never asked, so the queue may have unknown instances.
func TestSample_SubscribeFails_InstancesStayUnknown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, c := openFailing(t, Options{})
		f.other = mqi.MQRC_NOT_AUTHORIZED
		need := Need{Queues: []string{"APP.ORDERS"}, Cluster: true}
		if s := takeSample(t, c, need); len(s.Problems) != 1 || !strings.Contains(s.Problems[0], "MQRC_NOT_AUTHORIZED") {
			t.Errorf("problems %q", s.Problems)
		}
		time.Sleep(2 * repositoryReplyTime)
		if takeSample(t, c, need).Known["APP.ORDERS"] {
			t.Error("the instances count as known")
		}
	})
}

func TestDisconnect_BothFail_BothAreReturned(t *testing.T) {
	t.Parallel()
	f, c := openFailing(t, Options{Repository: &failing{other: mqi.MQRC_Q_MGR_STOPPING}})
	f.other = mqi.MQRC_CONNECTION_BROKEN
	if err := c.Disconnect(t.Context()); !errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) || !errors.Is(err, mqi.MQRC_Q_MGR_STOPPING) {
		t.Error(err)
	}
}
