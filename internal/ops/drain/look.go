package drain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/routing"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// repositoryTimeout limits the wait for an answer from the full repositories.
const repositoryTimeout = 3 * time.Second

// looker reads a queue manager, for its own drain and for those of its peers.
type looker struct {
	Options
	drains  actions.Drains
	viewing chan struct{} // semaphore for the looks of peers
}

// look is the result of reading the queue manager and asking the peers.
type look struct {
	Facts
	counters    counters
	connectedAt time.Time
	useQ        string          // the queue manager's CLWLUSEQ
	receivers   map[string]bool // the names of the cluster receivers that have a status
}

// look asks the peers before it reads the local queues. A message that leaves its sender in between is then seen here.
func (lk *looker) look(ctx context.Context) (*look, error) {
	names, err := lk.listClusterQueues(ctx)
	if err != nil {
		return nil, err
	}
	answers := lk.Peers.AskAboutDrain(ctx, names)
	obs, manager, err := lk.readQueues(ctx)
	if err != nil {
		return nil, err
	}
	attributes, _ := manager.QMgrAttrs()
	l := &look{connectedAt: obs.Connected, useQ: attributes.CLWLUSEQ, Facts: Facts{
		QMgr: lk.QMgr, Drain: lk.drains.Current(), Clusters: manager.Clusters, Active: actions.ActiveClusters(manager), Peers: toPeers(answers),
	}}
	members, err := lk.readMembers(ctx)
	if err != nil {
		return nil, err
	}
	l.Members = toMembers(members)
	lk.addQueues(l, obs, answers, members)
	l.Unclustered = unclusteredQueues(obs.Rows, attributes.DEADQ)
	if l.SoleGateways, err = lk.soleGateways(ctx, l); err != nil {
		l.Gaps = append(l.Gaps, "the daemon cannot check the remote queue definitions and aliases: "+err.Error())
	}
	if err := lk.addInbound(ctx, l); err != nil {
		return nil, err
	}
	transmission, err := sampler.LookAtChannels(ctx, lk.Link, sampler.ChannelLookOptions{})
	if err != nil {
		return nil, lk.unreadable(err)
	}
	l.Transmission = *transmission
	for _, refusal := range transmission.Refusals {
		l.Gaps = append(l.Gaps, "the daemon cannot read the transmission queues: "+refusal)
	}
	l.At = time.Now()
	return l, lk.readCounters(ctx, l)
}

func (lk *looker) unreadable(err error) error {
	return fmt.Errorf("%w: cannot read %s: %w", apitype.ErrUnavailable, lk.QMgr, err)
}

// display runs a DISPLAY command. A refusal is no error, since the samples report a missing authority.
func (lk *looker) display(ctx context.Context, cmd *mqsc.Command) ([]map[string]string, error) {
	cmd.Verb = "DISPLAY"
	rows, err := backend.Inquire(ctx, lk.Link, cmd)
	if err != nil && !errors.As(err, new(*ibmmq.Refusal)) {
		return nil, lk.unreadable(err)
	}
	return rows, nil
}

// listClusterQueues returns the names of the local cluster queues and aliases.
func (lk *looker) listClusterQueues(ctx context.Context) (names []string, err error) {
	if lk.Peers == nil {
		return nil, nil
	}
	obs, _, err := lk.peek(ctx, rule.Needs{Queues: []string{"*"}})
	if err != nil {
		return nil, err
	}
	for i := range obs.Rows {
		if triage.IsClusterQueue(&obs.Rows[i]) {
			names = append(names, obs.Rows[i].Queue)
		}
	}
	return names, nil
}

