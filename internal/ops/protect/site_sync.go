package protect

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/protection/setup"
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
func (s *Site) Deliveries() ([]Delivery, error) {
	var rules []*setup.Rule
	var leftOut []QueueText
	for _, queue := range s.storedQueues() {
		if r := s.storedRule(queue); r != nil {
			rules = append(rules, r)
		} else {
			text := fmt.Sprintf("no member with an instance has the rule of %s; run situationd protect %[1]s, or situationd unprotect %[1]s", queue)
			leftOut = append(leftOut, QueueText{queue, text})
		}
	}
	s.cmd.Reporter.LeftOut(leftOut)
	if len(s.storedQueues()) == 0 {
		s.cmd.Reporter.Note("no member has a stored rule; if all have lost them, protect the queues again")
	}
	list := []Delivery{}
	for _, d := range s.daemons() {
		delivery := Delivery{QMgr: d.Status.QMgr, Address: d.Address(), daemon: d}
		for _, r := range rules {
			if s.has(d, *r) {
				continue
			}
			if err := checkReleases(r, d); err != nil {
				return nil, fmt.Errorf("protect: %w; nothing was changed", err)
			}
			delivery.Queues = append(delivery.Queues, r.Queue)
		}
		if len(delivery.Queues) > 0 {
			list = append(list, delivery)
		}
	}
	return list, nil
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
