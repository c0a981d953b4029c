package sampler

import (
	"context"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	// maxExpiries is the number of messages whose expiry one look reads.
	maxExpiries = 16
	expiryUnit  = time.Second / 10
)

// readExpiries finds the queues whose waiting messages expire before max_wait, until the deadline.
func (in *inspector) readExpiries(ctx context.Context, c connection, doubts []*doubt, deadline time.Time) {
	needsLook := func(d *doubt) bool { return d.Expiry && !d.isIgnoredByReaders() }
	for _, d := range inTurn(doubts, needsLook, func(d *doubt) time.Time { return d.expiryAt }) {
		if !time.Now().Before(deadline) || ctx.Err() != nil {
			return
		}
		d.expiryAt = time.Now()
		in.browseQueue(ctx, c, d.queue, func(conn local.Conn) error { return d.readExpiry(ctx, conn, deadline) })
	}
}

// isIgnoredByReaders reports whether a reader has waited in MQGET, and none has got a message since the oldest came. The
// rule then has no use for their expiry, and a browse would only disturb their ages.
func (d *doubt) isIgnoredByReaders() bool {
	attributes, _ := d.row.QueueAttrs()
	return d.evidence.ReaderWaited && (attributes.LastGet == 0 || attributes.LGETAGE >= attributes.MSGAGE)
}

// readExpiry browses the first descriptors. If messages expire early, the other looks cannot wait for their usual age.
func (d *doubt) readExpiry(ctx context.Context, conn local.Conn, deadline time.Time) error {
	attributes, _ := d.row.QueueAttrs()
	var head []expiring
	sawAll, err := browseDescriptors(ctx, conn, d.queue, deadline, func(md *mqi.MD) bool {
		head = append(head, expiring{age: time.Since(time.UnixMilli(md.PutDateTime)), left: time.Duration(md.Expiry) * expiryUnit})
		return len(head) < maxExpiries
	})
	found := &d.evidence
	found.Life, found.TimeLeft = shortestLife(head, time.Duration(attributes.MSGAGE)*time.Second, d.maxWait)
	found.FoundFewer = sawAll && len(head) < attributes.CURDEPTH
	d.hasShortLife = found.Life > 0
	d.wasEmptied = found.FoundFewer && len(head) == 0 && attributes.UNCOM <= attributes.IPPROCS
	if d.hasShortLife || d.wasEmptied {
		d.Handles = attributes.IPPROCS > 0
		d.Browse = d.Handles && attributes.UNCOM > 0
	}
	return err
}

// expiring is a waiting message. Its age comes from the sender's clock, and left is negative if it never expires.
type expiring struct{ age, left time.Duration }

// shortestLife returns the least life and the least remaining life of the messages that expire before maxWait, or zeros.
// Each message has its own age, because the oldest may have another expiry. No age exceeds MSGAGE or is negative,
// whatever the sender's clock shows.
func shortestLife(head []expiring, msgAge, maxWait time.Duration) (life, left time.Duration) {
	var ahead time.Duration
	for _, m := range head {
		ahead = max(ahead, -m.age)
	}
	for _, m := range head {
		own := (min(m.age+ahead, msgAge+time.Second/2) + m.left).Round(time.Second)
		if m.left <= 0 || own+ageTolerance > maxWait {
			continue
		}
		if left == 0 {
			life, left = own, m.left
		}
		life, left = max(min(life, own), time.Second), min(left, m.left)
	}
	return life, left
}
