package situations

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// State is the data about an item that persists between samples. The zero value is an item without
// history; it is not stored.
type State struct {
	Phase Phase
	// Count and Held are the progress toward the next phase. Count is the number of good scheduled samples,
	// and Held the time for which the condition has lasted.
	Count    int
	Held     time.Duration
	LastGood time.Time // time of the last good sample during a confirmation, else zero
	Opened   time.Time // when it opened, zero while it is not open
	// Acted is set between the dispatch of the open edge and that of the clear edge.
	Acted     bool
	LastActed time.Time
	// Epoch and Sequence make intent ids unique.
	Epoch    int64
	Sequence int
	Gone     int    // consecutive scheduled samples that lacked the queue
	History  uint32 // one bit for each recent good sample, newest lowest; set if it confirmed a change
	Flapping bool
	// Disarmed is set if the rule's until key ended the item. It reopens only after its formula has been
	// false.
	Disarmed bool
	// Claim is the name under which actions may have recorded original values, else empty.
	Claim string
	// Fingerprint identifies the formula that the phase was confirmed with.
	Fingerprint uint64
	// Cluster, Summary and Description are the texts of the alert when it opened. They are
	// used until a new sample replaces them.
	Cluster     string
	Summary     string
	Description string

	flaps flapMemory
	// observer is Intent.Observer of the rule that built up this state.
	observer string
	// lacking names the attributes that have had no value since the formula became true, separated by blanks.
	lacking string
	// dispatched has the digests of the value changes and moves that this outage has had, and that the rule still has.
	// It is blank in the states of earlier releases.
	dispatched string
	// overruled is set if an operator has restored the item's values or cancelled its move in this outage.
	overruled bool

	// Only the situation NAME.idle of an availability rule uses these fields.
	relapses availability.Relapses
	restarts availability.Restarts
	outage   outage
}

// isDiscardable reports whether the state can be discarded without any effect. The epoch does not
// matter, because the next one is always greater.
func (s *State) isDiscardable() bool {
	return s.Phase == Inactive && !s.Acted && s.History == 0 && !s.Flapping && !s.Disarmed && s.Gone == 0 && s.Claim == "" &&
		s.relapses == availability.Relapses{} && s.restarts == availability.Restarts{} && s.outage == outage{}
}

// worthStoring reports whether a change must be stored at once. History changes with every sample,
// so it is stored only with the next other change. A slightly outdated History does no harm.
func worthStoring(before, after *State) bool {
	a, b := *before, *after
	a.History, b.History = 0, 0
	a.flaps, b.flaps = flapMemory{}, flapMemory{}
	return a != b
}

// stateVersion is the version of the stored form.
const stateVersion = 1

// storedState is the stored form of a State. Times are in nanoseconds, so that the same state
// always encodes to the same bytes.
type storedState struct {
	Version      int                      `json:"v"`
	Phase        Phase                    `json:"phase,omitempty"`
	Count        int                      `json:"count,omitempty"`
	Held         int64                    `json:"held,omitempty"`
	LastGood     int64                    `json:"good,omitempty"`
	Opened       int64                    `json:"opened,omitempty"`
	Acted        bool                     `json:"acted,omitempty"`
	LastActed    int64                    `json:"acted_at,omitempty"`
	Epoch        int64                    `json:"epoch,omitempty"`
	Sequence     int                      `json:"seq,omitempty"`
	Gone         int                      `json:"gone,omitempty"`
	History      uint32                   `json:"hist,omitempty"`
	Flapping     bool                     `json:"flap,omitempty"`
	Disarmed     bool                     `json:"disarmed,omitempty"`
	Claim        string                   `json:"claim,omitempty"`
	Fingerprint  uint64                   `json:"fp,omitempty"`
	Cluster      string                   `json:"cluster,omitempty"`
	Summary      string                   `json:"summary,omitempty"`
	Description  string                   `json:"descr,omitempty"`
	Relapses     int                      `json:"relapses,omitempty"`
	Restored     int64                    `json:"restored,omitempty"`
	Restarts     int                      `json:"restarts,omitempty"`
	Restarted    int64                    `json:"restarted,omitempty"`
	Marks        availability.StoredFacts `json:"marks,omitzero"`
	Trial        availability.Trial       `json:"trial,omitzero"`
	Served       int64                    `json:"served,omitempty"`
	Stranded     int64                    `json:"stranded,omitempty"`
	NoneStranded bool                     `json:"none_stranded,omitempty"`
	Reader       sample.Reader            `json:"reader,omitzero"`
	Early        bool                     `json:"early,omitempty"`
	Outpaced     bool                     `json:"outpaced,omitempty"`
	Backouts     bool                     `json:"backouts,omitempty"`
	Overran      bool                     `json:"overran,omitempty"`
	HalfFull     bool                     `json:"half_full,omitempty"`
	Overdue      bool                     `json:"overdue,omitempty"`
	Lever        sample.Verb              `json:"lever,omitempty"`
	Move         string                   `json:"move,omitempty"`
	Observer     string                   `json:"observer,omitempty"`
	Lacking      string                   `json:"lacking,omitempty"`
	Dispatched   string                   `json:"dispatched,omitempty"`
	Overruled    bool                     `json:"overruled,omitempty"`
}

