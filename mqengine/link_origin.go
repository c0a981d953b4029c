package mqengine

import (
	"errors"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/transport"
)

// originOf finds out where an accepted link comes from. It returns the zero value for a link that needs no check, and
// an error if the check could not run.
func (l *links) originOf(link transport.Link) (qmgr.Origin, error) {
	if state := link.TLS(); !l.checksOrigins || (state != nil && len(state.PeerCertificates) > 0) {
		return qmgr.Origin{}, nil
	}
	from := caller.Of(link.LocalAddr(), link.RemoteAddr())
	if from.IsOtherHost() {
		return qmgr.Origin{IsOtherHost: true}, nil
	}
	err := from.CheckUser(l.socket)
	if err == nil || errors.Is(err, caller.ErrUnchecked) {
		return qmgr.Origin{}, err
	}
	return qmgr.Origin{UserRefusal: err.Error()}, nil
}
