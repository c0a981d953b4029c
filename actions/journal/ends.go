package journal

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// endsTailSize is how many bytes at the end of the journal are read after a restart. The attempts that
// were unfinished when the daemon stopped are among the last lines.
const endsTailSize = 1 << 20

// Ends returns the results of the finished attempts near the end of the file, by AttemptKey.
func (j *Journal) Ends() map[string]Result {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.file == nil {
		return nil
	}
	from := max(j.end-endsTailSize, 0)
	tail := make([]byte, j.end-from)
	if _, err := j.file.ReadAt(tail, from); err != nil {
		return nil // unfinished attempts are then in doubt, as without a journal
	}
	out := map[string]Result{}
	for line := range bytes.Lines(tail) {
		attempt, result, ok := parseResult(line)
		if !ok {
			continue // the first line may be cut off
		}
		switch result {
		case Started:
			// An earlier result with this key is from a failure before the attempt started. Forget it.
			delete(out, attempt)
		case Done, Failed, InDoubt:
			out[attempt] = result
		case Superseded:
			// The last line of an intent has the number of its last attempt, which may have had an effect.
			if out[attempt] == "" {
				out[attempt] = result
			}
		default:
		}
	}
	return out
}

// parseResult returns the AttemptKey and the result of a line.
func parseResult(line []byte) (attempt string, result Result, ok bool) {
	var e struct {
		ID      string `json:"id"`
		Attempt int    `json:"attempt"`
		Result  Result `json:"result"`
	}
	if json.Unmarshal(line, &e) != nil {
		return "", "", false
	}
	return AttemptKey(e.ID, e.Attempt), e.Result, true
}

// AttemptKey identifies one attempt of an action in the result of Ends.
func AttemptKey(id string, attempt int) string { return fmt.Sprintf("%s %d", id, attempt) }
