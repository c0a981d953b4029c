package doctor

import (
	"context"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// idleFixes has the remedies for the obstacles to `to_idle` that have one.
var idleFixes = map[string]string{
	sampler.IdleLacksKey:     "add to_idle to the rule on every member",
	sampler.IdleLacksMonQ:    "set MONQ(MEDIUM) on the queue",
	sampler.IdleLacksBackout: "make BOQNAME a local queue, and give the daemon DSP on it",
}

// askForIdle asks the peers about the queues with `to_idle`.
func (x *examination) askForIdle(ctx context.Context, f *Facts) {
	if x.peers == nil || len(f.IdleObstacles) == 0 {
		return
	}
	defer x.peers.CloseIdle()
	neighbours := peers.Neighbours{Rows: func() []sample.Row { return f.Sample.Rows }}
	f.IdlePeers = x.peers.AskForIdle(ctx, slices.Sorted(maps.Keys(f.IdleObstacles)), neighbours.Of(""))
}

// toIdle reports for each queue with `to_idle` whether the key has an effect.
func (j *judge) toIdle() {
	var queues grouped
	for _, s := range j.running() {
		if s.Observe || sampler.MoveToIdle(s) == nil {
			continue
		}
		for _, row := range j.rowsOf(s) {
			finding := Finding{State: apitype.CheckOK, Check: "to_idle", Text: queuesMark + ": waiting messages can move to idle readers"}
			if why, fix := j.idleObstacle(s, row); why != "" {
				finding.State = apitype.CheckWarning
				finding.Text = queuesMark + ": the rule works as without to_idle, because " + why
				finding.Fix = fix
			}
			queues.add(row.Queue, finding)
		}
	}
	queues.addTo(j.Report)
}

// idleObstacle returns the reason why `to_idle` has no effect on a queue, or "".
func (j *judge) idleObstacle(s *rule.Situation, row *sample.Row) (why, fix string) {
	local := j.IdleObstacles[row.Queue]
	isPaused := func(q apitype.Queue) bool {
		return q.ToIdlePaused && q.Queue == row.Queue && q.Source == apitype.SourceOwn
	}
	switch {
	case !s.Quick:
		return `it sets the key "sample", "for" or "clear_for"`, "remove those keys from the rule"
	case s.IgnoreBehind:
		return "it has behind: ignore", "remove behind: ignore from the rule"
	case !j.Config.QueueManager.Features().Pulse:
		return "the quick check needs connect: mqi", ""
	case j.Pulse != nil && j.Pulse.Obstacle != nil:
		return sampler.IdleLacksPulse + ": " + j.Pulse.Obstacle.Reason, j.Pulse.Obstacle.Fix
	case local != "":
		return local, idleFixes[local]
	case slices.ContainsFunc(j.Instances, isPaused):
		return "to_idle has lowered this instance too often, and pauses for 30 times max_wait", "add readers here, or remove to_idle"
	case j.Exclusive[row.Queue]:
		return "the reader has the queue open for exclusive input", ""
	case row.InstanceCount() < 2:
		return "no other instance is known", ""
	case !hasEqualInstance(row):
		return "every other instance is a backup instance, or is left out of workload balancing", ""
	}
	for in := range row.OtherInstances() {
		reports, hasAnswered := j.IdlePeers[in.QMgr]
		report, knowsKey := reports[row.Queue]
		switch {
		case !hasAnswered:
			return "no acting daemon of " + in.QMgr + " answers", "start that daemon, and list it under peers"
		case !knowsKey:
			return "the daemon of " + in.QMgr + " does not report on this queue", "check that daemon's status"
		case report.Obstacle != "":
			return "on " + in.QMgr + ", " + report.Obstacle, idleFixes[report.Obstacle]
		}
	}
	return "", ""
}

// hasEqualInstance reports whether the cluster uses another instance at least as much as the local one.
func hasEqualInstance(row *sample.Row) bool {
	justBelow := sample.Lever{Verb: sample.VerbPriority}
	for i := range row.Instances {
		if in := &row.Instances[i]; in.Local {
			justBelow.Value = in.ClwlPrty - 1
		}
	}
	return sample.ReadyAmong(row, justBelow, nil) > 0
}
