package actions

// Store keeps the outbox, claims and dwell times across restarts. The runner's StateStore adds the
// intents. The engine updates their progress and removes them.
type Store interface {
	LoadActions() (Stored, error)
	SaveActions(Update) error
}

// isEmptyUpdate reports whether an update changes nothing.
func isEmptyUpdate(u *Update) bool {
	return len(u.Progress)+len(u.Finished)+len(u.Claims)+len(u.Unclaimed)+len(u.Raised)+len(u.Intents)+len(u.Out)+len(u.In) == 0 &&
		u.Budget == nil && u.Holds == nil && u.Tripped == nil
}
