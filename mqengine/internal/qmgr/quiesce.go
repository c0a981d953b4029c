package qmgr

import (
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// failIfQuiescing is the bit of MQOO_, MQPMO_ and MQGMO_FAIL_IF_QUIESCING.
const failIfQuiescing = mqi.MQGMO_FAIL_IF_QUIESCING

// quiesce starts a controlled shutdown. New connections are refused. Calls with FAIL_IF_QUIESCING fail,
// including those that are waiting. Other calls continue to work.
func (ss *sessions) quiesce(fx *Effects) {
	ss.quiescing = true
	for _, c := range ss.sortedConns() {
		for i := 0; i < len(c.waiters); {
			if w := c.waiters[i]; w.has(failIfQuiescing) {
				ss.queues.stopWaiting(fx.now, w)
				c.fail(fx, w.tag, mqi.MQRC_Q_MGR_QUIESCING)
				continue
			}
			i++
		}
		if p := c.parked; p != nil && failsIfQuiescing(p.req) {
			ss.unpark(p)
			discard(fx, p.req)
			c.fail(fx, p.tag, mqi.MQRC_Q_MGR_QUIESCING)
			ss.runQueued(fx, c)
		}
	}
}

// failsIfQuiescing reports whether a call must fail during a controlled shutdown.
func failsIfQuiescing(req api.Request) bool {
	switch req := req.(type) {
	case api.OpenReq:
		return req.Options&failIfQuiescing != 0
	case api.PutReq:
		return req.PMO.Options&failIfQuiescing != 0
	case *api.PutReq:
		return req.PMO.Options&failIfQuiescing != 0
	case api.GetReq:
		return req.GMO.Options&failIfQuiescing != 0
	case api.MoveReq:
		return true
	}
	return false
}

// quiesced reports whether no connection has an open object, a unit of work or a parked call.
// An idle connection does not delay the shutdown, because it has nothing to lose.
func (ss *sessions) quiesced() bool {
	for _, c := range ss.conns {
		if c.openHandles() > 0 || len(c.unit.entries) > 0 || c.parked != nil {
			return false
		}
	}
	return true
}

// stopConn implements STOP CONN. It closes an application's connection and backs out its uncommitted work.
func (ss *sessions) stopConn(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	name := strings.ToUpper(cmd.Name)
	if ext := param(cmd, "EXTCONN"); ext == "" || strings.EqualFold(ext, ss.extConn()) {
		for _, c := range ss.conns {
			if c.identifier() == name {
				ss.disconnect(fx, Disconnect{Conn: c.id, Abrupt: true})
				fx.Stopped = append(fx.Stopped, c.id)
				return done("AMQ8457I")
			}
		}
	}
	return failed("AMQ8147E", cmd.Name)
}
