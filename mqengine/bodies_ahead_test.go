package mqengine

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/store"
)

// readAllSpare makes all pending spare reads, as the actor does when it is idle.
func readAllSpare(t rapid.TB, a *bodyPrefetcher, from bodyReader) {
	t.Helper()
	for reads := 1; a.readSpare(from); reads++ {
		if reads > prefetchRuns*spareReadsMax {
			t.Fatalf("readSpare still reads after %d calls", reads)
		}
	}
}

func TestSpareReads_AChannelsWindow_NeedsNoRead(t *testing.T) {
	t.Parallel()
	const window, rounds = 200, 50
	var a bodyPrefetcher
	var asked, spare countedBodies
	for round := range rounds {
		asked = countedBodies{}
		for i := range window {
			if _, err := a.read(&asked, store.BodyID(1+round*window+i)); err != nil {
				t.Fatal(err)
			}
		}
		if round > 0 && asked != (countedBodies{}) {
			t.Fatalf("window %d waited for the store: %+v", round, asked)
		}
		readAllSpare(t, &a, &spare)
	}
	if spare.read > window*(rounds+2) {
		t.Errorf("%d bodies were read for %d", spare.read, window*rounds)
	}
}

// The IDs have gaps, the reader sometimes jumps, and each body is deleted after it is read.
func TestSpareReads_ReturnCorrectBodies(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		r := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		disk := bodyMap{}
		for id := range 1500 {
			if r.IntN(10) > 0 {
				disk[store.BodyID(id+1)] = strconv.Itoa(id)
			}
		}
		ids := slices.Sorted(maps.Keys(disk))
		for range rapid.IntRange(0, 10).Draw(t, "jumps") {
			i, j := r.IntN(len(ids)), r.IntN(len(ids))
			ids[i], ids[j] = ids[j], ids[i]
		}
		var a bodyPrefetcher
		pause := rapid.IntRange(1, 300).Draw(t, "reads between pauses")
		for i, id := range ids {
			if b, err := a.read(disk, id); err != nil || string(b) != disk[id] {
				t.Fatalf("body %d is %q, %v; want %q", id, b, err, disk[id])
			}
			if delete(disk, id); i%pause == 0 {
				readAllSpare(t, &a, disk)
			}
		}
	})
}