// peek samples the queue manager itself, and the queues of needs. It returns the queue manager's row too.
func (lk *looker) peek(ctx context.Context, needs rule.Needs) (*sample.Observation, *sample.Row, error) {
	needs.QMgr = true
	obs, err := lk.Source.Peek(ctx, sampler.Wants{
		Watch: func(row *sample.Row) bool { return needs.Clustered && triage.IsClusterQueue(row) },
		Groups: func(g sample.Group) bool {
			return g == sample.GroupQMgr || (g == sample.GroupChannel && needs.Channels)
		},
		Needs: func() rule.Needs { return needs },
	})
	if err != nil {
		return nil, nil, lk.unreadable(err)
	}
	i := slices.IndexFunc(obs.Others, func(row sample.Row) bool { return row.Item().Group == sample.GroupQMgr })
	if i < 0 {
		return nil, nil, fmt.Errorf("%w: cannot read the clusters of %s; the daemon's user needs the authority DSP on the queue manager", apitype.ErrRefused, lk.QMgr)
	}
	return obs, &obs.Others[i], nil
}

func (lk *looker) readMembership(ctx context.Context) (*sample.Row, error) {
	_, row, err := lk.peek(ctx, rule.Needs{})
	return row, err
}

// readQueues samples all queues, because a stop also affects those that no rule watches. A partial repository knows
// the other instances of a queue only after it has asked for them.
func (lk *looker) readQueues(ctx context.Context) (*sample.Observation, *sample.Row, error) {
	needs := rule.Needs{Queues: []string{"*"}, Attributes: []string{"GET", "DEFBIND", "UNCOM", "MSGAGE", "LGETAGE"}, Clustered: true, Triggers: true}
	obs, manager, err := lk.peek(ctx, needs)
	if err != nil {
		return nil, nil, err
	}
	askCtx, cancel := context.WithTimeout(ctx, repositoryTimeout)
	defer cancel()
	asked := false
	for i := range obs.Rows {
		if row := &obs.Rows[i]; triage.IsClusterQueue(row) && !row.InstancesKnown && askCtx.Err() == nil {
			asked = lk.Link.Ask(askCtx, row.Queue) == nil || asked // after a failure the queue is listed as a risk
		}
	}
	if asked {
		return lk.peek(ctx, needs)
	}
	return obs, manager, nil
}

// readMembers returns the rows of DISPLAY CLUSQMGR, without those of members that have never answered.
func (lk *looker) readMembers(ctx context.Context) ([]map[string]string, error) {
	rows, err := backend.Display(ctx, lk.Link, "CLUSQMGR", "*")
	if err != nil {
		return nil, lk.unreadable(err)
	}
	markClosed(rows, lk.ClosedWays())
	return slices.DeleteFunc(rows, func(row map[string]string) bool { return strings.HasPrefix(row["CLUSQMGR"], "SYSTEM.TEMP") }), nil
}

// pingFault is the key that markClosed adds to a row.
const pingFault = "ping fault"

// markClosed makes the inactive channels that have failed their last ping count as stopped: they too need a person.
func markClosed(rows []map[string]string, closed map[string]string) {
	for _, row := range rows {
		if fault := closed[row["CHANNEL"]]; fault != "" && stateOf(row) == "INACTIVE" {
			row["STATUS"], row[pingFault] = "STOPPED", fault
		}
	}
}

func stateOf(row map[string]string) string {
	return cmp.Or(strings.TrimSpace(row["STATUS"]), "INACTIVE")
}

func toMembers(rows []map[string]string) []Member {
	members := make([]Member, len(rows))
	for i, row := range rows {
		members[i] = Member{
			QMgr: row["CLUSQMGR"], Cluster: row["CLUSTER"], IsRepository: row["QMTYPE"] == "REPOS", IsSuspended: row["SUSPEND"] == sample.Yes,
			Channel: row["CHANNEL"], State: stateOf(row), Fault: row[pingFault],
		}
	}
	return members
}

func toPeers(answers []peers.DrainAnswer) []Peer {
	unchecked := map[peers.DrainAnswerState]string{peers.DrainSilent: silentDaemon, peers.DrainBlind: blindDaemon}
	list := make([]Peer, len(answers))
	for i, a := range answers {
		list[i] = Peer{QMgr: a.QMgr, Unchecked: unchecked[a.State], IsDraining: a.IsDraining, View: a.View}
	}
	return list
}

