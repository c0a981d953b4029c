package transfer

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Transfer moves messages in one unit of work, or does one step of it. An error leaves the unit in doubt.
func (m *Mover) Transfer(req *api.TransferReq) (*api.TransferResult, error) {
	if req.Step == api.TransferCommit || req.Step == api.TransferBackOut {
		return m.finish(req.Step)
	}
	if err := m.Abandon(); err != nil {
		return new(api.TransferResult), err
	}
	return m.start(req)
}

// complete ends the gets and puts of a unit. It commits them, unless the caller wants to record the
// messages first.
func (t *transfer) complete() error {
	if t.req.Step == api.TransferPrepare && !t.req.DryRun && len(t.res.Moved) > 0 {
		t.prepared = t
		return nil
	}
	return t.commit()
}

// finish commits or backs out the prepared unit, and returns its final result.
func (m *Mover) finish(step api.TransferStep) (*api.TransferResult, error) {
	t := m.prepared
	if t == nil {
		return new(api.TransferResult), mqi.Errorf("TRANSFER", "", mqi.MQRC_OPTIONS_ERROR, "no unit of work is prepared")
	}
	m.prepared = nil
	defer t.closeHandles()
	res := *t.res // the caller may still use the result of the first step
	t.res = &res
	var err error
	if step == api.TransferCommit {
		err = t.commit()
	} else {
		err = t.abort(nil)
	}
	return t.result(), err
}

// Abandon backs out a prepared unit, if there is one. Call it before MQDISC, which would commit the
// unit although its messages may not be recorded.
func (m *Mover) Abandon() error {
	if m.prepared == nil {
		return nil
	}
	_, err := m.finish(api.TransferBackOut)
	return err
}
