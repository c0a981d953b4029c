package mqi

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local/conntest"
	"github.com/situationd/situationd/mqengine/mqi"
)

var allReasons = flag.Bool("mqi.reasons", false, "plant every reason code in every call, not only in the first MQGET")

// everyReason returns all named MQI reason codes and one unnamed code.
func everyReason() []mqi.Reason {
	list := []mqi.Reason{2999}
	for r := mqi.Reason(2001); r < 2999; r++ {
		if r.String() != "MQRC_"+strconv.Itoa(int(r)) {
			list = append(list, r)
		}
	}
	return list
}

// sampler takes samples as a daemon does: it reconnects only after losing the connection.
type sampler struct {
	options Options
	runner  *Runner
	conn    *ibmmq.Conn
}

func (s *sampler) disconnect() {
	if s.runner != nil {
		_ = s.runner.Close(context.Background()) // may return an injected fault
	}
	s.runner, s.conn = nil, nil
}

// sample makes every kind of call that a watching daemon makes.
func (s *sampler) sample(ctx context.Context) (err error) {
	defer func() {
		if s.conn == nil || ibmmq.ConnectionLost(err) {
			s.disconnect()
		}
	}()
	if s.conn == nil {
		if s.runner, err = Open(ctx, s.options); err != nil {
			return err
		}
		if s.conn, err = ibmmq.Open(ctx, s.runner, ibmmq.Options{}); err != nil {
			return err
		}
	}
	if err := s.runner.Subscribe(ctx, "Q"); err != nil {
		return err
	}
	got, err := s.conn.Sample(ctx, ibmmq.Need{Queues: []string{"Q"}, Automation: []string{"ansible"}})
	if err == nil && (len(got.Queues) != 1 || got.Queues[0].CurDepth != 1 || len(got.Problems) > 0) {
		err = fmt.Errorf("the sample is wrong: %+v", got)
	}
	return err
}

func (s *sampler) mustSample(t *testing.T, after string) {
	t.Helper()
	if err := s.sample(t.Context()); err != nil {
		t.Fatalf("after %s: %v", after, err)
	}
}

// After any call fails once with any reason code, sampling recovers within two samples.
func TestSample_AnyReasonInAnyCall_LaterSampleIsGood(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	data := startQMgr(t)
	app := dialEmbedded(t, data)
	conntest.Command(t, app, "DEFINE QLOCAL(Q)")
	conntest.Command(t, app, "DEFINE QLOCAL("+eventQueue+")")
	conntest.Put(t, app, conntest.Open(t, app, "Q", mqi.MQOO_OUTPUT), "x", 0)
	for _, c := range []struct {
		call
		connects bool
	}{
		{call{"MQPUT", 0}, false}, {call{"MQGET", 0}, false}, {call{"MQGET", 3}, false}, {call{"MQOPEN", 0}, false}, {call{"MQCLOSE", 0}, false},
		{call{"MQCONNX", 0}, true}, {call{"MQOPEN", 0}, true}, {call{"MQINQ", 0}, true}, {call{"MQCLOSE", 0}, true}, {call{"MQCRTMH", 0}, true},
		{call{"MQOPEN", 1}, true}, {call{"MQOPEN", 2}, true}, {call{"MQPUT", 1}, true}, {call{"MQDISC", 0}, true},
	} {
		t.Run(fmt.Sprint(c.call, " connects ", c.connects), func(t *testing.T) {
			dir, reasons := t.TempDir(), everyReason()
			s := &sampler{options: options(t, data, "MQSTANDIN_FAULTS="+dir)}
			defer s.disconnect()
			if c.call != (call{"MQGET", 0}) && !*allReasons {
				testseed.Rand(t).Shuffle(len(reasons), func(i, j int) { reasons[i], reasons[j] = reasons[j], reasons[i] })
				reasons = reasons[:3]
			}
			s.mustSample(t, "the start")
			for _, reason := range reasons {
				if c.connects && c.verb != "MQDISC" {
					s.disconnect()
				}
				fault := write(t, filepath.Join(dir, c.verb), fmt.Sprintf("%d:%d", c.skip, int(reason)))
				if c.verb == "MQDISC" {
					s.disconnect()
				}
				for tries := 0; exists(fault); tries++ { // a sample served from read-ahead may not make the call
					if _ = s.sample(t.Context()); tries == 10 {
						t.Fatalf("%v was never returned", reason)
					}
				}
				if s.sample(t.Context()) != nil { // this sample may be the first to notice a lost connection
					s.mustSample(t, reason.Error())
				}
			}
		})
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Repeated failures of a call count as a lost connection, so that the caller reconnects.
func TestRunner_CallKeepsFailing_ConnectionIsLost(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := openRunner(t, options(t, startQMgr(t), "MQSTANDIN_FAULTS="+dir))
	for _, lost := range []bool{false, true} {
		call{"MQPUT", 0}.fail(t, dir, mqi.MQRC_UNEXPECTED_ERROR)
		if _, err := r.Run(t.Context(), commands(t, "DISPLAY QMGR")); err == nil || ibmmq.ConnectionLost(err) != lost {
			t.Errorf("%v; want a lost connection: %v", err, lost)
		}
	}
}
