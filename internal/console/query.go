package console

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

// query holds the validated parameters of a request.
type query struct {
	user                             User
	state                            triage.Group
	search                           string         // in lower case
	pattern                          *regexp.Regexp // nil unless search has * or ?
	status                           apitype.QueueStatus
	protection                       apitype.QueueProtection
	sort                             string
	page                             int
	all                              string
	watched, protected               string
	actions                          actionFilter
	queue, from, bind, cluster, span string
	report                           reportQuery
	toQMgr                           string
	arriving                         bool
	localOnly                        bool
	values                           url.Values
}

// badQuery is an error in the parameters of a request.
type badQuery struct{ text string }

func (e *badQuery) Error() string { return e.text }

func badQueryf(format string, args ...any) error { return &badQuery{fmt.Sprintf(format, args...)} }

const maxSearchLength = 200

// param parses one parameter into a query.
type param func(q *query, value string) error

// Parameters that several views share.
var (
	stateParam = param(func(q *query, v string) error {
		if !slices.Contains(triage.Groups, triage.Group(v)) {
			return badQueryf("state must be one of %s, not %q", joinWords(triage.Groups), v)
		}
		q.state = triage.Group(v)
		return nil
	})
	findParam = param(func(q *query, v string) error {
		if len(v) > maxSearchLength {
			return badQueryf("q has more than %d characters", maxSearchLength)
		}
		q.search = strings.ToLower(strings.TrimSpace(strings.ToValidUTF8(v, "\uFFFD")))
		if strings.ContainsAny(q.search, "*?") {
			wildcards := strings.NewReplacer(`\*`, ".*", `\?`, ".")
			q.pattern = regexp.MustCompile("^" + wildcards.Replace(regexp.QuoteMeta(q.search)) + "$") // all other characters are quoted
		}
		return nil
	})
	pageParam = param(func(q *query, v string) error {
		n, err := strconv.Atoi(v)
		if err != nil || n < 1 {
			return badQueryf("page must be a number from 1, not %q", v)
		}
		q.page = n
		return nil
	})
)

// sortParam returns the parser of the parameter sort for a table.
func sortParam[T any](columns map[string]func(x, y *T) int) param {
	return func(q *query, v string) error {
		if _, ok := columns[strings.TrimPrefix(v, "-")]; !ok {
			return badQueryf("sort must be one of %s, with - before it for the greatest first, not %q", joinWords(slices.Sorted(maps.Keys(columns))), v)
		}
		q.sort = v
		return nil
	}
}

// overviewParams are the parameters of the overview.
var overviewParams = map[string]param{
	"state": stateParam, "q": findParam, "page": pageParam, "sort": sortParam(rowSorts), "first_hand": firstHandParam,
	"all":       func(q *query, v string) error { return parseChoice("all", v, &q.all, "site", "queues", "situations") },
	"watched":   func(q *query, v string) error { return parseChoice("watched", v, &q.watched, "no") },
	"protected": func(q *query, v string) error { return parseChoice("protected", v, &q.protected, "no") },
}

// queuesParams are the parameters of the table of queues.
var queuesParams = map[string]param{
	"state": stateParam, "q": findParam, "page": pageParam, "sort": sortParam(queueSorts), "first_hand": firstHandParam,
	"all": overviewParams["all"], "watched": overviewParams["watched"], "protected": overviewParams["protected"],
	"status": func(q *query, v string) error { return parseChoice("status", v, &q.status, apitype.QueueStatuses...) },
	"protection": func(q *query, v string) error {
		return parseChoice("protection", v, &q.protection, apitype.QueueProtections...)
	},
	"queue": func(q *query, v string) error {
		q.queue = v
		return nil
	},
}

func parseChoice[T ~string](name, value string, dst *T, choices ...T) error {
	if !slices.Contains(choices, T(value)) {
		return badQueryf("%s must be %s, not %q", name, joinWords(choices), value)
	}
	*dst = T(value)
	return nil
}

func joinWords[T ~string](list []T) string {
	out := make([]string, len(list))
	for i := range list {
		out[i] = string(list[i])
	}
	return strings.Join(out, ", ")
}

// readQuery validates the parameters of a view. It ignores empty ones, because forms send their empty
// fields too.
func readQuery(values url.Values, known map[string]param, q *query) error {
	q.values = values
	for _, name := range slices.Sorted(maps.Keys(values)) {
		parse, ok := known[name]
		if !ok {
			return badQueryf("this view has no parameter %q; it has %s", name, joinWords(slices.Sorted(maps.Keys(known))))
		}
		if len(values[name]) > 1 {
			return badQueryf("%s is given more than once", name)
		}
		if values[name][0] == "" {
			continue
		}
		if err := parse(q, values[name][0]); err != nil {
			return err
		}
	}
	return nil
}

// matchesSearch reports whether any of the texts contains the search term. A pattern must match a whole text.
func (q *query) matchesSearch(texts ...string) bool {
	if q.pattern != nil {
		return slices.ContainsFunc(texts, func(t string) bool { return q.pattern.MatchString(strings.ToLower(t)) })
	}
	return q.search == "" || slices.ContainsFunc(texts, func(t string) bool { return strings.Contains(strings.ToLower(t), q.search) })
}

// sortRows sorts rows by a column, in descending order if by starts with "-". Ties are sorted by name.
func sortRows[T any](rows []T, by string, columns map[string]func(x, y *T) int, name func(*T) string) {
	column, descending := strings.CutPrefix(by, "-")
	compare := columns[column]
	slices.SortFunc(rows, func(x, y T) int {
		if compare != nil {
			if c := compare(&x, &y); c != 0 && descending {
				return -c
			} else if c != 0 {
				return c
			}
		}
		if column == "name" && descending {
			return strings.Compare(name(&y), name(&x))
		}
		return strings.Compare(name(&x), name(&y))
	})
}

// paginate returns one page of rows.
func paginate[T any](rows []T, page, size int, paged bool) (part []T, current, pages int) {
	if !paged {
		return append([]T{}, rows[:min(size, len(rows))]...), 1, 1
	}
	pages = max(1, (len(rows)+size-1)/size)
	current = min(max(page, 1), pages)
	return append([]T{}, rows[(current-1)*size:min(current*size, len(rows))]...), current, pages
}
