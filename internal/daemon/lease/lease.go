package lease

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
)

// Store reads and writes the lease entry and the lock in the queue manager.
type Store interface {
	// ReadTurn reads the entry; the zero value means that there is none.
	ReadTurn(ctx context.Context) (ibmmq.Turn, error)
	// CreateTurn writes the entry unless one exists.
	CreateTurn(ctx context.Context, t ibmmq.Turn) (created bool, err error)
	// TakeTurn overwrites the entry; the zero value deletes it.
	TakeTurn(ctx context.Context, t ibmmq.Turn) error
	// Lock takes the lock. supported is false if this kind of connection offers no locks.
	Lock(ctx context.Context) (held, supported bool, err error)
	// Unlock frees the lock.
	Unlock(ctx context.Context) error
}

// Options configure a Lease. A caller that uses only Holder needs only Owner, Place and Store. All other
// methods need all fields.
type Options struct {
	Owner         string // the token in the daemon's folder; a copy of the folder has it too
	Place         string // differs between copies of the folder; letters and digits
	Store         Store
	Renewal       func() time.Duration // the time between two writes of the entry
	RequestSample func()               // asks for a sample soon
	// Overdue returns the time since which an action has been due without the holder taking it, or zero.
	Overdue func() time.Time
	// Accepted reports whether situationd accept has passed on a platform.
	Accepted func(platform string) bool
	Logger   hclog.Logger
}

// Lease is one daemon's handle on the lease. It is safe for concurrent use.
type Lease struct {
	opt     Options
	wake    chan struct{}
	callSem chan struct{} // a semaphore that serializes calls to the Store

	mu           sync.Mutex
	state        state
	platform     string // of the queue manager
	lastSampleOK bool   // the last sample on the present connection succeeded
}

const (
	// callTimeout is generous, because a slow queue manager must not stop its only daemon.
	callTimeout    = time.Minute
	releaseTimeout = 5 * time.Second
)

// New returns a Lease. Unless Run is called, the Lease only observes the entry and never writes it.
func New(o Options) *Lease {
	return &Lease{
		opt:     o,
		wake:    make(chan struct{}, 1),
		callSem: make(chan struct{}, 1),
		state:   state{identity: newIdentity(o.Owner, o.Place)},
	}
}

// Reconnected must be called for every new connection. The new connection does not hold the lock, and the
// queue manager may have run on another host in the meantime.
func (l *Lease) Reconnected(platform string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.platform, l.lastSampleOK = platform, false
	l.state.resetAfterReconnect()
}

// Observe records the entry and the queue manager's start time from a sample that began at the given time,
// and returns the daemon's role for that sample. entry is nil if the sample could not read it. Run then
// reads the entry with a separate call.
func (l *Lease) Observe(at time.Time, start string, entry *ibmmq.Turn) actions.Role {
	renewal, now := l.opt.Renewal(), time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &l.state
	s.renewal, l.lastSampleOK = renewal, true
	s.recordSample(at, now, start, entry)
	select {
	case l.wake <- struct{}{}:
	default:
	}
	return actions.Role{Acting: s.inactiveReason(now) == "", Term: s.term, Other: s.otherHost, OtherAlive: s.otherAliveAt}
}

// SampleFailed stops this daemon from competing for the lease until the next Observe, so that a daemon
// with working samples can take over.
func (l *Lease) SampleFailed() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastSampleOK = false
}

// Inactive returns why this daemon may not act now, or "". It does not block.
func (l *Lease) Inactive() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	reason := l.state.inactiveReason(time.Now())
	if reason != "" && l.untestedPlatform() != "" {
		return "changes on " + l.untestedPlatform() + " were never tested, so this daemon changes nothing there until the test situationd accept has passed"
	}
	return reason
}

// StandsBy reports whether this daemon is inactive for a lasting reason, and not just checking the lease.
func (l *Lease) StandsBy() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.role == waiting && (l.state.entryIsForeign() || l.untestedPlatform() != "")
}

// untestedPlatform returns the platform's name if situationd accept has yet to pass there, or else "". The
// caller holds l.mu.
func (l *Lease) untestedPlatform() string {
	name := ibmmq.Unproven(l.platform)
	if name != "" && l.opt.Accepted(l.platform) {
		return ""
	}
	return name
}

// Confirm returns the same as Inactive, and is called immediately before a change. It first reads the
// entry again if another daemon could have taken over since the last read, for example while this host was
// paused.
func (l *Lease) Confirm(ctx context.Context) string {
	calledAt := time.Now()
	noReadNeeded := func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.state.role != holding || l.state.isExclusive(calledAt)
	}
	if noReadNeeded() {
		return l.Inactive()
	}
	err := l.callStore(ctx, func(ctx context.Context) error {
		if noReadNeeded() { // the call that held the semaphore has just read the entry
			return nil
		}
		return l.read(ctx)
	})
	if err != nil {
		return "cannot check that this daemon still acts for the queue manager: " + err.Error()
	}
	return l.Inactive()
}

// IsForeign reports whether an entry names another daemon.
func (l *Lease) IsForeign(entry *ibmmq.Turn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.isForeign(entry)
}

