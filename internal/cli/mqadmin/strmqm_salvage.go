package mqadmin

import (
	"context"
	"errors"
	"fmt"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine"
)

// startWhole starts the queue manager. If the store is damaged, it reports the damage, or with --salvage replaces
// the store with its intact part.
func (r *strmqmRun) startWhole(ctx context.Context) (*mqengine.QueueManager, error) {
	var whole bool
	if r.salvage {
		losses, err := mqengine.Examine(r.data, r.name)
		if err != nil {
			return nil, err
		}
		whole = losses.Whole
		if !whole {
			if err := r.rescue(); err != nil {
				return nil, err
			}
		}
	}
	qm, err := r.start(ctx)
	switch {
	case err == nil && whole: // only now is it certain: damage outside the data shows only when the database opens
		if _, err := fmt.Fprintf(r.env.Stderr, "strmqm: nothing of queue manager %s is damaged, --salvage has no effect\n", r.name); err != nil {
			return nil, errors.Join(err, qm.Stop(context.WithoutCancel(ctx)))
		}
		return qm, nil
	case !mqengine.Damaged(err):
		return qm, err
	case !r.salvage:
		return nil, r.reportDamage(err)
	}
	// The damage affects no data, but the database cannot open.
	if err := r.rescue(); err != nil {
		return nil, err
	}
	return r.start(ctx)
}

// rescue copies the intact data out of a damaged store.
func (r *strmqmRun) rescue() error {
	losses, err := mqengine.Salvage(r.data, r.name)
	if err != nil {
		return err
	}
	if err := r.report(losses); err != nil {
		return err
	}
	if losses.Kept != "" {
		_, err = fmt.Fprintf(r.env.Stderr, "strmqm: the damaged store is kept in %s\n", losses.Kept)
	}
	return err
}

// reportDamage lists the data that a salvage would lose. It leaves the store unchanged.
func (r *strmqmRun) reportDamage(damage error) error {
	losses, err := mqengine.Examine(r.data, r.name)
	if err != nil {
		return cmdutil.Failedf("strmqm: %w (%w)", damage, err)
	}
	if err := r.report(losses); err != nil {
		return err
	}
	return cmdutil.Failedf("strmqm: %w; --salvage starts it without the damaged part", damage)
}

func (r *strmqmRun) report(losses *mqengine.Losses) error {
	for _, line := range losses.Lines {
		if _, err := fmt.Fprintf(r.env.Stderr, "strmqm: %s: %s\n", r.name, line); err != nil {
			return err
		}
	}
	return nil
}
