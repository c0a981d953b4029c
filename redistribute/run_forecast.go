package redistribute

import (
	"context"
	"time"
)

// Foresee returns the forecast of a run under the job's rules and ledger. It moves no message.
func (j *Job) Foresee(ctx context.Context, getRoutes func(context.Context) (Routes, error)) (Forecast, error) {
	r := runner{Job: j, start: time.Now()}
	s, _, err := r.readState(ctx)
	if err != nil {
		return Forecast{}, err
	}
	routes, err := getRoutes(ctx)
	if err != nil {
		return Forecast{}, err
	}
	f := Forecast{Prevents: Prevented(j.Rules, s, routes), Depth: s.Depth, Share: routes.Share, To: map[string]int{}}
	r.first = s
	r.plan = &Plan{rules: j.Rules, horizon: s.Horizon}
	if err := r.findReturned(ctx); err != nil {
		return Forecast{}, err
	}
	err = r.dryRun(ctx, func(res Result) {
		f.Movable += len(res.Moved)
		f.Uncommitted += res.Held
		f.Expired += res.Dead
		f.Skipped.add(res.Skipped)
		if res.Stopped != "" && f.Prevents == nil {
			f.Prevents = &End{Outcome: Waiting, Reason: "stopped: " + res.Stopped}
		}
	})
	if err != nil {
		return Forecast{}, err
	}
	if f.Prevents == nil {
		f.To, f.NoRoom = Fit(f.Movable, routes.Share, routes.Room)
		f.Movable -= f.NoRoom
	}
	return f, nil
}
