package store_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/store/storetest"
)

// churn is a queue through which messages of 1 KiB pass, oldest first.
type churn struct {
	t           *testing.T
	s           *store.Pebble
	r           *rand.ChaCha8
	first, next store.BodyID
	keep        int // every keep-th message is never removed; 0 removes all
	live        int // messages on the queue
}

const churnBody, churnHeader = 1024, 200

// put adds 100 messages in one unit.
func (c *churn) put() {
	var u store.Unit
	for range 100 {
		body := make([]byte, churnBody)
		c.r.Read(body)
		u.SetMessage(1, uint64(c.next), body[:churnHeader])
		storetest.SetBody(&u, c.next, body)
		c.next++
		c.live++
	}
	c.apply(&u)
}

func (c *churn) get() {
	var u store.Unit
	for range 100 {
		if c.keep == 0 || int(c.first)%c.keep != 0 {
			u.DeleteMessage(1, uint64(c.first))
			u.DeleteBody(c.first)
			c.live--
		}
		c.first++
	}
	c.apply(&u)
}

// apply writes u and then calls Space, as the queue manager does.
func (c *churn) apply(u *store.Unit) {
	c.t.Helper()
	u.Sync = true
	if err := c.s.Apply(u); err != nil {
		c.t.Fatal(err)
	}
	if err := c.s.Space(); err != nil {
		c.t.Fatal(err)
	}
}

// Disk use stays bounded when a queue is filled and drained repeatedly, even if some messages are never
// removed.
func TestPebble_QueueFilledAndDrained_DiskUseIsBounded(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const memTable, units = 256 << 10, 30
	rounds := 8 // writes about three times the limit below
	if longForm() {
		rounds = 28
	}
	for name, keep := range map[string]int{"AllAreGot": 0, "SomeStay": 500} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := &smallDisk{FS: vfs.NewMem(), size: 1 << 40}
			s, err := store.OpenPebble("qm", store.Options{FS: disk, Reserve: -1}.WithMemTable(memTable).WithBlobAge(10*time.Millisecond))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := s.Load(storetest.NewContents()); err != nil {
				t.Fatal(err)
			}
			c := &churn{t: t, s: s, r: rand.NewChaCha8([32]byte{1}), first: 1, next: 1, keep: keep}
			used := func() uint64 {
				u, err := disk.GetDiskUsage("qm")
				if err != nil {
					t.Fatal(err)
				}
				return u.UsedBytes
			}
			const round = units * 100 * (churnBody + churnHeader)
			for range rounds {
				for range units {
					c.put()
				}
				for range units {
					c.get()
				}
			}
			t.Logf("%d MiB passed through, %d KiB are live, %d KiB of disk are used", rounds*round>>20, c.live*(churnBody+churnHeader)>>10, used()>>10)
			// The limit allows for the memory tables and their logs, the growth that triggers a garbage check, and
			// garbage in proportion to the live data.
			limit := uint64(3*(c.live*(churnBody+churnHeader)) + 24*memTable + round)
			waitFor(t, "disk space is reclaimed", func() bool {
				c.put() // keep the queue in use
				c.get()
				return used() < limit
			})
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}
