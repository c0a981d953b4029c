package protect

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/ops/rulecheck"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/situations/rule"
)

// ruleStore reads and writes the stored rules of one daemon.
type ruleStore struct {
	dir    string
	files  sync.Mutex
	loaded atomic.Pointer[loadedRules]
	// removed has the queues that unprotect has named since the daemon's start, until they get a rule again.
	removed sync.Map
}

// loadedRules are the stored rules in force.
type loadedRules struct {
	byQueue map[string]*setup.Rule
	fault   error // see rulecheck.Stored
	at      time.Time
}

func (s *ruleStore) current() *loadedRules { return cmp.Or(s.loaded.Load(), &loadedRules{}) }

func (s *ruleStore) read() (rulecheck.Stored, error) {
	s.files.Lock()
	defer s.files.Unlock()
	return rulecheck.ReadStored(s.dir)
}

func (s *ruleStore) write(rules []setup.Rule) error {
	s.files.Lock()
	defer s.files.Unlock()
	return rulecheck.WriteStored(s.dir, rules)
}

// load puts the stored rules in force. It also gives a file of release 0.4.0 its checksums and its last good copy.
func (s *ruleStore) load() error {
	s.files.Lock()
	defer s.files.Unlock()
	stored, err := rulecheck.ReadStored(s.dir)
	if err != nil {
		return err
	}
	loaded := &loadedRules{byQueue: byQueue(stored.Rules), fault: stored.Fault, at: time.Now()}
	for queue := range loaded.byQueue {
		s.removed.Delete(queue)
	}
	s.loaded.Store(loaded)
	if stored.Fault != nil || len(stored.Rules) == 0 {
		return nil
	}
	return rulecheck.WriteStored(s.dir, stored.Rules)
}

func byQueue(rules []setup.Rule) map[string]*setup.Rule {
	index := make(map[string]*setup.Rule, len(rules))
	for i := range rules {
		index[rules[i].Queue] = &rules[i]
	}
	return index
}

// isLost reports whether the rule that lowered a queue seems to have vanished with the data folder. It has the name of
// a stored rule, the daemon lacks it, and no unprotect explains that.
func (s *ruleStore) isLost(h *Host, situation, queue string) bool {
	if !h.Config.AllowProtect || situation != setup.SituationOf(queue) {
		return false
	}
	if _, removed := s.removed.Load(queue); removed || s.current().byQueue[queue] != nil {
		return false
	}
	return !slices.ContainsFunc(h.Rules().Situations, func(r *rule.Situation) bool { return r.Name == situation })
}

// lostQueues returns the sorted queues that are lowered by a lost rule.
func (s *ruleStore) lostQueues(h *Host) (queues []string) {
	for _, value := range h.Engine.Lowered() {
		if value.Restored && s.isLost(h, value.Situation, value.Target.Queue) {
			queues = append(queues, value.Target.Queue)
		}
	}
	return slices.Compact(queues)
}
