package situations

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The longest texts of a rule that views and alerts show, in characters. Rule files may have longer ones.
const (
	MaxSummaryLength = 300
	maxFormulaLength = 180 // leaves room for the values
	MaxRunbookLength = 2000
)

// plainLine returns a text of a rule as one line without control characters.
func plainLine(text string, most int) string {
	return wording.Plain(strings.Join(strings.Fields(text), " "), most)
}

// summary returns the rule's summary for an item that has a state, or "". row is nil without a sample of it.
func (it *item) summary(row *sample.Row) string {
	switch {
	case it.situation.Alert == nil:
		return ""
	case row == nil:
		return plainLine(it.state.Summary, MaxSummaryLength)
	}
	return plainLine(formula.Expand(it.situation.Alert.Summary, row), MaxSummaryLength)
}

// defaultSummary is the summary of an open item whose rule has none.
func (it *item) defaultSummary(k rule.Key, row *sample.Row) string {
	return plainLine(k.Situation+" is open for "+placeOf(k)+": "+it.describeCondition(row), MaxSummaryLength)
}

// chatText is the summary of an edge for a chat service.
func (it *item) chatText(k rule.Key, edge rule.Edge, row *sample.Row) string {
	own, place := "", formula.ChatValue(placeOf(k))
	if alert := it.situation.Alert; alert != nil {
		own = plainLine(formula.ExpandChat(alert.Summary, row), MaxSummaryLength)
	}
	if edge == rule.EdgeClear {
		return "Cleared: " + cmp.Or(own, plainLine(k.Situation+" for "+place, MaxSummaryLength))
	}
	return cmp.Or(own, plainLine(k.Situation+" is open for "+place+": "+it.describeConditionWith(row, formula.ChatValue), MaxSummaryLength))
}

func placeOf(k rule.Key) string {
	if name := k.Item(); name.Group != sample.GroupQMgr {
		return name.Name + " on " + k.QMgr
	}
	return k.QMgr
}

// describeCondition stands in for a summary. It returns the formula with its values.
func (it *item) describeCondition(row *sample.Row) string {
	return it.describeConditionWith(row, func(value string) string { return value })
}

func (it *item) describeConditionWith(row *sample.Row, escape func(value string) string) string {
	s := it.situation
	switch {
	case (row == nil || row.Absent) && it.verdict != formula.Unknown:
		return plainLine(escape(it.slot.name.Name)+" does not exist", MaxSummaryLength)
	case s.IsPlanned() && s.During.String() != "":
		return plainLine("its planned hours are "+s.During.String(), MaxSummaryLength)
	case s.IsPlanned():
		return plainLine("its planned times are "+s.Schedule.Cron, MaxSummaryLength)
	case row == nil: // no sample has succeeded since the start
		return plainLine(wording.Formula(s.Formula.String()), MaxSummaryLength)
	}
	text := plainLine(wording.Formula(s.Formula.String()), maxFormulaLength)
	if values := describeValues(it.values(row), escape); values != "" {
		text += ", where " + values
	}
	return plainLine(text, MaxSummaryLength)
}

func describeValues(values map[string]any, escape func(string) string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		parts = append(parts, name+" is "+escape(describeValue(values[name])))
	}
	return strings.Join(parts, ", ")
}

func describeValue(value any) string {
	switch v := value.(type) {
	case nil:
		return "unknown"
	case float64:
		return strconv.FormatFloat(math.Round(v*100)/100, 'f', -1, 64)
	}
	return cmp.Or(fmt.Sprint(value), "blank")
}

// RunbookOf returns the address of a rule's runbook for an item, or "". row may be nil.
func RunbookOf(s *rule.Situation, k rule.Key, row *sample.Row) string {
	if s == nil || s.Alert == nil || s.Alert.Runbook == "" {
		return ""
	}
	if row == nil || row.Absent {
		row = new(identityOf(k, ""))
	}
	return plainLine(formula.Expand(s.Alert.Runbook, row), MaxRunbookLength)
}

// identityOf returns a row with only those values of an item that never change.
func identityOf(k rule.Key, cluster string) sample.Row {
	name, identity := k.Item(), sample.Row{Queue: k.Queue}
	switch name.Group {
	case sample.GroupChannel:
		identity.Env = sample.ChannelAttributes{CHANNEL: name.Name, QMGR: k.QMgr, CLUSTER: cluster}
	case sample.GroupQMgr:
		identity.Env = sample.QMgrAttributes{QMGR: k.QMgr, CLUSTER: cluster}
	case sample.GroupQueue:
		identity.Env = sample.Attributes{QUEUE: name.Name, QMGR: k.QMgr, CLUSTER: cluster}
	default:
		ownerName, part := sample.SplitProbeItem(name)
		values := map[string]any{sample.StableAttributes(name.Group)[0]: ownerName, "ITEM": part, "QMGR": k.QMgr}
		identity = sample.TableOf(name.Group).NewRow(name, values)
	}
	return identity
}
