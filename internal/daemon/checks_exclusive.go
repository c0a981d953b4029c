package daemon

import (
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations/sample"
)

// inputModesPause is the least time between two inquiries for the handles of new readers.
const inputModesPause = 30 * time.Second

// inputModes follows whether the readers of some queues have them open for exclusive input. It asks once for each new
// reader. Only current is safe for concurrent use.
type inputModes struct {
	isAsked   map[string]bool // by queue
	askedAt   time.Time
	exclusive atomic.Pointer[map[string]bool]
}

// reset selects the queues, and makes an inquiry due for each.
func (m *inputModes) reset(queues []*sample.Row) {
	m.askedAt = time.Time{}
	m.isAsked = make(map[string]bool, len(queues))
	for _, row := range queues {
		m.isAsked[row.Queue] = false
	}
}

// update adds a sample. A queue without a reader keeps the mode of its last one.
func (m *inputModes) update(rows []sample.Row, read func([]*sample.Row) (map[string]bool, error)) error {
	known, exclusive := m.current(), map[string]bool{}
	defer m.exclusive.Store(&exclusive)
	var due []*sample.Row
	for queue, isAsked := range m.isAsked {
		row := peers.RowNamed(rows, queue)
		if row == nil {
			continue
		}
		if known[queue] && len(row.Readers) <= 1 {
			exclusive[queue] = true
		}
		if len(row.Readers) != 1 {
			m.isAsked[queue] = false
		} else if !isAsked {
			due = append(due, row)
		}
	}
	if len(due) == 0 || time.Since(m.askedAt) < inputModesPause {
		return nil
	}
	m.askedAt = time.Now()
	found, err := read(due)
	for queue, isExclusive := range found {
		exclusive[queue] = isExclusive
		m.isAsked[queue] = true
	}
	return err
}

// current marks the queues with an exclusive reader.
func (m *inputModes) current() map[string]bool {
	if exclusive := m.exclusive.Load(); exclusive != nil {
		return *exclusive
	}
	return nil
}
