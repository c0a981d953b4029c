package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/object"
)

// member holds the queue manager's cluster state: its repository and its own publications.
type member struct {
	catalog  *catalog
	queues   *queues
	schedule *schedule
	events   memberEvents

	repo     *repository.Repository // nil until clusterStart
	records  []restored             // stored records, buffered until clusterStart
	revision uint64                 // incremented when the result of resolver.instances changes
	stale    map[string]bool        // clusters with no reachable full repository

	unsent     []unsentCommand // commands that the transmission queue refused
	unsentSize int             // total bytes of their payloads
	unsentAt   time.Time
	lost       map[string]bool // clusters for which a command was dropped

	delayed []clusterChange // accepted changes that wait for Config.ClusterDelay, oldest first

	answered []string // names whose waiting opens must be tried again
}

// memberEvents are the calls from member to later parts of Machine.
type memberEvents interface {
	workloadChanged(fx *Effects)
	channelsChanged(fx *Effects)
	channelInUse(name string) bool
}

type restored struct {
	key   string
	value []byte
}

// commandQueue is the queue to which repository commands are addressed.
const commandQueue = "SYSTEM.CLUSTER.COMMAND.QUEUE"

// clusterChanged records that the result of resolver.instances has changed.
func (mb *member) clusterChanged(fx *Effects) {
	mb.revision++
	fx.ClusterChanged = true
}

// membership collects the cluster attributes of the channel and queue manager definitions.
func (mb *member) membership() repository.Membership {
	ms := repository.Membership{InUse: mb.events.channelInUse}
	for _, o := range mb.catalog.objectsOf(object.ClusRcvr) {
		if clusters := mb.catalog.clustersOf(o); len(clusters) > 0 {
			ms.Channels = append(ms.Channels, repository.OwnChannel{Clusters: clusters, Object: mb.catalog.withConnName(o)})
		}
	}
	for _, o := range mb.catalog.objectsOf(object.ClusSdr) {
		if clusters := mb.catalog.clustersOf(o); len(clusters) > 0 && !lacksPartnerName(o.Name) {
			ms.Senders = append(ms.Senders, repository.ManualSender{Channel: o.Name, Addr: o.Str("CONNAME"), Clusters: clusters})
		}
	}
	q := mb.catalog.qmgrObject()
	if repos := q.Str("REPOS"); repos != "" {
		ms.Full = []string{repos}
	} else if nl := q.Str("REPOSNL"); nl != "" {
		ms.Full = slices.Clone(mb.catalog.names(nl))
	}
	return ms
}

func (mb *member) membershipChanged(fx *Effects) {
	mb.withRepository(fx, func(rx *repository.Effects) { mb.repo.SetMembership(fx.now, mb.membership(), rx) })
}

func (mb *member) queueChanged(fx *Effects, name string, before, after *object.Object) {
	if len(mb.catalog.clustersOf(before)) == 0 && len(mb.catalog.clustersOf(after)) == 0 {
		return
	}
	mb.accept(fx, clusterChange{queue: name, definition: after, clusters: mb.catalog.clustersOf(after)})
}

// publishQueues publishes all queues at the start, and withdraws published queues that no longer exist.
func (mb *member) publishQueues(fx *Effects) {
	mb.withRepository(fx, func(rx *repository.Effects) {
		for _, name := range mb.repo.OwnQueues() {
			if mb.catalog.queues[name] == nil {
				mb.repo.SetQueue(fx.now, name, nil, nil, rx)
			}
		}
		for _, q := range mb.catalog.sortedQueues() {
			if q.def.Kind() == object.QModel {
				continue
			}
			if clusters := mb.catalog.clustersOf(q.def); len(clusters) > 0 || len(mb.repo.Instances(q.name)) > 0 {
				mb.repo.SetQueue(fx.now, q.name, q.def, clusters, rx)
			}
		}
	})
}

// namelistChanged publishes the queues whose CLUSNL is the changed namelist.
func (mb *member) namelistChanged(fx *Effects, namelist string) {
	for _, q := range mb.catalog.sortedQueues() {
		if q.def.Kind() != object.QModel && q.attr.public.ClusNL == namelist {
			mb.accept(fx, clusterChange{queue: q.name, definition: q.def, clusters: mb.catalog.clustersOf(q.def)})
		}
	}
}

// withRepository makes one call to the repository and applies its effects.
func (mb *member) withRepository(fx *Effects, call func(*repository.Effects)) {
	var rx repository.Effects
	call(&rx)
	if rx.Empty() {
		return
	}

	mb.schedule.known = false
	for _, s := range rx.Sets {
		fx.Unit.SetRecord(s.Key, s.Value)
	}
	for _, k := range rx.Deletes {
		fx.Unit.DeleteRecord(k)
	}
	for _, l := range rx.Log {
		fx.Log = append(fx.Log, LogEntry{ID: l.ID, Text: l.Text})
	}
	if rx.Workload {
		mb.clusterChanged(fx)
		mb.events.workloadChanged(fx)
	}
	if rx.Channels {
		mb.clusterChanged(fx)
		mb.events.channelsChanged(fx)
	}
	for _, s := range rx.Sends {
		mb.sendCommand(fx, s)
	}
	if len(rx.Answered) > 0 {
		mb.answered = append(mb.answered, rx.Answered...)
		mb.clusterChanged(fx)
		mb.schedule.later()
	}
}

// receiveCommand handles a command from another queue manager's repository.
func (mb *member) receiveCommand(fx *Effects, payload []byte) {
	if mb.repo.CatchingUp() {
		mb.schedule.later() // for checkSources
	}
	mb.withRepository(fx, func(rx *repository.Effects) {
		if err := mb.repo.Receive(fx.now, payload, rx); err != nil {
			rx.Log = append(rx.Log, repository.Log{ID: "AMQ9413E", Text: "Repository command format error: " + err.Error()})
		}
	})
}
