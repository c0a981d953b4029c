package console

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
	"github.com/situationd/situationd/internal/tools/report"
	"github.com/situationd/situationd/situations"
)

// Source provides the daemon's data to the console.
type Source interface {
	Inquirer
	// Facts returns a copy of the daemon's current state.
	Facts() judgement.Facts
	// BriefFacts is a cheaper Facts. It may omit Queues, and the inactive items that are certainly normal.
	BriefFacts() judgement.Facts
	// Protection returns the verdicts on the watched queues. Facts and BriefFacts leave them out, because alerts and
	// peers need none.
	Protection() []httpapi.Protection
	// Tests counts the rule tests that name a situation, by file.
	Tests(situation string) []TestFile
	// ReadJournalBackwards yields the lines of the journal backwards from until, or from the end if until is zero. It
	// stops when yield returns false.
	ReadJournalBackwards(until time.Time, yield func(line []byte) bool) error
	// Pulse returns a value that changes whenever the result of Facts changes.
	Pulse() Pulse
	// Sample returns the last successful sample, or nil.
	Sample() *situations.Observation
	// Active lists the items of the wanted situations that are not inactive, or whose verdict changed
	// after the given time. Items with an older verdict may lack Values.
	Active(after time.Time, wanted func(*situations.Situation) bool) []situations.ItemStatus
	// Lowered lists the values that are lowered on the queue manager. It leaves out simulated ones.
	Lowered() []actions.Standing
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
	*judgement.Judgement
	// revision is equal for snapshots with the same content.
	revision string

	once      sync.Once
	queueRows []searchableQueue // see allQueues

	ownOnce sync.Once
	own     judgement.SiteMember // see ownMember
}

func newSnapshot(j *judgement.Judgement) *snapshot {
	snap := &snapshot{Judgement: j}
	snap.revision = snap.digest()
	return snap
}

// snapshotTTL is how long requests share one snapshot.
const snapshotTTL = 300 * time.Millisecond

// snapshotCache caches the newest snapshot for all requests. It builds one snapshot at a time.
type snapshotCache struct {
	source Source

	mu   sync.Mutex
	last *snapshot

	notesMu sync.Mutex
	notes   map[string]judgement.QueueNote // see notesByQueue
	notesAt time.Time

	benignCache atomic.Pointer[benignSet]
}

// benignSet caches the result of IsBenign for each situation of a rule set.
type benignSet struct {
	rules *situations.RuleSet
	set   map[*situations.Situation]bool
}

// benignSituations returns IsBenign for each situation. It computes the result once per rule set.
func (cache *snapshotCache) benignSituations(rules *situations.RuleSet) map[*situations.Situation]bool {
	if w := cache.benignCache.Load(); w != nil && w.rules == rules {
		return w.set
	}
	w := &benignSet{rules: rules, set: map[*situations.Situation]bool{}}
	if rules != nil {
		for _, s := range rules.Situations {
			w.set[s] = judgement.IsBenign(s)
		}
	}
	cache.benignCache.Store(w)
	return w.set
}

// isProblem reports whether it is a problem when the situation is open, that is, whether the situation is
// not benign.
func (cache *snapshotCache) isProblem(s *situations.Situation) bool {
	w := cache.benignCache.Load()
	return w == nil || !w.set[s]
}

func (cache *snapshotCache) current() *snapshot {
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.last == nil || time.Since(cache.last.At) > snapshotTTL {
		cache.last = newSnapshot(cache.judgeWithProtection(cache.source.Facts()))
	}
	return cache.last
}

// rebuild returns a snapshot that is not older than the call.
func (cache *snapshotCache) rebuild() *snapshot {
	cache.invalidate()
	return cache.current()
}

func (cache *snapshotCache) judgeWithProtection(f judgement.Facts) *judgement.Judgement {
	f.Protection = cache.source.Protection()
	return cache.judge(f)
}

func (cache *snapshotCache) judge(f judgement.Facts) *judgement.Judgement {
	return judgement.Judge(&f, cache.benignSituations(f.Rules))
}

// notesTTL is how long peers share one result of notesByQueue.
const notesTTL = time.Second

// notesByQueue returns the summary of each queue for the peers. It caches the result for notesTTL.
func (cache *snapshotCache) notesByQueue() map[string]judgement.QueueNote {
	cache.notesMu.Lock()
	defer cache.notesMu.Unlock()
	if cache.notes == nil || time.Since(cache.notesAt) > notesTTL {
		j := cache.judge(cache.source.BriefFacts())
		cache.notes, cache.notesAt = j.QueueNotes(), j.At
	}
	return cache.notes
}
