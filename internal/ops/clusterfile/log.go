package clusterfile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"time"
)

// Entry is a line of the change log: a command that was run to make a member match the file.
type Entry struct {
	Seq     uint64    `json:"seq"`
	Time    time.Time `json:"time"`
	By      string    `json:"by"`
	QMgr    string    `json:"qmgr"`
	Command string    `json:"command"`
	Result  string    `json:"result"` // done or failed
	Reason  string    `json:"reason"`
}

// Results of an Entry.
const (
	Done   = "done"
	Failed = "failed"
)

// maxEntry is the longest line of a log.
const maxEntry = 1 << 20

// ReadLog reads a change log. The last line may be cut short by a crash; any other
// damage is an error that names the line.
func ReadLog(text []byte) ([]Entry, error) {
	var out []Entry
	lines := bufio.NewScanner(bytes.NewReader(text))
	lines.Buffer(nil, maxEntry)
	for n := 1; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		var e Entry
		err := json.Unmarshal(lines.Bytes(), &e)
		isOutOfOrder := len(out) > 0 && e.Seq <= out[len(out)-1].Seq
		if err == nil && (e.Seq == 0 || isOutOfOrder) {
			err = fmt.Errorf("the sequence number %d is out of order", e.Seq)
		}
		if err != nil && !bytes.HasSuffix(text, []byte("\n")) && !lines.Scan() {
			return out, nil
		}
		if err != nil {
			return nil, fmt.Errorf("line %d of the change log is damaged: %w", n, err)
		}
		out = append(out, e)
	}
	return out, lines.Err()
}
