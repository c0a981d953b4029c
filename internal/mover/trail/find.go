package trail

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"time"
)

// MaxMoves limits the result of a search. Many messages may have the same CorrelId.
const MaxMoves = 1000

// MoveRecord is one attempt to move one message.
type MoveRecord struct {
	Time      time.Time  `json:"time"`
	Result    Result     `json:"result"`
	MsgID     string     `json:"msg_id"`
	CorrelID  string     `json:"correl_id"`
	PutTime   *time.Time `json:"put_time"` // null if the message has none
	Queue     string     `json:"queue"`
	Target    string     `json:"target"` // the queue manager that the cluster chose
	Run       string     `json:"run"`    // the id of the run's lines in the journal
	Situation string     `json:"situation"`
	Reason    string     `json:"reason"`

	unit string
}

// Found is the result of a search.
type Found struct {
	Moves []MoveRecord `json:"moves"` // oldest first
	// More is set if older moves are left out, because there are more than 1,000.
	More bool `json:"more"`
	// From and To are the period that the files cover. From is null if there is no file.
	From *time.Time `json:"from"`
	To   time.Time  `json:"to"`
	// Unreadable counts lines that are damaged, or that a newer version wrote.
	Unreadable int `json:"unreadable_lines"`
	// Unrecorded counts messages that moved while the file could not be written.
	Unrecorded int `json:"unrecorded_messages"`
}

// Find returns the moves of the messages whose MsgId or CorrelId is id. It reads the file and its
// rotated predecessors as a stream, and works while a daemon writes.
func Find(ctx context.Context, path string, id ID) (Found, error) {
	s := search{id: id, idText: []byte(id.String()), units: map[string]bool{}, found: Found{Moves: []MoveRecord{}, To: time.Now().UTC()}}
	err := eachLine(ctx, path, func(text []byte) {
		if !s.read(text) {
			s.found.Unreadable++
		}
	})
	if err != nil {
		return Found{}, err
	}
	return s.found, nil
}

// dropOldest limits the moves to MaxMoves.
func (f *Found) dropOldest() {
	if excess := len(f.Moves) - MaxMoves; excess > 0 {
		f.Moves, f.More = f.Moves[excess:], true
	}
}

// search is the state of one call of Find.
type search struct {
	id     ID
	idText []byte
	units  map[string]bool // units in found.Moves whose outcome has not been read
	found  Found
}

// read adds a line to the result, and reports whether the line is readable. It decodes only the lines
// that can matter, because decoding all would take minutes.
func (s *search) read(text []byte) bool {
	if !isReadable(text) {
		return false
	}
	head, _, _ := bytes.Cut(text, []byte(`"messages":`))
	_, unit, _ := bytes.Cut(head, []byte(`"unit":"`))
	unit, _, _ = bytes.Cut(unit, []byte(`"`))
	if s.found.From != nil && !s.units[string(unit)] && !bytes.Contains(head, []byte(`"unrecorded":`)) && !bytes.Contains(text, s.idText) {
		return true
	}
	var l line
	if json.Unmarshal(text, &l) != nil {
		return false
	}
	if s.found.From == nil {
		s.found.From = &l.Time
	}
	s.found.Unrecorded += l.Unrecorded
	s.apply(&l)
	return true
}

// apply adds the matching messages of a line. If the line has a unit's outcome, it updates that unit's moves.
func (s *search) apply(l *line) {
	listed := s.matches(l)
	if l.Result == started && len(listed) > 0 {
		s.units[l.Unit] = true
	} else if s.units[l.Unit] {
		delete(s.units, l.Unit)
		listed = s.settle(l, listed)
	}
	s.found.Moves = append(s.found.Moves, listed...)
	s.found.dropOldest()
}

// settle applies an outcome line to the moves of its unit. It returns the moves that the outcome line lists
// but the unit's first line did not.
func (s *search) settle(l *line, listed []MoveRecord) []MoveRecord {
	for i := range s.found.Moves {
		m := &s.found.Moves[i]
		if m.unit != l.Unit {
			continue
		}
		m.Time = l.Time
		m.Result = l.Result
		m.Reason = l.Reason
		if len(l.Messages) == 0 {
			continue
		}
		if at := slices.IndexFunc(listed, func(o MoveRecord) bool { return o.MsgID == m.MsgID && o.CorrelID == m.CorrelID }); at >= 0 {
			*m = listed[at]
			listed = slices.Delete(listed, at, at+1)
		} else {
			m.Result, m.Reason = BackedOut, "its unit of work ended without it"
		}
	}
	return listed
}

// matches returns the moves of the line's messages that have the id.
func (s *search) matches(l *line) []MoveRecord {
	var moves []MoveRecord
	for _, m := range l.Messages {
		if m.MsgID != s.id && m.CorrelID != s.id {
			continue
		}
		move := MoveRecord{
			Time: l.Time, Result: l.Result, Reason: l.Reason, MsgID: m.MsgID.String(), CorrelID: m.CorrelID.String(),
			Queue: l.Queue, Target: m.Target, Run: l.ID, Situation: l.Situation, unit: l.Unit,
		}
		if !m.PutTime.IsZero() {
			move.PutTime = &m.PutTime
		}
		if l.Result == started {
			move.Result, move.Reason = InDoubt, "the outcome of the commit was not recorded"
		}
		moves = append(moves, move)
	}
	return moves
}
