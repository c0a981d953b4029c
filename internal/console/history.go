package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// Limits of the history. Beyond them, the oldest data is dropped.
const (
	historyRetention       = 7 * 24 * time.Hour
	maxHistoryItems        = 10000 // items that were ever open
	maxPeriodsPerItem      = 100
	maxResultsPerSituation = 50 // results per situation
)

// historyVersion is the version of the history's file. Version 1 had no such key.
const historyVersion = 2

// History records the facts that the journal lacks: when situations opened and cleared, with which values,
// and the depths, readers and levers of queue instances. It is updated after each sample. An update costs
// almost nothing if the sample is unchanged.
type History struct {
	mu        sync.Mutex
	Version   int                     `json:"version"`
	Items     map[string]*ItemHistory `json:"items"`     // by situation and item
	Runs      map[string][]Run        `json:"runs"`      // by situation, oldest first
	Series    map[string][]*series    `json:"series"`    // by queue
	Lowerings map[string][]Lowering   `json:"lowerings"` // by item, oldest first
	Gaps      []Period                `json:"gaps"`      // the periods without samples
	Sampled   time.Time               `json:"sampled"`   // the time of the last sample
	// OldDepths holds the depths from a file of version 1. It is only read.
	OldDepths map[string]oldDepths `json:"depths,omitempty"`

	recordedAt  time.Time
	seriesCount int
	firstRow    *sample.Row // the first row of the last sample, to detect an unchanged sample
}

// ItemHistory is the history of one item of one situation.
type ItemHistory struct {
	Open []Period `json:"open"` // oldest first; the last period may still be open
}

// Period is a time span in which an item was open.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to,omitzero"` // zero while the item is still open
	// Alerted is when the alert began, or zero if there was none.
	Alerted time.Time `json:"alerted,omitzero"`
	// Values are from the sample that opened the item.
	Values map[string]any `json:"values,omitempty"`
}

// endOr returns the end of the period, or now if it has not ended.
func (p Period) endOr(now time.Time) time.Time { return cmp.Or(p.To, now) }

func (p Period) endedBefore(t time.Time) bool { return !p.To.IsZero() && p.To.Before(t) }

// Run is a series of equal results of one item.
type Run struct {
	Item   string          `json:"item"`
	Result apitype.Verdict `json:"result"`
	From   time.Time       `json:"from"`
	To     time.Time       `json:"to,omitzero"`
	Values map[string]any  `json:"values"`
}

func newHistory() *History {
	return &History{
		Version: historyVersion, Items: map[string]*ItemHistory{}, Runs: map[string][]Run{},
		Series: map[string][]*series{}, Lowerings: map[string][]Lowering{},
	}
}

func historyKey(situation, item string) string { return situation + "\x00" + item }

// recordSample records a sample: the active items and the queue instances.
func (h *History) recordSample(active []situations.ItemStatus, sample *sample.Observation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.recordItems(active, sample.At)
	h.recordLevels(sample)
}

func (h *History) recordItems(active []situations.ItemStatus, now time.Time) {
	seen := map[string]bool{}
	for i := range active {
		it := &active[i]
		key := historyKey(it.Key.Situation, it.Key.Queue)
		if !it.Since.Before(h.recordedAt) { // an older verdict was recorded when it was new
			h.recordVerdict(it, now)
		}
		if it.Phase != situations.Open && it.Phase != situations.Recovering {
			continue
		}
		seen[key] = true
		item := h.Items[key]
		if item == nil {
			if len(h.Items) >= maxHistoryItems {
				continue
			}
			item = &ItemHistory{}
			h.Items[key] = item
		}
		item.recordOpen(it, now)
	}
	for key, item := range h.Items {
		if last := len(item.Open) - 1; last >= 0 && item.Open[last].To.IsZero() && !seen[key] {
			item.Open[last].To = now
		}
	}
	h.recordedAt = now
}

// recordOpen records that an item is open in a sample.
func (item *ItemHistory) recordOpen(it *situations.ItemStatus, now time.Time) {
	n, alerted := len(item.Open), now
	if n > 0 && item.Open[n-1].To.IsZero() && it.Opened.After(item.Open[n-1].From) {
		item.Open[n-1].To = it.Opened // the item cleared and opened again between two calls
	}
	if n == 0 || !item.Open[n-1].To.IsZero() {
		item.Open = append(item.Open[max(0, n+1-maxPeriodsPerItem):], Period{From: it.Opened, Values: openingValues(it)})
		alerted = it.Opened
	}
	if last := &item.Open[len(item.Open)-1]; it.Alerting && last.Alerted.IsZero() {
		last.Alerted = alerted
	}
}

// recordVerdict starts a new Run when an item's verdict changes.
func (h *History) recordVerdict(it *situations.ItemStatus, now time.Time) {
	runs := h.Runs[it.Key.Situation]
	for i := len(runs) - 1; i >= 0; i-- {
		if runs[i].Item != it.Key.Queue {
			continue
		}
		if runs[i].Result == apitype.VerdictOf(it.Verdict) {
			return
		}
		if runs[i].To.IsZero() {
			runs[i].To = now
		}
		break
	}
	runs = append(runs, Run{Item: it.Key.Queue, Result: apitype.VerdictOf(it.Verdict), From: it.Since, Values: it.Values})
	h.Runs[it.Key.Situation] = slices.Delete(runs, 0, max(0, len(runs)-maxResultsPerSituation))
}

// openingValues returns the values that an item's page shows, from the sample that opened it. It is nil if unknown.
func openingValues(it *situations.ItemStatus) map[string]any {
	if it.OpeningRow == nil {
		return nil
	}
	names := slices.Collect(maps.Keys(it.Values)) // those of the formula
	for _, t := range attributeTitles[it.Key.Item().Group] {
		names = append(names, t[0])
	}
	return sample.ValuesOf(it.OpeningRow, names...)
}

// compact drops expired data.
func (h *History) compact(now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	oldest := now.Add(-historyRetention)
	for key, item := range h.Items {
		item.Open = slices.DeleteFunc(item.Open, func(p Period) bool { return p.endedBefore(oldest) })
		if len(item.Open) == 0 {
			delete(h.Items, key)
		}
	}
	h.expireInstances(oldest)
}

// openPeriods returns the periods since the given time in which an item was open.
func (h *History) openPeriods(situation, item string, since time.Time) []Period {
	h.mu.Lock()
	defer h.mu.Unlock()
	found := h.Items[historyKey(situation, item)]
	if found == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(found.Open), func(p Period) bool { return p.endedBefore(since) })
}

// recentResults returns the last results of a situation, newest first.
func (h *History) recentResults(situation string) []Run {
	h.mu.Lock()
	defer h.mu.Unlock()
	out := append([]Run{}, h.Runs[situation]...)
	slices.Reverse(out)
	return out
}

// encode returns the history in its file format.
func (h *History) encode() ([]byte, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return json.Marshal(h)
}

// decodeHistory is the inverse of encode. It also reads version 1.
func decodeHistory(text []byte) (*History, error) {
	h := newHistory()
	if err := json.Unmarshal(text, h); err != nil {
		return nil, err
	}
	if h.Version > historyVersion {
		return nil, fmt.Errorf("the file has version %d, and this program reads up to version %d", h.Version, historyVersion)
	}
	if h.Items == nil || h.Runs == nil || h.Series == nil || h.Lowerings == nil {
		return newHistory(), nil
	}
	for key, item := range h.Items {
		if item == nil {
			delete(h.Items, key)
		}
	}
	h.expireInstances(time.Time{})
	h.adoptOldDepths()
	return h, nil
}
