package console

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/util/wording"
)

// ActionsView is the journal, newest attempt first.
type ActionsView struct {
	Head
	Actions []Action `json:"actions"`
	// Older is the value of the parameter "before" that selects the next page, or null on the last page.
	Older   *time.Time `json:"older"`
	Buttons []Button   `json:"-"`
}

// actionFilter selects attempts.
type actionFilter struct {
	item, action, result, by string
	from, to, before         time.Time
	format                   string
	idle                     string // "no" hides the attempts that had nothing to do
	limit                    int
	// latest is set for lists of recent actions. It hides rule reloads and the lines of observing rules.
	// If item is set, their lines with the result "would" are still shown.
	latest bool
}

func (f *actionFilter) endTime() time.Time {
	if f.before.IsZero() || (!f.to.IsZero() && f.to.Before(f.before)) {
		return f.to
	}
	return f.before
}

// actionChoices maps each kind of action in the filter to its verbs.
var actionChoices = map[string][]string{
	"put":     {"put"},
	"weigh":   {"rank", "priority", "weight"},
	"restore": {"revert"},
	"move":    {"redistribute", "cancel"},
	"program": {"exec", "mqsc", "webhook", "event"},
	"channel": {"start_channel", "stop_channel"},
	"cluster": {"suspend", "resume"},
	"hold":    {"hold", "release"},

	"connection": {"stop_connection"},
}

func (f *actionFilter) matches(a *Action) bool {
	verb, _, _ := strings.Cut(a.Action, " ")
	isMinorObservation := a.Observe && (f.item == "" || a.Result != journal.Would)
	switch {
	case f.item != "" && !strings.Contains(strings.ToLower(a.Item()), f.item):
	case f.action != "" && !slices.Contains(actionChoices[f.action], verb):
	case f.result != "" && strings.ReplaceAll(a.Outcome(), " ", "-") != f.result:
	case f.idle == "no" && f.result == "" && a.isIdle():
	case f.by == "rules" && a.By != "rule", f.by == "people" && (a.By == "rule" || a.Rules != nil):
	case f.latest && (a.Rules != nil || isMinorObservation):
	default:
		return true
	}
	return false
}

// resultChoices returns the outcomes that the filter offers.
func resultChoices() []string {
	var out []string
	for _, o := range outcomes {
		out = append(out, strings.ReplaceAll(o.label, " ", "-"))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

var actionParams = map[string]param{
	"item": func(q *query, v string) error {
		if len(v) > maxSearchLength {
			return badQueryf("item has more than %d characters", maxSearchLength)
		}
		q.actions.item = strings.ToLower(strings.TrimSpace(v))
		return nil
	},
	"action": func(q *query, v string) error {
		return parseChoice("action", v, &q.actions.action, slices.Sorted(maps.Keys(actionChoices))...)
	},
	"result": func(q *query, v string) error {
		return parseChoice("result", v, &q.actions.result, resultChoices()...)
	},
	"idle":   func(q *query, v string) error { return parseChoice("idle", v, &q.actions.idle, "yes", "no") },
	"by":     func(q *query, v string) error { return parseChoice("by", v, &q.actions.by, "rules", "people") },
	"from":   func(q *query, v string) error { return parseTimeParam("from", v, &q.actions.from) },
	"to":     func(q *query, v string) error { return parseTimeParam("to", v, &q.actions.to) },
	"before": func(q *query, v string) error { return parseTimeParam("before", v, &q.actions.before) },
	"order":  func(_ *query, v string) error { return parseChoice("order", v, new(string), "newest") },
	"format": func(q *query, v string) error { return parseChoice("format", v, &q.actions.format, "csv", "jsonl") },
	"limit": func(q *query, v string) error {
		n, err := strconv.Atoi(v)
		if err != nil || n < 1 || n > maxExported {
			return badQueryf("limit must be a number from 1 to %d, not %q", maxExported, v)
		}
		q.actions.limit = n
		return nil
	},
}

// parseTimeParam parses a time. A time without a zone, as a form sends it, is in the zone of this host.
func parseTimeParam(name, v string, dst *time.Time) error {
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02T15:04", "2006-01-02"} {
		if t, err := time.ParseInLocation(layout, v, time.Local); err == nil {
			*dst = t
			return nil
		}
	}
	return badQueryf("%s must be a time such as 2026-12-24T03:00 or 2026-12-24T03:00:00Z, not %q", name, v)
}

var actionsView = &view{
	name: "actions", nav: "actions", params: actionParams, pageDefaults: map[string]string{"idle": "no"},
	document: func(s *site, _ *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
		limit := maxRows
		if q.actions.limit > 0 {
			limit = min(limit, q.actions.limit)
		}
		found, older, err := s.journalReader(snap).search(&q.actions, limit)
		return &ActionsView{Head: snap.head(q.user), Actions: found, Older: optionalTime(older), Buttons: snap.globalButtons(q.user)}, "Actions, situationd " + snap.QMgr, err
	},
}

func (s *site) journalReader(snap *snapshot) *journalReader {
	return &journalReader{
		source: s.source,
		isRunning: func(item string) bool {
			return snap.Jobs[item] != nil || slices.ContainsFunc(snap.Find(func(it *triage.Item) bool { return it.Key.Queue == item }), func(it *triage.Item) bool { return it.Action.Running })
		},
		objectType: func(item string) string {
			if row := snap.Rows[item]; row != nil {
				return row.Type
			}
			return ""
		},
	}
}

// actionsAPI serves /api/v1/actions if the request has a filter, an order or a format. It passes other
// requests to package httpapi, which serves the plain journal.
func (s *site) actionsAPI(w http.ResponseWriter, r *http.Request) {
	values := r.URL.Query()
	if !slices.ContainsFunc(slices.Collect(maps.Keys(values)), func(name string) bool { return name != "after" && name != "limit" }) {
		s.next.ServeHTTP(w, r)
		return
	}
	if values.Get("format") != "" {
		s.export(w, r)
		return
	}
	s.asJSON(actionsView)(w, r)
}

// actionsPage serves the view, or a download if the request has a format.
func (s *site) actionsPage(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("format") != "" {
		s.export(w, r)
		return
	}
	s.page(actionsView)(w, r)
}

// export serves the matching attempts as a download.
func (s *site) export(w http.ResponseWriter, r *http.Request) {
	q := &query{}
	if err := readQuery(r.URL.Query(), actionParams, q); err != nil {
		s.fail(w, r, err)
		return
	}
	limit := maxExported
	if q.actions.limit > 0 {
		limit = q.actions.limit
	}
	snap := s.snapshots.current()
	found, _, err := s.journalReader(snap).search(&q.actions, limit)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	name := "actions-" + fileName(snap.QMgr) + "." + q.actions.format
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	if q.actions.format == "csv" {
		w.Header().Set("Content-Type", "text/csv; charset=utf-8; header=present")
		err = writeCSV(w, found)
	} else {
		w.Header().Set("Content-Type", "application/jsonl")
		lines := json.NewEncoder(w)
		for i := 0; i < len(found) && err == nil; i++ {
			err = lines.Encode(&found[i])
		}
	}
	if err != nil {
		s.logger.Debug("cannot write the HTTP response", "error", err)
	}
}

// fileName makes a queue manager's name safe for use in a file name.
func fileName(s string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' || r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z' || r == '.' {
			return r
		}
		return '_'
	}, s)
}

