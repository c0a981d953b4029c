package console

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

const (
	maxGridRows = 12
	// maxGridColumns fit a phone.
	maxGridColumns = 6
	// maxWordyColumns leave room for the state in words.
	maxWordyColumns = 3
)

// grid shows the worst watched queues of the site by members.
type grid struct {
	Members []triage.Place
	// Others is the heading of the column that sums up the remaining members, or "".
	Others string
	Rows   []gridRow
	// Omitted counts the queues that match the search, and have no row.
	Omitted int
}

type gridRow struct {
	*apitype.QueueRecord
	Cells []gridCell
}

// gridCell is an instance, or the sum of several. It is zero if the member has none.
type gridCell struct {
	apitype.InstanceRecord
	isPartial bool
}

func (c gridCell) works() bool { return c.Status == apitype.QueueOK && c.Reader == apitype.ReaderOK }

// Class returns the CSS class of the cell. Only a fault that counts for the status has a colour.
func (c gridCell) Class() string {
	if c.Status == apitype.QueueOK {
		return apitype.ConditionNormal.Class()
	}
	return c.Condition.Class()
}

// Symbol returns the CSS classes of the cell's symbol.
func (c gridCell) Symbol() string {
	switch {
	case c.Drained && (c.Condition == apitype.ConditionNormal || c.Condition == apitype.ConditionUnknown):
		return memberDrained.Class // a phone hides the words
	case c.works():
		return "good"
	}
	return c.Class() + textIf(isUnserved(&c.InstanceRecord), " dead")
}

// Grid lays out the queues. Of many members, only those with trouble or a searched name have their own columns.
func (v *SiteView) Grid() *grid {
	watched := slices.DeleteFunc(v.query.pick(v.Records), func(r *record) bool { return r.Status == "" })
	rows := watched[:min(len(watched), maxGridRows)]
	g := &grid{Members: membersWith(rows, func(*apitype.InstanceRecord) bool { return true }), Omitted: len(watched) - len(rows)}
	if total := len(g.Members); total > maxGridColumns {
		g.Members = membersWith(rows, func(in *apitype.InstanceRecord) bool { return v.query.search != "" && v.query.matchesSearch(in.QMgr) })
		if len(g.Members) == 0 {
			g.Members = membersWith(rows, func(in *apitype.InstanceRecord) bool { return in.Condition != apitype.ConditionNormal })
		}
		g.Members = g.Members[:min(len(g.Members), maxGridColumns-1)]
		g.Others = wording.NumberOf(total-len(g.Members), "other")
		if len(g.Members) == 0 {
			g.Others = wording.NumberOf(total, "member")
		}
	}
	slices.SortFunc(g.Members, func(x, y triage.Place) int { return cmp.Compare(x.QMgr, y.QMgr) })
	for _, r := range rows {
		g.Rows = append(g.Rows, gridRow{r, g.cells(r)})
	}
	return g
}

// membersWith lists the members with a matching instance, in the order of the rows.
func membersWith(rows []*apitype.QueueRecord, match func(*apitype.InstanceRecord) bool) (members []triage.Place) {
	seen := map[string]bool{}
	for i := range rows {
		for _, in := range rows[i].Instances {
			if !seen[in.QMgr] && match(&in) {
				seen[in.QMgr] = true
				members = append(members, in.Place)
			}
		}
	}
	return members
}

func (g *grid) cells(q *apitype.QueueRecord) []gridCell {
	cells := make([]gridCell, len(g.Members))
	var others []gridCell
	for _, in := range q.Instances {
		cell := gridCell{InstanceRecord: in}
		if i := slices.IndexFunc(g.Members, func(at triage.Place) bool { return at.QMgr == in.QMgr }); i >= 0 {
			cells[i] = cell
		} else {
			others = append(others, cell)
		}
	}
	if g.Others != "" {
		cells = append(cells, sumOf(others))
	}
	return cells
}

// sumOf returns a cell with the state and the link of the first instance, which is the worst.
func sumOf(instances []gridCell) (sum gridCell) {
	if len(instances) == 0 {
		return sum
	}
	sum = instances[0]
	sum.State = sum.QMgr + ": " + sum.State + textIf(len(instances) > 1, "; "+wording.Number(len(instances)-1)+" more")
	sum.Depth = nil
	for _, in := range instances {
		sum.Depth = addOptional(sum.Depth, in.Depth)
		sum.isPartial = sum.isPartial || in.Depth == nil
		if sum.works() && (!in.works() || in.Drained) {
			sum.Reader = apitype.ReaderUnknown
		}
		sum.Drained = sum.Drained && in.Drained
	}
	return sum
}

// IsDense reports whether the cells have room only for a symbol and a number.
func (g *grid) IsDense() bool { return len(g.Rows[0].Cells) > maxWordyColumns }

// Messages formats the waiting messages in a few characters.
func (c gridCell) Messages() string {
	const thousand, million = 1000, 1_000_000
	plus := textIf(c.isPartial, "+")
	switch {
	case c.Depth == nil, c.isPartial && *c.Depth == 0:
		return "–"
	case *c.Depth >= million:
		return wording.Number(*c.Depth/million) + "M" + plus
	case *c.Depth >= 10*thousand:
		return wording.Number(*c.Depth/thousand) + "k" + plus
	}
	return wording.Number(*c.Depth) + plus
}

func addOptional(sum, n *int) *int {
	if n == nil {
		return sum
	}
	if sum == nil {
		sum = new(int)
	}
	total := *sum + *n
	return &total
}
