package replay

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// The operations on rows. Each is encoded with the number of unchanged rows that precede it.
const (
	opReplace = iota // another row of the same name
	opNumbers        // differences of numbers
	opInsert         // a new row
	opDrop           // the row is gone
	opBits    = 2
)

// rows appends the delta of one list against the last sample: the number of changes, a bit that is set if
// rows were inserted or dropped, and then the changes.
func (e *Encoder) rows(dst []byte, list int, now []sample.Row, seconds int) ([]byte, error) {
	before := e.lists[list]
	if len(now) > 0 && len(now) == len(before) && &now[0] == &before[0] && !e.aging[list] {
		return binary.AppendUvarint(dst, 0), nil // rows are never changed in place
	}
	w := rowWriter{}
	var places map[string]int
	i := 0
	for j := range now {
		row := &now[j]
		if i >= len(before) || before[i].Queue != row.Queue {
			if places == nil {
				places = placesOf(before)
			}
			at, known := places[row.Queue]
			if !known || at < i {
				if err := w.whole(opInsert, row); err != nil {
					return nil, err
				}
				continue
			}
			for ; i < at; i++ {
				w.begin(opDrop)
			}
		}
		e.addReading(list, j, &before[i], row)
		if err := e.row(&w, &before[i], row, seconds); err != nil {
			return nil, err
		}
		i++
	}
	for ; i < len(before); i++ {
		w.begin(opDrop)
	}
	e.aging[list] = w.aging || w.count > 0
	return append(binary.AppendUvarint(dst, w.count<<1|w.moved), w.ops...), nil
}

// row encodes the difference between two versions of a row, if there is any.
func (e *Encoder) row(w *rowWriter, before, now *sample.Row, seconds int) error {
	kind := e.was.load(before.Env)
	hasSameShape := alike(before, now) && e.loads.compare(before.Instances, now.Instances)
	hasStrayLoads := e.loads.set != 0 && kind != kindQueue
	if !hasSameShape || hasStrayLoads {
		return w.whole(opReplace, now)
	}
	if kind == kindOther {
		if reflect.DeepEqual(before.Env, now.Env) {
			w.same++
			return nil
		}
		return w.whole(opReplace, now)
	}
	w.aging = e.was.grow(kind, seconds) || w.aging
	if e.loads.set == 0 && e.was.holds(kind, now.Env) {
		w.same++
		return nil
	}
	if e.next.load(now.Env) == kind {
		if numbers, ok := e.was.difference(nil, kind, e.next, &e.loads); ok {
			w.begin(opNumbers)
			w.ops = append(w.ops, numbers...)
			return nil
		}
	}
	return w.whole(opReplace, now)
}

type rowWriter struct {
	ops   []byte
	count uint64
	moved uint64 // 1 if rows were inserted or dropped
	same  uint64 // rows since the last change
	aging bool
}

func (w *rowWriter) begin(op uint64) {
	w.ops = binary.AppendUvarint(w.ops, w.same<<opBits|op)
	w.count, w.same = w.count+1, 0
	if op == opInsert || op == opDrop {
		w.moved = 1
	}
}

func (w *rowWriter) whole(op uint64, row *sample.Row) error {
	text, err := json.Marshal(row)
	if err != nil {
		return fmt.Errorf("record a row: %w", err)
	}
	w.begin(op)
	w.ops = append(binary.AppendUvarint(w.ops, uint64(len(text))), text...)
	return nil
}

func placesOf(rows []sample.Row) map[string]int {
	out := make(map[string]int, len(rows))
	for i := range rows {
		if _, twice := out[rows[i].Queue]; !twice {
			out[rows[i].Queue] = i
		}
	}
	return out
}

// alike reports whether two rows are equal apart from their attributes and instances.
func alike(a, b *sample.Row) bool {
	return a.Base == b.Base && a.Type == b.Type && a.InstancesKnown == b.InstancesKnown && a.V6 == b.V6 && a.Absent == b.Absent &&
		a.System == b.System && a.Dynamic == b.Dynamic && a.Transmission == b.Transmission &&
		a.OnDemand == b.OnDemand && a.BaseGetDisabled == b.BaseGetDisabled && a.Moved == b.Moved &&
		a.BaseFault == b.BaseFault && slices.Equal(a.Namesakes, b.Namesakes) &&
		a.Indirect == b.Indirect && slices.Equal(a.IndirectClusters, b.IndirectClusters) &&
		a.Pulse == b.Pulse && a.Idle == b.Idle && a.Evidence == b.Evidence && a.Backout == b.Backout && a.Returning == b.Returning &&
		a.TriggerFault == b.TriggerFault && a.BelowTriggerDepth == b.BelowTriggerDepth &&
		slices.Equal(a.Clusters, b.Clusters) && slices.Equal(a.Missing, b.Missing) &&
		slices.Equal(a.Readers, b.Readers) && slices.Equal(a.Suspended, b.Suspended) &&
		slices.EqualFunc(a.OtherNames, b.OtherNames, sample.OtherName.Equal)
}

