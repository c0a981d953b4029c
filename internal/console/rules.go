package console

import (
	"cmp"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// SituationList is one page of the situations that run on the queue manager.
type SituationList struct {
	Total int            `json:"total"`
	Page  int            `json:"page"`
	Pages int            `json:"pages"`
	Rows  []SituationRow `json:"rows"`
}

// SituationRow counts the items of a situation.
type SituationRow struct {
	Situation string   `json:"situation"`
	Formula   string   `json:"formula"`
	During    string   `json:"during,omitempty"` // the hours outside which it is false
	Group     string   `json:"group"`            // queue, channel or qmgr
	Items     int      `json:"items"`
	Only      string   `json:"item"` // the item's name, if there is exactly one
	Open      int      `json:"open"`
	Pending   int      `json:"pending"`
	Unknown   int      `json:"unknown"`
	Then      []string `json:"then"`
	// Observes is set if the rule or the daemon only observes, so that the actions in Then do not run.
	Observes bool `json:"observes"`
	// Benign is set if the situation is true in normal operation, so that being open is no problem.
	Benign bool `json:"good_case"`

	actions int // the entries of Then before the alert
}

// ShortFormula is the formula without the entries of large tables. The search and the rule's own page have them.
func (r SituationRow) ShortFormula() string { return wording.Formula(r.Formula) }

// onlyObserves reports whether a rule has actions that do not run. Its alert is sent anyway.
func (snap *snapshot) onlyObserves(s *rule.Situation) bool {
	return (s.Observe || snap.Observe) && len(triage.ActionPhrases(s)) > 0
}

func wholeFormula(s *rule.Situation) string {
	if s.Formula == nil {
		return ""
	}
	return s.Formula.String()
}

func (snap *snapshot) situations(q *query) SituationList {
	rows := snap.situationRows()
	found := rows[:0]
	for i := range rows {
		if q.matchesSearch(rows[i].Situation, rows[i].Formula) {
			found = append(found, rows[i])
		}
	}
	out := SituationList{Total: len(found)}
	size := defaultRuleRows
	if q.all == "situations" {
		size = maxRows
	}
	out.Rows, out.Page, out.Pages = paginate(found, q.page, size, size == maxRows)
	return out
}

// situationRows lists the situations in the order of the rule files.
func (snap *snapshot) situationRows() []SituationRow {
	var rows []SituationRow
	index := map[string]int{}
	if snap.Rules == nil {
		return rows
	}
	for _, s := range snap.Rules.Situations {
		if !s.Runs(snap.QMgr) {
			continue
		}
		index[s.Name] = len(rows)
		rows = append(rows, SituationRow{
			Situation: s.Name, Formula: wholeFormula(s), Group: string(cmp.Or(s.Watch.Group, sample.GroupQueue)),
			During: s.During.String(), Then: triage.PlanPhrases(s), Benign: snap.Benign[s], Observes: snap.onlyObserves(s),
			actions: len(triage.ActionPhrases(s)),
		})
	}
	for _, list := range [][]*triage.Item{snap.Items, snap.BenignItems} {
		for _, it := range list {
			at, ok := index[it.Key.Situation]
			if !ok {
				continue
			}
			row := &rows[at]
			row.Items++
			row.Only = it.Key.Queue
			switch it.State { // as on the rule's own page
			case triage.StateUnknown:
				row.Unknown++
			case triage.StatePending:
				row.Pending++
			case triage.StateFailed, triage.StateHeld, triage.StateOpen, triage.StateHandled:
				row.Open++
			case triage.StateNormal:
			}
		}
	}
	for i := range rows {
		if rows[i].Items != 1 {
			rows[i].Only = ""
		}
	}
	return rows
}
