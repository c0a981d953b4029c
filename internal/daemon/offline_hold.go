package daemon

import (
	"context"
	"errors"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
)

// Hold stores a hold for the daemon's next start. It writes no record in the queue manager, because a
// daemon that only observes could not delete that record again.
func (o *Offline) Hold(by string, r apitype.HoldRequest) (held apitype.Held, err error) {
	h, err := holdFor(by, r)
	if err != nil {
		return held, err
	}
	err = o.withEngine(nil, func(e *actions.Engine) error {
		h, err = e.SetHold(h)
		return err
	})
	held = apitype.HeldOf(&h)
	held.Note = "the hold applies from the next start of this daemon; if another daemon acts, repeat the command there"
	return held, err
}

// Release ends a hold. It connects to the queue manager only if a hold has a record there.
func (o *Offline) Release(ctx context.Context, by string, r apitype.ReleaseRequest) (out apitype.Released, err error) {
	stored, err := o.state.LoadActions()
	if err != nil {
		return out, err
	}
	p := offlineParts{link: o.newLink(o.dial)}
	release := func(keeper *backend.Keeper) error {
		return o.withEngine(keeper, func(e *actions.Engine) (err error) {
			out, err = releaseIn(e, false, by, r)
			return err
		})
	}
	for _, h := range stored.Holds {
		if h.Shared && h.EndedBy(r.Queue, r.Reason) {
			err := p.runWith(ctx, func(context.Context) error { return release(backend.NewKeeper(p.link)) })
			return out, err
		}
	}
	err = release(nil)
	return out, err
}

// withEngine passes an engine with the stored state to use. The engine does not run, so it starts no action.
func (o *Offline) withEngine(keeper *backend.Keeper, use func(*actions.Engine) error) error {
	lines, err := o.openJournal()
	if err != nil {
		return err
	}
	opt := actions.Options{
		QMgr:    o.qmgr,
		Manager: backend.NewManager(o.newLink(o.dial)),
		Store:   o.state,
		Journal: lines,
		Manual:  true,
		Logger:  o.logger,
	}
	if keeper != nil {
		opt.Keeper = keeper
		opt.HoldsKeeper = keeper
	}
	e, err := actions.New(opt)
	if err == nil {
		err = use(e)
	}
	return errors.Join(err, lines.Close())
}
