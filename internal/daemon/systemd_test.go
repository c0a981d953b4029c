package daemon

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
)

// manager keeps what a daemon tells systemd.
type manager struct {
	mu       sync.Mutex
	messages []string
}

func (m *manager) take(message string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.messages = append(m.messages, message)
	return nil
}

func (m *manager) heard(parts ...string) func() bool {
	return func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		next := 0
		for _, message := range m.messages {
			if next < len(parts) && strings.Contains(message, parts[next]) {
				next++
			}
		}
		return next == len(parts)
	}
}

// systemd learns of the start, of signs of life, of reloads and of the end, in this order.
func TestSystemd_IsToldOfTheDaemonsLife(t *testing.T) {
	t.Parallel()
	w, m := newWorld(t, hostedFile, idleRules), &manager{}
	a := w.start(Options{Systemd: &Systemd{Send: m.take, Watchdog: 60 * time.Millisecond}})
	w.eventually("a start and a sign of life", m.heard("READY=1", "WATCHDOG=1", "STATUS=QM2: ready, situations: 1"))
	w.write("rules.yaml", "version: 2\n")
	if _, err := a.Reload(context.Background(), "test"); !errors.Is(err, ErrBadFiles) {
		t.Fatal(err)
	}
	w.eventually("a reload that failed", m.heard("RELOADING=1\nMONOTONIC_USEC=", "READY=1", "rules not loaded: "))
	if err := a.stop(); err != nil {
		t.Fatal(err)
	}
	if !m.heard("WATCHDOG=1", "STOPPING=1")() {
		t.Errorf("the end was not told: %q", m.messages)
	}
}

// A daemon whose queue manager does not run has started all the same.
func TestSystemd_StartDoesNotWaitForTheQueueManager(t *testing.T) {
	t.Parallel()
	w, m := newWorld(t, "queue_manager: {name: QM9}\nrules: [rules.yaml]\n", idleRules), &manager{}
	w.start(Options{Systemd: &Systemd{Send: m.take}})
	w.eventually("the start", m.heard("READY=1\nSTATUS=QM9: not ready: "))
}

// While the loop is stuck systemd gets no sign of life, and starts the daemon again.
func TestSystemd_NoSignOfLifeFromAStuckLoop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, stuck := &manager{}, make(chan struct{}, 1)
		stuck <- struct{}{} // it comes round once
		alive := func(ctx context.Context) error {
			select {
			case <-stuck:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		s := &Systemd{Send: m.take, Watchdog: 3 * time.Minute}
		s.run(ctx, alive, func() string { return "" }, hclog.NewNullLogger())
		if want := []string{"READY=1\nSTATUS=", "WATCHDOG=1\nSTATUS=", "STOPPING=1\nSTATUS=ending"}; !slices.Equal(m.messages, want) {
			t.Errorf("%q, want %q", m.messages, want)
		}
	})
}

func TestSystemd_ARestrictedUnitIsNamedWhenTheLibraryCannotConnect(t *testing.T) {
	t.Parallel()
	for _, restricted := range []bool{true, false} {
		w := newWorld(t, "queue_manager: {name: QM2, connect: mqi, mqi: {library: rules.yaml}}\nrules: [rules.yaml]\n", idleRules)
		d := w.start(Options{Systemd: &Systemd{Restricted: restricted, Send: func(string) error { return nil }}})
		if err := d.Ready(); err == nil || strings.Contains(err.Error(), "ibm-mq.conf") != restricted {
			t.Errorf("restricted %v: %v", restricted, err)
		}
	}
}
