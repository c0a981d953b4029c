package peers

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
)

// Reporter builds this daemon's answers to its peers. All fields are required.
type Reporter struct {
	QMgr         string
	Role         func() httpapi.PeerRole
	MaxSampleAge func() time.Duration // the age up to which a sample is valid
	Intents      func() []actions.PeerIntent
	Latest       func() *backend.Latest // nil before the first sample
	Service      func(queue string) situations.ServiceReport
}

// Status builds the answer for another daemon. Its cost grows with the number of requested queues, not with
// the number of watched queues.
//
// The intents are read before the sample, so that the sample shows the effect of any intent that has
// already ended.
func (r *Reporter) Status(queues []string) httpapi.PeerStatus {
	out := httpapi.PeerStatus{QMgr: r.QMgr, Role: r.Role(), FreshS: r.MaxSampleAge().Seconds()}
	all := slices.Contains(queues, httpapi.AllQueues)
	for _, intent := range r.Intents() {
		if all || slices.Contains(queues, intent.Queue) {
			out.Intents = append(out.Intents, httpapi.PlannedLowering{QMgr: intent.QMgr, QMID: intent.QMID, Queue: intent.Queue})
		}
	}
	latest := r.Latest()
	if latest == nil {
		return out
	}
	obs := latest.Observation
	out.QMID, out.Stale = obs.QMID, latest.Stale
	now, membership := time.Now(), membershipOf(obs.Others)
	add := func(row *situations.Row) {
		if q, ok := toPeerQueue(obs.Rows, row, r.Service(row.Queue)); ok {
			q.AgeS = now.Sub(latest.RowTime(row.Queue)).Seconds()
			q.Withdrawn, q.Receiver = membership.instanceState(row)
			out.Queues = append(out.Queues, q)
		}
	}
	if all {
		for i := range obs.Rows {
			if row := &obs.Rows[i]; len(row.Clusters) > 0 && !row.System {
				add(row)
			}
		}
		return out
	}
	for _, name := range queues {
		if row := RowNamed(obs.Rows, name); row != nil {
			add(row)
		}
	}
	return out
}

// StatusOf describes the cluster queues of a look that is newer than the last sample. Its readers overrule the verdicts
// of the rules.
func (r *Reporter) StatusOf(look *situations.Observation) httpapi.PeerStatus {
	out := httpapi.PeerStatus{QMgr: r.QMgr, QMID: look.QMID, Role: r.Role(), Intents: []httpapi.PlannedLowering{}, Queues: []httpapi.PeerQueue{}}
	membership := membershipOf(look.Others)
	for i := range look.Rows {
		row := &look.Rows[i]
		q, ok := toPeerQueue(look.Rows, row, r.Service(row.Queue))
		if !ok || len(row.Clusters) == 0 || row.System {
			continue
		}
		env, _ := row.Env.(situations.Attributes)
		isGetDisabled := env.GET == situations.Disabled && !slices.Contains(row.Missing, "GET") || row.BaseGetDisabled
		switch {
		case isGetDisabled, q.IPProcs == 0 && !readerMayReturn(&q, row):
			MarkUnserved(&q)
		case q.Service == string(situations.ServiceUnknown) && q.CurDepth == 0: // no rule has assessed its trigger
			q.Service = string(situations.ServiceServed)
		}
		q.Withdrawn, q.Receiver = membership.instanceState(row)
		out.Queues = append(out.Queues, q)
	}
	return out
}

// readerMayReturn reports whether a queue is served although it has no reader at times. row may be nil.
func readerMayReturn(q *httpapi.PeerQueue, row *situations.Row) bool {
	return q.Polls || row != nil && row.CanTrigger()
}

// toPeerQueue describes a queue, or returns false if the sample lacks its attributes. An alias reports the
// depth and limits of its base queue.
func toPeerQueue(rows []situations.Row, row *situations.Row, report situations.ServiceReport) (httpapi.PeerQueue, bool) {
	env, ok := row.Env.(situations.Attributes)
	if !ok || slices.ContainsFunc(row.Missing, func(attr string) bool { return attr == "PUT" || attr == "IPPROCS" || attr == "CURDEPTH" }) {
		return httpapi.PeerQueue{}, false
	}
	if report.Service == situations.ServiceUnknown {
		report.Service = serviceFromReaders(&env, row)
	}
	baseEnv := env
	if row.Base != "" && row.Base != row.Queue {
		if base := RowNamed(rows, row.Base); base != nil {
			if attrs, ok := base.Env.(situations.Attributes); ok {
				baseEnv = attrs
			}
		}
	}
	return httpapi.PeerQueue{
		Queue: row.Queue, Cluster: env.CLUSTER, IPProcs: env.IPPROCS, OPProcs: env.OPPROCS,
		CurDepth: baseEnv.CURDEPTH, MaxDepth: baseEnv.MAXDEPTH, MaxMsgL: baseEnv.MAXMSGL,
		Put: env.PUT, ClwlRank: env.CLWLRANK, ClwlPrty: env.CLWLPRTY, Service: string(report.Service), Growing: report.Growing,
		Unsteady: report.Unsteady, State: string(report.State), WaitS: report.Wait.Seconds(), Polls: report.Polls, Leftovers: report.Leftovers,
		Fails: report.Fails, Rejects: report.RejectRate.Rejects, RejectSamples: report.RejectRate.Samples,
	}, true
}

