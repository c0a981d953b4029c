package sampler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// IBM MQ shows the unit of work and the handles of each connection, but not the queues on which the unit has messages.
// This file infers them.
const (
	// maxUnitsByID is the number of units whose handles are read one by one. Beyond it, one command reads all handles.
	maxUnitsByID = 16
	// unitTolerance is the uncertainty up to which the age of a unit that cannot be identified counts as known.
	unitTolerance = 30 * time.Second
)

// connUnit is the open unit of work of a connection.
type connUnit struct {
	unit
	began time.Time // zero while the time zone is unknown
	// hasMessages is set if the unit has written to the log. An empty get also starts a unit, and a nonpersistent message
	// looks the same.
	hasMessages bool
	isOwn       bool
	// inCall has the queues that are open for input or output, and whether a call is in progress there.
	inCall map[string]bool
}

// sightings remembers since when each unit may have had messages on a queue.
type sightings struct {
	lookedAt time.Time
	since    map[sighting]time.Time
}

// sighting has a zero unit if the queue's unit cannot be identified.
type sighting struct {
	unit
	queue string
}

func (b *ibm) unitAges(ctx context.Context, s *Source, uncommitted map[string]int) (map[string]int, error) {
	now := time.Now()
	units, err := b.readUnits(ctx, &s.times)
	if err == nil && len(units) > 0 {
		err = b.readHandlesOfUnits(ctx, units, &s.table)
	}
	if err != nil {
		return nil, err
	}
	return s.units.sightings.judge(slices.Collect(maps.Values(units)), uncommitted, now), nil
}

// readUnits returns the open units by the ids of their connections.
func (b *ibm) readUnits(ctx context.Context, times *walltime.Memory) (map[string]*connUnit, error) {
	rows, err := backend.QueryCommand(ctx, b.conn, &mqsc.Command{
		Verb: "DISPLAY", Noun: "CONN", Name: "*", Show: []string{"APPLTAG", "UOWSTDA", "UOWSTTI", "UOWLOGDA", "UOWLOGTI"},
		Where: &mqsc.Where{Keyword: "UOWSTATE", Op: "NE", Value: "NONE"},
	})
	units := map[string]*connUnit{}
	for _, c := range rows {
		u := &connUnit{unit: unit{c["CONN"], c["UOWSTDA"] + " " + c["UOWSTTI"]}, isOwn: b.conn.IsDaemon(c["APPLTAG"]), inCall: map[string]bool{}}
		date, clock := "UOWSTDA", "UOWSTTI"
		u.hasMessages = strings.TrimSpace(c["UOWLOGDA"]) != ""
		if u.hasMessages {
			date, clock = "UOWLOGDA", "UOWLOGTI"
		}
		key := walltime.Key{Attribute: clock, Object: u.conn}
		if at, ok := times.Parse(key, c[date], c[clock], time.Now(), time.Local); ok {
			u.began = times.Past(key, at, time.Now())
		}
		units[u.conn] = u
	}
	return units, err
}

// readHandlesOfUnits fills in the queues of the units, with each alias replaced by its base.
func (b *ibm) readHandlesOfUnits(ctx context.Context, units map[string]*connUnit, known *table) error {
	ids := []string{"*"}
	if len(units) <= maxUnitsByID {
		ids = slices.Collect(maps.Keys(units))
	}
	var cmds []*mqsc.Command
	for _, id := range ids {
		cmd := backend.InquiryOf("CONN", id, nil, "OBJNAME", "OPENOPTS", "HSTATE")
		cmd.Params = []mqsc.Param{{Keyword: "TYPE", Values: []string{"HANDLE"}}}
		cmd.Text = cmd.String()
		cmds = append(cmds, cmd)
	}
	handles, refused, err := b.conn.Inquire(ctx, cmds)
	if err != nil {
		return err
	}
	for i := range refused {
		if refused[i].Name == "*" {
			return &refused[i]
		}
		delete(units, refused[i].Name) // its connection has just ended
	}
	var maybeAliases []string
	for _, option := range []string{"MQOO_INPUT_", "MQOO_OUTPUT"} {
		for id, h := range backend.HandlesOfConns(handles, option) {
			if u, name := units[id], h["OBJNAME"]; u != nil {
				u.inCall[name] = u.inCall[name] || h["HSTATE"] == "ACTIVE"
				if i := known.find(name); i < 0 || known.rows[i].Type != "QLOCAL" {
					maybeAliases = append(maybeAliases, name)
				}
			}
		}
	}
	if len(maybeAliases) == 0 {
		return nil
	}
	aliases, err := b.aliases(ctx, maybeAliases)
	for _, a := range aliases {
		for _, u := range units {
			if inCall, isOpen := u.inCall[a.Name]; isOpen {
				u.inCall[a.Target] = u.inCall[a.Target] || inCall
			}
		}
	}
	return err
}

// judge records a look, and returns the ages in seconds that it shows.
func (s *sightings) judge(units []*connUnit, uncommitted map[string]int, now time.Time) map[string]int {
	if slices.ContainsFunc(units, func(u *connUnit) bool { return u.began.IsZero() && !u.isOwn }) {
		return nil
	}
	last, ages := *s, map[string]int{}
	*s = sightings{lookedAt: now, since: map[sighting]time.Time{}}
	for queue, count := range uncommitted {
		// A unit that the last look has cleared can have got its message only since then.
		suspectedSince := func(u unit, began time.Time) time.Time {
			key := sighting{u, queue}
			if !last.lookedAt.IsZero() && began.Before(last.lookedAt.Add(-time.Second)) {
				began = later(began, cmp.Or(last.since[key], now))
			}
			s.since[key] = began
			return began
		}
		if began, isKnown := oldestOn(queue, count, units, now, suspectedSince); isKnown {
			ages[queue] = int(now.Sub(began) / time.Second)
		}
	}
	return ages
}

// oldestOn returns the start of the oldest unit on a queue with count uncommitted messages.
func oldestOn(queue string, count int, units []*connUnit, now time.Time, suspectedSince func(unit, time.Time) time.Time) (time.Time, bool) {
	var starts, others []time.Time
	var unlogged, withoutHandles []*connUnit
	for _, u := range units {
		inCall, isOpen := u.inCall[queue]
		switch {
		case u.isOwn && isOpen:
			starts = append(starts, now)
		case u.isOwn:
			others = append(others, now)
		case isOpen && u.hasMessages:
			starts = append(starts, u.began)
		case isOpen && !inCall:
			unlogged = append(unlogged, u)
		case len(u.inCall) == 0: // it has closed its queue, or used MQPUT1
			withoutHandles = append(withoutHandles, u)
		default:
			others = append(others, u.began)
		}
	}
	for _, doubtful := range [][]*connUnit{unlogged, withoutHandles} {
		if count <= len(starts) {
			break // each message has its unit
		}
		for _, u := range doubtful {
			starts = append(starts, suspectedSince(u.unit, u.began))
		}
	}
	if len(starts) > 0 {
		return slices.MinFunc(append(starts, now), time.Time.Compare), true
	}
	// The unit has just ended, or it is one of the others.
	earliest, latest := time.Time{}, now
	if len(others) > 0 {
		earliest, latest = slices.MinFunc(others, time.Time.Compare), slices.MaxFunc(others, time.Time.Compare)
	}
	earliest = suspectedSince(unit{}, earliest)
	latest = later(earliest, latest)
	return latest, latest.Sub(earliest) <= unitTolerance
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
