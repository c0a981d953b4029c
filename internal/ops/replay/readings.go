package replay

import (
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// reading gives some adjacent rows of a list another Row.ReadAt and Row.ReadEvery. A new reading changes little else,
// so its rows need not be stored whole.
type reading struct {
	List  int           `json:"l,omitempty"`
	First int           `json:"i"`
	Count int           `json:"n"`
	At    int64         `json:"at"`
	Every time.Duration `json:"e"`
}

// addReading records the times of row i, if they have changed.
func (e *Encoder) addReading(list, i int, before, now *sample.Row) {
	if before.ReadAt == now.ReadAt && before.ReadEvery == now.ReadEvery {
		return
	}
	if n := len(e.readings); n > 0 {
		last := &e.readings[n-1]
		if *last == (reading{list, i - last.Count, last.Count, now.ReadAt, now.ReadEvery}) {
			last.Count++
			return
		}
	}
	e.readings = append(e.readings, reading{list, i, 1, now.ReadAt, now.ReadEvery})
}

func (d *Decoder) applyReadings(r *reader, readings []reading) {
	for _, read := range readings {
		isValid := min(read.List, read.First, read.Count) >= 0 && read.List < len(d.lists)
		if !isValid || read.Count > len(d.lists[read.List].rows)-read.First {
			r.fail("a sample refers to unknown rows")
			return
		}
		l := &d.lists[read.List]
		for i := read.First; i < read.First+read.Count; i++ {
			l.rows[i].ReadAt, l.rows[i].ReadEvery = read.At, read.Every
			l.fresh[i] = true
		}
	}
}
