package gameday

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// work is what the watchdogs of a play have done.
type work struct {
	alters, moved int
	runningMoves  int // their messages are not in moved yet
}

func (w work) changes() int { return w.alters + w.moved + w.runningMoves }

// journals follows the journals of all daemons. They show the work of both drivers in the same way.
type journals struct {
	dir string

	mu      sync.Mutex
	offsets map[string]int64 // by file: the bytes that are read
	// commands has the work by file and attempt. A later line of an attempt corrects the earlier one.
	commands map[[2]string]work
}

// watchdogsWork returns the work of the daemons, or that of the models, which have no journal.
func (p *play) watchdogsWork() work {
	sum, err := p.journals.sum()
	p.check(err)
	p.ledger.mu.Lock()
	defer p.ledger.mu.Unlock()
	sum.alters += p.ledger.ofModels.alters
	sum.moved += p.ledger.ofModels.moved
	return sum
}

func (j *journals) sum() (sum work, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.offsets == nil {
		j.offsets, j.commands = map[string]int64{}, map[[2]string]work{}
	}
	files, err := filepath.Glob(filepath.Join(j.dir, "*", "daemon", "*", "actions.jsonl"))
	for _, file := range files {
		err = errors.Join(err, j.readNewLines(file))
	}
	for _, w := range j.commands {
		sum.alters += w.alters
		sum.moved += w.moved
		sum.runningMoves += w.runningMoves
	}
	return sum, err
}

func (j *journals) readNewLines(file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Seek(j.offsets[file], io.SeekStart); err != nil {
		return err
	}
	for lines := bufio.NewReader(f); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil // the rest of the line is being written
		}
		var e journal.Entry
		if err := errors.Join(err, json.Unmarshal(line, &e)); err != nil {
			return err
		}
		j.offsets[file] += int64(len(line))
		command, w := workOf(&e)
		j.commands[[2]string{file, command}] = w
	}
}

// workOf returns the work that a line reports, and the command that it belongs to.
func workOf(e *journal.Entry) (command string, w work) {
	command = journal.AttemptKey(e.ID, e.Attempt)
	isDone := e.Result == journal.Done
	switch {
	case e.Result == journal.Would:
	case strings.HasPrefix(e.Action, "redistribute") && e.Result == journal.Started:
		w.runningMoves = 1
	case e.Left != nil:
		w.moved = e.Moved + e.Left.Astray()
	case isDone && strings.Contains(e.ID, ":protect:"): // it writes a line for each attribute of one ALTER
		command, _, _ = strings.CutLast(e.ID, ".")
		w.alters = 1
	case isDone && e.Queue != "" && e.After != nil:
		w.alters = 1
	}
	return command, w
}

// The targets that limit moves and ALTERs could not fail if these counts were 0.
func TestJournals_CountTheWorkOfBothDrivers(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, d := range []driver{mqiDriver, embeddedDriver} {
		o, _ := outageOf(t, "1a").on(d)
		if r := playAlone(t, o, byPriority, phases[0], publishedSeed); r.Alters != 2 || r.Moved == 0 {
			t.Errorf("%s: %d ALTERs, and %d messages moved", d, r.Alters, r.Moved)
		}
	}
}
