package qmgr

import (
	"slices"
	"sort"
)

// chunkSize is the number of entries in one chunk of a lane. 256 entries fill one memory page: small
// enough for ten thousand queues, and large enough that a deep queue needs few chunks.
const (
	chunkSize  = 256
	smallChunk = 8
	maxSpare   = 64
)

// laneEntry is a slot in a lane. When its message is removed, msg becomes nil but seq stays,
// so that binary search still works.
type laneEntry struct {
	seq uint64
	msg *message
}

type chunk struct {
	entries []laneEntry // ascending seq
	live    int
}

// chunkPool keeps a few empty chunks for reuse, so that a busy queue does not allocate.
type chunkPool struct{ spare []*chunk }

// get returns an empty chunk. A lane's first chunk starts small, because most queues hold few messages.
func (p *chunkPool) get(first bool) *chunk {
	if n := len(p.spare); n > 0 {
		c := p.spare[n-1]
		p.spare = p.spare[:n-1]
		return c
	}
	size := chunkSize
	if first {
		size = smallChunk
	}
	return &chunk{entries: make([]laneEntry, 0, size)}
}

func (p *chunkPool) put(c *chunk) {
	if len(p.spare) < maxSpare {
		clear(c.entries)
		c.entries, c.live = c.entries[:0], 0
		p.spare = append(p.spare, c)
	}
}

// lane holds a queue's messages of one priority, in arrival order. Uncommitted messages keep their
// slots, so a backout only changes their state. Positions are sequence numbers, so cursors stay valid
// when messages are removed.
type lane struct {
	chunks []*chunk
	first  int // index in chunks[0] of its first live entry
	live   int
	// No message with a seq below from is available. This keeps a get O(1) even while a long unit of work
	// holds the messages at the head of the queue.
	from uint64
	// scanChunk and scanEntry cache the position of the last result of after, so that a scan continues
	// without a search. They may be stale: after checks the seq at that position first.
	scanChunk, scanEntry int
}

// push appends a message, whose seq must be higher than any other in the lane.
func (l *lane) push(p *chunkPool, msg *message) {
	n := len(l.chunks)
	if n == 0 || len(l.chunks[n-1].entries) == chunkSize {
		l.chunks = append(l.chunks, p.get(n == 0))
		n++
	}
	c := l.chunks[n-1]
	c.entries = append(c.entries, laneEntry{seq: msg.seq, msg: msg})
	c.live++
	l.live++
}

// seek returns the chunk index and entry index of the first entry whose seq is at least seq.
func (l *lane) seek(seq uint64) (ci, ei int) {
	if len(l.chunks) == 0 {
		return 0, 0
	}
	if c := l.chunks[0]; c.entries[len(c.entries)-1].seq >= seq {
		if c.entries[l.first].seq >= seq {
			return 0, l.first
		}
		return 0, searchEntries(c.entries, seq)
	}
	ci = sort.Search(len(l.chunks), func(i int) bool {
		e := l.chunks[i].entries
		return e[len(e)-1].seq >= seq
	})
	if ci == len(l.chunks) {
		return ci, 0
	}
	return ci, searchEntries(l.chunks[ci].entries, seq)
}

func searchEntries(e []laneEntry, seq uint64) int {
	lo, hi := 0, len(e)
	for lo < hi {
		mid := int(uint(lo+hi) >> 1)
		if e[mid].seq < seq {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo
}

// after returns the first message after seq, available or not. It returns nil at the end of the lane.
func (l *lane) after(seq uint64) *message {
	ci, ei := l.scanChunk, l.scanEntry
	if ci < len(l.chunks) && ei < len(l.chunks[ci].entries) && l.chunks[ci].entries[ei].seq == seq {
		ei++
	} else {
		ci, ei = l.seek(seq + 1)
	}
	for ; ci < len(l.chunks); ci, ei = ci+1, 0 {
		for e := l.chunks[ci].entries; ei < len(e); ei++ {
			if e[ei].msg != nil {
				l.scanChunk, l.scanEntry = ci, ei
				return e[ei].msg
			}
		}
	}
	return nil
}

// firstAvailable returns the first message that an application could get, or nil.
func (l *lane) firstAvailable() *message {
	ci, ei := l.seek(l.from)
	for ; ci < len(l.chunks); ci, ei = ci+1, 0 {
		for e := l.chunks[ci].entries; ei < len(e); ei++ {
			if msg := e[ei].msg; msg != nil && msg.available() {
				l.from = msg.seq
				return msg
			}
		}
	}
	if n := len(l.chunks); n > 0 {
		e := l.chunks[n-1].entries
		l.from = e[len(e)-1].seq + 1
	}
	return nil
}

// freed makes the search for available messages start at seq or earlier.
func (l *lane) freed(seq uint64) {
	if seq < l.from {
		l.from = seq
	}
}

// remove takes a message out of the lane.
func (l *lane) remove(p *chunkPool, msg *message) {
	ci, ei := l.seek(msg.seq)
	c := l.chunks[ci]
	c.entries[ei].msg = nil
	c.live--
	l.live--
	switch {
	case c.live == 0:
		l.drop(p, ci)
	case ci == 0 && ei == l.first:
		for c.entries[l.first].msg == nil {
			l.first++
		}
	case len(c.entries) >= chunkSize/4 && c.live < len(c.entries)/4:
		// The chunk is mostly empty. Compact it, so that scans need not skip the gaps.
		c.entries = slices.DeleteFunc(c.entries, func(e laneEntry) bool { return e.msg == nil })
		if ci == 0 {
			l.first = 0
		}
	}
}

// drop removes a chunk that has no messages left.
func (l *lane) drop(p *chunkPool, ci int) {
	c := l.chunks[ci]
	switch {
	case len(l.chunks) == 1:
		l.chunks[0] = nil
		l.chunks = l.chunks[:0]
		l.first = 0
		l.from = 0
	case ci == 0:
		l.chunks[0] = nil
		l.chunks, l.first = l.chunks[1:], 0
		for l.chunks[0].entries[l.first].msg == nil {
			l.first++
		}
	default:
		l.chunks = slices.Delete(l.chunks, ci, ci+1)
	}
	p.put(c)
}
