package protect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
)

// A change takes a moment to reach the repositories and the peers. settledVerdicts asks again for settleTime, with growing pauses.
const (
	settleTime = 4 * time.Second
	// effectTime replaces settleTime for the gaps that last until an ALTER has taken effect, which can take five seconds.
	effectTime = 7 * time.Second
	firstPause = 100 * time.Millisecond
	lastPause  = time.Second
)

// Verdict is the protection of a queue on the whole site, from its record.
type Verdict struct {
	// Protection is unprotected, unknown, partly or protected. State is the same, but off if a person has chosen the lack.
	Protection apitype.QueueProtection `json:"protection"`
	State      string                  `json:"state"`
	// Why is a common reason in a few words, such as no spare reader.
	Why apitype.ProtectionReason `json:"why,omitempty"`
	// Reason, Text and Fix describe the finding that determines the state, as in the status.
	Reason string `json:"reason,omitempty"`
	Text   string `json:"text,omitempty"`
	Fix    string `json:"fix,omitempty"`
	// ByDefinition is set if MQ definitions leave the queue unprotected, so that waiting does not help.
	ByDefinition bool `json:"by_definition,omitempty"`
	// Definitions describes such a finding with its fix, unless Text does.
	Definitions []string `json:"definitions,omitempty"`
	// Unmeasured describes the instances without MSGAGE, each with its fix, unless Text does.
	Unmeasured []string `json:"unmeasured,omitempty"`
}

// Listed is one protected queue of the site.
type Listed struct {
	Queue     string           `json:"queue"`
	Rule      *setup.Rule      `json:"rule"` // nil if it is written by hand
	Instances []ListedInstance `json:"instances"`
	Verdict
	// Lacking names the members with a daemon that lacks the stored rule.
	Lacking []string `json:"lacking,omitempty"`
}

// ListedInstance is one instance of a protected queue.
type ListedInstance struct {
	QMgr     string `json:"qmgr"`
	Readers  int    `json:"readers"`
	Priority int    `json:"priority"` // before any lowering
	Lowered  bool   `json:"lowered"`
	// State is the verdict of its own daemon on this instance alone. It is left out without a rule.
	State string `json:"state,omitempty"`
}

func askStored(ctx context.Context, d *estate.Daemon) (apitype.Inspection, error) {
	return getStored(ctx, d, "")
}

func getStored(ctx context.Context, d *estate.Daemon, query string) (v apitype.Inspection, err error) {
	err = d.Get(ctx, "/api/v1/protect/stored"+query, &v)
	return v, err
}

// List returns the queues that have a stored rule, or an acting one that is written by hand.
func (c *Command) List(ctx context.Context) ([]Listed, error) {
	var shares sync.Map // of *estate.Facts, by shareKey
	answers, err := c.Ask(ctx, func(ctx context.Context, d *estate.Daemon) (apitype.Inspection, error) {
		v, err := askStored(ctx, d)
		share := &estate.Facts{}
		if err == nil && d.Role() != estate.StandsBy { // the inspection lacks the instances that are only observed
			err = estate.ReadInstances(ctx, d, share)
		}
		shares.Store(shareKey(d), share)
		return v, err
	})
	if err != nil {
		return nil, err
	}
	s := c.newSite(answers)
	found := s.newReports()
	states := map[string]map[string]string{} // by queue and queue manager
	for _, d := range s.active {
		member := found.add(&d.Daemon, &d.Value)
		if share, ok := shares.Load(shareKey(&d.Daemon)); ok {
			facts, _ := share.(*estate.Facts)
			member.Instances, member.Queues = facts.Instances, facts.Queues
		}
		for _, p := range d.Value.Protection {
			if states[p.Queue] == nil {
				states[p.Queue] = map[string]string{}
			}
			states[p.Queue][d.Status.QMgr] = string(p.State)
		}
	}
	queues := slices.AppendSeq(s.storedQueues(), maps.Keys(found.gaps))
	slices.Sort(queues)
	list := []Listed{}
	for _, queue := range slices.Compact(queues) {
		list = append(list, s.listed(queue, found.verdict(queue), states[queue]))
	}
	return list, nil
}

func shareKey(d *estate.Daemon) string { return d.Status.QMgr + " " + d.URL }

func (s *Site) listed(queue string, verdict Verdict, states map[string]string) Listed {
	q := Listed{Queue: queue, Rule: s.storedRule(queue), Verdict: verdict, Instances: []ListedInstance{}}
	for _, in := range s.byQueue[queue] {
		if len(in.Clusters) > 0 {
			q.Instances = append(q.Instances, ListedInstance{QMgr: in.QMgr, Readers: in.Readers, Priority: in.Priority, Lowered: in.Lowered, State: states[in.QMgr]})
		}
	}
	for _, d := range s.daemons() {
		q.Rule = cmp.Or(q.Rule, s.stored[d][queue])
	}
	for _, d := range s.daemons() {
		if q.Rule != nil && !s.has(d, *q.Rule) {
			q.Lacking = append(q.Lacking, d.Status.QMgr)
		}
	}
	slices.Sort(q.Lacking)
	q.Lacking = slices.Compact(q.Lacking)
	return q
}

// settledVerdicts returns the daemons' verdicts on the queues of some plans. Each daemon takes a new sample for them, so its
// status shows the same.
func (s *Site) settledVerdicts(ctx context.Context, plans []*setup.Plan) map[string]Verdict {
	end := time.Now().Add(settleTime)
	s.askVerdicts(ctx, plans, true) // only the second round has the peers' new samples
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		asked := time.Now()
		found, verdicts := s.askVerdicts(ctx, plans, true), map[string]Verdict{}
		isSettled, lacksEffect := true, false
		for _, p := range plans {
			verdicts[p.Rule.Queue] = found.verdict(p.Rule.Queue)
			isSettled = isSettled && !found.mayPass(p.Rule.Queue)
			lacksEffect = lacksEffect || found.awaitsAlter(p.Rule.Queue)
		}
		isLate := time.Now().Add(pause).After(end)
		awaitsEffect := lacksEffect && asked.Sub(s.appliedAt) < effectTime
		if (isSettled || isLate) && !awaitsEffect {
			return verdicts
		}
		select {
		case <-ctx.Done():
			return verdicts
		case <-time.After(pause):
		}
	}
}

// askVerdicts asks the members with an instance.
func (s *Site) askVerdicts(ctx context.Context, plans []*setup.Plan, newSample bool) *reports {
	hosts, _ := s.hostsOf(plans)
	var mu sync.Mutex
	found := s.newReports()
	limit := estate.Options{Timeout: s.cmd.Timeout + inspectTimeout}
	errs := estate.Again(ctx, daemonsOf(hosts), limit, func(ctx context.Context, d *estate.Daemon) error {
		v, err := getStored(ctx, d, "?fresh="+strconv.FormatBool(newSample))
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			found.add(d, &v)
		}
		return err
	})
	for i, err := range errs {
		if err != nil {
			found.addSilent(&hosts[i].Daemon, plans)
		}
	}
	return found
}
