package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

const (
	// queryInterval is the pause before a receiver repeats its query for a name.
	queryInterval = time.Second
	// maxOverdueNames limits lookup.overdue. A full set is emptied.
	maxOverdueNames = 1024
)

// lookup is a receiver's wait for a name that an arrived message is the first to use.
//
// A full repository sends its answer as a message. If it also sent the waiting message, the answer is behind that message
// on the paused channel. The receiver therefore repeats the query as a frame, and the answer comes back as a frame.
type lookup struct {
	until   time.Time // the end of the current message's wait; zero if it does not wait
	queried string    // the name in the last query
	queryAt time.Time // when that query may be repeated
	// overdue has the names for which a wait has timed out. Later messages do not wait for them, or each would hold up the
	// channel while the full repositories are down.
	overdue map[string]bool
}

// awaits implements nameWaiter. A message waits for repositoryWait at most, as an open does. MRRTY applies after that.
func (r *receiver) awaits(name string) bool {
	l, now := &r.lookup, r.out.now
	if name != l.queried || !now.Before(l.queryAt) {
		l.queried, l.queryAt = name, now.Add(queryInterval)
		r.sendQuery(name)
	}
	switch {
	case l.overdue[name]:
		return false
	case l.until.IsZero():
		l.until = now.Add(repositoryWait)
	case !now.Before(l.until):
		if l.overdue == nil || len(l.overdue) >= maxOverdueNames {
			l.overdue = map[string]bool{}
		}
		l.overdue[name] = true
		return false
	}
	return true
}

// sendQuery sends a query over this link and all other paused ones, because the answer may be stuck on any of them.
func (r *receiver) sendQuery(name string) {
	for _, key := range sortedReceivers(r.ch.receivers) {
		other := r.ch.receivers[key]
		if other.mayQuery() && (other == r || other.machine.Status() == mqi.MQCHS_PAUSED) {
			r.out.Frames = append(r.out.Frames, FrameOut{Link: other.link, Frame: &channel.Frame{Kind: channel.FrameQuery, Name: name}})
		}
	}
}

func (r *receiver) mayQuery() bool {
	return r.link != 0 && r.def.Kind() == object.ClusRcvr
}

// mayAnswer reports whether the link leads to a cluster receiver that has named its queue manager.
func (s *sender) mayAnswer() bool {
	status := s.machine.Status()
	return s.def.Kind() == object.ClusSdr && (status == mqi.MQCHS_RUNNING || status == mqi.MQCHS_STOPPING)
}

// answerQuery answers the partner's query. A partial repository sends nothing.
func (s *sender) answerQuery(fx *Effects, name string) {
	for _, payload := range s.ch.member.repo.Lookup(fx.now, s.machine.Stats().PartnerQMID, name) {
		fx.Frames = append(fx.Frames, FrameOut{Link: s.link, Frame: &channel.Frame{Kind: channel.FrameAnswer, Command: payload}})
	}
}
