package gameday

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// request is one message that the sender put, or tried to.
type request struct {
	put         time.Time
	expiry      time.Duration // 0 means none
	effort      float64       // its work time, as a multiple of the mean
	taken       time.Time     // time of the get by a healthy reader that has not backed it out
	read        time.Time     // time of the get that was committed
	committed   time.Time
	backedOutAt time.Time // the last time
	readAt      string    // the queue manager of that get
	to          string    // the queue manager that the sender's put chose; empty if the put failed
	reads       int
	moves       int // by a daemon
	backedOut   bool
	held        bool // a reader hung while processing it
	gone        bool // it was on a host that was lost
	dead        bool // it is on a dead-letter queue
	// inDoubtUntil is set if a silent host has not confirmed it. The gateway cannot know whether it was read.
	inDoubtUntil time.Time
}

// ledger records the requests of a play, its faults, and the work of its watchdog.
type ledger struct {
	logger  hclog.Logger
	maxWait time.Duration
	site    site

	mu        sync.Mutex
	requests  []request         // by number
	preloaded []request         // other messages that the readers ask for, oldest first; they count only for alerts
	byMsgID   map[mqi.MsgId]int // the numbers of the requests
	ofModels  work
	failed    map[*reader]bool
	faults    faults
	alerts    alertCounts
	untruth   string // the first statement of a console that the auditor found wrong
	wrongPage string // the same for a pager

	// The greatest ages that the auditor has seen on an instance, and on a gateway without a daemon.
	oldestOnInstance, oldestOnGateway time.Duration

	readerCounts readerCounts
	failedAt     time.Time // when a failing reader last rejected a request

	isDead      map[string]bool // by queue manager: the script has ended its readers
	movedToDead int

	killed     map[*reader]bool // by a message
	poisonAt   *instance        // where a reader last got the poison
	poisonHops int
}

func (l *ledger) init(s site, logger hclog.Logger) {
	l.logger = logger
	l.site = s
	l.maxWait = s.maxWait
	l.byMsgID = map[mqi.MsgId]int{}
	l.failed = map[*reader]bool{}
	l.isDead = map[string]bool{}
	l.killed = map[*reader]bool{}
}

// faults describes the faults that a script has caused. Some targets depend on them.
type faults struct {
	FailedReaders int `json:"failed_readers,omitempty"`
	// Lingering is set if a reader failed in another way than by dying.
	Lingering bool `json:"lingering_reader,omitempty"`
	// DaemonDisturbed is set if a daemon was stopped or its link was cut.
	DaemonDisturbed bool `json:"daemon_disturbed,omitempty"`
}

func (l *ledger) expired(r *request) bool {
	return r.expiry > 0 && r.reads == 0 && time.Since(r.put) > r.expiry
}

// waits reports whether a reader has yet to commit the request.
func (l *ledger) waits(r *request) bool {
	return r.to != "" && r.reads == 0 && !r.gone && !r.dead && !l.expired(r)
}

// add records a request before its put, since a reader may get it before the put returns.
func (l *ledger) add(effort float64) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests = append(l.requests, request{put: time.Now(), expiry: l.site.expiryOf(len(l.requests)), effort: effort})
	return len(l.requests) - 1
}

// accept records the successful put of a request.
func (l *ledger) accept(n int, put api.PutResult) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests[n].to = put.ResolvedQMgrName
	l.byMsgID[put.MsgId] = n
}

// preload records a message that is not a request, unless no reader asks for it.
func (l *ledger) preload(msg *local.Message, qmgr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if msg.MD.CorrelId == requestID {
		l.preloaded = append(l.preloaded, request{put: time.Now(), to: qmgr})
	}
}

// readPreloaded records the commit of the oldest preloaded message that waits.
func (l *ledger) readPreloaded() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.preloaded, func(r request) bool { return r.committed.IsZero() }); i >= 0 {
		l.preloaded[i].committed = time.Now()
	}
}

func (l *ledger) update(n int, change func(*request)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.requests[n])
}

// mark applies change to the record of a request. It ignores preloaded messages, which are not requests.
func (l *ledger) mark(msg *local.Message, change func(*request)) {
	if n, isRequest := requestNumber(msg); isRequest {
		l.update(n, change)
	}
}

// take records a get, and returns the effort of the message.
func (l *ledger) take(msg *local.Message, byHealthyReader bool) float64 {
	effort := 1.0
	l.mark(msg, func(r *request) {
		effort = r.effort
		if byHealthyReader {
			r.taken = time.Now()
		}
	})
	return effort
}

// hold records that a reader hangs with a message in its hand.
func (l *ledger) hold(msg *local.Message) {
	l.mark(msg, func(r *request) {
		r.held = true
		r.taken = time.Time{}
	})
}

func (l *ledger) backOut(msg *local.Message) {
	l.mark(msg, func(r *request) {
		r.backedOut = true
		r.backedOutAt = time.Now()
		r.taken = time.Time{}
	})
}

func (l *ledger) read(msg *local.Message, got time.Time, qmgr string) {
	if _, isRequest := requestNumber(msg); !isRequest {
		l.readPreloaded()
	}
	l.mark(msg, func(r *request) {
		r.read, r.committed, r.readAt, r.reads = got, time.Now(), qmgr, r.reads+1
		if wait := got.Sub(r.put); wait > l.maxWait && !r.held {
			l.logger.Info("a request is late", "put", r.put.Format(time.TimeOnly), "wait", wait.Round(time.Second), "sent_to", r.to, "read_at", qmgr, "backed_out", r.backedOut)
		}
	})
}

// loseAt marks the requests that wait at a queue manager as lost with its host.
func (l *ledger) loseAt(qmgr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if r := &l.requests[i]; l.waits(r) && r.to == qmgr {
			r.gone = true
		}
	}
}

func (l *ledger) readerFailed(r *reader, lingers bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed[r] = true
	l.faults.FailedReaders, l.faults.Lingering = len(l.failed), l.faults.Lingering || lingers
}

func (l *ledger) daemonDisturbed() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.faults.DaemonDisturbed = true
}

// poisonFound records that a reader got the poison message.
func (l *ledger) poisonFound(r *reader, kills bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.poisonAt != nil && l.poisonAt != r.at {
		l.poisonHops++
	}
	l.poisonAt = r.at
	if kills {
		l.killed[r] = true
	}
}

func (l *ledger) setDead(qmgr string, isDead bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isDead[qmgr] = isDead
}

// movedTo records the messages of a daemon's unit of work.
func (l *ledger) movedTo(messages []api.Moved) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range messages {
		if l.isDead[m.QMgr] {
			l.movedToDead++
		}
		if n, isRequest := l.byMsgID[m.Key.MsgId]; isRequest {
			l.requests[n].moves++
		}
	}
}

func (l *ledger) modelMoved() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ofModels.moved++
}

func (l *ledger) modelAltered() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ofModels.alters++
}

// oldestWait returns the age of the oldest request that a reader has yet to commit, and whether there is one.
func (l *ledger) oldestWait() (time.Duration, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.requests, func(r request) bool { return l.waits(&r) }); i >= 0 {
		return time.Since(l.requests[i].put), true
	}
	return 0, false
}
