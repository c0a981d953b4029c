package channel

import "time"

// paceMemory is how long an overdue batch counts against a partner whose later confirmations are in time.
const paceMemory = 5 * time.Second

// pace remembers that a batch was overdue. It needs no timer, because Pace looks at the open batches itself.
type pace struct {
	isLate bool
	// hasRelapsed is set if the partner became late again within paceMemory.
	hasRelapsed bool
	lateAt      time.Time     // when an overdue batch last ended
	slowest     time.Duration // of the confirmations since the partner became late
	quickest    time.Duration // of all confirmations, which shows the length of the link; 0 before the first
}

// Pace reports whether the partner is late, and whether it owes a confirmation. It is late from the moment that a batch
// is overdue until a prompt confirmation. A fixed time would overload the other readers after every short stall.
func (s *Sender) Pace(now time.Time) (isLate, owes bool) {
	return s.pace.isLate || s.isOverdue(now), len(s.unconfirmed) > 0 || len(s.st.inDoubt) > 0
}

// patience returns how long the oldest open batch may take.
func (s *Sender) patience() time.Duration {
	wait := time.Duration(s.p.KAInt) * time.Second / 2
	for i := range s.unconfirmed {
		wait += time.Duration(s.unconfirmed[i].bytes) * time.Second / slowestDisk
	}
	return wait
}

func (s *Sender) isOverdue(now time.Time) bool {
	return s.p.KAInt > 0 && len(s.unconfirmed) > 0 && now.Sub(s.unconfirmed[0].at) >= s.patience()
}

// noteOverdue runs before the oldest open batch ends, and reports whether it is overdue.
func (s *Sender) noteOverdue(now time.Time) bool {
	if !s.isOverdue(now) {
		return false
	}
	p := &s.pace
	if !p.isLate {
		p.hasRelapsed = now.Sub(p.lateAt) < paceMemory
	}
	p.isLate = true
	p.lateAt = now
	return true
}

// judgeConfirmation runs before a confirmation ends the oldest open batch. After one stall, any confirmation in time is
// prompt. After a relapse it must be nearly as quick as ever: a slow disk is in time with one batch, but not with four.
func (s *Sender) judgeConfirmation(now time.Time) {
	p, took := &s.pace, now.Sub(s.unconfirmed[0].at)
	if p.quickest == 0 || took < p.quickest {
		p.quickest = max(took, 1)
	}
	if s.noteOverdue(now) {
		p.slowest = max(p.slowest, took)
	} else if p.isLate {
		isQuick := took < p.quickest+s.patience()/4
		p.isLate = p.hasRelapsed && !isQuick && now.Sub(p.lateAt) < paceMemory
	}
	if !p.isLate {
		p.slowest = 0
	}
}

// lateAllowance lengthens the wait for a partner that confirms, but late. If it counted as silent before each
// confirmation, its messages would go even to an instance without a reader.
func (s *Sender) lateAllowance() time.Duration {
	return min(s.pace.slowest, 4*time.Duration(s.p.KAInt)*time.Second)
}
