package daemon

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/util/atomicfile"
)

const (
	holdsFileName   = "holds.json"
	observeFileName = "observe.db"
)

// stateFiles is the daemon's database, with the holds in a separate file. A hold is an operator's order, so it
// must survive a switch between observe.db and state.db, and the removal of a database. The database has a
// copy of the holds, which replaces a missing holds.json.
type stateFiles struct {
	*statedb.DB
	holdsPath string

	mu    sync.Mutex
	holds []decide.PersonHold
}

// holdsFile is the content of holds.json.
type holdsFile struct {
	Holds *[]decide.PersonHold `json:"holds"`
}

// openState opens the state in a locked folder. Observe mode has its own database, so that simulated changes never mix
// with real ones.
func openState(dir string, observe bool, logger hclog.Logger) (*stateFiles, error) {
	path, otherPath := datadir.StatePath(dir), filepath.Join(dir, observeFileName)
	if observe {
		path, otherPath = otherPath, path
	}
	s := &stateFiles{holdsPath: filepath.Join(dir, holdsFileName)}
	exists, err := s.readHoldsFile()
	if err != nil {
		return nil, err
	}
	if !exists && (observe || isNewer(otherPath, path)) { // an older observe.db is from before the daemon began to act
		if err := s.importFrom(otherPath); err != nil {
			logger.Warn("cannot read the holds of the daemon's last run; list the holds in force with situationd status", "error", err)
		}
	}
	if s.DB, err = statedb.Open(path); err != nil {
		return nil, err
	}
	stored, err := s.DB.LoadActions()
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if !exists {
		s.holds = append(s.holds, withoutHoldsIn(stored.Holds, s.holds)...)
	}
	if holds := s.holds; !exists || !slices.Equal(stored.Holds, holds) {
		if err := s.SaveActions(statedb.Update{Holds: &holds}); err != nil { // a full disk must not prevent the start
			logger.Warn("cannot store the holds; they are in force nevertheless", "error", err)
		}
	}
	return s, nil
}

// isNewer reports whether the file at path exists and is at least as recent as the file than, which may be
// missing.
func isNewer(path, than string) bool {
	info, err := os.Stat(path)
	other, otherErr := os.Stat(than)
	return err == nil && (otherErr != nil || !info.ModTime().Before(other.ModTime()))
}

func (s *stateFiles) readHoldsFile() (exists bool, err error) {
	data, err := os.ReadFile(s.holdsPath)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read the holds: %w", err)
	}
	var file holdsFile
	if json.Unmarshal(data, &file) != nil || file.Holds == nil || slices.ContainsFunc(*file.Holds, func(h decide.PersonHold) bool { return h.Queue == "" }) {
		return false, fmt.Errorf("read the holds: %s is damaged; move it away, and the daemon takes the holds from its state", s.holdsPath)
	}
	s.holds = *file.Holds
	return true, nil
}

// importFrom reads the holds of the other mode's database, if it exists.
func (s *stateFiles) importFrom(path string) error {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, err := statedb.Open(path)
	if err != nil {
		return err
	}
	stored, err := db.LoadActions()
	s.holds = stored.Holds
	return errors.Join(err, db.Close())
}

// withoutHoldsIn returns the holds of a list that another list lacks.
func withoutHoldsIn(list, other []decide.PersonHold) []decide.PersonHold {
	return slices.DeleteFunc(slices.Clone(list), func(h decide.PersonHold) bool {
		return slices.ContainsFunc(other, func(o decide.PersonHold) bool { return o.Same(&h) })
	})
}

func (s *stateFiles) writeHoldsFile(holds []decide.PersonHold) error {
	data, err := json.MarshalIndent(holdsFile{Holds: new(append([]decide.PersonHold{}, holds...))}, "", "  ")
	if err == nil {
		err = atomicfile.Write(s.holdsPath, append(data, '\n'), 0o640)
	}
	if err != nil {
		return fmt.Errorf("store the holds: %w", err)
	}
	return nil
}

// LoadActions returns the state of the database, with the holds of the file.
func (s *stateFiles) LoadActions() (statedb.Stored, error) {
	stored, err := s.DB.LoadActions()
	s.mu.Lock()
	defer s.mu.Unlock()
	stored.Holds = slices.Clone(s.holds)
	return stored, err
}

// SaveActions stores an update. It writes the holds file first, so that the next start finds the new holds
// after a crash at any point.
func (s *stateFiles) SaveActions(u statedb.Update) error {
	if u.Holds == nil {
		return s.DB.SaveActions(u)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.writeHoldsFile(*u.Holds); err != nil {
		return err
	}
	s.holds = slices.Clone(*u.Holds)
	return s.DB.SaveActions(u)
}
