package mqengine

import (
	"context"
	"crypto/tls"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

var errCreating = mqi.Errorf("MQCONN", "", mqi.MQRC_HOST_NOT_AVAILABLE, "the queue manager is being created")

// noNetwork is the network of a queue manager that is being created. Every dial and listen fails.
type noNetwork struct{}

var _ transport.Network = noNetwork{}

func (noNetwork) Dial(context.Context, string) (transport.Link, error) { return nil, errCreating }

func (noNetwork) DialTLS(context.Context, string, *tls.Config) (transport.Link, error) {
	return nil, errCreating
}

func (noNetwork) Listen(string) (transport.Listener, error) { return nil, errCreating }
