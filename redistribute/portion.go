package redistribute

import "time"

// LookInterval is the shortest time between two looks at a target.
const LookInterval = time.Second

// Look is the state of a target's queue at one moment, as its daemon has read it for a run.
type Look struct {
	At             time.Time
	Depth, Readers int
	// Oldest is the age of the oldest message, rounded down to seconds. It is 0 without AgeKnown.
	Oldest   time.Duration
	AgeKnown bool
	// GetDisabled is set for GET(DISABLED).
	GetDisabled bool
}

// advancedSince reports whether the oldest message of an earlier Look is gone. Ages are rounded, so the oldest
// message must have arrived more than a second later.
func (l Look) advancedSince(earlier Look) bool {
	arrival := func(l Look) time.Time { return l.At.Add(-l.Oldest) }
	return l.AgeKnown && earlier.AgeKnown && earlier.Depth > 0 && arrival(l).Sub(arrival(earlier)) > time.Second
}

// Pace sends messages to one target as fast as its readers take them. The target gets one portion, and the
// next when a Look shows that it has taken the last. A portion may span several units of work, and several
// runs. Pace has no clock and no I/O.
type Pace struct {
	maxWait time.Duration
	look    Look // the latest
	size    int  // messages in a portion
	// head is the first Look that showed the present oldest message, and advancedAt the time of the last Look that
	// showed a message gone.
	head       Look
	advancedAt time.Time

	// The current portion:
	sent      int
	base      int           // the target's depth without the portion
	ahead     time.Duration // how long the target's own messages waited when the portion began
	firstSent time.Time     // when its first messages left
	arrived   time.Time     // when its last messages had arrived; zero until then
	misses    int           // looks since then that found it waiting
}

// NewPace returns the Pace of a target about which nothing is known. Its first portion is one message.
func NewPace(maxWait time.Duration) *Pace { return &Pace{maxWait: maxWait, size: 1} }

// Allowance returns the number of messages that the current portion still lacks.
func (p *Pace) Allowance() int { return max(p.size-p.sent, 0) }

// Sent records messages that have left for the target.
func (p *Pace) Sent(now time.Time, n int) {
	if p.sent == 0 {
		if p.firstSent, p.ahead = now, 0; p.base > 0 {
			p.ahead = min(p.Oldest(), p.maxWait/6)
		}
	}
	p.sent, p.arrived, p.misses = p.sent+n, time.Time{}, 0
}

// Arrived records that no message is in transit.
func (p *Pace) Arrived(now time.Time) {
	if p.arrived.IsZero() {
		p.arrived = now
	}
}

// InTransit reports whether messages have left whose arrival is not recorded.
func (p *Pace) InTransit() bool { return p.sent > 0 && p.arrived.IsZero() }

// Unseen returns the number of sent messages that the depth of the latest Look may lack.
func (p *Pace) Unseen() int {
	if p.arrived.IsZero() || p.look.At.Before(p.arrived) {
		return p.sent
	}
	return 0
}

// Observe records a Look. If the target has taken its portion, the next one may follow.
func (p *Pace) Observe(l Look) {
	if l.At.Sub(p.look.At) < LookInterval/2 {
		return // the target's daemon has repeated its last look
	}
	wasSlow, advanced := p.Slow(), l.advancedSince(p.look)
	if p.look = l; l.advancedSince(p.head) {
		p.head, p.advancedAt = l, l.At
	} else if p.head.Depth == 0 || !p.head.AgeKnown {
		p.head = l
	}
	switch {
	case p.sent == 0:
		p.base = l.Depth
	case p.Unseen() > 0: // a queue that the portion has not reached looks as if it had been taken
	case l.AgeKnown && l.Oldest+time.Second <= l.At.Sub(p.arrived):
		p.resize(p.base+p.sent, wasSlow) // the messages ahead of the portion are gone too
		p.base = l.Depth
	case l.Depth-p.base <= p.sent/4: // the last quarter keeps the reader busy until the next portion arrives
		p.resize(p.sent-max(l.Depth-p.base, 0), wasSlow)
		p.base = min(p.base, l.Depth)
	case p.size > 2 && p.ahead > 0 && l.AgeKnown && l.Oldest < p.maxWait/4 && l.At.Sub(p.arrived) >= p.maxWait/12:
		// The portion waits behind the target's own messages, but the target has taken two and keeps up. To wait
		// would let new messages overtake the old ones here.
		p.sent, p.misses, p.base = 0, 0, l.Depth
	case p.size <= 2 && advanced && l.Oldest < p.maxWait/4:
		// A small portion need not wait its turn either: the target has just taken one of its own messages.
		p.sent, p.misses, p.base = 0, 0, l.Depth
	default:
		p.misses++
	}
}

// resize ends the current portion, of which the target has taken the given number, and sets the size of the next.
func (p *Pace) resize(taken int, slow bool) {
	aim, took := p.maxWait/12, p.took()
	// Each idle reader takes one message at once, however slow it is. The others show the rate.
	rate := float64(taken-p.look.Readers) / max(p.look.At.Sub(p.firstSent), LookInterval).Seconds()
	switch measured := int(rate * aim.Seconds()); {
	case slow:
		p.size = max(p.sent/2, 1)
	case took <= aim || p.misses == 0 && took <= 2*LookInterval:
		p.size = max(p.size, 2*p.sent, measured)
	default:
		p.size = max(p.size, measured)
	}
	p.sent, p.misses = 0, 0
}

// took returns the time that the target has spent on the current portion. Its own backlog came first.
func (p *Pace) took() time.Duration { return p.look.At.Sub(p.arrived) - p.ahead }

// Slow reports whether the current portion takes longer than two looks, and longer than a sixth of max_wait.
func (p *Pace) Slow() bool {
	return p.misses >= 2 && p.took()+LookInterval > p.maxWait/6
}

// Stuck reports whether the target's oldest message has waited a twelfth of max_wait, and no Look in that time has
// shown a message gone. Its reader may have just failed.
func (p *Pace) Stuck() bool {
	return min(p.Oldest(), p.look.At.Sub(p.advancedAt)) >= p.maxWait/12
}

// Oldest returns how long the target's oldest message had waited at the latest Look; 0 if that is unknown.
func (p *Pace) Oldest() time.Duration { return p.look.Oldest }

// Helps reports whether a move to the target shortens the wait of messages. The Look describes their own queue.
// The target's oldest message must be at most half as old as theirs. A target that is behind itself takes only
// messages that have waited ten times as long, because their own reader may return. If an age is unknown, every
// target helps.
func (p *Pace) Helps(source Look) bool {
	return !source.AgeKnown || p.Oldest() <= min(source.Oldest/2, max(p.maxWait/2, source.Oldest/10))
}

// MakesLate reports whether the wait at the target could take a message beyond max_wait that is still in time.
// The Look describes its own queue. If a reader works there, that message is the next one that it gets.
func (p *Pace) MakesLate(source Look) bool {
	return source.Oldest < p.maxWait && source.Oldest+p.Oldest()*3/2 > p.maxWait // a new message waits longer than the oldest has
}
