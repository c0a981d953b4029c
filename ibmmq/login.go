package ibmmq

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// ErrLoginRefused marks the error of a Conn whose user the queue manager no longer accepts.
// Its owner must stop using it: each further command may send the refused password again.
var ErrLoginRefused = errors.New("the login was refused")

// ErrLoginPaused marks the error that Login.Try returns while it waits to retry a refused password.
var ErrLoginPaused = errors.New("logins are paused so that the account is not locked")

// loginError is an error that also matches ErrLoginRefused.
type loginError struct{ error }

func (e loginError) Unwrap() []error { return []error{e.error, ErrLoginRefused} }

// classifyRunError classifies an error of Runner.Run. A missing authority for an object comes back as a
// result, so MQRC_NOT_AUTHORIZED in an error means that the login was refused.
func classifyRunError(err error) error {
	if mqi.ReasonOf(err) == mqi.MQRC_NOT_AUTHORIZED {
		return loginError{err}
	}
	return err
}

// ConnectionLost reports whether an error means that a connection is of no further use, as
// opposed to the failure of one call.
func ConnectionLost(err error) bool {
	switch mqi.ReasonOf(err) {
	case mqi.MQRC_CONNECTION_BROKEN, mqi.MQRC_Q_MGR_NOT_AVAILABLE, mqi.MQRC_Q_MGR_QUIESCING, mqi.MQRC_Q_MGR_STOPPING,
		mqi.MQRC_CONNECTION_QUIESCING, mqi.MQRC_CONNECTION_STOPPING, mqi.MQRC_HCONN_ERROR, mqi.MQRC_Q_MGR_NOT_ACTIVE,
		mqi.MQRC_STANDBY_Q_MGR:
		return true
	default:
		return errors.Is(err, ErrLoginRefused)
	}
}

// loginPauses are the waits after the first, second and later refusals of a password.
// Directories typically lock an account after five failures within half an hour.
var loginPauses = []time.Duration{2 * time.Minute, 10 * time.Minute, 30 * time.Minute}

// Login delays further attempts to connect with a refused password, so that the account is not
// locked. It is safe for concurrent use.
type Login struct {
	// PasswordFile holds the password. New content ends a pause.
	PasswordFile string
	// Indirect is set if the connection runs a command line that may send a password of its own. Without
	// Indirect and without PasswordFile there is no account to lock, and Try never pauses.
	Indirect bool

	mu           sync.Mutex
	refusals     int // consecutive refusals of the current password
	passwordHash [sha256.Size]byte
	pausedUntil  time.Time
	err          error
}

// Try calls connect. During the pause after a refusal, it returns that refusal again instead.
func (l *Login) Try(connect func() error) error {
	if l.PasswordFile == "" && !l.Indirect {
		return connect()
	}
	content, _ := os.ReadFile(l.PasswordFile) // connect reports an unreadable file
	password := sha256.Sum256(content)
	if err := l.pauseError(password); err != nil {
		return err
	}
	return l.recordAttempt(connect())
}

// pauseError returns the last refusal while logins are paused, else nil. A new password ends the pause.
func (l *Login) pauseError(password [sha256.Size]byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if password != l.passwordHash {
		l.passwordHash = password
		l.refusals = 0
		l.pausedUntil = time.Time{}
	}
	if time.Now().Before(l.pausedUntil) {
		return l.err
	}
	return nil
}

// recordAttempt records the outcome of an attempt and returns its error.
func (l *Login) recordAttempt(err error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var e *mqi.Error
	switch {
	case err == nil:
		l.refusals = 0
	case !errors.As(err, &e) || e.Reason != mqi.MQRC_NOT_AUTHORIZED:
	case e.Op == "MQOPEN" || e.Op == opDisplayQMgr: // the password was accepted, and an authority is missing
	default:
		pause := loginPauses[min(l.refusals, len(loginPauses)-1)]
		l.refusals++
		l.pausedUntil = time.Now().Add(pause)
		pauseEnd := "it is restarted"
		if l.PasswordFile != "" {
			pauseEnd = l.PasswordFile + " changes"
		}
		l.err = fmt.Errorf("%w; %w: a daemon waits %.0f minutes, or until %s", err, ErrLoginPaused, pause.Minutes(), pauseEnd)
		return l.err
	}
	return err
}
