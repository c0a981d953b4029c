package replay

import (
	"encoding/binary"
	"math/bits"
	"reflect"
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// columns lists the attribute names of one kind of row. Each file stores them, since a later release may have
// other attributes.
type columns struct {
	Numbers []string `json:"numbers"`
	Texts   []string `json:"texts"`
}

// The kinds of rows whose numbers are delta-encoded. Rows of other kinds are always written in full.
const (
	kindQueue = iota
	kindChannel
	kindQMgr
	kindCount
	kindOther = -1
)

var kindNames = [kindCount]string{"queue", "channel", "qmgr"}

// editor holds the attributes of one row at a time, so that its numbers can be accessed by index. It is
// reused, because a week of samples has millions of changed rows.
type editor struct {
	queue   sample.Attributes
	channel sample.ChannelAttributes
	qmgr    sample.QMgrAttributes
	names   [kindCount]columns
	numbers [kindCount][]*int // in the order of names
	fields  []int             // the struct field index of each number of a queue
}

func newEditor() *editor {
	e := &editor{}
	for kind, v := range []any{&e.queue, &e.channel, &e.qmgr} {
		row := reflect.ValueOf(v).Elem()
		for i := range row.NumField() {
			name := row.Type().Field(i).Name
			if n, ok := row.Field(i).Addr().Interface().(*int); ok {
				e.names[kind].Numbers = append(e.names[kind].Numbers, name)
				e.numbers[kind] = append(e.numbers[kind], n)
				if kind == kindQueue {
					e.fields = append(e.fields, i)
				}
			} else {
				e.names[kind].Texts = append(e.names[kind].Texts, name)
			}
		}
	}
	return e
}

// load copies the attributes of a row into the editor, and returns the row's kind.
func (e *editor) load(env any) (kind int) {
	switch a := env.(type) {
	case sample.Attributes:
		e.queue = a
		return kindQueue
	case *sample.Attributes: // as the decoder keeps them
		e.queue = *a
		return kindQueue
	case sample.ChannelAttributes:
		e.channel = a
		return kindChannel
	case sample.QMgrAttributes:
		e.qmgr = a
		return kindQMgr
	}
	return kindOther
}

// value returns a copy of the loaded attributes.
func (e *editor) value(kind int) any {
	switch kind {
	case kindQueue:
		return e.queue
	case kindChannel:
		return e.channel
	}
	return e.qmgr
}

// holds reports whether the loaded attributes equal env. It does not allocate.
func (e *editor) holds(kind int, env any) bool {
	switch a := env.(type) {
	case sample.Attributes:
		return kind == kindQueue && e.queue == a
	case sample.ChannelAttributes:
		return kind == kindChannel && e.channel == a
	case sample.QMgrAttributes:
		return kind == kindQMgr && e.qmgr == a
	}
	return false
}

// grow adds seconds to each positive age attribute. Ages increase by themselves, so that increase is not
// recorded as a change. It reports whether there is such an age.
func (e *editor) grow(kind, seconds int) (aging bool) {
	var ages []*int
	switch kind {
	case kindQueue:
		return growQueue(&e.queue, seconds)
	case kindChannel:
		ages = []*int{&e.channel.LSTMSGAGE, &e.channel.CHSTAAGE}
	case kindQMgr:
		ages = []*int{&e.qmgr.UPTIME}
	}
	return growAll(seconds, ages...)
}

func growQueue(a *sample.Attributes, seconds int) (aging bool) {
	return growAll(seconds, &a.MSGAGE, &a.LGETAGE, &a.LPUTAGE)
}

func growAll(seconds int, ages ...*int) (aging bool) {
	for _, age := range ages {
		if *age > 0 {
			*age, aging = *age+seconds, true
		}
	}
	return aging
}

// layout maps the columns of a file to the attributes of this release.
type layout struct {
	places  []int    // the editor's index for each number, or -1 if this release lacks the attribute
	peers   int      // the column of the first instance's load, -1 in a file without such columns
	states  int      // the column of the peers' states, -1 in a file without it
	missing []string // attributes that the file does not have
}

func layoutOf(now, file columns) layout {
	l := layout{places: make([]int, len(file.Numbers)), peers: slices.Index(file.Numbers, peerColumnPrefix+"0")}
	l.states = slices.Index(file.Numbers, peerStatesColumn)
	for i, name := range file.Numbers {
		l.places[i] = slices.Index(now.Numbers, name)
	}
	for _, name := range slices.Concat(now.Numbers, now.Texts) {
		if !slices.Contains(file.Numbers, name) && !slices.Contains(file.Texts, name) {
			l.missing = append(l.missing, name)
		}
	}
	return l
}

// difference appends the delta from the row in e to the row in after: a bit set of the changed columns, and a
// value for each. It returns false if anything but numbers differs.
func (e *editor) difference(dst []byte, kind int, after *editor, loads *loadChanges) ([]byte, bool) {
	set := loads.set << len(e.numbers[kind])
	var room [64]byte
	values := room[:0]
	for i, n := range e.numbers[kind] {
		if now := *after.numbers[kind][i]; now != *n {
			set |= 1 << i
			values = binary.AppendVarint(values, int64(now-*n))
			*n = now
		}
	}
	if !e.holds(kind, after.value(kind)) {
		return dst, false // a text attribute differs
	}
	return append(append(binary.AppendUvarint(dst, set), values...), loads.values...), true
}

// apply is the inverse of difference. Almost all changes concern queues, so it applies those directly to the
// row, without loading it into the editor.
func (e *editor) apply(r *reader, kind int, queue *sample.Attributes, instances []sample.Instance, layouts []layout) {
	set := r.uvarint()
	if kind == kindOther || set>>len(layouts[kind].places) != 0 {
		r.fail("a sample refers to an unknown column")
		return
	}
	l, row := &layouts[kind], reflect.ValueOf(queue)
	for ; set != 0; set &= set - 1 {
		i := bits.TrailingZeros64(set)
		switch d, place := r.varint(), l.places[i]; {
		case l.peers >= 0 && i >= l.peers && i < l.peers+peerColumns:
			addLoad(r, instances, i-l.peers, d)
		case i == l.states:
			changeStates(r, instances, d)
		case place < 0:
		case queue != nil:
			number := row.Elem().Field(e.fields[place])
			number.SetInt(number.Int() + d)
		default:
			*e.numbers[kind][place] += int(d)
		}
	}
}