// addQueues adds the cluster queues and the transmission queues of a sample.
func (lk *looker) addQueues(l *look, obs *sample.Observation, answers []peers.DrainAnswer, members []map[string]string) {
	coverage := &protection.Facts{Config: lk.Config, Rules: lk.Rules(), Sample: obs}
	isUnread := !obs.Complete
	for _, row := range obs.Rows {
		if row.Indirect {
			continue
		}
		isUnread = isUnread || (!row.System && slices.Contains(row.Missing, "CURDEPTH"))
		if !triage.MustDrain(&row) {
			continue
		}
		peers.DescribeFrom(answers, &row)
		q := Queue{
			Row: row, IsProtected: protection.IsCovered(coverage, &row), IsRead: !lk.isUnread(&row),
			Successors: lk.successors(&row, members), OpenSenders: openSenders(&row, l.useQ),
		}
		if views := row.SenderViews(); views[0].View != "" {
			q.SuccessorsIn = map[string][]string{}
			for _, view := range views {
				q.SuccessorsIn[view.View] = lk.successors(view, members)
			}
		}
		l.Queues = append(l.Queues, q)
	}
	if isUnread {
		l.Gaps = append(l.Gaps, "the daemon cannot read all queues; its user needs the authority DSP on them")
	}
}

// successors returns the members that would get the messages of a sender that knows the instances of a row.
func (lk *looker) successors(row *sample.Row, members []map[string]string) []string {
	instances := make([]api.Instance, len(row.Instances))
	for i := range row.Instances {
		instances[i] = routing.SampledInstance(&row.Instances[i])
	}
	return routing.Successors(instances, members, lk.QMgr, lk.V6)
}

// readCounters reads the times of the last puts, and the counts of the cluster receivers.
func (lk *looker) readCounters(ctx context.Context, l *look) error {
	statuses, err := lk.display(ctx, &mqsc.Command{Noun: "QSTATUS", Name: "*", Show: []string{"LPUTDATE", "LPUTTIME"}})
	if err != nil {
		return err
	}
	lastPuts := make(map[string]string, len(statuses))
	for _, row := range statuses {
		lastPuts[row["QUEUE"]] = row["LPUTDATE"] + " " + row["LPUTTIME"]
	}
	l.counters = counters{puts: map[string]string{}, received: map[string]int{}}
	for i := range l.Queues {
		q := &l.Queues[i]
		env, _ := triage.EnvOf(&q.Row)
		lastPut, hasStatus := lastPuts[cmp.Or(q.Base, q.Queue)]
		hasTimes := hasStatus && !slices.Contains(q.Missing, "MSGAGE")
		if hasTimes || !slices.Contains(q.Missing, "PUTS") { // only the embedded engine counts puts
			l.counters.puts[q.Queue] = fmt.Sprint(lastPut, " ", env.PUTS)
		}
	}
	receivers, err := lk.display(ctx, &mqsc.Command{
		Noun: "CHSTATUS", Name: "*", Show: []string{"RQMNAME", "MSGS"}, Where: &mqsc.Where{Keyword: "CHLTYPE", Op: "EQ", Value: "CLUSRCVR"},
	})
	l.receivers = map[string]bool{}
	for _, row := range receivers {
		l.receivers[row["CHANNEL"]] = true
		n, _ := strconv.Atoi(strings.TrimSpace(row["MSGS"])) // a channel that is binding has none
		l.counters.received[strings.TrimSpace(row["RQMNAME"])] += n
	}
	lk.markWritten(ctx, l)
	return err
}

func (lk *looker) sampledRows() []sample.Row {
	if latest := lk.Source.Latest(); latest != nil {
		return latest.Observation.Rows
	}
	return nil
}

// priorityRule returns the acting availability rule that lowers a queue by priority, or nil.
func (lk *looker) priorityRule(row *sample.Row) *rule.Situation {
	for _, s := range triage.TimedRules(lk.Rules(), lk.QMgr) {
		if len(s.Actions) > 0 && s.Actions[0].Verb == sample.VerbPriority && s.Watch.Match(row) {
			return s
		}
	}
	return nil
}
