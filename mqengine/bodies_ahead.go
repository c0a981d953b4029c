package mqengine

import (
	"slices"

	"github.com/situationd/situationd/mqengine/store"
)

const (
	// prefetchMaxIDs and prefetchMaxBytes limit one read: how many IDs after the requested body it covers, and
	// how many bytes it returns. They also limit the memory of a run.
	prefetchMaxIDs   = 127
	prefetchMaxBytes = 128 << 10
	// prefetchRuns is the number of sequential readers that are tracked at once.
	prefetchRuns = 4
	// spareReadsMax is the number of reads made in advance for a run. Two cover a channel's send window.
	spareReadsMax = 2
)

// bodyPrefetcher reads bodies that are not in memory. Deep queues and transmission queues drain
// in arrival order, and a lookup for each body would be a channel's largest cost. So a read
// just behind an earlier one also loads the next bodies.
type bodyPrefetcher struct {
	runs [prefetchRuns]prefetchRun
	turn int // index of the run to reuse for the next new reader
}

// prefetchRun is the position of one sequential reader and the bodies prefetched for it. Bodies are immutable
// and IDs are never reused, so the cached data cannot become stale.
type prefetchRun struct {
	last   store.BodyID // the last ID requested from the store, 0 for none
	bodies map[store.BodyID][]byte
	used   int // number of hits in bodies
	next   int // number of IDs after last that the read covered

	spare [][]store.Body // the following reads, made in advance
	end   store.BodyID   // the last body that was read; 0 if further reads are not worthwhile
}

func (a *bodyPrefetcher) read(from bodyReader, id store.BodyID) ([]byte, error) {
	for i := range a.runs {
		r := &a.runs[i]
		if data, ok := r.bodies[id]; ok {
			r.used++
			return data, nil
		}
	}
	for i := range a.runs {
		// Allow gaps, because all queues share one sequence of IDs.
		if r := &a.runs[i]; r.last != 0 && id > r.last && id-r.last <= 2*prefetchMaxIDs {
			return r.advance(from, id)
		}
	}
	data, err := from.Body(id)
	if err == nil {
		a.runs[a.turn] = prefetchRun{last: id}
		a.turn = (a.turn + 1) % prefetchRuns
	}
	return data, err
}

// advance reads body id and prefetches the following bodies. It doubles the range if at least half of the
// previous prefetch was used. Otherwise it halves the range, since the IDs may belong to other queues.
func (r *prefetchRun) advance(from bodyReader, id store.BodyID) ([]byte, error) {
	next := min(2*r.next+1, prefetchMaxIDs)
	if 2*r.used < len(r.bodies) {
		next = r.next / 2
	}
	list, at := r.takeSpare(id)
	if list == nil {
		var err error
		if list, err = from.Bodies(id, next, prefetchMaxBytes); err != nil {
			return nil, err
		}
		r.end = endOf(list)
	}
	r.last = id
	r.bodies = make(map[store.BodyID][]byte, len(list))
	r.used = 1
	r.next = next
	for _, b := range list {
		if len(b.Data) <= prefetchMaxBytes { // the requested body may be larger; do not cache it then
			r.bodies[b.ID] = b.Data
		}
	}
	return list[at].Data, nil
}

// takeSpare returns the spare read that contains body id, and the body's index in it. It discards the earlier
// spare reads, or all of them if none contains the body.
func (r *prefetchRun) takeSpare(id store.BodyID) (list []store.Body, at int) {
	for len(r.spare) > 0 {
		list = r.spare[0]
		r.spare = slices.Delete(r.spare, 0, 1)
		at = slices.IndexFunc(list, func(b store.Body) bool { return b.ID == id })
		if at >= 0 {
			return list, at
		}
	}
	return nil, 0
}

// readSpare makes one spare read for a run that uses nearly every body, and reports whether it found such a
// run. The actor calls it when idle, so a channel's next batches are read while the receiver stores the
// previous ones.
func (a *bodyPrefetcher) readSpare(from bodyReader) bool {
	for i := range a.runs {
		r := &a.runs[i]
		if r.next < prefetchMaxIDs || r.end == 0 || len(r.spare) >= spareReadsMax {
			continue
		}
		// A read must begin with a stored body. Errors are left to the read that needs the bodies.
		list, err := from.Bodies(r.end, prefetchMaxIDs, prefetchMaxBytes)
		r.end = endOf(list)
		if err == nil && r.end != 0 {
			r.spare = append(r.spare, list[1:])
		}
		return true
	}
	return false
}

// endOf returns the body at which the next read starts, or 0 if list is short. That body is read twice, which
// is only worthwhile for long lists.
func endOf(list []store.Body) store.BodyID {
	const many = 8
	if len(list) < many {
		return 0
	}
	return list[len(list)-1].ID
}
