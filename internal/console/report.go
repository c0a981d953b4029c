package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/util/wording"
)

const (
	// reportPageWait is how long a page waits for its own part, and then for each member's, before it shows the progress.
	reportPageWait = time.Second
	// maxReportWait limits how long a request may wait for the finished report.
	maxReportWait = time.Hour
	// reportWriteTime is the time allowed for sending a report.
	reportWriteTime = 2 * time.Minute
	maxReports      = 4   // reports that are sent at a time
	reportRows      = 100 // on one page
)

var errUnfinished = fmt.Errorf("%w: the report is not finished; try again, or choose a shorter time", apitype.ErrUnavailable)

// reportQuery holds the parameters of the report.
type reportQuery struct {
	since, until, advice, format string
	wait                         time.Duration
	queues                       string // separated by commas; "" for all
}

func (q *reportQuery) key() string { return q.since + " " + q.until + " " + q.queues }

func sinceParam(q *query, v string) error { q.report.since = v; return nil }
func untilParam(q *query, v string) error { q.report.until = v; return nil }

// partView defines the parameters of /api/v1/report.
var partView = &view{params: map[string]param{
	"since": sinceParam, "until": untilParam,
	"queues": func(q *query, v string) error { q.report.queues = v; return nil },
	"wait": func(q *query, v string) (err error) {
		if q.report.wait, err = time.ParseDuration(v); err != nil || q.report.wait <= 0 || q.report.wait > maxReportWait {
			return badQueryf("wait must be a duration of at most 1h, such as 5s, not %q", v)
		}
		return nil
	},
}}

var reportView = &view{
	name: "report", nav: "report", queriesLive: true, defaults: query{page: 1}, document: reportDocument,
	params: map[string]param{
		"since": sinceParam, "until": untilParam, "q": findParam, "page": pageParam,
		"advice": func(q *query, v string) error {
			q.report.advice = v
			if !slices.Contains(report.Advices(), report.Advice(v)) {
				return badQueryf("advice must be one of %s, not %q", joinWords(report.Advices()), v)
			}
			return nil
		},
		"format": func(q *query, v string) error {
			return parseChoice("format", v, &q.report.format, "csv", "json", "rules", "mqsc")
		},
	},
}

// ReportView is the report of the site.
type ReportView struct {
	Head
	Progress    int            // in percent, while Report is nil
	Report      *report.Report // with all queues
	Counts      []AdviceCount
	Rows        []report.Queue // the queues on this page
	Page, Pages int
	Since       string
	Ranges      []string // the choices for Since
	sampled     map[string]bool
}

// AdviceCount is the number of queues with one advice.
type AdviceCount struct {
	Advice, Label string
	Queues        int
}

// adviceLabels follow the number of queues with an advice.
var adviceLabels = map[report.Advice]string{
	report.Protect: "to protect", report.Prepare: "to prepare", report.Acts: "with a rule", report.Leave: "to leave", report.Unknown: "unknown",
}

// HasPage reports whether a queue still exists, so that a link to its page works.
func (v *ReportView) HasPage(queue string) bool { return v.sampled[queue] }

// Missing names the members that gave no part, with the reason of the first. It is "" if there are none.
func (v *ReportView) Missing() string {
	var names []string
	for _, s := range v.Report.Silent {
		names = append(names, s.QMgr)
	}
	if len(names) == 0 {
		return ""
	}
	return wording.List(names, maxSiteNotes) + " (" + v.Report.Silent[0].Reason + ")"
}

