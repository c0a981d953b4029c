package sample

import (
	"math/bits"
	"slices"
)

// Loaded gives access to the attributes of one row. It is reused from row to row.
type Loaded struct {
	Row   *Row
	Table *Table
	// Lever decides which instances READY_ELSEWHERE counts.
	Lever Lever
	// Missing has the bits of the attributes without a value.
	Missing uint64

	Attrs   *Attributes
	channel *ChannelAttributes
	qmgr    *QMgrAttributes
	values  *Values

	// The pointers above point into these fields, so that loading a row allocates nothing.
	queueStore   Attributes
	channelStore ChannelAttributes
	qmgrStore    QMgrAttributes
	valuesStore  Values
}

// The bits of the two attributes that are counted from the instances.
var (
	ReadyBit   = QueueTable.Lookup("READY_ELSEWHERE").Bit
	ReadersBit = QueueTable.Lookup("READERS_ELSEWHERE").Bit
)

// UnitAgeBit is the bit of UOWAGE, which has no value without UNCOM.
var UnitAgeBit, uncommittedBit = QueueTable.Bits("UOWAGE"), QueueTable.Bits("UNCOM")

// Load prepares the access to one row. It checks only the attributes whose bits are set in uses.
func (l *Loaded) Load(row *Row, uses uint64) {
	l.Row, l.Missing = row, 0
	l.Attrs = &l.queueStore
	l.channel = &l.channelStore
	l.qmgr = &l.qmgrStore
	switch a := row.Env.(type) {
	case Attributes:
		l.Table, l.queueStore = QueueTable, a
	case *Attributes:
		l.Table, l.Attrs = QueueTable, a
	case ChannelAttributes:
		l.Table, l.channelStore = ChannelTable, a
	case QMgrAttributes:
		l.Table, l.qmgrStore = QMgrTable, a
	case Values:
		l.Table, l.valuesStore = a.table, a
		l.values = &l.valuesStore
	default:
		l.Table, l.Missing = TableOf(row.Item().Group), ^uint64(0) // no sample, no values
		return
	}
	for _, name := range row.Missing {
		if a := l.Table.Lookup(name); a != nil {
			l.Missing |= a.Bit
		}
	}
	if l.Table == QueueTable {
		l.markMissingInstanceCounts(row, uses)
		if l.Attrs.UOWAGE == Unmeasured || l.Lacks(uncommittedBit) {
			l.Missing |= UnitAgeBit
		}
	}
	l.markBlanksMissing(uses)
}

// Lacks reports whether one of the given attributes has no value in the loaded row.
func (l *Loaded) Lacks(attrs uint64) bool { return l.Missing&attrs != 0 }

// Lacking returns those of the given attributes that have no value in the loaded row.
func (l *Loaded) Lacking(attrs uint64) uint64 { return l.Missing & attrs }

// markMissingInstanceCounts determines whether READY_ELSEWHERE and READERS_ELSEWHERE have values. They are
// counted from the row's instances, not sampled.
func (l *Loaded) markMissingInstanceCounts(row *Row, uses uint64) {
	l.Missing &^= ReadyBit | ReadersBit
	if !row.InstancesKnown {
		l.Missing |= ReadyBit | ReadersBit
	}
	if uses&ReadersBit != 0 && !readersKnown(row.WithNamesakes().Instances) {
		l.Missing |= ReadersBit
	}
}

// markBlanksMissing marks keyword attributes with a blank text as missing. A queue manager returns a blank for
// data that it does not collect.
func (l *Loaded) markBlanksMissing(uses uint64) {
	for rest := uses & l.Table.keywordBits; rest != 0; rest &= rest - 1 {
		if a := &l.Table.List[bits.TrailingZeros64(rest)]; a.text(l) == "" {
			l.Missing |= a.Bit
		}
	}
}

func readersKnown(list []Instance) bool {
	for i := range list {
		if !list[i].Local && !list[i].ReadersKnown {
			return false
		}
	}
	return true
}

// readyElsewhere counts as this queue manager's workload algorithm does, which takes namesakes and knows no faults.
func (l *Loaded) readyElsewhere() int {
	row := l.Row.WithNamesakes()
	if slices.ContainsFunc(row.Instances, func(x Instance) bool { return x.Peer.Fault != "" }) {
		row = &Row{Instances: slices.Clone(row.Instances), V6: row.V6}
		for i := range row.Instances {
			row.Instances[i].Peer.Fault = ""
		}
	}
	return ReadyElsewhere(row, l.Lever)
}

func (l *Loaded) readersElsewhere() int {
	n := 0
	for x := range l.Row.WithNamesakes().OtherInstances() {
		n += x.Readers
	}
	return n
}

// CountReaders counts the handles whose APPLTAG matches a pattern.
func (l *Loaded) CountReaders(pattern string) int {
	n := 0
	for i := range l.Row.Readers {
		if Glob(pattern, l.Row.Readers[i].ApplTag) {
			n++
		}
	}
	return n
}

// Number returns the value of a numeric attribute, which must not be missing.
func (l *Loaded) Number(a *Attribute) int { return a.number(l) }

// ValuesOf returns the named attributes of a row. A missing value is nil.
func ValuesOf(row *Row, names ...string) map[string]any {
	var l Loaded
	l.Load(row, ^uint64(0))
	out := make(map[string]any, len(names))
	for _, name := range names {
		out[name] = nil
		if a := l.Table.Lookup(name); a != nil {
			out[name] = l.Value(a)
		}
	}
	return out
}

// Value returns an attribute's value as an int or a string, or nil if it is missing.
func (l *Loaded) Value(a *Attribute) any {
	switch {
	case l.Missing&a.Bit != 0:
		return nil
	case a.text != nil:
		return a.text(l)
	}
	return a.number(l)
}

// SetItemName gives a row without a sample the item's own name.
func (l *Loaded) SetItemName(item Item) {
	switch name := item.Name; item.Group {
	case GroupChannel:
		l.channelStore.CHANNEL = name
		l.Missing &^= ChannelTable.Lookup("CHANNEL").Bit
	case GroupQMgr:
		l.qmgrStore.QMGR = name
		l.Missing &^= QMgrTable.Lookup("QMGR").Bit
	case GroupQueue:
		l.queueStore.QUEUE = name
		l.Missing &^= QueueTable.Lookup("QUEUE").Bit
	default:
		l.valuesStore = Values{table: l.Table, numbers: make([]int, len(l.Table.List)), texts: make([]string, len(l.Table.List))}
		l.values = &l.valuesStore
		l.values.texts[0], l.values.texts[2] = SplitProbeItem(item)
		l.Missing &^= l.Table.List[0].Bit
	}
}
