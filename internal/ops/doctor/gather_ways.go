package doctor

import (
	"context"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/mover"
	"github.com/situationd/situationd/internal/protection"
)

// WayTest pings the channels of some ways.
type WayTest func(context.Context, []protection.Way) []apitype.WayTest

// Try is the result of mover.Access.Try.
type Try struct {
	protection.Refusals
	Err error
}

// dial connects, unless the daemon's try has just been refused: each refusal counts towards locking the account.
func (x *examination) dial(ctx context.Context, dialer *connect.Dialer) (backend.Conn, error) {
	if x.try != nil && x.try.PasswordFile != "" && x.try.Err != nil {
		return nil, x.try.Err
	}
	return dialer.Dial(ctx)
}

// tryMoves fills Facts.Refusals.
func (x *examination) tryMoves(ctx context.Context, dialer *connect.Dialer, f *Facts) {
	q := &x.cfg.QueueManager
	if q.Connect != config.MQI {
		return
	}
	if x.try == nil {
		access := mover.NewAccess(dialer.DialHelper, q.MQI.PasswordFile)
		err := access.Try(ctx, &f.Facts, mover.Always)
		x.try = &Try{access.Refusals(f.grantee()), err}
	}
	f.Refusals = x.try.Refusals
	if x.try.Err != nil && x.try.Login == "" {
		x.report.Add(apitype.CheckUnknown, "moving", "run doctor again", "the connection and the targets of a move could not be tested: %v", x.try.Err)
	}
}

// testWays must follow all inquiries, which would wait behind a ping that hangs.
func (x *examination) testWays(ctx context.Context, f *Facts) {
	needed := protection.Ways(&f.Facts)
	if x.wayTest == nil || len(needed) == 0 {
		return
	}
	f.ClosedWays = map[string]string{}
	for _, w := range x.wayTest(ctx, needed) {
		switch w.Result {
		case apitype.WayOpen:
			x.report.Add(apitype.CheckOK, "channel", "", "%s reaches %s", w.Channel, w.QMgr)
		case apitype.WayClosed:
			f.ClosedWays[w.Channel] = w.Reason
		default:
			x.report.Add(apitype.CheckNote, "channel", "", "%s", w.DescribeUntested(x.report.QMgr))
		}
	}
}