// part computes this daemon's share of the report. If that takes longer than wait, it returns an empty part
// that shows the progress.
func (c *Console) part(ctx context.Context, q *reportQuery, wait time.Duration) (*report.Part, error) {
	q.since = cmp.Or(q.since, "7d")
	period, err := report.ParsePeriod(q.since, q.until, time.Now(), apitype.Moment)
	if err != nil {
		return nil, badQueryf("%v", err)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	queues := strings.FieldsFunc(q.queues, func(r rune) bool { return r == ',' })
	part, err := c.source.Report(ctx, report.Request{Key: q.key(), Period: period, Queues: queues})
	if errors.Is(err, report.ErrBusy) || errors.Is(err, report.ErrEnded) {
		return nil, fmt.Errorf("%w: %w", apitype.ErrUnavailable, err)
	}
	return part, err
}

// partForProgram is like part, for the API and for downloads. It waits as long as the parameter wait specifies,
// or else until the part is finished. It extends the server's write deadline, which would cut the wait short.
func (c *Console) partForProgram(w http.ResponseWriter, r *http.Request, v *view) (*report.Part, *reportQuery, error) {
	q := &query{}
	if err := readQuery(r.URL.Query(), v.params, q); err != nil {
		return nil, nil, err
	}
	wait := cmp.Or(q.report.wait, maxReportWait)
	if err := http.NewResponseController(w).SetWriteDeadline(time.Now().Add(wait + reportWriteTime)); err != nil {
		c.logger.Debug("cannot extend the time for a response", "error", err)
	}
	part, err := c.part(r.Context(), &q.report, wait)
	if err == nil && part.Progress != nil && q.report.wait == 0 {
		err = errUnfinished
	}
	return part, &q.report, err
}

func (s *site) reportAPI(w http.ResponseWriter, r *http.Request) {
	part, _, err := s.partForProgram(w, r, partView)
	if err != nil {
		s.failJSON(w, err)
		return
	}
	defer s.acquireReportSlot(r.Context())()
	s.json(w, http.StatusOK, part)
}

// acquireReportSlot limits the reports that are evaluated or sent at a time, because each takes many megabytes.
func (c *Console) acquireReportSlot(ctx context.Context) (release func()) {
	select {
	case c.reportSlots <- struct{}{}:
		return func() { <-c.reportSlots }
	case <-ctx.Done():
		return func() {} // the client is gone
	}
}

func reportDocument(s *site, r *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
	part, err := s.part(r.Context(), &q.report, reportPageWait)
	if err != nil {
		return nil, "", err
	}
	v, title := &ReportView{Head: snap.head(q.user), Since: q.report.since, Ranges: []string{"1h", "6h", "24h", "7d"}}, "Report · situationd "+snap.QMgr
	if !slices.Contains(v.Ranges, v.Since) {
		v.Ranges = append(v.Ranges, v.Since)
	}
	if part.Progress != nil {
		v.Progress = *part.Progress
		return v, title, nil
	}
	defer s.acquireReportSlot(r.Context())()
	whole := s.reportOfSite(r.Context(), part, &q.report, reportPageWait)
	if whole.Report == nil {
		v.Progress = whole.progress
		return v, title, nil
	}
	now := s.judgeSite(snap, false, sitePatience)
	defer s.acquireRenderSlot()()
	v.Report, v.sampled = whole.Report, map[string]bool{}
	counts := map[report.Advice]int{}
	for i := range v.Report.Queues {
		row := &v.Report.Queues[i]
		counts[row.Advice]++
		if (q.report.advice == "" || q.report.advice == string(row.Advice)) && q.matchesSearch(row.Name, row.Rule) {
			v.Rows = append(v.Rows, *row)
		}
	}
	for _, advice := range report.Advices() {
		v.Counts = append(v.Counts, AdviceCount{string(advice), adviceLabels[advice], counts[advice]})
	}
	v.Rows, v.Page, v.Pages = paginate(v.Rows, q.page, reportRows, true)
	report.AddProtection(v.Rows, now.Site)
	if snap.Sample != nil {
		for i := range snap.Sample.Rows {
			v.sampled[snap.Sample.Rows[i].Queue] = true
		}
	}
	return v, title, nil
}

// reportPage serves the page, or with the parameter format the whole report as a file.
func (s *site) reportPage(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("format") == "" {
		s.page(reportView)(w, r)
		return
	}
	part, q, err := s.partForProgram(w, r, reportView)
	if err != nil {
		s.failPage(w, r, err)
		return
	}
	defer s.acquireReportSlot(r.Context())()
	whole := s.reportOfSite(r.Context(), part, q, reportWriteTime/2).Report
	if whole == nil {
		s.failPage(w, r, errUnfinished)
		return
	}
	file := map[string]struct {
		suffix, contentType string
		write               func(io.Writer) error
	}{
		"csv":   {".csv", "text/csv; charset=utf-8; header=present", whole.WriteCSV},
		"json":  {".json", jsonType, func(w io.Writer) error { return httpapi.Encode(w, whole) }},
		"rules": {".yaml", "application/yaml", whole.WriteRules},
		"mqsc":  {".mqsc", "text/plain; charset=utf-8", whole.WriteMQSC},
	}[q.format]
	w.Header().Set("Content-Disposition", `attachment; filename="report-`+fileName(part.QMgr)+file.suffix+`"`)
	w.Header().Set("Content-Type", file.contentType)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	if err := file.write(w); err != nil {
		s.logger.Debug("cannot write the HTTP response", "error", err)
	}
}
