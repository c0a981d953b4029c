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

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// fakeSystemd records the notifications that a daemon sends to systemd.
type fakeSystemd struct {
	mu       sync.Mutex
	messages []string
}

func (m *fakeSystemd) record(message string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.messages = append(m.messages, message)
	return nil
}

func (m *fakeSystemd) received(parts ...string) func() bool {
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

// The daemon notifies systemd of its start, watchdog pings, reloads and shutdown, in this order.
func TestSystemd_ReceivesLifecycleNotifications(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	w, m := newFixture(t, hostedFile, idleRules), &fakeSystemd{}
	a := w.start(Options{Systemd: &Systemd{Send: m.record, Watchdog: 3 * time.Second}})
	w.eventually("READY and a watchdog ping", m.received("READY=1", "WATCHDOG=1", "STATUS=QM2: ready, situations: 1"))
	w.write("rules.yaml", "version: 2\n")
	if _, err := a.Reload(context.Background(), "test"); !errors.Is(err, ErrBadFiles) {
		t.Fatal(err)
	}
	w.eventually("a reload that failed", m.received("RELOADING=1\nMONOTONIC_USEC=", "READY=1", "rules not loaded: "))
	if err := a.stop(); err != nil {
		t.Fatal(err)
	}
	if !m.received("WATCHDOG=1", "STOPPING=1")() {
		t.Errorf("no STOPPING notification: %q", m.messages)
	}
}

// The daemon reports READY=1 even if its queue manager is not running.
func TestSystemd_StartDoesNotWaitForTheQueueManager(t *testing.T) {
	t.Parallel()
	w, m := newFixture(t, "queue_manager: {name: QM9}\nrules: [rules.yaml]\n", idleRules), &fakeSystemd{}
	w.start(Options{Systemd: &Systemd{Send: m.record}})
	w.eventually("the start", m.received("READY=1\nSTATUS=QM9: not ready: "))
}

// A stuck main loop stops the watchdog pings, so that systemd restarts the daemon.
func TestSystemd_StuckLoopStopsWatchdogPings(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, stuck := &fakeSystemd{}, make(chan struct{}, 1)
		stuck <- struct{}{} // the loop responds once and then hangs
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
		s := &Systemd{Send: m.record, Watchdog: 3 * time.Minute}
		s.run(ctx, alive, func() string { return "" }, hclog.NewNullLogger())
		if want := []string{"READY=1\nSTATUS=", "WATCHDOG=1\nSTATUS=", "STOPPING=1\nSTATUS=ending"}; !slices.Equal(m.messages, want) {
			t.Errorf("%q, want %q", m.messages, want)
		}
	})
}

func TestSystemd_ARestrictedUnitIsNamedWhenTheLibraryCannotConnect(t *testing.T) {
	t.Parallel()
	for _, restricted := range []bool{true, false} {
		w := newFixture(t, "queue_manager: {name: QM2, connect: mqi, mqi: {library: rules.yaml}}\nrules: [rules.yaml]\n", idleRules)
		d := w.start(Options{Systemd: &Systemd{Restricted: restricted, Send: func(string) error { return nil }}})
		if err := d.Ready(); err == nil || strings.Contains(err.Error(), "ibm-mq.conf") != restricted {
			t.Errorf("restricted %v: %v", restricted, err)
		}
	}
}
