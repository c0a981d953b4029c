package presence

import "time"

const (
	// MaxGap is the longest time between two pulses that can show one absence. A reader may come and go in a longer gap.
	MaxGap = 5 * time.Second
	// maxCredit limits the time for which one pulse vouches for a reader. After long pauses, a reader therefore
	// needs as many pulses to become steady as a polling reader could hardly pass by chance.
	maxCredit = 2 * time.Second
)

// Pulse is the finding of one pulse about one queue.
type Pulse struct {
	At time.Time
	// Delay is the time for which the pulse has waited for the daemon's other inquiries.
	Delay time.Duration
	// Unread is set if the queue is not open for input. The next three fields are known only then.
	Unread bool
	Depth  int
	// LastPut and LastGet are the displayed times. They are blank without MONQ.
	LastPut, LastGet string
	// Moving is set if the daemon has moved messages off the queue, or had it open, since the previous pulse began.
	Moving bool
}

// Input is the way in which a reader has opened its queue.
type Input uint8

// The values of Input. NotShared also covers a handle that could not be displayed.
const (
	NotAsked Input = iota
	Shared
	NotShared
)

type phase uint8

const (
	absent   phase = iota // no steady reader has left, and none is connected
	present               // the last pulse saw a reader
	missed                // one pulse has missed a steady reader
	deserted              // two or more have
)

// Reader is what the pulses have shown of a queue's reader. The zero value has seen no pulse.
type Reader struct {
	phase phase
	last  Pulse
	// hidden is set if the mover has hidden the queue from the pulses since last.
	hidden bool
	// seenFor is the time for which every pulse has seen the reader.
	seenFor  time.Duration
	input    Input
	returned bool
	// strandedAt is the first pulse that found a message on the deserted queue.
	strandedAt time.Time
	// sampled is set once a sample has shown the deserted queue, so the rule may have lowered it.
	sampled bool
}

// Add records a pulse, and reports whether the queue needs a sample now.
func (r *Reader) Add(p Pulse, maxWait time.Duration) (wake bool) {
	// Pulses are this rare only with many unread queues. The scheduled samples are then almost as quick, and another
	// sample of those queues would delay their rescue.
	isRare := !r.hidden && r.pauseBefore(p) > max(maxWait/12, MaxGap)
	switch {
	case p.Unread:
		wake = r.addMiss(p, maxWait)
	case p.Moving:
		r.hidden = true // the handle may be the mover's
		return false
	default:
		wake = r.addSighting(p.At)
	}
	r.last, r.hidden = p, false
	return wake && !isRare
}

func (r *Reader) pauseBefore(p Pulse) time.Duration { return p.At.Sub(r.last.At) - p.Delay }

func (r *Reader) addSighting(at time.Time) (wake bool) {
	if r.phase == present {
		r.seenFor += min(at.Sub(r.last.At), maxCredit)
		return false
	}
	wake = r.phase == deserted && r.sampled
	*r = Reader{phase: present, returned: r.phase == deserted}
	return wake
}

func (r *Reader) addMiss(p Pulse, maxWait time.Duration) (wake bool) {
	switch {
	case r.phase == absent:
		return false
	case r.phase == present && r.seenFor >= maxWait/2:
		r.phase, r.returned = missed, false
		return false
	case r.phase == present, r.showsBriefReader(p), r.phase == missed && r.pauseBefore(p) > MaxGap:
		*r = Reader{}
		return false
	}
	wasEmpty := r.phase == missed || r.last.Depth == 0
	r.phase = deserted
	if p.Depth == 0 {
		return false
	}
	if r.strandedAt.IsZero() {
		r.strandedAt = p.At
	}
	// From half of max_wait on, the scheduled samples act as quickly.
	isEarly := p.At.Sub(r.strandedAt) < maxWait/2
	hasMore := p.Depth > r.last.Depth || p.LastPut != r.last.LastPut
	return wasEmpty || (isEarly && hasMore)
}

// showsBriefReader reports whether an application got a message between two pulses that both missed it. Such a reader
// polls or crashes in a loop, and the samples judge it.
func (r *Reader) showsBriefReader(p Pulse) bool {
	hasMoved := p.Moving || r.hidden
	return !hasMoved && p.LastGet != "" && p.LastGet != r.last.LastGet
}

// IsNew reports whether the reader is connected, but not steady yet.
func (r *Reader) IsNew(maxWait time.Duration) bool {
	return r.phase == present && r.seenFor < maxWait/2
}

// IsMissed reports whether just one pulse has missed a steady reader.
func (r *Reader) IsMissed() bool { return r.phase == missed }

// WantsInput reports whether SetInput is due. It is due before the reader is steady, because a reader that has left
// cannot be asked about. It is never due for a reader that stays only briefly.
func (r *Reader) WantsInput(maxWait time.Duration) bool {
	return r.phase == present && r.input == NotAsked && r.seenFor >= maxWait/4
}

// SetInput records how the present reader has opened the queue.
func (r *Reader) SetInput(input Input) { r.input = input }

// Marks has the fields of sample.PulseMarks, which describes them.
type Marks struct{ Deserted, Exclusive, Returned bool }

// Sample returns the marks for a sampled row. The row is newer than the last pulse, so its readers count.
func (r *Reader) Sample(hasReader bool) Marks {
	switch {
	case hasReader:
		return Marks{Returned: r.returned || r.phase == deserted}
	case r.phase == deserted:
		r.sampled = true
		return Marks{Deserted: true, Exclusive: r.input != Shared}
	}
	return Marks{}
}
