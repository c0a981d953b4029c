package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/apitype"
)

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

func actionsQuery(values url.Values, now time.Time) (apitype.ActionsQuery, error) {
	q := apitype.ActionsQuery{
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
			return q, fmt.Errorf("%s must be a number from 1 to %d", name, largestPage)
		}
		q.Limit, q.Last = n, q.Last || name == "last"
	}
	isStrayBefore := q.Before != "" && !q.Last
	isStrayAfter := q.Last && q.After != ""
	if isStrayBefore || isStrayAfter {
		return q, errors.New(`the parameter "before" goes only with "last", and "after" only with "limit"`)
	}
	for name, at := range map[string]*time.Time{"since": &q.Filter.Since, "until": &q.Filter.Until} {
		if text := values.Get(name); text != "" {
			var err error
			if *at, err = apitype.Moment(text, now); err != nil {
				return q, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return q, nil
}
