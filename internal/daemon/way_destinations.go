package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// aliasInterval is the time between two requests for the aliases of a member for which no message waits.
	aliasInterval = 10 * time.Minute
	// maxWaitingQueues limits the queues whose instances one round reads.
	maxWaitingQueues = 32
)

// destinationWatch finds out what lies behind the cluster channels. It has its own goroutine, so that a silent peer
// delays no look. It asks for aliases in advance and stores them, because a gateway is often down when its channel stalls.
type destinationWatch struct {
	saving filework.Task
	link   *backend.Link
	peers  *peers.Client // nil without peers
	path   string        // of the stored aliases
	logger hclog.Logger
	looks  chan destinationRound
	known  atomic.Pointer[xmitq.Destinations]

	answeredAt map[string]time.Time // by member; only the goroutine of run uses it
}

// destinationRound is the input from one look.
type destinationRound struct {
	senders  []xmitq.Sender
	backlogs []xmitq.Backlog
	maxWait  time.Duration
}

func newDestinationWatch(d *Daemon) *destinationWatch {
	w := &destinationWatch{
		link:       d.link,
		peers:      d.peers,
		path:       filepath.Join(d.dir, "aliases.json"),
		logger:     d.logger.Named("channels"),
		looks:      make(chan destinationRound, 1),
		answeredAt: map[string]time.Time{},
	}
	known := xmitq.Destinations{Aliases: map[string]xmitq.Aliases{}}
	text, err := os.ReadFile(w.path)
	if err == nil {
		err = json.Unmarshal(text, &known.Aliases)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		w.logger.Warn("cannot read the stored aliases of other members; asking them again", "file", w.path, "error", err)
	}
	w.known.Store(&known)
	return w
}

func (w *destinationWatch) notifyLook(round destinationRound) {
	select {
	case w.looks <- round:
	default:
	}
}

// run makes a round in each max_wait, and at each look while messages wait.
func (w *destinationWatch) run(ctx context.Context) {
	defer w.saving.Wait()
	var last time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case round := <-w.looks:
			if len(round.backlogs) == 0 && time.Since(last) < round.maxWait {
				continue
			}
			last = time.Now()
			w.known.Store(&xmitq.Destinations{Aliases: w.aliases(ctx, &round), Suspended: w.suspended(ctx, round.backlogs)})
		}
	}
}

// aliases returns the aliases of the members to which a channel leads. A silent member keeps its last ones.
func (w *destinationWatch) aliases(ctx context.Context, round *destinationRound) map[string]xmitq.Aliases {
	before := w.known.Load().Aliases
	if len(round.senders) == 0 { // the inquiry may have been refused
		return before
	}
	intervals := round.aliasIntervals()
	maps.DeleteFunc(w.answeredAt, func(member string, at time.Time) bool { return time.Since(at) >= intervals[member] })
	current := map[string]xmitq.Aliases{}
	var due []string
	for _, member := range slices.Sorted(maps.Keys(intervals)) {
		current[member] = before[member]
		if w.answeredAt[member].IsZero() {
			due = append(due, member)
		}
	}
	answers := w.peers.AskForAliases(ctx, due)
	for i := range answers {
		status := &answers[i]
		w.answeredAt[status.QMgr] = time.Now()
		if status.Aliases != nil && len(status.Aliases) <= maxAliases {
			current[status.QMgr] = status.Aliases
		}
	}
	maps.DeleteFunc(current, func(_ string, aliases xmitq.Aliases) bool { return len(aliases) == 0 })
	if !reflect.DeepEqual(current, before) {
		w.saving.Run(func() { w.store(current) })
	}
	return current
}

// aliasIntervals returns how long each member's answer is valid. Waiting messages may be for a new alias.
func (r *destinationRound) aliasIntervals() map[string]time.Duration {
	intervals := map[string]time.Duration{}
	for i := range r.senders {
		intervals[r.senders[i].Member] = aliasInterval
	}
	for i := range r.backlogs {
		intervals[r.backlogs[i].Member] = r.maxWait / 2
	}
	delete(intervals, "")
	return intervals
}

func (w *destinationWatch) store(aliases map[string]xmitq.Aliases) {
	text, err := json.Marshal(aliases)
	if err == nil {
		err = atomicfile.Write(w.path, text, 0o600)
	}
	if err != nil {
		w.logger.Warn("cannot store the aliases of other members; a restart will ask for them again", "error", err)
	}
}

// suspended returns the suspended members with an instance of each queue whose messages wait. A sender's samples lack
// these queues. The result only adds to the advice, so a failed inquiry leaves its members out.
func (w *destinationWatch) suspended(ctx context.Context, backlogs []xmitq.Backlog) map[string][]xmitq.Suspended {
	queues := waitingQueues(backlogs)
	if len(queues) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	members, _ := displayPermitted(ctx, w.link, "CLUSQMGR", "*", "SUSPEND")
	isSuspended := map[xmitq.Suspended]bool{}
	var names []string
	for _, row := range members {
		if row["SUSPEND"] == "YES" {
			isSuspended[xmitq.Suspended{QMgr: row["CLUSQMGR"], Cluster: row["CLUSTER"]}] = true
			names = append(names, row["CLUSQMGR"])
		}
	}
	if len(names) == 0 {
		return nil
	}
	answers := w.peers.AskAboutQueues(ctx, names, queues)
	out := map[string][]xmitq.Suspended{}
	for _, queue := range queues {
		instances, _ := displayPermitted(ctx, w.link, "QCLUSTER", queue, "CLUSQMGR", "CLUSTER")
		for _, row := range instances {
			if member := (xmitq.Suspended{QMgr: row["CLUSQMGR"], Cluster: row["CLUSTER"]}); isSuspended[member] {
				out[queue] = append(out[queue], withOwnReport(member, queue, answers))
			}
		}
	}
	return out
}

func waitingQueues(backlogs []xmitq.Backlog) (queues []string) {
	for i := range backlogs {
		for _, w := range backlogs[i].Waiting {
			if len(queues) < maxWaitingQueues && !slices.Contains(queues, w.Queue) {
				queues = append(queues, w.Queue)
			}
		}
	}
	return queues
}

// withOwnReport adds what the daemon of a suspended member has answered.
func withOwnReport(member xmitq.Suspended, queue string, answers []apitype.PeerStatus) xmitq.Suspended {
	for i := range answers {
		if status := &answers[i]; status.QMgr == member.QMgr && status.Role != apitype.PeerWaits {
			member.IsDrained = status.Drain != ""
			member.IsUnserved = peers.StateIn(status, queue) == sample.StateUnserved
		}
	}
	return member
}
