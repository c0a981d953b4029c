package triage

import (
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
)

// This file maps the records to the words of older JSON keys. No page or command prints these words.

// SiteQueue is the record of a guarded queue, in the list that has five words for protection.
type SiteQueue struct {
	apitype.QueueRecord
	// State is the worst protection among the instances: unprotected, off, unknown, partly or protected.
	State rating.State `json:"protection"`
}

func (s *Site) guardedQueues() []SiteQueue {
	out := []SiteQueue{}
	for _, row := range s.rows {
		if row.Guarded {
			out = append(out, SiteQueue{row.QueueRecord, row.state})
		}
	}
	return out
}

// ProtectionState returns the protection of a queue in those five words.
func (s *Site) ProtectionState(queue string) string {
	if row := s.rowNamed[queue]; row != nil && row.Protection != "" {
		return string(row.state)
	}
	return string(rating.Unknown)
}

// StateOf returns the state of a whole queue, given that of its local instance. The queue is not normal while another
// instance needs a person, or is unknown.
func (s *Site) StateOf(j *Judgement, queue string, local State) State {
	switch row := s.rowNamed[queue]; {
	case row == nil, local == "", StateRank(local) <= StateRank(StateOpen):
		return local
	case row.Status == apitype.QueueCritical:
		return StateOpen
	case local != StateNormal || len(j.Peers) == 0 || j.Rows[queue] == nil:
		return local
	}
	for in := range j.Rows[queue].OtherInstances() {
		if slices.ContainsFunc(j.Peers, func(p Peer) bool { return p.QMgr == in.QMgr && p.State != PeerObserves }) {
			return StateUnknown
		}
	}
	return local
}

// CountGroups counts the queues that a rule watches, each in the group of its worst condition.
func (s *Site) CountGroups() map[Group]int {
	counts := map[Group]int{}
	for _, q := range s.Records {
		if q.Status != "" {
			counts[GroupOf(q.Condition)]++
		}
	}
	return counts
}
