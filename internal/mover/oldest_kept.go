package mover

import (
	"fmt"
	"sync"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/mqengine/api"
)

// oldestKept finds the oldest backed-out message that the units of a run have met.
type oldestKept struct {
	mu  sync.Mutex
	key *api.MoveKey
}

// needsOldestKept reports whether the run is that of a formula, which cannot measure the wait of such a message.
func needsOldestKept(o *actions.Order) bool { return o.MaxWait == 0 && !o.ByHand && !o.BackedOut }

func (o *oldestKept) add(kept []api.MoveKey) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, key := range kept {
		if o.key == nil || key.PutDateTime < o.key.PutDateTime {
			o.key = &key
		}
	}
}

// id returns the value of Moved.OldestBackedOut.
func (o *oldestKept) id() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.key == nil {
		return ""
	}
	return fmt.Sprintf("%x/%d", o.key.MsgId[:], o.key.PutDateTime)
}
