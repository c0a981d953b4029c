package mover

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/transfer"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	tryInterval = 5 * time.Minute
	tryTimeout  = 30 * time.Second
	maxTryOpens = 50
	// After a refusal the pause between tries grows from FirstRetry to lastRetry, because IBM MQ logs each refusal.
	FirstRetry = 5 * time.Second
	lastRetry  = time.Minute
)

// Urgency determines whether Access.Try connects.
type Urgency int

// The urgencies. Only Always sends a refused password again.
const (
	IfDue Urgency = iota
	AtOnce
	Always
)

// The reasons with which IBM MQ refuses a connection until a person acts.
var (
	loginReasons = []mqi.Reason{mqi.MQRC_NOT_AUTHORIZED, mqi.MQRC_SECURITY_ERROR, mqi.MQRC_CONNECTION_NOT_AUTHORIZED, mqi.MQRC_PASSWORD_PROTECTION_ERROR}
	tlsReasons   = []mqi.Reason{
		mqi.MQRC_KEY_REPOSITORY_ERROR, mqi.MQRC_SSL_INITIALIZATION_ERROR, mqi.MQRC_SSL_NOT_ALLOWED, mqi.MQRC_JSSE_ERROR,
		mqi.MQRC_SSL_PEER_NAME_MISMATCH, mqi.MQRC_SSL_PEER_NAME_ERROR, mqi.MQRC_UNSUPPORTED_CIPHER_SUITE,
		2401, 2402, // MQRC_SSL_CERTIFICATE_REVOKED, MQRC_SSL_CERT_STORE_ERROR
	}
)

// Access finds out whether IBM MQ would admit a move. Samples cannot show that, because their connection outlives
// a password or a certificate. It learns from tries and from moves, and never prevents a move.
type Access struct {
	dial         func(context.Context) (ibmmq.HelperConn, error)
	passwordFile string
	turn         chan struct{} // a semaphore: one try at a time

	mu       sync.Mutex
	opens    map[protection.Open]*openState
	revision string // of the rules
	round    int
	// triedAt is the start of the last try, and allTriedAt that of the last one that was no mere retry.
	triedAt, allTriedAt time.Time
	changedAt           time.Time // when a refusal last began or ended

	login    error             // the refusal of the last login, or nil
	loginAt  time.Time         // when that login began
	password [sha256.Size]byte // the hash of its password
	pause    error             // the error that the moves get while their logins are paused
}

type openState struct {
	queue     string
	isRefused bool
	// round is that of the last try. Before the first, it is the negated round that added the open, so new queues go first.
	round    int
	isOpen   bool
	closedAt time.Time
}

// NewAccess returns an Access. dial must connect as a move does, but outside the moves' pauses: a try must not start one.
func NewAccess(dial func(context.Context) (ibmmq.HelperConn, error), passwordFile string) *Access {
	return &Access{dial: dial, passwordFile: passwordFile, turn: make(chan struct{}, 1), opens: map[protection.Open]*openState{}}
}

// Refusals returns protection.Facts.Refusals.
func (a *Access) Refusals(grantee string) protection.Refusals {
	a.mu.Lock()
	defer a.mu.Unlock()
	r := protection.Refusals{Opens: map[protection.Open]bool{}, Grantee: grantee}
	if a.login != nil && len(a.opens) > 0 {
		r.Login, r.IsTLS = a.login.Error(), slices.Contains(tlsReasons, mqi.ReasonOf(a.login))
		if a.isPasswordRefused() {
			r.PasswordFile = a.passwordFile
		}
	}
	for o, state := range a.opens {
		if state.isRefused {
			r.Opens[o] = true
		}
	}
	return r
}

// TriedSince reports whether a try has had a queue open for output since the given time.
func (a *Access) TriedSince(queue string, since time.Time) bool {
	return a.wasOpen(protection.Open{Target: queue}, since)
}

func (a *Access) wasOpen(o protection.Open, since time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	state := a.opens[o]
	return state != nil && (state.isOpen || state.closedAt.After(since))
}

