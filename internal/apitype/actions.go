package apitype

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rulefile"
)

// ActionsQuery selects lines of the journal.
type ActionsQuery struct {
	// After is the Next cursor of an earlier page, or "" for the beginning.
	After string
	// Last selects the last lines. With Before, the Prev cursor of an earlier page, it selects the
	// lines before that page.
	Last   bool
	Before string
	Limit  int
	Filter journal.Filter
}

// ActionsPage is a part of the journal. With a filter, a page can be short or empty although more
// lines follow.
type ActionsPage struct {
	Actions []json.RawMessage `json:"actions"`
	Next    string            `json:"next"` // the cursor for after; "" if there are no more lines yet
	// Prev is the cursor for before, or "" at the beginning. Only a request with last returns it.
	Prev *string `json:"prev,omitempty"`
}

// Moment parses an RFC 3339 time, or a duration that is subtracted from now.
func Moment(text string, now time.Time) (time.Time, error) {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, nil
	}
	d, err := rulefile.ParseDuration(text)
	if err != nil || d <= 0 {
		return time.Time{}, fmt.Errorf("%q is neither a duration such as 2h nor a time such as 2026-01-31T08:00:00Z", text)
	}
	return now.Add(-d), nil
}
