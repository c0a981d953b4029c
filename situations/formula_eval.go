package situations

import "math/bits"

// evaluation contains the inputs of a formula's terms. It is reused from row to row, so evaluating allocates
// nothing.
type evaluation struct {
	table   *attributeTable
	attrs   *Attributes
	channel *ChannelAttributes
	qmgr    *QMgrAttributes
	values  *Values
	row     *Row
	lever   Lever
	missing uint64 // bits of attributes without a value
	// failed is set if a term had no value or no finite result. The verdict is then unknown, whatever
	// the operators returned.
	failed bool
	extraInputs

	// The pointers above point into these fields, so that loading a row allocates nothing.
	queueStore   Attributes
	channelStore ChannelAttributes
	qmgrStore    QMgrAttributes
	valuesStore  Values
}

// extraInputs are the inputs of a formula that do not come from its row.
type extraInputs struct {
	history    []series    // one series for each history function, updated to this sample
	refs       []Verdict   // for each referenced situation, whether it is open
	hostValues []hostValue // host and probe values
}

var (
	readyBit   = queueTable.lookup("READY_ELSEWHERE").bit
	readersBit = queueTable.lookup("READERS_ELSEWHERE").bit
)

// load prepares the evaluation of one row. It checks only the attributes whose bits are set in uses.
func (e *evaluation) load(row *Row, uses uint64) {
	e.row, e.missing, e.failed = row, 0, false
	e.attrs, e.channel, e.qmgr = &e.queueStore, &e.channelStore, &e.qmgrStore
	switch a := row.Env.(type) {
	case Attributes:
		e.table, e.queueStore = queueTable, a
	case *Attributes:
		e.table, e.attrs = queueTable, a
	case ChannelAttributes:
		e.table, e.channelStore = channelTable, a
	case QMgrAttributes:
		e.table, e.qmgrStore = qmgrTable, a
	case Values:
		e.table, e.valuesStore = a.table, a
		e.values = &e.valuesStore
	default:
		e.table, e.missing = tableOf(row.Item().Group), ^uint64(0) // no sample, no values
		return
	}
	for _, name := range row.Missing {
		if a := e.table.lookup(name); a != nil {
			e.missing |= a.bit
		}
	}
	if e.table == queueTable {
		e.markMissingInstanceCounts(row, uses)
	}
	e.markBlanksMissing(uses)
}

// markMissingInstanceCounts determines whether READY_ELSEWHERE and READERS_ELSEWHERE have values. They are
// counted from the row's instances, not sampled.
func (e *evaluation) markMissingInstanceCounts(row *Row, uses uint64) {
	e.missing &^= readyBit | readersBit
	if !row.InstancesKnown {
		e.missing |= readyBit | readersBit
	}
	if uses&readersBit != 0 && !readersKnown(row.Instances) {
		e.missing |= readersBit
	}
}

// markBlanksMissing marks keyword attributes with a blank text as missing. A queue manager returns a blank for
// data that it does not collect.
func (e *evaluation) markBlanksMissing(uses uint64) {
	for rest := uses & e.table.keywordBits; rest != 0; rest &= rest - 1 {
		if a := &e.table.list[bits.TrailingZeros64(rest)]; a.text(e) == "" {
			e.missing |= a.bit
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

func (e *evaluation) readyElsewhere() int {
	return ReadyElsewhere(e.row, e.lever)
}

func (e *evaluation) readersElsewhere() int {
	n := 0
	for x := range e.row.OtherInstances() {
		n += x.Readers
	}
	return n
}

// countReaders counts the handles whose APPLTAG matches a pattern.
func (e *evaluation) countReaders(pattern string) int {
	n := 0
	for i := range e.row.Readers {
		if glob(pattern, e.row.Readers[i].ApplTag) {
			n++
		}
	}
	return n
}
