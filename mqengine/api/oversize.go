package api

// Oversize describes the longest message that a unit of work has left on its queue for its length.
type Oversize struct {
	Length int
	// Limit is the limit that the message exceeds. A transfer leaves it empty, because its caller sets the limit.
	Limit LengthLimit
}

// LengthLimit is one MAXMSGL on the way of a message. The zero value is no limit.
type LengthLimit struct {
	Of      string // such as "the channel TO.QM3"
	MaxMsgL int
	Header  int // the part of MaxMsgL that a header takes
	// Former is set if the definition has changed, and the limit lasts until the channel restarts.
	Former bool
}

// Longest returns the length of the longest message that fits, or 0 for no limit.
func (l LengthLimit) Longest() int {
	if l.MaxMsgL <= 0 {
		return 0
	}
	return max(l.MaxMsgL-l.Header, 1)
}

// Fits reports whether a message of the given length is within the limit.
func (l LengthLimit) Fits(length int) bool { return l.Longest() == 0 || length <= l.Longest() }

// Lower returns the lower of two limits, and l if they are equal.
func (l LengthLimit) Lower(o LengthLimit) LengthLimit {
	if l.Longest() == 0 || !o.Fits(l.Longest()) {
		return o
	}
	return l
}
