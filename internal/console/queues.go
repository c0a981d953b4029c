package console

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

// queuesPerPage keeps a page small, although each row may have eight instances and a chart.
const queuesPerPage = 50

// QueueTable has the records of the site's queues that match a filter.
type QueueTable struct {
	Head
	// Counts covers the whole site, whatever the filter.
	Counts apitype.QueueCounts `json:"counts"`
	Total  int                 `json:"total"` // the number of queues that match the filter
	Sort   string              `json:"sort"`
	Page   int                 `json:"page"`
	Pages  int                 `json:"pages"`
	// Queues has 50 records if the request names a page, and otherwise all.
	Queues []*apitype.QueueRecord `json:"queues"`
	// Silent lists up to 20 members whose state is unknown. Their queues are missing unless they have answered before.
	Silent []triage.MemberNote `json:"silent"`
	// AskedAt is when the members were asked. It is null if there are no others.
	AskedAt *time.Time `json:"asked_at"`

	history *History
}

type record = apitype.QueueRecord

// queueSorts maps the values of the parameter sort to comparison functions.
var queueSorts = map[string]func(x, y *record) int{
	"name":       func(x, y *record) int { return strings.Compare(x.Queue, y.Queue) },
	"cluster":    func(x, y *record) int { return slices.Compare(x.Clusters, y.Clusters) },
	"status":     byStatus,
	"state":      byStatus,
	"messages":   func(x, y *record) int { return compareOptional(x.Messages, y.Messages) },
	"oldest":     func(x, y *record) int { return compareOptional(x.WaitS, y.WaitS) },
	"readers":    func(x, y *record) int { return compareOptional(x.Readers, y.Readers) },
	"protection": byProtection,
	"instances":  func(x, y *record) int { return cmp.Compare(len(x.Instances), len(y.Instances)) },
}

func byStatus(x, y *record) int {
	return cmp.Compare(triage.StatusRank(x.Status), triage.StatusRank(y.Status))
}

func byProtection(x, y *record) int {
	return cmp.Or(cmp.Compare(triage.ProtectionRank(x.Protection), triage.ProtectionRank(y.Protection)), cmp.Compare(x.Reason, y.Reason))
}

// compareOptional compares two optional numbers. An unknown number sorts first.
func compareOptional[T cmp.Ordered](x, y *T) int {
	if x == nil || y == nil {
		return cmp.Compare(oneIf(x != nil), oneIf(y != nil))
	}
	return cmp.Compare(*x, *y)
}

var queuesView = &view{
	name: "queues", nav: "queues", queriesLive: true, params: queuesParams, defaults: query{sort: "status"}, pageDefaults: map[string]string{"page": "1"},
	document: func(s *site, _ *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
		patience := sitePatience
		if q.page == 0 { // a command shows the records beside a status that is not cached
			snap, patience = s.snapshots.rebuild(), commandPatience
		}
		whole := s.judgeSite(snap, q.localOnly, patience)
		defer s.acquireRenderSlot()()
		t := newQueueTable(whole, q)
		t.Head, t.history = snap.head(q.user), s.history()
		title := "Queues, situationd " + snap.QMgr
		if n := t.Counts.Status[apitype.QueueCritical]; n > 0 {
			title = "(" + wording.Number(n) + ") " + title
		}
		return t, title, nil
	},
}

// newQueueTable sorts all records that match before it takes a page. Ties stay in the order of the site, worst first.
func newQueueTable(whole *siteState, q *query) *QueueTable {
	rows := q.pick(whole.Records)
	column, descending := strings.CutPrefix(q.sort, "-")
	compare := queueSorts[column]
	slices.SortStableFunc(rows, func(x, y *record) int {
		if descending {
			return compare(y, x)
		}
		return compare(x, y)
	})
	t := &QueueTable{Counts: whole.Counts, Total: len(rows), Sort: q.sort, Page: 1, Pages: 1, Queues: rows, AskedAt: whole.askedAt}
	t.Silent, _ = firstOf(whole.Silent)
	if q.page > 0 {
		t.Queues, t.Page, t.Pages = paginate(rows, q.page, queuesPerPage, true)
	}
	return t
}

// pick returns the records that match the filters of the request.
func (q *query) pick(records []*record) []*record {
	return slices.DeleteFunc(append([]*record{}, records...), func(r *record) bool { return !q.picks(r) })
}

func (q *query) picks(r *record) bool {
	switch {
	case q.status != "" && r.Status != q.status,
		q.protection != "" && r.Protection != q.protection,
		q.protected == "no" && r.Protection != apitype.NotProtected && r.Protection != "",
		q.watched == "no" && r.Status != "",
		q.state != "" && (r.Status == "" || triage.GroupOf(r.Condition) != q.state),
		q.queue != "" && r.Queue != q.queue:
		return false
	}
	isOn := func(in apitype.InstanceRecord) bool { return q.matchesSearch(in.QMgr) }
	return q.matchesSearch(r.Queue) || q.matchesSearch(r.Clusters...) || q.matchesSearch(r.Rules...) || slices.ContainsFunc(r.Instances, isOn)
}

// column is the header of a sortable column.
type column struct {
	Name, Title string
	Numbers     bool
}

// Columns returns the headers of the table.
func (*QueueTable) Columns() []column {
	return []column{
		{"name", "Queue", false}, {"cluster", "Cluster", false}, {"status", "Status", false}, {"messages", "Messages", true},
		{"oldest", "Oldest", true}, {"readers", "Readers", true}, {"protection", "Protection", false}, {"instances", "Instances", false},
	}
}

// Trend returns the path of a queue's small chart, or "" if it has no messages, or no stored samples.
func (t *QueueTable) Trend(r *record) string {
	if r.Messages == nil || *r.Messages == 0 {
		return ""
	}
	return t.history.trendOf(r.Queue, t.Now)
}

// countLink is a count of queues, and the filter that lists them.
type countLink struct {
	Text, Class  string
	Param, Value string
}

// statusClasses has the CSS class of each status.
var statusClasses = map[apitype.QueueStatus]string{
	apitype.QueueCritical: "open", apitype.QueueWarning: "warn", apitype.QueueUnknown: "unknown", apitype.QueueOK: "normal",
}

// StatusClass returns the CSS class of a status.
func (*page) StatusClass(s apitype.QueueStatus) string { return statusClasses[s] }

// CountLinks returns the counts that are not 0.
func (*page) CountLinks(counts apitype.QueueCounts) (links []countLink) {
	for _, s := range apitype.QueueStatuses {
		if n := counts.Status[s]; n > 0 {
			links = append(links, countLink{wording.Number(n) + " " + string(s), "st " + statusClasses[s], "status", string(s)})
		}
	}
	for _, p := range apitype.QueueProtections {
		if n := counts.Protection[p]; n > 0 {
			links = append(links, countLink{wording.Number(n) + " " + p.Phrase(), textIf(p == apitype.NotProtected, "warn"), "protection", string(p)})
		}
	}
	return links
}
