package console

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// Source provides the daemon's data to the console.
type Source interface {
	Inquirer
	// Judgement returns the daemon's current state, with all items.
	Judgement() *triage.Judgement
	// Tests counts the rule tests that name a situation, by file.
	Tests(situation string) []TestFile
	// ReadJournalBackwards yields the lines of the journal backwards from until, or from the end if until is zero. It
	// stops when yield returns false.
	ReadJournalBackwards(until time.Time, yield func(line []byte) bool) error
	// Timeline returns the latest events of this daemon's incidents. It reads no file.
	Timeline() []incident.Event
	// Progress returns a value that changes whenever the result of Judgement changes.
	Progress() Progress
	// Sample returns the last successful sample, or nil.
	Sample() *sample.Observation
	// Active lists the items that are not inactive, or whose verdict changed after the given time. It leaves out
	// benign situations. Items with an older verdict may lack Values.
	Active(after time.Time) []situations.ItemStatus
	// Lowered lists the values that are lowered on the queue manager. It leaves out simulated ones.
	Lowered() []decide.Standing
	// Report returns this daemon's share of a report. If ctx ends first, the result has only the progress so far.
	Report(ctx context.Context, r report.Request) (*report.Part, error)
	// Explain returns the reasons for the state of an item in a situation.
	Explain(situation, item string) []situations.Explained
}

// TestFile is a file with rule tests.
type TestFile struct {
	File  string `json:"file"`
	Tests int    `json:"tests"` // the number of tests that name the situation
}

// snapshot is the evaluated state of the daemon at one moment. Concurrent requests share it.
type snapshot struct {
	*triage.Judgement
	// revision is equal for snapshots with the same content.
	revision string
	// first is the earliest snapshot of the same judgement, or nil. It holds the values below for all of them.
	first *snapshot

	ownOnce sync.Once
	own     triage.SiteMember // see ownMember

	siteMu sync.Mutex
	sites  [2]judgedSite // without and with the answers of members; see siteOf
}

// newSnapshot shares the derived values of the previous snapshot, which may be nil, if the judgement is the same.
func newSnapshot(j *triage.Judgement, previous *snapshot) *snapshot {
	if previous != nil && j.Serial != 0 && j.Serial == previous.Serial {
		return &snapshot{Judgement: j, revision: previous.revision, first: previous.shared()}
	}
	snap := &snapshot{Judgement: j}
	snap.revision = snap.digest()
	return snap
}

func (snap *snapshot) shared() *snapshot { return cmp.Or(snap.first, snap) }

// snapshotTTL is how long requests share one snapshot after it has been built.
const snapshotTTL = 300 * time.Millisecond

// snapshotCache caches the newest snapshot for all requests. It builds one snapshot at a time.
type snapshotCache struct {
	source Source

	mu      sync.Mutex
	last    *snapshot
	expires time.Time
}

func (cache *snapshotCache) current() *snapshot {
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if time.Now().After(cache.expires) {
		cache.last = newSnapshot(cache.source.Judgement(), cache.last)
		cache.expires = time.Now().Add(snapshotTTL)
	}
	return cache.last
}

// rebuild returns a snapshot that is not older than the call.
func (cache *snapshotCache) rebuild() *snapshot {
	cache.invalidate()
	return cache.current()
}

// invalidate drops the cached snapshot.
func (cache *snapshotCache) invalidate() {
	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.expires = time.Time{}
}
