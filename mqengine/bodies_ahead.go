package mqengine

import (
	"slices"

	"github.com/situationd/situationd/mqengine/store"
)

const (
	// aheadMost and aheadSize bound what is read along with one body, numbers after
	// it and bytes, and so what a run keeps.
	aheadMost = 127
	aheadSize = 128 << 10
	// aheadRuns is how many readers at different places are told from each other.
	aheadRuns = 4
	// aheadSpare is how many reads are made before anybody asks: enough for a channel's window.
	aheadSpare = 2
)

// bodyPrefetcher reads bodies that are not in memory. Deep queues and transmission queues drain
// in arrival order, and a lookup for each body would be a channel's largest cost. So a read
// just behind an earlier one also loads the next bodies.
type bodyPrefetcher struct {
	runs [aheadRuns]aheadRun
	turn int // the run that the next reader at a new place gets
}

// aheadRun is how far one reader has come, and what was read for it. A body never
// changes and its number is given once, so what is here cannot be outdated.
type aheadRun struct {
	last   store.BodyID // the last one asked for from the store, 0 for none
	bodies map[store.BodyID][]byte
	used   int // how often one of them was asked for
	next   int // how many numbers after it were looked at

	spare [][]store.Body // the reads that follow, made in advance
	end   store.BodyID   // the last body that was read; 0 if there is no use in reading on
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
		// Not only the very next: numbers are given to the messages of all queues.
		if r := &a.runs[i]; r.last != 0 && id > r.last && id-r.last <= 2*aheadMost {
			return r.goOn(from, id)
		}
	}
	data, err := from.Body(id)
	if err == nil {
		a.runs[a.turn] = aheadRun{last: id}
		a.turn = (a.turn + 1) % aheadRuns
	}
	return data, err
}

// goOn looks at twice as many numbers as the last time if half of what was read then
// was of use, else at half as many: those of another queue may lie between.
func (r *aheadRun) goOn(from bodyReader, id store.BodyID) ([]byte, error) {
	next := min(2*r.next+1, aheadMost)
	if 2*r.used < len(r.bodies) {
		next = r.next / 2
	}
	list, at := r.takeSpare(id)
	if list == nil {
		var err error
		if list, err = from.Bodies(id, next, aheadSize); err != nil {
			return nil, err
		}
		r.end = endOf(list)
	}
	r.last, r.bodies, r.used, r.next = id, make(map[store.BodyID][]byte, len(list)), 1, next
	for _, b := range list {
		if len(b.Data) <= aheadSize { // the one asked for may be of any length, and is not kept then
			r.bodies[b.ID] = b.Data
		}
	}
	return list[at].Data, nil
}

// takeSpare returns the spare read that has a body, and the body's place in it. The reads
// before it are dropped; all are, if none has it.
func (r *aheadRun) takeSpare(id store.BodyID) (list []store.Body, at int) {
	for len(r.spare) > 0 {
		list = r.spare[0]
		r.spare = slices.Delete(r.spare, 0, 1)
		if at = slices.IndexFunc(list, func(b store.Body) bool { return b.ID == id }); at >= 0 {
			return list, at
		}
	}
	return nil, 0
}

// readSpare makes one read for a reader that takes nearly every body, and reports whether
// there was one. The actor calls it while it has nothing to do, so a channel's next
// batches are read while the other end stores the last ones.
func (a *bodyPrefetcher) readSpare(from bodyReader) bool {
	for i := range a.runs {
		r := &a.runs[i]
		if r.next < aheadMost || r.end == 0 || len(r.spare) >= aheadSpare {
			continue
		}
		// A read must begin with a stored body. Errors are left to the read that needs the bodies.
		list, err := from.Bodies(r.end, aheadMost, aheadSize)
		if r.end = endOf(list); err == nil && r.end != 0 {
			r.spare = append(r.spare, list[1:])
		}
		return true
	}
	return false
}

// endOf is the body to read on from. That one is read twice, which pays only among many.
func endOf(list []store.Body) store.BodyID {
	const many = 8
	if len(list) < many {
		return 0
	}
	return list[len(list)-1].ID
}
