package readback

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// recordsPerWrite limits the average cost of a write. A database with more records is not loaded in full after
// every write, because that would take quadratic time.
const recordsPerWrite = 20

type state struct {
	daemon.State
	fail            func(error)
	writesUntilLoad atomic.Int64
}

// Wrap returns a state that reads back its writes. It calls fail if a start would refuse or drop a value.
func Wrap(s daemon.State, fail func(error)) daemon.State {
	return &state{State: s, fail: fail}
}

// Commit stores and checks a tick.
func (s *state) Commit(ctx context.Context, changes []situations.ItemChange, intents []rule.Intent) error {
	if err := s.State.Commit(ctx, changes, intents); err != nil {
		return err
	}
	var written []situations.ItemRecord
	for _, c := range changes {
		if c.Data != nil {
			written = append(written, situations.ItemRecord{Key: c.Key, Data: c.Data})
		}
	}
	s.report(startFrom(written), decode(intents), s.loadIfDue())
	return nil
}

// SaveActions stores and checks an update.
func (s *state) SaveActions(u statedb.Update) error {
	if err := s.State.SaveActions(u); err != nil {
		return err
	}
	s.report(decode(u.Intents), decode(u.Progress), decode(u.Claims), decode(u.Out), s.loadIfDue())
	return nil
}

// SaveAlerts stores and checks the alerts.
func (s *state) SaveAlerts(alerts []notify.SentAlert) error {
	if err := s.State.SaveAlerts(alerts); err != nil {
		return err
	}
	_, err := s.LoadAlerts()
	s.report(err)
	return nil
}

func (s *state) report(errs ...error) {
	if err := errors.Join(errs...); err != nil {
		s.fail(fmt.Errorf("the daemon cannot read back its state: %w", err))
	}
}

// loadIfDue reads the whole database.
func (s *state) loadIfDue() error {
	if s.writesUntilLoad.Add(-1) > 0 {
		return nil
	}
	items, itemsErr := s.Load()
	stored, actionsErr := s.LoadActions()
	records := len(items) + len(stored.Intents) + len(stored.Claims) + len(stored.Out)
	s.writesUntilLoad.Store(int64(records / recordsPerWrite))
	return errors.Join(itemsErr, actionsErr)
}

// decode checks a value that the database stores as JSON.
func decode[T any](value T) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, new(T))
}

// idlePorts are the ports of a runner that only loads its records.
type idlePorts struct {
	situations.Source
	situations.Sink
	situations.StateStore
	records []situations.ItemRecord
}

// Load returns the records.
func (p idlePorts) Load() ([]situations.ItemRecord, error) { return p.records, nil }

// startFrom builds a runner from the records of one queue manager. A warning is a failure too: the runner drops
// a wrong value, but the daemon must not have written it.
func startFrom(records []situations.ItemRecord) error {
	if len(records) == 0 {
		return nil
	}
	var warnings strings.Builder
	ports := idlePorts{records: records}
	_, err := situations.New(situations.Options{
		QMgr: records[0].Key.QMgr, Source: ports, Store: ports, Sink: ports, Rules: &rule.Set{},
		Logger: hclog.New(&hclog.LoggerOptions{Output: &warnings, Level: hclog.Warn}),
	})
	if err == nil && warnings.Len() > 0 {
		return errors.New(warnings.String())
	}
	return err
}
