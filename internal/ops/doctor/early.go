package doctor

import (
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// earlyMoves proposes `early: true` for the rules on which it would have an effect. It is only a note, because
// waiting keeps the order of messages during a short restart.
func (j *judge) earlyMoves() {
	if !j.Config.QueueManager.Features().Messages {
		return
	}
	var waiting grouped
	for _, s := range j.running() {
		if !s.Quick || s.Observe || !slices.ContainsFunc(s.Actions, movesLate) {
			continue
		}
		for _, row := range j.rowsOf(s) {
			fix := "write redistribute: {early: true}"
			if config.IsStoredRules(s.File) {
				fix = cmdline.RunProtect(row.Queue, "--move", "--early")
			}
			waiting.add(row.Queue, Finding{State: apitype.CheckNote, Check: "moving", Text: lateMoveText, Fix: fix})
		}
	}
	waiting.findings = mergeBeyond(waiting.findings, maxNamed, func(Finding) bool { return true })
	waiting.addTo(j.Report)
}

const lateMoveText = queuesMark + ": a dead reader's messages wait for a third to a half of max_wait; with early: true they move within seconds, " +
	"but a short restart can then change their order"

func movesLate(a rule.Action) bool {
	return a.Verb == sample.VerbRedistribute && !a.Never && !a.Early
}
