package caller

import (
	"context"
	"errors"
	"sync"
	"time"
)

// recheckInterval is how long a connection or a request may outlast its login.
const recheckInterval = 2 * time.Second

// ErrRevoked is the cause of a context of UntilRevoked.
var ErrRevoked = errors.New("the login was revoked")

// UntilRevoked returns a context that ends soon after isRevoked reports true. The caller must call stop.
func UntilRevoked(parent context.Context, isRevoked func(context.Context) bool) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	var (
		mu    sync.Mutex // held during a check, so that none runs after stop
		timer *time.Timer
	)
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(recheckInterval, func() {
		mu.Lock()
		defer mu.Unlock()
		switch {
		case ctx.Err() != nil:
		case isRevoked(ctx):
			cancel(ErrRevoked)
		default:
			timer.Reset(recheckInterval)
		}
	})
	return ctx, func() {
		cancel(nil)
		mu.Lock()
		defer mu.Unlock()
		timer.Stop()
	}
}