// Holder returns the host of another daemon that holds the lease now, or "". It is for callers that never
// call Run.
func (l *Lease) Holder(ctx context.Context) (host string, err error) {
	err = l.callStore(ctx, func(ctx context.Context) error {
		if err := l.read(ctx); err != nil {
			return err
		}
		l.mu.Lock()
		s := l.state
		l.mu.Unlock()
		// A daemon on a copy of the folder is recognized by its lock, or else by its host.
		onCopy := s.mayBeLeftOver(&s.entry) && !s.hasSamePlace(&s.entry) && (s.entry.Locked || s.entry.Host != s.host)
		isOwn := !s.entryIsForeign() && !onCopy
		hasExpired := !s.entry.Locked && s.isAbandoned()
		if isOwn || s.predatesStart() || hasExpired {
			return nil
		}
		if s.entry.Locked {
			if held, _, err := l.opt.Store.Lock(ctx); held && err == nil {
				return l.opt.Store.Unlock(ctx)
			}
		}
		host = s.entry.Host
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("read which daemon acts for the queue manager: %w", err)
	}
	return host, nil
}

// Run takes and keeps the lease until ctx ends.
func (l *Lease) Run(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		var wait time.Duration
		wake := l.wake
		err := l.callStore(ctx, func(ctx context.Context) (err error) {
			wait, err = l.advance(ctx)
			return err
		})
		if err != nil && ctx.Err() == nil {
			l.opt.Logger.Debug("a call for the lease failed; retrying", "error", err)
			wait, wake = l.opt.Renewal()/6, nil
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return
		case <-wake:
		case <-timer.C:
		}
	}
}

// callStore runs fn while no other call to the Store is under way.
func (l *Lease) callStore(ctx context.Context, fn func(context.Context) error) error {
	select {
	case l.callSem <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-l.callSem }()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return fn(ctx)
}

// advance makes at most one call to the Store, and returns the time until it should run again.
func (l *Lease) advance(ctx context.Context) (wait time.Duration, err error) {
	renewal := l.opt.Renewal()
	overdue := l.opt.Overdue()
	now := time.Now()
	l.mu.Lock()
	s := &l.state
	s.renewal = renewal
	next, term := opNone, s.term
	if l.untestedPlatform() == "" { // writing the entry would also be a change on an untested platform
		next = s.nextOp(now, !l.lastSampleOK, overdue)
	}
	if next == opResume {
		s.becomeHolder(s.readAt)
	}
	wait = s.timeToNextOp(now)
	needSample := !l.lastSampleOK && s.role == holding
	l.mu.Unlock()
	if needSample { // the rules may sample less often than the entry must be renewed
		l.opt.RequestSample()
	}

	switch next {
	case opNone:
		return wait, nil
	case opResume:
	case opRead:
		err = l.read(ctx)
	case opLock:
		err = l.lock(ctx)
	case opUnlock:
		l.update((*state).becomeWaiter)
		if err = l.opt.Store.Unlock(ctx); err == nil {
			l.update(func(s *state) { s.lock = lockUntried })
		}
	case opCreate, opRenew, opInherit, opClaim, opClaimShort:
		err = l.write(ctx, next)
	}
	l.mu.Lock()
	termBegan := s.role == holding && s.term != term
	l.mu.Unlock()
	if termBegan {
		l.opt.Logger.Info("this daemon acts for the queue manager")
		l.opt.RequestSample()
	}
	return 0, err
}

func (l *Lease) update(fn func(*state)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	fn(&l.state)
}

func (l *Lease) read(ctx context.Context) error {
	at := time.Now()
	entry, err := l.opt.Store.ReadTurn(ctx)
	if err != nil {
		return err
	}
	now := time.Now()
	l.update(func(s *state) {
		s.latency = min(now.Sub(at), callTimeout)
		if !at.Before(s.readAt) {
			s.recordRead(at, now, entry)
		}
	})
	return nil
}

func (l *Lease) lock(ctx context.Context) error {
	at := time.Now()
	held, supported, err := l.opt.Store.Lock(ctx)
	result := lockBusy
	switch {
	case err != nil && (errors.Is(err, actions.ErrUnavailable) || ctx.Err() != nil):
		return err
	case err != nil:
		l.opt.Logger.Debug("cannot use the lock queue; only the namelist keeps a second daemon from acting", "error", err)
		result = lockMissing
	case !supported:
		result = lockMissing
	case held:
		result = lockHeld
	}
	l.update(func(s *state) { s.recordLockAttempt(at, result) })
	return nil
}

func (l *Lease) write(ctx context.Context, o operation) (err error) {
	var entry ibmmq.Turn
	l.update(func(s *state) { entry = s.beginWrite() })
	at, written := time.Now(), true
	if o == opCreate {
		written, err = l.opt.Store.CreateTurn(ctx, entry)
	} else {
		err = l.opt.Store.TakeTurn(ctx, entry)
	}
	now := time.Now()
	l.update(func(s *state) {
		switch {
		case errors.Is(err, ibmmq.ErrNotWritten):
			if s.writeErr == nil && s.lock != lockBusy {
				l.opt.Logger.Warn("cannot write the entry that prevents two daemons from acting for the queue manager", "error", err)
			}
			s.recordRefusedWrite(now, err)
		case err != nil:
			s.recordUnknownWrite(o, now)
		case !written:
			s.recordCreateConflict(now)
		default:
			s.recordWrite(o, at, now, entry)
		}
	})
	return err
}

// Release lets another daemon act at once. Call it when the daemon has stopped acting and Run's
// context has ended.
func (l *Lease) Release(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()
	err := l.callStore(ctx, func(ctx context.Context) error {
		l.mu.Lock()
		hasWritten := !l.state.wroteAt.IsZero() || l.state.term > 0
		l.state.becomeWaiter()
		l.mu.Unlock()
		if !hasWritten {
			return nil
		}
		// A write that was cut off may have arrived, and another daemon may have taken over.
		entry, err := l.opt.Store.ReadTurn(ctx)
		if err != nil || entry.Owner != l.state.owner {
			return err
		}
		return errors.Join(l.opt.Store.TakeTurn(ctx, ibmmq.Turn{}), l.opt.Store.Unlock(ctx))
	})
	if err != nil {
		l.opt.Logger.Debug("cannot remove this daemon's entry from the queue manager", "error", err)
	}
}
