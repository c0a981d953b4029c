package report

// countWaits finds the longest wait and the time in which a message was late. It leaves both unknown if an
// instance whose waits were not measured may have had a longer wait, because a low figure would then be
// misleading.
func (q *Queue) countWaits(group []*instance, period Span) {
	var (
		late                spans
		measured            bool
		longest, unmeasured int64
	)
	for _, in := range group {
		late = union(late, in.late)
		longest = max(longest, in.longestWait)
		measured = measured || len(in.measured) > 0
		unmeasured = max(unmeasured, in.withMessages().and(spans{period}).without(in.measured).longest().length())
	}
	if measured && unmeasured <= longest {
		q.LongestWait, q.Late = seconds(longest), seconds(late.and(spans{period}).length())
	}
}

// withMessages returns the time in which the instance was unserved and not empty.
func (in *instance) withMessages() spans {
	var pieces []Span
	for _, piece := range in.unserved {
		if piece.Depth > 0 {
			pieces = append(pieces, piece)
		}
	}
	return union(pieces)
}

// countOutages finds the times in which no instance was served. That needs the state of every instance.
func (q *Queue) countOutages(group []*instance, all []states, period Span) {
	known, served := spans{period}, spans(nil)
	for i, in := range group {
		own := union(all[i].served, all[i].unserved)
		if in.Deleted {
			own = union(own, spans{{From: in.Seen, To: period.To}})
		}
		known, served = known.and(own), union(served, all[i].served)
	}
	if q.Instances != nil && len(known) > 0 {
		outages := known.without(served)
		q.Outages, q.OutageTime = new(len(outages.bridged(served))), seconds(outages.length())
	}
}

func seconds(milli int64) *float64 { return new(float64(milli) / 1000) }
