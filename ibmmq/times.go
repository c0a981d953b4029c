package ibmmq

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Stamp is a date and time as a queue manager displays them, together with the real time of that event.
type Stamp struct {
	Date, Time string
	At         time.Time
}

// Stamper knows one Stamp, which reveals the queue manager's time zone.
type Stamper interface {
	Stamp() (Stamp, bool)
}

// wallTime is a date and a time as displayed.
type wallTime struct{ date, timeOfDay string }

func (w wallTime) blank() bool { return strings.TrimSpace(w.date) == "" }

// timeKey identifies a time in consecutive samples: an attribute of an object.
type timeKey struct{ attribute, object string }

// observeTime passes a displayed time to the clock if it has changed since the previous sample.
// Such a change reveals the zone.
func (sb *sampleBuilder) observeTime(key timeKey, w wallTime) {
	sb.times[key] = w
	if previous, seen := sb.conn.last.times[key]; seen && previous != w {
		sb.conn.clock.learnFromChange(w.date, w.timeOfDay, sb.at)
	}
}

// readTimes reads the times of the last put and get of a monitored queue.
func (sb *sampleBuilder) readTimes(q *queueRecord, row map[string]string, age time.Duration) {
	q.lastPut, q.lastGet = wallTime{row["LPUTDATE"], row["LPUTTIME"]}, wallTime{row["LGETDATE"], row["LGETTIME"]}
	sb.observeTime(timeKey{"LPUT", q.Name}, q.lastPut)
	sb.observeTime(timeKey{"LGET", q.Name}, q.lastGet)
	short, _, _ := strings.Cut(row["QTIME"], ",")
	if n, err := strconv.ParseInt(strings.TrimSpace(short), 10, 64); err == nil && n >= 0 {
		q.QTime, q.QTimeKnown = n, true
	}
	var earliest time.Time
	if q.CurDepth > 0 || age > 0 { // the depth omits uncommitted gets
		earliest = sb.at.Add(-age) // the last put is not older than the oldest message
		q.Oldest = earliest.UnixMilli()
	}
	sb.conn.clock.checkZone(q.lastPut, earliest, sb.at)
	sb.conn.clock.checkZone(q.lastGet, time.Time{}, sb.at)
}

// observeDisplay passes frequently changing times to the clock: the last message of a channel, and
// the last change of a namelist such as the acting daemon's lease.
func (sb *sampleBuilder) observeDisplay(noun string, result mqsc.Result) {
	for _, r := range result.Responses {
		switch noun {
		case "CHSTATUS":
			instance := r.Value("CHANNEL") + " " + r.Value("JOBNAME") + " " + r.Value("CONNAME")
			if key := (timeKey{"LSTMSG", instance}); r.Value("CHLTYPE") != "SVRCONN" { // instances of a SVRCONN may share one key
				sb.observeTime(key, wallTime{r.Value("LSTMSGDA"), r.Value("LSTMSGTI")})
			}
		case "NAMELIST":
			sb.observeTime(timeKey{"ALT", r.Value("NAMELIST")}, wallTime{r.Value("ALTDATE"), r.Value("ALTTIME")})
		}
	}
}

// convertTimes converts the displayed times after all answers are in, so that the zone is known if
// possible. It warns if rules need times and the zone is unknown.
func (sb *sampleBuilder) convertTimes(out *Sample) {
	c := &sb.conn.clock
	needed := sb.need.Times
	needsAges := slices.Contains(sb.need.Attributes, "LGETAGE") || slices.Contains(sb.need.Attributes, "LPUTAGE")
	for _, q := range sb.locals {
		if q.lastPut.blank() && q.lastGet.blank() {
			continue
		}
		q.LPut = c.unixMillis(walltime.Key{Attribute: "LPUTTIME", Object: q.Name}, q.lastPut)
		q.LGet = c.unixMillis(walltime.Key{Attribute: "LGETTIME", Object: q.Name}, q.lastGet)
		needed = needed || needsAges
		if !c.hasZone() {
			q.Missing = append(q.Missing, "LGETTIME", "LPUTTIME") // they are unreadable, not blank
		}
	}
	for d, result := range sb.displayed {
		c.localize(&result)
		out.Displayed[d] = Rows(result)
	}
	if needed && !c.hasZone() {
		out.Problems = append(out.Problems, UnknownZone(sb.conn.about.Name))
	}
}

// UnknownZone returns the problem that a sample has until the time zone of its queue manager is learned.
func UnknownZone(qmgr string) string {
	return fmt.Sprintf("the time zone of %s is not known yet, so ages such as LGETAGE, LPUTAGE and UPTIME "+
		"are unknown until it shows a recent time; name the zone in queue_manager.time_zone", qmgr)
}