// serviceFromReaders decides whether a queue is served from its readers alone. It is used if no rule has
// assessed the queue.
func serviceFromReaders(env *situations.Attributes, row *situations.Row) situations.Service {
	switch {
	case env.GET == situations.Disabled && !slices.Contains(row.Missing, "GET"):
		return situations.ServiceUnserved
	case env.IPPROCS > 0:
		return situations.ServiceServed
	case row.CanTrigger():
		return situations.ServiceUnknown // a message may start a reader
	}
	return situations.ServiceUnserved
}

// ApplyReading corrects a report by a reading that is newer than its sample. row is the sampled queue, or nil. The
// reader of a polling or triggered queue may leave without harm.
func ApplyReading(q *httpapi.PeerQueue, row *situations.Row, readers int, getDisabled bool) {
	// The verdict can be one sample older than IPProcs, while the rule still evaluates that sample.
	hadReader := q.IPProcs > 0 || q.State == string(situations.StateKeepsUp)
	readerLeft := hadReader && readers == 0
	if getDisabled || readerLeft && !readerMayReturn(q, row) {
		MarkUnserved(q)
	}
	q.IPProcs = readers
}

// MarkUnserved corrects a report, also for the daemons of earlier releases.
func MarkUnserved(q *httpapi.PeerQueue) {
	q.Service = string(situations.ServiceUnserved)
	q.State = string(situations.StateUnserved)
}

// clusterMembership holds the settings that can take a whole queue manager out of the workload balancing:
// suspensions and cluster-receiver channels. They are sampled whenever a rule watches them, so they
// reflect every such change by this daemon.
type clusterMembership struct {
	suspended []string          // the clusters from which the queue manager is suspended
	receivers []*situations.Row // cluster receivers
}

func membershipOf(others []situations.Row) (e clusterMembership) {
	for i := range others {
		row := &others[i]
		e.suspended = append(e.suspended, row.Suspended...)
		if env, ok := row.Env.(situations.ChannelAttributes); ok && env.CHLTYPE == "CLUSRCVR" {
			e.receivers = append(e.receivers, row)
		}
	}
	return e
}

// instanceState reports whether the local instance of a queue is withdrawn, because the queue manager is
// suspended or all its receivers are stopped. best is the receiver with the highest rank and priority that
// leads to the instance.
func (e *clusterMembership) instanceState(queue *situations.Row) (withdrawn bool, best *httpapi.PeerReceiver) {
	inQueueCluster := func(cluster string) bool { return slices.Contains(queue.Clusters, cluster) }
	stopped := false
	for _, row := range e.receivers {
		env, _ := row.Env.(situations.ChannelAttributes)
		switch {
		case !slices.ContainsFunc(row.Clusters, inQueueCluster):
		case env.STATUS == "STOPPED" || env.STATUS == "STOPPING":
			stopped = true
		case best == nil || cmp.Or(env.CLWLRANK-best.ClwlRank, env.CLWLPRTY-best.ClwlPrty) > 0:
			best = &httpapi.PeerReceiver{ClwlRank: env.CLWLRANK, ClwlPrty: env.CLWLPRTY}
		}
	}
	return stopped && best == nil || slices.ContainsFunc(e.suspended, inQueueCluster), best
}

// RowNamed finds a queue in the sorted rows of a sample, or returns nil. It skips a remote queue or
// unclustered alias, which is no instance although a gateway may give it the same name.
func RowNamed(rows []situations.Row, queue string) *situations.Row {
	i, ok := slices.BinarySearchFunc(rows, queue, func(r situations.Row, name string) int { return strings.Compare(r.Queue, name) })
	if !ok || rows[i].Indirect {
		return nil
	}
	return &rows[i]
}
