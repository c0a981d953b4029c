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
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// A change takes a moment to reach the repositories and the peers. settledVerdicts asks again for settleTime, with growing pauses.
const (
	settleTime = 4 * time.Second
	// effectTime replaces settleTime for the gaps that last until an ALTER has taken effect, which can take five seconds.
	effectTime = 7 * time.Second
	firstPause = 100 * time.Millisecond
	lastPause  = time.Second
)

// effectGaps are those that last until the ALTERs of protect have taken effect on all members.
var effectGaps = []rating.Code{rating.LeverAtZero, rating.ReserveTooLow, rating.Lowered, rating.Starved, rating.NoMonQ}

// passingGaps are those that a recent change can cause for a moment.
var passingGaps = []rating.Code{
	rating.InstancesUnknown, rating.NoOtherInstance, rating.NoneAvailable, rating.NoDaemon, rating.NoWitness, rating.PeerInactive,
	rating.LeverAtZero, rating.ReserveTooLow, rating.Lowered, rating.Starved, rating.NoSample,
}

// Verdict is the state of a queue on the whole site: the worst that any of its daemons reports.
type Verdict struct {
	State rating.State `json:"state"`
	// Reason, Text and Fix describe the finding that determines the state, as in the status.
	Reason rating.Code `json:"reason,omitempty"`
	Text   string      `json:"text,omitempty"`
	Fix    string      `json:"fix,omitempty"`
	// ByDefinition is set if MQ definitions leave the queue unprotected, so that waiting does not help.
	ByDefinition bool `json:"by_definition,omitempty"`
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
	// State is the verdict of its own daemon, as status and doctor show it there. It is left out without a rule.
	State rating.State `json:"state,omitempty"`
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
	answers, err := c.Ask(ctx, askStored)
	if err != nil {
		return nil, err
	}
	s, found := c.newSite(answers), gapsByQueue{}
	states := map[string]map[string]rating.State{} // by queue and queue manager
	for _, d := range s.active {
		found.add(d.Status.QMgr, &d.Value)
		for _, p := range d.Value.Protection {
			if states[p.Queue] == nil {
				states[p.Queue] = map[string]rating.State{}
			}
			states[p.Queue][d.Status.QMgr] = p.State
		}
	}
	queues := slices.AppendSeq(s.storedQueues(), maps.Keys(found))
	slices.Sort(queues)
	list := []Listed{}
	for _, queue := range slices.Compact(queues) {
		list = append(list, s.listed(queue, found.verdict(queue), states[queue]))
	}
	return list, nil
}

func (s *Site) listed(queue string, verdict Verdict, states map[string]rating.State) Listed {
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
			lacksEffect = lacksEffect || found.has(p.Rule.Queue, effectGaps)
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
func (s *Site) askVerdicts(ctx context.Context, plans []*setup.Plan, newSample bool) gapsByQueue {
	hosts, _ := s.hostsOf(plans)
	var mu sync.Mutex
	gaps := gapsByQueue{}
	limit := estate.Options{Timeout: s.cmd.Timeout + inspectTimeout}
	errs := estate.Again(ctx, daemonsOf(hosts), limit, func(ctx context.Context, d *estate.Daemon) error {
		v, err := getStored(ctx, d, "?fresh="+strconv.FormatBool(newSample))
		mu.Lock()
		defer mu.Unlock()
		gaps.add(d.Status.QMgr, &v)
		return err
	})
	for i, err := range errs {
		if err != nil {
			gaps.addSilent(&hosts[i].Daemon, plans)
		}
	}
	return gaps
}

// gapsByQueue joins the findings of several daemons.
type gapsByQueue map[string][]protection.Gap

func (found gapsByQueue) add(qmgr string, report *apitype.Inspection) {
	othersUp := map[string]bool{}
	for i := range report.Instances {
		othersUp[report.Instances[i].Queue] = report.Instances[i].OthersUp
	}
	for _, p := range report.Protection {
		gaps := found[p.Queue]
		for _, g := range p.Gaps {
			gap := gapOn(qmgr, g)
			gap.ByDefinition = g.Level == rating.Missing && g.Reason.IsAboutDefinitions(othersUp[p.Queue])
			gaps = append(gaps, gap)
		}
		found[p.Queue] = gaps
	}
}

// gapOn converts a member's finding for a reader on the first host, who must learn where to apply the fix.
func gapOn(qmgr string, g apitype.Gap) protection.Gap {
	gap := protection.Gap{Code: g.Reason, Level: g.Level, Text: g.Text, Fix: cmdline.WithHost(g.Fix, qmgr)}
	ofOneMember := []rating.Code{rating.CannotWrite, rating.NoSample, rating.Overridden, rating.Inactive, rating.NoAuthority, rating.LoginRefused}
	if slices.Contains(ofOneMember, gap.Code) {
		gap.Text = "on " + qmgr + ": " + gap.Text
	}
	return gap
}

// addSilent adds a gap for a daemon that gave no verdict, because its peers may still trust its last report.
// A queue without any verdict stays unknown.
func (found gapsByQueue) addSilent(d *estate.Daemon, plans []*setup.Plan) {
	gap := protection.Gap{
		Code: rating.NoDaemon, Level: rating.Limit,
		Text: "the daemon of " + d.Status.QMgr + " has stopped answering", Fix: "run situationd status on its host",
	}
	for _, p := range plans {
		if gaps, reported := found[p.Rule.Queue]; reported && instanceOn(p.Instances, d) != nil {
			found[p.Rule.Queue] = append(gaps, gap)
		}
	}
}

func (found gapsByQueue) verdict(queue string) Verdict {
	gaps, reported := found[queue]
	if !reported {
		return Verdict{State: rating.Unknown, Reason: rating.NoSample, Text: "no daemon with the rule reports on an instance"}
	}
	q := protection.Queue{Gaps: gaps}
	gap := cmp.Or(q.MainGap(), &protection.Gap{})
	if i := slices.IndexFunc(gaps, func(g protection.Gap) bool { return g.Code == rating.NoMove && g.Level == gap.Level }); i >= 0 {
		gap = &gaps[i] // its remedy, --move, also mends DEFBIND
	}
	if i := slices.IndexFunc(gaps, func(g protection.Gap) bool { return g.ByDefinition }); i >= 0 {
		gap = &gaps[i] // a missing reader must not hide a gap that outlasts it
	}
	v := Verdict{State: q.State(), Reason: gap.Code, Text: gap.Text, Fix: gap.Fix, ByDefinition: gap.ByDefinition}
	for _, g := range gaps {
		if g.Code == rating.NoMonQ && g.Text != v.Text {
			v.Unmeasured = append(v.Unmeasured, g.Text+"; "+g.Fix)
		}
	}
	slices.Sort(v.Unmeasured)
	v.Unmeasured = slices.Compact(v.Unmeasured)
	return v
}

func (found gapsByQueue) mayPass(queue string) bool {
	_, reported := found[queue]
	return !reported || found.has(queue, passingGaps)
}

func (found gapsByQueue) has(queue string, codes []rating.Code) bool {
	return slices.ContainsFunc(found[queue], func(g protection.Gap) bool { return slices.Contains(codes, g.Code) })
}
