package cli

import (
	"bytes"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/wording"
)

// protectionRow is one protection gap, with all queues that share this gap and the same protection state.
type protectionRow struct {
	state  rating.State
	gap    apitype.Gap
	queues []string
	varies bool // the fix differs between the queues, because it contains the queue's name
}

// writeProtection prints whether the watched queues are protected. Queues with the same verdict
// share a row.
func writeProtection(b *bytes.Buffer, list []apitype.Protection, width int) {
	if len(list) == 0 {
		return
	}
	var rows []*protectionRow
	index := map[[2]string]*protectionRow{}
	for _, p := range list {
		gaps := p.Gaps
		if p.ByFormula {
			gaps = append(slices.Clip(gaps), apitype.Gap{Text: "its rule is a formula, which may miss a reader that hangs"})
		}
		if len(gaps) == 0 {
			gaps = []apitype.Gap{{}}
		}
		for _, gap := range gaps {
			key := [2]string{string(p.State), gap.Text}
			if index[key] == nil {
				index[key] = &protectionRow{state: p.State, gap: gap}
				rows = append(rows, index[key])
			}
			row := index[key]
			row.queues = append(row.queues, p.Queue)
			row.varies = row.varies || row.gap.Fix != gap.Fix
		}
	}
	table := cmdutil.NewTable(cmdutil.Column{Head: "PROTECTION"}, cmdutil.Column{Head: "QUEUE", Least: 12}, cmdutil.Column{Head: "WHY, AND WHAT HELPS", Wrap: true})
	for _, row := range rows {
		text := row.gap.Text
		if row.gap.Fix != "" {
			text += ": " + row.gap.Fix
		}
		if row.varies {
			text += " (--queue shows the command for each queue)"
		}
		table.Add(string(row.state), wording.List(row.queues, 2), orDash(text))
	}
	b.WriteByte('\n')
	_ = table.Write(b, width) // writing to a buffer cannot fail
}
