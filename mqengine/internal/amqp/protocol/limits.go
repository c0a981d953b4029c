package protocol

import "sync/atomic"

// The limits of one connection.
const (
	// MaxFrameSize is the size of the largest frame, in both directions.
	MaxFrameSize = 64 << 10

	maxSessions        = 256
	maxSessionLinks    = 256
	maxLinks           = 1024
	maxTransactions    = 64 // of a session
	maxConnectionBytes = 256 << 20

	// maxCalls limits a session's unanswered calls. Its frames wait beyond that.
	maxCalls = 256
	// maxBacklog limits the bytes of waiting frames and unanswered puts. The socket is not read beyond that.
	maxBacklog = 1 << 20
	// frameOverhead is roughly the memory of a parsed frame, apart from its bytes.
	frameOverhead = 256
	// maxTransferOutput limits the unwritten bytes to which a transfer is added.
	maxTransferOutput = 128 << 10
	// maxOutput limits all unwritten bytes. The socket is not read beyond that.
	maxOutput = 1 << 20
)

// Pool is an amount that all connections share. It is safe for concurrent use.
type Pool struct {
	Limit int64
	used  atomic.Int64
}

// Take reserves n, and reports whether that much was free.
func (p *Pool) Take(n int) bool {
	if p.used.Add(int64(n)) <= p.Limit {
		return true
	}
	p.Give(n)
	return false
}

// Give returns what Take has reserved.
func (p *Pool) Give(n int) { p.used.Add(-int64(n)) }

func (p *Pool) isScarce() bool { return p.used.Load() > p.Limit/2 }

// Quota has the limits of a listener.
type Quota struct {
	Connections Pool
	// Sessions counts those with a connection to the queue manager. Local programs and the daemon need the rest of those.
	Sessions Pool
	Links    Pool
	// Bytes counts the messages that are partly received, or not yet sent.
	Bytes Pool
}

// NewQuota returns the limits that the manual states.
func NewQuota() *Quota {
	return &Quota{
		Connections: Pool{Limit: 4096}, Sessions: Pool{Limit: 4096}, Links: Pool{Limit: 16384}, Bytes: Pool{Limit: 512 << 20},
	}
}

// share is one session's part of some pools.
type share struct {
	pools []*Pool
	used  int
}

func shareOf(pools ...*Pool) share { return share{pools: pools} }

func (s *share) take(n int) bool {
	for i, p := range s.pools {
		if !p.Take(n) {
			for _, taken := range s.pools[:i] {
				taken.Give(n)
			}
			return false
		}
	}
	s.used += n
	return true
}

func (s *share) give(n int) {
	for _, p := range s.pools {
		p.Give(n)
	}
	s.used -= n
}

func (s *share) giveAll() { s.give(s.used) }
