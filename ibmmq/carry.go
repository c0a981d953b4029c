package ibmmq

import (
	"context"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
)

// Carrier is a separate connection that moves messages, one unit of work at a time. After an error
// the unit is in doubt: it was either committed or backed out as a whole.
type Carrier interface {
	Transfer(ctx context.Context, req api.TransferReq) (*api.TransferResult, error)
	Disconnect(ctx context.Context) error
}

// HelperConn is a connection through a helper process of its own.
type HelperConn interface {
	local.Conn
	Carrier
	// Kill ends the helper at once. The caller must still call Disconnect.
	Kill() error
}

// Library is a Runner that uses IBM's MQ library, and so can do more than run commands.
type Library interface {
	Runner
	// Carrier opens another connection for moving messages.
	Carrier(ctx context.Context) (Carrier, error)
	// Protected reports whether a security policy signs or encrypts the messages of a queue.
	Protected(ctx context.Context, queue string) (bool, error)
	// WithMQI runs fn with the connection, while no command uses it. fn must close the handles that it opens.
	WithMQI(ctx context.Context, fn func(local.Conn) error) error
}

// Library returns the connection's Runner if it uses IBM's MQ library, else nil.
func (c *Conn) Library() Library { return c.runner.Abilities().Library }

// Look takes an extra sample of a few queues. It does not replace the stored previous sample, so the next
// call of Sample is not affected.
func (c *Conn) Look(ctx context.Context, need Need) (*Sample, error) {
	if err := c.beginSample(ctx); err != nil {
		return nil, err
	}
	defer c.endSample()
	bases := c.last.bases // base queues of all watched aliases; Look does not need them
	c.last.bases = nil
	defer func() { c.last.bases = bases }()
	_, out, err := c.collect(ctx, need)
	return out, err
}
