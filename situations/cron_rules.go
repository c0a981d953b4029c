package situations

import "time"

const (
	// maxCronDelay is how late a sample may be for a cron line. It allows for one slow sample before it.
	maxCronDelay = 2 * maxTimeout
	// longestFlappingInterval is the longest interval of a cron line whose changes can count as flapping.
	longestFlappingInterval = 10 * time.Minute
)

// watchedBetweenTimes reports whether a cron rule is also evaluated between its times. It does not open then, but
// it can clear, and its blank times are noticed.
func (s *liveSituation) watchedBetweenTimes() bool {
	return s.IsCronRule()
}

// isOffSchedule reports whether this sample lies between the times of a cron line, and must not open an item.
// An availability rule follows its outage, and restores the instance, at any sample.
func (s *liveSituation) isOffSchedule(st *State) bool {
	if s.Schedule.Cron == "" || s.due || s.onChange {
		return false
	}
	return !s.IsAvailability() || !st.isOpen()
}
