package enginetest

import (
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/store"
)

// Create returns the store of a new queue manager, in memory. Its Reopen gives each start its own handle.
func Create(name string) (*store.Memory, error) {
	var fx qmgr.Effects
	if err := qmgr.Create(time.Now(), name, object.QMID(name, time.Now()), &fx); err != nil {
		return nil, err
	}
	fx.Unit.Sync = true
	data := store.NewMemory()
	if _, err := data.Load(nil); err != nil {
		return nil, err
	}
	return data, data.Apply(&fx.Unit)
}
