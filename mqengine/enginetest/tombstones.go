package enginetest

import (
	"strings"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/store"
)

// tombstones tracks the repository records that nodes write. It counts how often an owner withdrew a
// definition, and how often that removed a live record on another node.
type tombstones map[recordAt]bool // true if the record is live

type recordAt struct {
	node *node
	key  string
}

const recordPrefix = repository.Prefix + "rec/"

// wrote updates the counts from a queue manager's store operations.
func (t tombstones) wrote(n *node, ops []store.Op) {
	for i := range ops {
		op := &ops[i]
		if op.Kind != store.OpSetRecord || !strings.HasPrefix(op.Key, recordPrefix) {
			continue
		}
		k := recordAt{n, op.Key}
		qmid, deleted := tombstone(op.Value)
		switch {
		case !deleted:
			t[k] = true
			continue
		case strings.HasPrefix(qmid, n.name+"_"):
			n.s.counts.Tombstones++
		case t[k]:
			n.s.counts.TombstonesUsed++
		}
		t[k] = false
	}
}

// tombstone decodes the start of a stored record: expiry, kind, names, sequence number and the deleted flag.
func tombstone(value []byte) (qmid string, deleted bool) {
	r := wire.NewReader(value)
	r.Int()
	r.Byte()
	r.Bytes()
	qmid = string(r.Bytes())
	r.Bytes()
	r.Bytes()
	r.Uint()
	return qmid, r.Bool() && r.Err() == nil
}
