package mqengine

import (
	"sync"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/transport"
)

// Limits on the resources of clients that have not identified themselves.
const (
	// pendingLinksMax is the maximum number of accepted links that have not sent a frame. It applies separately
	// to channels and to the local socket.
	pendingLinksMax = 256
	// firstFrameMax is the maximum size of a first frame. A hello contains only names and numbers.
	firstFrameMax = local.MaxFirstFrame
	// receiveBudget limits the total size of the long frames that are being received at once.
	receiveBudget = 256 << 20
)

// pendingLinks tracks the accepted links that have not sent a frame. When there are too many, the oldest is
// evicted. A real partner sends its hello at once, so idle connections cannot lock it out.
type pendingLinks struct {
	mu    sync.Mutex
	links []transport.Link // oldest first
}

// enter adds a new link. It returns the evicted link, which the caller must close, or nil.
func (s *pendingLinks) enter(link transport.Link) (tooMany transport.Link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.links = append(s.links, link)
	if len(s.links) <= pendingLinksMax {
		return nil
	}
	tooMany = s.links[0]
	s.links = append(s.links[:0], s.links[1:]...)
	return tooMany
}

// leave removes a link that sent a frame or ended. It returns false if the link was already evicted.
func (s *pendingLinks) leave(link transport.Link) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, l := range s.links {
		if l == link {
			s.links = append(s.links[:i], s.links[i+1:]...)
			return true
		}
	}
	return false
}

func (s *pendingLinks) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.links)
}
