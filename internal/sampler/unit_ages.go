package sampler

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// unitFinder paces the inquiries for UOWAGE.
type unitFinder struct {
	pausedUntil time.Time
	problem     string // the reason for that pause, if it was a refusal
	sightings   sightings
}

// withUnitAges returns the rows with UOWAGE, where a rule uses it and UNCOM is positive. After a failure and during a
// pause, it stays unknown there. If isAll is set, rows has every queue.
func (s *Source) withUnitAges(ctx context.Context, c driver, rows []sample.Row, isAll bool) []sample.Row {
	watches, f := s.wants.Load().needs().UnitAges, &s.units
	if len(watches) == 0 {
		f.sightings = sightings{}
		return rows
	}
	uncommitted := map[string]int{}
	for i := range rows {
		a, _ := rows[i].QueueAttrs()
		if a.UNCOM > 0 && slices.ContainsFunc(watches, func(w *rule.Watch) bool { return w.Match(&rows[i]) }) {
			uncommitted[rows[i].Base] = a.UNCOM
		}
	}
	if len(uncommitted) == 0 {
		if isAll {
			f.sightings = sightings{lookedAt: time.Now()}
		}
		return rows
	}
	before := f.sightings
	ages := s.readUnitAges(ctx, c, uncommitted)
	if !isAll {
		f.sightings = before // it covers the other queues too
	}
	rows = slices.Clone(rows)
	for i := range rows {
		if age, isKnown := ages[rows[i].Base]; isKnown {
			a, _ := rows[i].QueueAttrs()
			a.UOWAGE = age
			rows[i].Env = a
		}
	}
	return rows
}

// readUnitAges runs the driver's inquiries, unless a slow or refused one demands a pause. The samples report other errors.
func (s *Source) readUnitAges(ctx context.Context, c driver, uncommitted map[string]int) (ages map[string]int) {
	f, began := &s.units, time.Now()
	if !began.Before(f.pausedUntil) {
		var err error
		ages, err = c.unitAges(ctx, s, uncommitted)
		f.problem = ""
		if took := time.Since(began); took > lookTime {
			f.pausedUntil = began.Add(slowLookPause * took)
		}
		if backend.IsRefusal(err) || errors.Is(err, mqi.MQRC_FUNCTION_NOT_SUPPORTED) {
			f.pausedUntil = began.Add(refusedUnitsPause)
			f.problem = "UOWAGE is unknown: " + err.Error()
		}
	}
	if f.problem != "" && !slices.Contains(s.problems, f.problem) {
		s.problems = append(slices.Clip(s.problems), f.problem)
	}
	return ages
}

// refusedUnitsPause follows a refusal, because IBM MQ logs each one.
const refusedUnitsPause = time.Minute

// unitAges asks the engine, which knows the unit of each message, and uses its own clock.
func (e *embedded) unitAges(ctx context.Context, _ *Source, uncommitted map[string]int) (map[string]int, error) {
	var cmds []*mqsc.Command
	for _, name := range ibmmq.Generic(slices.Collect(maps.Keys(uncommitted)), ibmmq.MaxNames) {
		cmds = append(cmds, backend.InquiryOf("QSTATUS", name, nil, "UOWAGE"))
	}
	rows, _, err := e.inquire(ctx, cmds) // a refusal leaves its queues unknown
	ages := map[string]int{}
	for _, row := range rows {
		if age, isKnown := parseCount(row["UOWAGE"]); isKnown {
			ages[row["QUEUE"]] = age
		}
	}
	return ages, err
}
