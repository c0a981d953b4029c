package console

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/wording"
)

const (
	// maxGridColumns fit a phone.
	maxGridColumns = 6
	// maxWordyColumns leave room for the state in words.
	maxWordyColumns = 3
)

// grid shows one page of the site's queues by members.
type grid struct {
	Members []triage.Place
	// Others is the heading of the column that sums up the remaining members, or "".
	Others string
	Rows   []gridRow
}

type gridRow struct {
	triage.SiteQueue
	Cells []gridCell
}

// gridCell is an instance, or the sum of several. It is zero if the member has none.
type gridCell struct {
	triage.SiteInstance
	isPartial bool
}

// Symbol returns the CSS classes of the cell's symbol.
func (c gridCell) Symbol() string {
	switch {
	case c.Drained && (c.Condition == apitype.ConditionNormal || c.Condition == apitype.ConditionUnknown):
		return memberDrained.Class // a phone hides the words
	case c.Works:
		return "good"
	}
	return c.Condition.Class() + textIf(c.Unserved, " dead")
}

// Grid lays out the queues. Of many members, only those with trouble or a searched name have their own columns.
func (v *SiteView) Grid() *grid {
	g := &grid{Members: membersWith(v.Queues, func(*triage.SiteInstance) bool { return true })}
	if total := len(g.Members); total > maxGridColumns {
		g.Members = membersWith(v.Queues, func(in *triage.SiteInstance) bool { return v.query.search != "" && v.query.matchesSearch(in.QMgr) })
		if len(g.Members) == 0 {
			g.Members = membersWith(v.Queues, func(in *triage.SiteInstance) bool { return in.Condition != apitype.ConditionNormal })
		}
		g.Members = g.Members[:min(len(g.Members), maxGridColumns-1)]
		g.Others = wording.NumberOf(total-len(g.Members), "other")
		if len(g.Members) == 0 {
			g.Others = wording.NumberOf(total, "member")
		}
	}
	slices.SortFunc(g.Members, func(x, y triage.Place) int { return cmp.Compare(x.QMgr, y.QMgr) })
	for i := range v.Queues {
		g.Rows = append(g.Rows, gridRow{v.Queues[i], g.cells(&v.Queues[i])})
	}
	return g
}

// membersWith lists the members with a matching instance, in the order of the rows.
func membersWith(rows []triage.SiteQueue, match func(*triage.SiteInstance) bool) (members []triage.Place) {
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

func (g *grid) cells(q *triage.SiteQueue) []gridCell {
	cells := make([]gridCell, len(g.Members))
	var others []gridCell
	for _, in := range q.Instances {
		cell := gridCell{SiteInstance: in}
		cell.State += textIf(in.Note != "", ", "+in.Note)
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
		sum.Works = sum.Works && in.Works && !in.Drained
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

// Remark returns the fact about a queue that its cells lack, or "".
func (r *gridRow) Remark() string {
	isTroubled := triage.GroupOf(r.Condition) == triage.GroupNeedsYou || r.Condition == apitype.ConditionPending
	switch {
	case isTroubled && r.WaitsAt != "":
		return textIf(r.Condition == apitype.ConditionLate, "late, ") + "oldest " + r.LongestWait() + " " + r.WaitsAt
	case r.OnlyObserved():
		return r.ProtectionWord()
	case r.Protection == rating.TurnedOff:
		return "protection off"
	case r.Protection == rating.Unprotected && !r.LacksSpare():
		return "not protected"
	case r.IsProtectedByFormula():
		return protection.ProtectedByFormula
	}
	return ""
}

// tally counts the queues of one group. It is a filter of the grid.
type tally struct {
	Condition apitype.Condition
	Text      string
}

// Tallies counts all queues of the site, whatever the filter.
func (v *SiteView) Tallies() (out []tally) {
	counts := map[triage.Group]int{}
	for i := range v.whole.Queues {
		counts[triage.GroupOf(v.whole.Queues[i].Condition)]++
	}
	for _, g := range triage.Groups {
		if n, c := counts[g], apitype.Condition(g); n > 0 {
			out = append(out, tally{c, wording.Number(n) + " " + wording.Agree(n, c.Word(), groupLabels[g])})
		}
	}
	return out
}
