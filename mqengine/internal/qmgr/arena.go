package qmgr

// arenaSize is the size of the blocks that an arena allocates.
const arenaSize = 16 << 10

// usualHeader is enough bytes for most headers. A longer header may need its own allocation.
const usualHeader = 512

// arena allocates message headers from larger blocks, so that a put needs no allocation of its own.
// A block stays in memory until the store has applied the units of all its headers.
type arena struct{ free []byte }

// header encodes the message's header.
func (a *arena) header(msg *message) []byte {
	if cap(a.free) < usualHeader {
		a.free = make([]byte, 0, arenaSize)
	}
	h := appendHeader(a.free, msg)
	if len(h) <= cap(a.free) {
		a.free = h[len(h):]
	}
	return h[:len(h):len(h)]
}
