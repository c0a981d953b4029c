package protect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protect/setup"
)

// Delivery lists the stored rules that one daemon lacks, or has in an older form.
type Delivery struct {
	QMgr    string   `json:"qmgr"`
	Address string   `json:"address"`
	Queues  []string `json:"queues"`
	daemon  *inspected
}

// InspectStored asks all members for their stored rules.
func (c *Command) InspectStored(ctx context.Context) (*Site, error) {
	return c.askSettled(ctx, askStored)
}

// storedQueues returns the sorted queues of which any daemon has a stored rule.
func (s *Site) storedQueues() (queues []string) {
	for _, rules := range s.stored {
		queues = slices.AppendSeq(queues, maps.Keys(rules))
	}
	slices.Sort(queues)
	return slices.Compact(queues)
}

// Deliveries returns the rules that each daemon needs to agree with the site.
func (s *Site) Deliveries() []Delivery {
	var rules []*setup.Rule
	for _, queue := range s.storedQueues() {
		if r := s.storedRule(queue); r != nil {
			rules = append(rules, r)
		} else {
			s.cmd.Reporter.Note(fmt.Sprintf("left out: no member with an instance has the rule of %s; run situationd protect %[1]s, or situationd unprotect %[1]s", queue))
		}
	}
	if len(s.storedQueues()) == 0 {
		s.cmd.Reporter.Note("no member has a stored rule; if all have lost them, protect the queues again")
	}
	list := []Delivery{}
	for _, d := range s.daemons() {
		delivery := Delivery{QMgr: d.Status.QMgr, Address: d.Address(), daemon: d}
		for _, r := range rules {
			if !s.has(d, *r) {
				delivery.Queues = append(delivery.Queues, r.Queue)
			}
		}
		if len(delivery.Queues) > 0 {
			list = append(list, delivery)
		}
	}
	return list
}

// Deliver has the daemons store their missing rules, and returns the deliveries that succeeded. The daemons then
// prepare new instances themselves.
func (s *Site) Deliver(ctx context.Context, deliveries []Delivery) []Delivery {
	done := []Delivery{}
	for _, d := range deliveries {
		if s.deliver(ctx, &d) {
			done = append(done, d)
		}
	}
	return done
}

func (s *Site) deliver(ctx context.Context, d *Delivery) bool {
	for queues := range slices.Chunk(d.Queues, maxBatch) {
		var plans []*setup.Plan
		for _, queue := range queues {
			plans = append(plans, &setup.Plan{Rule: *s.storedRule(queue)})
		}
		if !s.newRollout(plans).step(ctx, []*inspected{d.daemon}, "store", "") {
			return false
		}
	}
	return true
}

// Levelling returns the commands that give all instances of some stored rules IBM's default priority. A deployment
// cannot starve one of them after that. Each names its queue managers, because some may lack the rule or a daemon.
func Levelling(ctx context.Context, d *estate.Daemon, queues []string) (commands []string, err error) {
	const limit = 3 * time.Second // unprotect must work while the queue manager hangs
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	found, err := inspect(ctx, d, queues)
	rules := byQueue(found.Stored)
	for _, in := range found.Instances {
		if r := rules[in.Queue]; r != nil && r.CoversAny(in.Clusters) && in.Priority > 0 {
			qmgrs := slices.Sorted(slices.Values(append(in.Others, in.QMgr)))
			commands = append(commands, "on "+strings.Join(qmgrs, ", ")+": "+setup.Alter(in.Type, in.Queue, setup.AttrPriority, 0))
		}
	}
	return commands, err
}
