package daemon

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// samplingStore is the state as the runner's loop writes it. Its writes fail once the disk hangs, so that samples, alerts
// and the reports for the peers go on as they do on a full disk.
type samplingStore struct {
	situations.NoteStore
	state State
	disk  *diskWatch

	turn    chan struct{}       // held until a write has ended, even if its caller has given up
	records map[rule.Key][]byte // the items that the runner knows to be stored
	waits   atomic.Bool         // the runner's loop waits for a write
	gaveUp  atomic.Bool         // the last commit has failed because of a hang
}

// Load implements situations.StateStore.
func (s *samplingStore) Load() ([]situations.ItemRecord, error) {
	records, err := s.state.Load()
	s.records = map[rule.Key][]byte{}
	for _, r := range records {
		s.records[r.Key] = r.Data
	}
	return records, err
}

// Commit implements situations.StateStore. A transaction that ends after Commit has failed is undone, or a restart would
// run its outdated intents.
func (s *samplingStore) Commit(ctx context.Context, changes []situations.ItemChange, intents []rule.Intent) error {
	var before []situations.ItemChange
	var added statedb.Update
	for _, c := range changes {
		before = append(before, situations.ItemChange{Key: c.Key, Data: s.records[c.Key]})
	}
	for i := range intents {
		added.Finished = append(added.Finished, intents[i].ID)
	}
	err := s.write(func() error { return s.state.Commit(ctx, changes, intents) }, func() {
		if err := errors.Join(s.state.Commit(ctx, before, nil), s.state.SaveActions(added)); err != nil {
			s.disk.daemon.logger.Error("cannot undo a decision from before the disk hung; a restart may act on it", "error", err)
		}
	})
	s.gaveUp.Store(errors.Is(err, ErrDiskHangs))
	if err != nil {
		return err
	}
	for _, c := range changes {
		s.records[c.Key] = c.Data
		if c.Data == nil {
			delete(s.records, c.Key)
		}
	}
	return nil
}

// Note stores a text. After an error it may be stored nevertheless.
func (s *samplingStore) Note(name, value string) error {
	return s.write(func() error { return s.NoteStore.Note(name, value) }, func() {})
}

// write waits for do until the disk hangs. If do succeeds after that, undo follows it.
func (s *samplingStore) write(do func() error, undo func()) error {
	answering := s.disk.untilHang()
	s.waits.Store(true)
	defer s.waits.Store(false)
	select {
	case s.turn <- struct{}{}:
	case <-answering.Done():
		return context.Cause(answering)
	}
	return filework.Await(answering, do, func(isLate bool) {
		if isLate {
			undo()
		}
		<-s.turn
	})
}

// wait returns when the last write has ended. No write may follow.
func (s *samplingStore) wait() { s.turn <- struct{}{} }

// commitErr returns the reason why the runner cannot store its decisions, unless that is a hang, which has its own texts.
func (s *samplingStore) commitErr() string {
	if s.gaveUp.Load() {
		return ""
	}
	return s.disk.daemon.runner.CommitErr()
}
