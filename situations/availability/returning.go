package availability

// failingStreak is the number of messages in a row that a reader must return, or the messages are to blame.
const failingStreak = 2

// excludeReturning removes from a reading the messages that a working reader returns again and again. They are late,
// but lowering the instance would not help them. A reader that returns every message keeps them as its backlog. It gets
// another chance after max_wait without a new one, because a lowered instance cannot show that it works.
func (r *Reading) excludeReturning(habit *ReaderPattern, l *Limits) {
	back := r.Returning
	returnsAll := back.Streak >= failingStreak && back.SinceJoin < l.MaxWait
	if !back.IsOn || returnsAll || !r.hasReader() || habit.WasRecentlyAbsent() {
		return
	}
	r.Depth -= back.Depth
	r.OldestAge = back.OtherAge
	r.excludesReturning = true
}

// hasReturningBacklog reports whether returned messages wait. Others overtake them, but they are no leftovers.
func (r *Reading) hasReturningBacklog() bool { return r.Returning.IsOn && !r.excludesReturning }
