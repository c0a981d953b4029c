package redistribute

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

func messageKey(n int) Key { return Key{PutDateTime: int64(n) + 1} }

// known lists the numbers of the messages that must not move again.
func known(t interface{ Fatal(...any) }, l *Ledger, queue string, now time.Time) []int64 {
	keys, err := l.Known(queue, now)
	if err != nil {
		t.Fatal(err)
	}
	var out []int64
	for _, k := range keys {
		out = append(out, k.PutDateTime)
	}
	slices.Sort(out)
	return out
}

// A ledger that is repeatedly reloaded from its store knows the same messages as one that stays in memory,
// even though the store prunes old entries.
func TestLedger_RestartsChangeNothing(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		store := &fakeStore{}
		inMemory, stored := NewLedger(time.Minute, nil), NewLedger(time.Minute, store)
		now, sent := time.Unix(2_000_000_000, 0), 0
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			queue := rapid.SampledFrom([]string{"A", "B"}).Draw(t, "queue")
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0, 1:
				var batch []Sent
				for range rapid.IntRange(1, 4).Draw(t, "messages") {
					n := rapid.IntRange(max(0, sent-3), sent).Draw(t, "message") // a message may move again
					sent = max(sent, n+1)
					batch = append(batch, Sent{Key: messageKey(n)})
				}
				for _, l := range []*Ledger{inMemory, stored} {
					if err := l.Note(queue, batch, now); err != nil {
						t.Fatal(err)
					}
				}
			case 2:
				now = now.Add(time.Duration(rapid.IntRange(1, 40).Draw(t, "seconds")) * time.Second)
			case 3:
				for _, queue := range []string{"A", "B"} {
					if err := stored.Flush(queue); err != nil {
						t.Fatal(err)
					}
				}
				stored = NewLedger(time.Minute, store)
			}
			if want, got := known(t, inMemory, queue, now), known(t, stored, queue, now); !slices.Equal(want, got) {
				t.Fatalf("queue %s: the in-memory ledger knows %v, the reloaded one %v", queue, want, got)
			}
		}
	})
}

// When most entries have expired, the store deletes those and keeps the others.
func TestLedger_StoreForgetsWhatIsTooOld(t *testing.T) {
	t.Parallel()
	store := &fakeStore{}
	l := NewLedger(time.Minute, store)
	now := time.Unix(2_000_000_000, 0)
	for n := range 12 {
		if n == 10 {
			now = now.Add(45 * time.Second)
		}
		if err := l.Note("Q", []Sent{{Key: messageKey(n)}}, now); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Flush("Q"); err != nil {
		t.Fatal(err)
	}
	now = now.Add(30 * time.Second)
	known(t, l, "Q", now)
	if got := fmt.Sprint(known(t, NewLedger(time.Minute, store), "Q", now)); got != "[11 12]" || len(store.entries["Q"]) != 2 {
		t.Errorf("after a restart %s are known, and the store has %d entries", got, len(store.entries["Q"]))
	}
}

func TestLedger_ExpireFreesMemoryWithoutAMove(t *testing.T) {
	t.Parallel()
	l, start := NewLedger(time.Minute, nil), time.Now()
	for i := range 1000 {
		at := start
		if i == 999 {
			at = start.Add(time.Minute)
		}
		if err := l.Note("Q", []Sent{{Key: messageKey(i)}}, at); err != nil {
			t.Fatal(err)
		}
	}
	l.Expire(start.Add(90 * time.Second))
	if p := l.queues["Q"]; len(p.lastMoved) != 1 || cap(p.order) > 10 {
		t.Errorf("%d keys are left, and room for %d moves", len(p.lastMoved), cap(p.order))
	}
	if got := known(t, l, "Q", start.Add(90*time.Second)); !slices.Equal(got, []int64{1000}) {
		t.Errorf("the ledger knows %v", got)
	}
}