// rowList holds the rows of the last decoded sample. Most samples change only a few rows, so they are updated
// in place.
type rowList struct {
	rows  []sample.Row
	aging []bool // the row has a growing age
	fresh []bool // the row differs from the previous sample
	// changed is like fresh, but ignores ages that grew.
	changed []bool
}

func (l *rowList) add(row sample.Row, aging bool) { //nolint:gocritic // it is copied anyway
	l.rows = append(l.rows, row)
	l.aging = append(l.aging, aging)
	l.fresh = append(l.fresh, true)
	l.changed = append(l.changed, true)
}

// numbers applies an opNumbers change to row i. The attributes of a queue are changed in place.
func (l *rowList) numbers(r *reader, d *Decoder, i int) {
	l.fresh[i] = true
	if queue, ok := l.rows[i].Env.(*sample.Attributes); ok {
		d.editor.apply(r, kindQueue, queue, l.rows[i].Instances, d.layouts[:])
		l.aging[i] = growQueue(queue, 0)
		return
	}
	kind := d.editor.load(l.rows[i].Env)
	d.editor.apply(r, kind, nil, nil, d.layouts[:])
	if r.err == nil {
		l.rows[i].Env, l.aging[i] = d.editor.value(kind), d.editor.grow(kind, 0)
	}
}

// grow adds seconds to the ages of row i.
func (l *rowList) grow(d *Decoder, i, seconds int) {
	l.fresh[i] = true
	if queue, ok := l.rows[i].Env.(*sample.Attributes); ok {
		growQueue(queue, seconds)
		return
	}
	kind := d.editor.load(l.rows[i].Env)
	d.editor.grow(kind, seconds)
	l.rows[i].Env = d.editor.value(kind)
}

// read updates the rows to the next sample.
func (l *rowList) read(r *reader, d *Decoder, seconds int) {
	clear(l.fresh)
	clear(l.changed)
	for i := range l.aging {
		if l.aging[i] && seconds > 0 {
			l.grow(d, i, seconds)
		}
	}
	count := r.uvarint()
	if count&1 != 0 {
		l.rebuild(r, d, count>>1)
		return
	}
	i := uint64(0)
	for count >>= 1; count > 0 && r.err == nil; count-- {
		op := r.uvarint()
		if op>>opBits >= uint64(len(l.rows))-i {
			r.fail("a sample changes an unknown row")
			return
		}
		i += op >> opBits
		l.change(r, d, int(i), op&(1<<opBits-1))
		i++
	}
}

// change applies an opReplace or opNumbers change to row i.
func (l *rowList) change(r *reader, d *Decoder, i int, op uint64) {
	l.changed[i] = true
	switch op {
	case opReplace:
		name := l.rows[i].Queue
		l.rows[i], l.aging[i] = r.row(d)
		l.fresh[i] = true
		if l.rows[i].Queue != name {
			r.fail("a row has the wrong name")
		}
	case opNumbers:
		l.numbers(r, d, i)
	default:
		r.fail("a row is added or removed without a marker")
	}
}

// rebuild builds a new list, for a sample in which rows were inserted or dropped.
func (l *rowList) rebuild(r *reader, d *Decoder, count uint64) {
	before, i := *l, uint64(0)
	*l = rowList{rows: make([]sample.Row, 0, len(before.rows)+1)}
	keep := func(n uint64) {
		if n > uint64(len(before.rows))-i {
			r.fail("a sample refers to unknown rows")
			return
		}
		l.rows = append(l.rows, before.rows[i:i+n]...)
		l.aging, l.fresh = append(l.aging, before.aging[i:i+n]...), append(l.fresh, before.fresh[i:i+n]...)
		l.changed = append(l.changed, before.changed[i:i+n]...)
		i += n
	}
	for ; count > 0 && r.err == nil; count-- {
		op := r.uvarint()
		keep(op >> opBits)
		if r.err != nil {
			return
		}
		op &= 1<<opBits - 1
		switch op {
		case opInsert:
			row, aging := r.row(d)
			l.add(row, aging)
		case opDrop:
			i++
			if i > uint64(len(before.rows)) {
				r.fail("a sample removes an unknown row")
				return
			}
		default:
			keep(1)
			if r.err == nil {
				l.change(r, d, len(l.rows)-1, op)
			}
		}
	}
	if r.err == nil {
		keep(uint64(len(before.rows)) - i)
	}
}

// row reads a whole row, and reports whether it has a growing age.
func (r *reader) row(d *Decoder) (row sample.Row, aging bool) {
	text := r.bytes()
	if r.err != nil {
		return row, false
	}
	r.err = row.UnmarshalJSON(text)
	if r.err != nil { // json.Unmarshal would check the text twice
		return row, false
	}
	kind := d.editor.load(row.Env)
	if kind == kindOther {
		return row, false
	}
	if kind == kindQueue {
		row.Env = new(d.editor.queue)
	}
	row.Missing = append(row.Missing, d.layouts[kind].missing...)
	return row, d.editor.grow(kind, 0)
}