// encode returns the stored form.
func (s *State) encode() ([]byte, error) {
	b, err := json.Marshal(storedState{
		Version: stateVersion, Phase: s.Phase, Count: s.Count, Held: int64(s.Held),
		LastGood: toUnixNanos(s.LastGood), Opened: toUnixNanos(s.Opened), Acted: s.Acted, LastActed: toUnixNanos(s.LastActed),
		Epoch: s.Epoch, Sequence: s.Sequence, Gone: s.Gone, History: s.History, Flapping: s.Flapping,
		Disarmed: s.Disarmed, Claim: s.Claim, Fingerprint: s.Fingerprint, Cluster: s.Cluster, Summary: s.Summary, Description: s.Description,
		Relapses: s.relapses.Count, Restored: toUnixNanos(s.relapses.RestoredAt),
		Restarts: s.restarts.Count, Restarted: toUnixNanos(s.restarts.LastAt), Early: s.outage.Early, Outpaced: s.outage.ToIdle, HalfFull: s.outage.HalfFull,
		Marks: s.outage.Facts, Trial: s.outage.Trial, Served: toUnixNanos(s.outage.LastServedAt), Reader: s.outage.LastReader, Overdue: s.outage.Overdue,
		Stranded: toUnixNanos(s.outage.Stranding.Since), NoneStranded: s.outage.Stranding.None, Backouts: s.outage.Backouts, Overran: s.outage.Overran,
		Lever: s.outage.lever, Move: s.outage.move, Observer: s.observer, Lacking: s.lacking, Dispatched: s.dispatched, Overruled: s.overruled,
	})
	if err != nil {
		return nil, fmt.Errorf("encode the state of an item: %w", err)
	}
	return b, nil
}

// errUnreadableState marks a stored state that this release cannot use.
var errUnreadableState = errors.New("the stored state of an item is not readable")

// decodeState parses the stored form. It rejects values that the state machine cannot produce. It does not check
// learnt values; loadState does.
func decodeState(b []byte) (State, error) {
	var s storedState
	if err := json.Unmarshal(b, &s); err != nil {
		return State{}, fmt.Errorf("%w: %w", errUnreadableState, err)
	}
	hasNegativeCount := min(s.Count, s.Gone, s.Sequence) < 0
	isOutOfRange := s.Phase > Recovering || s.Held < 0 || hasNegativeCount
	switch {
	case s.Version != stateVersion:
		return State{}, fmt.Errorf("%w: it has version %d, this release reads %d", errUnreadableState, s.Version, stateVersion)
	case isOutOfRange:
		return State{}, fmt.Errorf("%w: its numbers are out of range", errUnreadableState)
	}
	return State{
		Phase: s.Phase, Count: s.Count, Held: time.Duration(s.Held), LastGood: fromUnixNanos(s.LastGood),
		Opened: fromUnixNanos(s.Opened), Acted: s.Acted, LastActed: fromUnixNanos(s.LastActed), Epoch: s.Epoch, Sequence: s.Sequence,
		Gone: s.Gone, History: s.History & (1<<flapWindow - 1), Flapping: s.Flapping, Disarmed: s.Disarmed, Claim: s.Claim,
		Fingerprint: s.Fingerprint, Cluster: s.Cluster, Summary: s.Summary, Description: s.Description, observer: s.Observer,
		lacking: s.Lacking, dispatched: s.Dispatched, overruled: s.Overruled,
		relapses: availability.Relapses{Count: s.Relapses, RestoredAt: fromUnixNanos(s.Restored)},
		restarts: availability.Restarts{Count: s.Restarts, LastAt: fromUnixNanos(s.Restarted)},
		outage: outage{
			Memory: availability.Memory{
				Facts: s.Marks, Trial: s.Trial, LastServedAt: fromUnixNanos(s.Served), LastReader: s.Reader,
				Stranding: availability.Stranding{Since: fromUnixNanos(s.Stranded), None: s.NoneStranded},
			},
			Stage: availability.Stage{Early: s.Early, ToIdle: s.Outpaced, Backouts: s.Backouts, Overran: s.Overran, HalfFull: s.HalfFull, Overdue: s.Overdue},
			lever: s.Lever, move: s.Move,
		},
	}, nil
}

func toUnixNanos(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixNano()
}

func fromUnixNanos(n int64) time.Time {
	if n == 0 {
		return time.Time{}
	}
	return time.Unix(0, n).UTC()
}

// fingerprintOf hashes the formulas, so that a count that began with one formula is not completed with another.
func fingerprintOf(s *rule.Situation) uint64 {
	h := fnv.New64a()
	for _, f := range []*formula.Formula{s.Formula, s.Recovery} {
		if f != nil {
			fmt.Fprint(h, f.String())
		}
		fmt.Fprint(h, "\x00")
	}
	return h.Sum64()
}

// adaptToFormula adapts a state to a changed formula. A confirmed phase and Acted stay, so a changed
// threshold causes no action by itself. A confirmation in progress starts again.
func (s *State) adaptToFormula(fingerprint uint64) {
	if s.Fingerprint == fingerprint {
		return
	}
	s.Fingerprint = fingerprint
	s.cancelConfirmation()
	s.LastGood = time.Time{}
	s.relapses = availability.Relapses{}
	s.restarts = availability.Restarts{}
	s.outage = outage{}
}
