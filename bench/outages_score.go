package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// justBefore is the time before a fault in which both readers must have worked.
const justBefore = 5 * time.Second

// lateAfter is the default max_wait of `protect`.
const lateAfter = time.Minute

// history has the events of one message.
type history struct {
	sent time.Time
	// reachedFailing is set if the failing reader's library got the message, or a broker redelivered it.
	// The second sign is needed because a frozen reader logs nothing.
	reachedFailing bool
	done           []completion // in the order of the log
}

type completion struct {
	role string
	at   time.Time
}

// histories has the messages by queue and number.
type histories map[string]map[int]history

// parseEvents reads the lines of EventLog.java.
func parseEvents(text string) (histories, error) {
	queues := make(histories)
	for line := range strings.Lines(text) {
		if !strings.HasSuffix(line, "\n") {
			break // a client is still writing this line
		}
		var role, event, queue string
		var number int
		var millis int64
		if _, err := fmt.Sscan(line, &role, &event, &queue, &number, &millis); err != nil {
			return nil, fmt.Errorf("event %q: %w", line, err)
		}
		if queues[queue] == nil {
			queues[queue] = make(map[int]history)
		}
		h := queues[queue][number]
		switch event {
		case "sent":
			h.sent = time.UnixMilli(millis)
		case "arrived", "redelivered":
			h.reachedFailing = true
		case "done":
			h.done = append(h.done, completion{role, time.UnixMilli(millis)})
		default:
			return nil, fmt.Errorf("event %q: unknown kind", line)
		}
		queues[queue][number] = h
	}
	return queues, nil
}

// isSettled reports whether every message is done, and no reader has finished one after since.
func (queues histories) isSettled(since time.Time) bool {
	for _, messages := range queues {
		for _, h := range messages {
			if len(h.done) == 0 || h.done[len(h.done)-1].at.After(since) {
				return false
			}
		}
	}
	return true
}

func (h history) isDoneBefore(t time.Time) bool { return len(h.done) > 0 && h.done[0].at.Before(t) }

func (h history) isLate() bool { return len(h.done) > 0 && h.done[0].at.Sub(h.sent) > lateAfter }

// repeatsAfter counts the times that the job was finished again after t.
func (h history) repeatsAfter(t time.Time) (n int) {
	for i, d := range h.done {
		if i > 0 && d.at.After(t) {
			n++
		}
	}
	return n
}

func (h history) isDoneBy(role string) bool {
	return slices.ContainsFunc(h.done, func(d completion) bool { return d.role == role })
}

// wasShared reports whether both readers worked just before the fault. Otherwise the fault would show nothing.
func wasShared(messages map[int]history, faultAt time.Time) bool {
	worked := make(map[string]bool)
	for _, h := range messages {
		if h.isDoneBefore(faultAt) && !h.isDoneBefore(faultAt.Add(-justBefore)) {
			worked[h.done[0].role] = true
		}
	}
	return worked[failingRole] && worked[healthyRole]
}

// waits describes a set of messages at the end of the outage.
type waits struct {
	count, stuck int
	longest      time.Duration // among those that are done
}

func (w *waits) add(h history, end time.Time) {
	w.count++
	if h.isDoneBefore(end) {
		w.longest = max(w.longest, h.done[0].at.Sub(h.sent))
	} else {
		w.stuck++
	}
}

func (w waits) worse(v waits) waits {
	return waits{max(w.count, v.count), max(w.stuck, v.stuck), max(w.longest, v.longest)}
}

// outcome is the result of one cell. Its late, lost and repeats include the recovery.
type outcome struct {
	held, others               waits
	stuck, late, lost, repeats int
	strayRepeats               int  // the repeats of jobs that the failing reader never finished
	isValid                    bool // both readers worked just before the fault, in at least one round
}

func (o outcome) longest() time.Duration { return max(o.held.longest, o.others.longest) }

func (o outcome) worse(p outcome) outcome {
	return outcome{
		held: o.held.worse(p.held), others: o.others.worse(p.others),
		stuck: max(o.stuck, p.stuck), late: max(o.late, p.late), lost: max(o.lost, p.lost),
		repeats: max(o.repeats, p.repeats), strayRepeats: max(o.strayRepeats, p.strayRepeats),
		isValid: o.isValid || p.isValid,
	}
}

// scoreOutage evaluates one queue. The oldest messages that the failing reader got and did not finish count as
// held, up to holds. A larger prefetch thus counts among the others.
func scoreOutage(messages map[int]history, holds int, faultAt time.Time) outcome {
	var o outcome
	end := faultAt.Add(outageFor)
	for _, number := range slices.Sorted(maps.Keys(messages)) {
		h := messages[number]
		if len(h.done) == 0 {
			o.lost++
		}
		if h.isLate() {
			o.late++
		}
		o.repeats += h.repeatsAfter(faultAt)
		if !h.isDoneBy(failingRole) {
			o.strayRepeats += h.repeatsAfter(faultAt)
		}
		if h.isDoneBefore(faultAt) {
			continue
		}
		finishedThere := h.isDoneBefore(end) && h.done[0].role == failingRole
		wasInHand := h.reachedFailing && !finishedThere
		if wasInHand && o.held.count < holds {
			o.held.add(h, end)
		} else {
			o.others.add(h, end)
		}
	}
	o.stuck = o.held.stuck + o.others.stuck
	return o
}