var csvColumns = []string{
	"time", "qmgr", "item", "action", "before", "after", "result", "reason", "by", "situation", "edge", "mqsc", "moved", "remaining", "duration_ms", "id", "attempt",
}

func writeCSV(w http.ResponseWriter, list []Action) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if err := out.Write(csvColumns); err != nil {
		return err
	}
	for i := range list {
		a := &list[i]
		row := []string{
			a.Time.UTC().Format(time.RFC3339Nano), a.QMgr, report.SpreadsheetText(a.Item()), a.Action, stringOrEmpty(a.Before), stringOrEmpty(a.After), string(a.Result), a.Reason, a.By, a.Situation,
			string(a.Edge), a.MQSC, strconv.Itoa(a.Moved), strconv.Itoa(a.Remaining), strconv.FormatInt(a.DurationMS, 10), a.ID, strconv.Itoa(a.Attempt),
		}
		for i := range row {
			row[i] = escapeFormula(wording.Printable(row[i]))
		}
		if err := out.Write(row); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

func stringOrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// escapeFormula prevents a spreadsheet from evaluating a cell as a formula.
func escapeFormula(s string) string {
	if s != "" && strings.ContainsRune("=+-@\t\r\n", rune(s[0])) {
		return "'" + s
	}
	return s
}

// Days groups the attempts by the day of their start, newest first.
func (v *ActionsView) Days() []Day {
	var out []Day
	for i := range v.Actions {
		at := v.Actions[i].Time.In(time.Local)
		key := at.Format("2006-01-02")
		if len(out) == 0 || out[len(out)-1].key != key {
			out = append(out, Day{key: key, Title: at.Format("Monday, 2 January 2006")})
		}
		last := &out[len(out)-1]
		last.Actions = append(last.Actions, v.Actions[i])
	}
	return out
}

// Day holds the attempts of one day.
type Day struct {
	Title   string
	Actions []Action
	key     string
}

// ActionChoices, ResultChoices and ChoiceWord fill the fields of the filter.
func (*ActionsView) ActionChoices() []string { return slices.Sorted(maps.Keys(actionChoices)) }
func (*ActionsView) ResultChoices() []string { return resultChoices() }
func (*ActionsView) ChoiceWord(s string) string {
	if word, ok := map[string]string{
		"put": "disable or enable put", "weigh": "change rank, priority or weight", "restore": "restore", "move": "move messages", "program": "run something",
		"channel": "start or stop a channel", "cluster": "suspend or resume", "hold": "hold or release",
		"connection": "end a reader's connection",
	}[s]; ok {
		return word
	}
	return strings.ReplaceAll(s, "-", " ")
}

// latestActions returns the newest attempts of one item, or of all items if item is "". It leaves out the
// attempts that had nothing to do. While the journal's disk hangs, it returns none, so that the page can show the hang.
func (s *site) latestActions(snap *snapshot, item string, limit int) ([]Action, error) {
	found, err := s.searchLatest(snap, item, limit)
	if errors.Is(err, apitype.ErrUnavailable) {
		return nil, nil
	}
	return found, err
}

func (s *site) searchLatest(snap *snapshot, item string, limit int) ([]Action, error) {
	j := s.journalReader(snap)
	if item == "" {
		found, _, err := j.search(&actionFilter{idle: "no", latest: true}, limit)
		return found, err
	}
	var out []Action
	found, _, err := j.search(&actionFilter{item: strings.ToLower(item), idle: "no", latest: true}, maxRows)
	for i := range found {
		if found[i].Item() == item && len(out) < limit {
			out = append(out, found[i])
		}
	}
	return out, err
}
