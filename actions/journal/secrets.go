package journal

import (
	"bytes"
	"encoding/json"

	"github.com/situationd/situationd/internal/util/redact"
)

// withoutSecrets hides the secrets in the addresses of a line. Earlier releases wrote the whole address of
// a webhook, and their lines are still read.
func withoutSecrets(line []byte) []byte {
	if !bytes.Contains(line, []byte("://")) || (!bytes.Contains(line, []byte(`"action":"webhook `)) && !bytes.Contains(line, []byte(`"action":"exec `))) {
		return line
	}
	var e Entry
	if json.Unmarshal(line, &e) != nil {
		return line
	}
	names := []string{e.QMgr, e.Queue, e.Channel}
	action, reason := redact.Text(e.Action, names...), redact.Echo(e.Reason, e.Action, names...)
	if action == e.Action && reason == e.Reason {
		return line
	}
	e.Action, e.Reason = action, reason
	hidden, err := json.Marshal(e)
	if err != nil {
		return nil
	}
	return hidden
}