// Try connects, and opens and closes some of the targets that the rules need. It returns the error of the connection, or
// of an open that failed for another reason than a refusal.
func (a *Access) Try(ctx context.Context, f *protection.Facts, urgency Urgency) error {
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return fmt.Errorf("wait for the previous test: %w", ctx.Err())
	}
	began, password := time.Now(), a.readPassword()
	a.noteLogin(f.Sample.Connected, password, nil) // the samples may have logged in again
	a.setOpens(protection.Opens(f), f.Rules.Revision, f.Sample.Connected)
	opens, isDue := a.plan(urgency, password)
	if !isDue {
		return nil
	}
	conn, err := a.dial(ctx)
	a.noteLogin(began, password, err)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Disconnect(ctx) }()                // the helper ends in any case
	defer context.AfterFunc(ctx, func() { _ = conn.Kill() })() // an MQOPEN cannot be cancelled
	for _, o := range opens {
		failure := a.open(ctx, conn, o)
		err = cmp.Or(err, failure, ctx.Err())
		if ctx.Err() != nil || ibmmq.ConnectionLost(failure) {
			break
		}
	}
	return err
}

// setOpens replaces the needed opens. A new open, new rules or a new connection make a try due.
func (a *Access) setOpens(needed map[protection.Open]string, revision string, connected time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.round++
	isChanged := revision != a.revision || connected.After(a.allTriedAt)
	maps.DeleteFunc(a.opens, func(o protection.Open, _ *openState) bool { return needed[o] == "" })
	for o, queue := range needed {
		if a.opens[o] == nil {
			a.opens[o], isChanged = &openState{round: -a.round}, true
		}
		a.opens[o].queue = queue
	}
	if isChanged {
		a.revision, a.allTriedAt = revision, time.Time{}
	}
}

// plan reports whether a try is due, and chooses its opens. The refused ones go first, so that a repair shows soon.
// The queue managers follow, whose authority no inquiry shows. The queues take turns.
func (a *Access) plan(urgency Urgency, password [sha256.Size]byte) (opens []protection.Open, isDue bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	mayLockAccount := a.isPasswordRefused() && password == a.password
	if len(a.opens) == 0 || (mayLockAccount && urgency != Always) {
		return nil, false
	}
	var refused, qmgrs, queues []protection.Open
	for o, state := range a.opens {
		switch {
		case state.isRefused:
			refused = append(refused, o)
		case o.QMgr != "":
			qmgrs = append(qmgrs, o)
		case o.Target != "": // an open for input counts as a reader, so a source is tried only after a move's refusal
			queues = append(queues, o)
		}
	}
	now, pause := time.Now(), FirstRetry
	if !a.isPasswordRefused() { // otherwise the password is new
		pause = min(max(now.Sub(a.changedAt)/4, FirstRetry), lastRetry)
	}
	mayRetry := now.Sub(a.triedAt) >= pause
	switch {
	case urgency != IfDue, now.Sub(a.allTriedAt) >= tryInterval, mayRetry && a.login != nil:
		a.allTriedAt = now
	case mayRetry && len(refused) > 0:
		qmgrs, queues = nil, nil
	default:
		return nil, false
	}
	a.triedAt = now
	for _, group := range [][]protection.Open{refused, qmgrs, queues} {
		slices.SortFunc(group, func(x, y protection.Open) int { return cmp.Or(a.opens[x].round-a.opens[y].round, x.Compare(y)) })
	}
	return share(refused, share(qmgrs, queues, maxTryOpens-min(len(refused), maxTryOpens/2)), maxTryOpens), true
}

// share returns at most limit opens from the fronts of two lists. Neither list can take the other's half.
func share(first, second []protection.Open, limit int) []protection.Open {
	first = first[:min(len(first), limit-min(len(second), limit/2))]
	return slices.Concat(first, second[:min(len(second), limit-len(first))])
}

