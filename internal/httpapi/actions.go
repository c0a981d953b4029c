package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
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

// actions serves the unfiltered journal page by page.
func (a *api) actions(w http.ResponseWriter, r *http.Request) {
	values := url.Values{}
	for _, name := range []string{"after", "limit"} {
		values[name] = r.URL.Query()[name]
	}
	a.lines(w, r, values)
}

// journal serves the lines that match a filter, from the beginning or from the end.
func (a *api) journal(w http.ResponseWriter, r *http.Request) { a.lines(w, r, r.URL.Query()) }

func (a *api) lines(w http.ResponseWriter, r *http.Request, values url.Values) {
	query, err := actionsQuery(values, time.Now())
	if err != nil {
		a.fail(w, http.StatusBadRequest, err)
		return
	}
	page, err := a.daemon.Actions(r.Context(), query)
	switch {
	case errors.Is(err, ErrBadPlace):
		a.fail(w, http.StatusBadRequest, err)
		return
	case err != nil:
		a.fail(w, http.StatusInternalServerError, err)
		return
	}
	a.json(w, http.StatusOK, page)
}

func actionsQuery(values url.Values, now time.Time) (ActionsQuery, error) {
	q := ActionsQuery{
		After: values.Get("after"), Before: values.Get("before"), Limit: defaultPage,
		Filter: journal.Filter{Queue: values.Get("queue"), Situation: values.Get("situation"), Result: values.Get("result")},
	}
	for _, name := range []string{"limit", "last"} {
		text := values.Get(name)
		if text == "" {
			continue
		}
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > largestPage {
			return q, fmt.Errorf("%s is a number from 1 to %d", name, largestPage)
		}
		q.Limit, q.Last = n, q.Last || name == "last"
	}
	isStrayBefore := q.Before != "" && !q.Last
	isStrayAfter := q.Last && q.After != ""
	if isStrayBefore || isStrayAfter {
		return q, errors.New("use before with last, and after with limit")
	}
	for name, at := range map[string]*time.Time{"since": &q.Filter.Since, "until": &q.Filter.Until} {
		if text := values.Get(name); text != "" {
			var err error
			if *at, err = Moment(text, now); err != nil {
				return q, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return q, nil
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
