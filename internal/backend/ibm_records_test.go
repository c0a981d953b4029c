package backend_test

import (
	"errors"
	"testing"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/mqi"
)

// If the call fails, a daemon must not conclude that this kind of connection does not support locks.
func TestKeeper_LockFails_IsNotHeld(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	f.Failing, f.Err = "Lock", mqi.MQRC_NOT_AUTHORIZED
	for _, want := range []error{f.Err, backend.ErrNotConnected} {
		if held, can, err := backend.NewKeeper(link).Lock(t.Context()); held || !can || !errors.Is(err, want) {
			t.Errorf("held %v, can %v, %v; want %v", held, can, err, want)
		}
		backend.CloseLink(link, t.Context())
	}
}