// open opens and closes one queue. The handle is not bound, so the cluster chooses no instance. Only an open
// that names a queue manager counts in the balancing, like one message.
func (a *Access) open(ctx context.Context, conn local.Conn, o protection.Open) error {
	a.mu.Lock()
	state := a.opens[o]
	state.round, state.isOpen = a.round, true
	od, options := mqi.OD{ObjectName: state.queue, ObjectQMgrName: o.QMgr}, transfer.TargetOptions
	a.mu.Unlock()
	if o.Source != "" {
		od.ObjectName, options = o.Source, transfer.SourceOptions
	}
	h, _, err := conn.Open(ctx, od, options)
	switch reason := mqi.ReasonOf(err); {
	case err == nil:
		a.noteOpen(o, false)
		err = conn.Close(ctx, h, 0)
	case reason == mqi.MQRC_NOT_AUTHORIZED, reason == mqi.MQRC_OBJECT_IN_USE: // an exclusive reader must not prolong a refusal
		a.noteOpen(o, reason == mqi.MQRC_NOT_AUTHORIZED)
		err = nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	state.isOpen, state.closedAt = false, time.Now()
	return err
}

func (a *Access) noteOpen(o protection.Open, isRefused bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if state := a.opens[o]; state != nil && state.isRefused != isRefused {
		state.isRefused, a.changedAt = isRefused, time.Now()
	}
}

// noteUnit records what a unit of work shows about its opens.
func (a *Access) noteUnit(req *api.TransferReq, res *api.TransferResult) {
	source, target := protection.Open{Source: req.From}, protection.Open{Target: req.To}
	if req.ToQMgr != "" {
		target = protection.Open{QMgr: req.ToQMgr}
	}
	switch {
	case strings.HasPrefix(res.Stopped, transfer.SourceRefused):
		a.noteOpen(source, true)
	case req.DryRun: // it only browses
	case res.Reason == mqi.MQRC_NOT_AUTHORIZED:
		a.noteOpen(target, true)
	case len(res.Moved) > 0:
		a.noteOpen(source, false)
		a.noteOpen(target, false)
	}
}

// connect opens the connection of a move. A later login that has succeeded overrides the pause after a refused
// password, or the queues would count as protected while no move may connect.
func (a *Access) connect(ctx context.Context, lib ibmmq.Library) (ibmmq.Carrier, error) {
	began, password := time.Now(), a.readPassword()
	carrier, err := lib.Carrier(ctx)
	a.mu.Lock()
	isRepeated, isRepaired := err != nil && errors.Is(err, a.pause), a.login == nil
	if errors.Is(err, ibmmq.ErrLoginPaused) {
		a.pause = err
	}
	a.mu.Unlock()
	switch {
	case isRepeated && isRepaired:
		carrier, err = a.dial(ctx)
	case isRepeated:
		return nil, err
	}
	a.noteLogin(began, password, err)
	return carrier, err
}

// noteLogin records the outcome of a login, unless it shows nothing or a later one is known.
func (a *Access) noteLogin(began time.Time, password [sha256.Size]byte, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var refusal *mqi.Error // without the text about a move's pause
	switch {
	case err == nil && began.After(a.loginAt):
		a.login, a.loginAt = nil, began
	case began.Before(a.loginAt), !errors.As(err, &refusal):
	case slices.Contains(loginReasons, refusal.Reason), slices.Contains(tlsReasons, refusal.Reason):
		if a.login == nil {
			a.changedAt = began
		}
		a.login = refusal
		a.loginAt = began
		a.password = password
	}
}

// isPasswordRefused needs a.mu.
func (a *Access) isPasswordRefused() bool {
	return a.passwordFile != "" && mqi.ReasonOf(a.login) == mqi.MQRC_NOT_AUTHORIZED
}

func (a *Access) readPassword() [sha256.Size]byte {
	content, _ := os.ReadFile(a.passwordFile) // dial reports an unreadable file
	return sha256.Sum256(content)
}
