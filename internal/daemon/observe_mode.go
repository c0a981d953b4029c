package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/daemon/lease"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations/sample"
)

// leftovers tracks the lowered values that exist while the daemon is in observe mode. An earlier run of
// this daemon, or another daemon, has lowered them. A second engine tracks them in state.db, and changes
// nothing unless an operator runs revert.
type leftovers struct {
	engine     *actions.Engine
	lease      *lease.Lease // nil if no other daemon can act for the queue manager
	sampleSoon func()

	reverting chan struct{} // a semaphore that allows one revert at a time

	mu      sync.Mutex
	role    actions.Role
	adopted chan struct{} // closed when the engine has adopted the records for a revert
}

// wireLeftovers builds the leftovers of a daemon that only observes.
func (d *Daemon) wireLeftovers(keeper actions.Keeper, journal actions.Recorder) error {
	l := &leftovers{lease: d.lease, sampleSoon: d.feedback.sampleSoon, reverting: make(chan struct{}, 1)}
	opt := actions.Options{
		QMgr:     d.qmgr,
		Manager:  backend.NewManager(d.link),
		Journal:  journal,
		Store:    noState{},
		Items:    itemLookup{d},
		Keeper:   keeper, // no HoldsKeeper: holds belong to the daemon's main engine
		Manual:   true,
		Inactive: l.inactiveReason,
		Logger:   d.logger.Named("actions"),
	}
	path := filepath.Join(d.dir, "state.db")
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		state, err := statedb.Open(path)
		if err != nil {
			d.logger.Warn("cannot read which values this daemon lowered when it last acted", "error", err)
		} else {
			d.onClose("state of the acting daemon", state.Close)
			opt.Store = withoutHolds{state}
			opt.Overruled = overruleIn(state, d.logger)
		}
	}
	var err error
	l.engine, err = actions.New(opt)
	d.acting.leftovers = l
	return err
}

// withoutHolds stores everything but holds, which belong to the daemon's main engine.
type withoutHolds struct{ actions.Store }

// SaveActions stores an update without its holds.
func (s withoutHolds) SaveActions(u statedb.Update) error {
	u.Holds = nil
	return s.Store.SaveActions(u)
}

// noState is the store of a daemon that has never acted.
type noState struct{}

// LoadActions returns an empty state.
func (noState) LoadActions() (statedb.Stored, error) { return statedb.Stored{}, nil }

// SaveActions discards the update.
func (noState) SaveActions(statedb.Update) error { return nil }

func (l *leftovers) inactiveReason() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.role.Acting {
		return ""
	}
	return "this daemon only observes"
}

// reconcile passes the records of a sample to the engine.
func (l *leftovers) reconcile(obs *sample.Observation, r *actions.Records) {
	l.mu.Lock()
	role, adopted := l.role, l.adopted
	l.adopted = nil
	l.mu.Unlock()
	l.engine.Reconcile(obs, r, role)
	if adopted != nil {
		close(adopted)
	}
}

// beginRevert allows the engine to make changes until done is called. It fails if another daemon acts for
// the queue manager.
func (l *leftovers) beginRevert(ctx context.Context) (done func(), err error) {
	select {
	case l.reverting <- struct{}{}:
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another revert is under way", apitype.ErrUnavailable)
	}
	done = func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.role.Acting = false
		<-l.reverting
	}
	if err := l.becomeActing(ctx); err != nil {
		done()
		return nil, err
	}
	return done, nil
}

func (l *leftovers) becomeActing(ctx context.Context) error {
	var adopted chan struct{}
	if l.lease != nil {
		switch host, err := l.lease.Holder(ctx); {
		case err != nil:
			return fmt.Errorf("%w: %w", apitype.ErrUnavailable, err)
		case host != "":
			return fmt.Errorf("%w: this daemon only observes, and the daemon on %s acts for the queue manager; run the command there", apitype.ErrRefused, host)
		}
		adopted = make(chan struct{})
	}
	l.mu.Lock()
	l.role, l.adopted = actions.Role{Acting: true, Term: l.role.Term + 1}, adopted
	l.mu.Unlock()
	if adopted == nil {
		return nil
	}
	l.sampleSoon()
	select {
	case <-adopted:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: no sample of the queue manager came in time; repeat the request", apitype.ErrUnavailable)
	}
}

// maxLeftoverWarnings limits the number of lowered values that get their own warning.
const maxLeftoverWarnings = 20

// warnings describes the values that stay lowered. l may be nil.
func (l *leftovers) warnings() (texts []string) {
	if l == nil {
		return nil
	}
	lowered := l.engine.Lowered()
	for _, s := range lowered[:min(len(lowered), maxLeftoverWarnings)] {
		texts = append(texts, fmt.Sprintf("this daemon only observes, so %s stays lowered to %s(%s); when the instance has a reader, restore %[2]s(%[4]s) with %[5]s",
			s.Target.Queue, s.Attr, s.After, s.Before, cmdline.For(s.Target.QMgr, "revert", s.Target.Queue)))
	}
	if len(lowered) > maxLeftoverWarnings {
		texts = append(texts, describeOmittedValues(lowered[maxLeftoverWarnings:]))
	}
	return texts
}
