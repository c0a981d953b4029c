package daemon

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

type memoryNotes map[string]string

func (n memoryNotes) Noted(name string) (string, error) { return n[name], nil }

func (n memoryNotes) Note(name, value string) error {
	n[name] = value
	return nil
}

// sampleFunc is a source whose samples end with the function's result.
type sampleFunc func(context.Context) error

func (f sampleFunc) Sample(ctx context.Context) (*sample.Observation, error) {
	return &sample.Observation{}, f(ctx)
}

func measureNothing(err error, _ string) *sample.Observation {
	return &sample.Observation{Err: err}
}

func testDownSource(t *testing.T, notes memoryNotes, sample sampleFunc) *downSource {
	t.Helper()
	s := &downSource{
		source: sample, wanted: func() bool { return true }, role: func() (bool, bool) { return true, false },
		measure: measureNothing, sampleSoon: func() {}, hangs: make(chan time.Duration, 1),
	}
	if err := errors.Join(s.stoodBy.load(notes, "a", hclog.NewNullLogger()), s.ended.load(notes, "b", hclog.NewNullLogger())); err != nil {
		t.Fatal(err)
	}
	return s
}

// Each step is a new run of the daemon.
func TestDownSource_RemembersTheStandbyUntilItActs(t *testing.T) {
	t.Parallel()
	notes, down := memoryNotes{}, mqi.Errorf("MQCONN", "QM1", mqi.MQRC_Q_MGR_NOT_AVAILABLE, "")
	for i, step := range []struct {
		err                  error
		acts, standsBy, want bool
	}{
		{err: down},
		{standsBy: true, want: true},
		{err: down, want: true},
		{want: true},
		{acts: true},
		{err: mqi.Errorf("MQCONN", "QM1", mqi.MQRC_STANDBY_Q_MGR, ""), want: true},
		{err: down, want: true},
	} {
		s := testDownSource(t, notes, func(context.Context) error { return step.err })
		s.role = func() (bool, bool) { return step.acts, step.standsBy }
		if _, err := s.Sample(t.Context()); err != nil || s.stoodBy.get() != step.want {
			t.Errorf("step %d: stood by %t, error %v", i, s.stoodBy.get(), err)
		}
	}
}

func TestDownSource_HangDelaysOnlyOneSample(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const limit = 30 * time.Second
		var answers atomic.Bool
		s := testDownSource(t, memoryNotes{}, func(ctx context.Context) error {
			if !answers.Load() {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		go func() { _ = s.run(t.Context()) }()
		for i, want := range []time.Duration{limit, 0, 0, 0} {
			answers.Store(i == 3)
			time.Sleep(limit + time.Second)
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			obs, err := s.Sample(ctx)
			cancel()
			if err != nil || time.Since(began) != want || (obs.Err == nil) != answers.Load() {
				t.Errorf("sample %d took %s: %+v, %v", i, time.Since(began), obs, err)
			}
		}
	})
}
