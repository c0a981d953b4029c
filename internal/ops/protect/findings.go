package protect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// maxWarnings limits the warnings of one code. A deployment can reset thousands of queues.
	maxWarnings = 20
	// maxQueuesNamed limits the queues in one warning.
	maxQueuesNamed = 3
)

// finding is one problem with one queue. Its text does not name the queue, so that equal ones share a warning.
type finding struct{ code, text, queue string }

// findings finds the queues that have lost their protection. A finding becomes a warning once it has lasted, because
// the members learn of a change one after the other.
type findings struct {
	host   *Host
	rules  *ruleStore
	undone undoneLowerings
	since  map[finding]time.Time
}

// warnings updates the findings. obs is nil if the last sample failed.
func (f *findings) warnings(obs *sample.Observation, steps map[string]keptStep, now time.Time) []apitype.Warning {
	var found, lasting []finding
	if obs != nil {
		found = slices.Concat(f.inSample(obs), unprepared(steps), f.undone.tooOften(now))
	}
	since, patience := make(map[finding]time.Time, len(found)), f.host.Patience()
	for _, x := range found {
		since[x] = cmp.Or(f.since[x], now)
		if now.Sub(since[x]) >= max(patience, f.maxWaitOf(x)) {
			lasting = append(lasting, x)
		}
	}
	f.since = since
	list := group(append(lasting, rebound(steps)...))
	if fault := f.rules.current().fault; fault != nil {
		list = append(list, apitype.Warning{Code: catalog.BadStoredRules, Text: fault.Error()})
	}
	return list
}

// maxWaitOf returns the rule's max_wait for a finding that wakes a person, and otherwise 0.
func (f *findings) maxWaitOf(x finding) time.Duration {
	r := f.rules.current().byQueue[x.queue]
	if x.code != catalog.Unwatched || r == nil {
		return 0
	}
	maxWait, _ := rulefile.ParseDuration(r.MaxWait) // the loader has checked it
	return maxWait
}

func (f *findings) inSample(obs *sample.Observation) (found []finding) {
	facts := f.host.Facts(obs)
	for _, q := range protection.Starving(&facts) {
		for _, gap := range q.Gaps {
			found = append(found, finding{catalog.Starved, gap.Text + "; " + gap.Fix, q.Name})
		}
	}
	lost := f.rules.lostQueues(f.host)
	for _, queue := range lost {
		const text = "this daemon lacks the rule that lowered the instance, which stays lowered until a reader reconnects; "
		found = append(found, finding{catalog.RuleMissing, text + cmdline.RunSync() + "; if no member has the rule, protect or unprotect the queue", queue})
	}
	for i := range obs.Rows {
		switch row := &obs.Rows[i]; {
		case facts.Stored[row.Queue] != nil:
			found = append(found, f.lackingPeers(facts.Stored[row.Queue], row)...)
		case slices.Contains(lost, row.Queue), facts.Observe:
		case f.isStoredElsewhere(row) && !protection.IsCovered(&facts, row):
			found = append(found, finding{catalog.RuleMissing, "this daemon lacks the rule that other members have stored; " + agreeOnRule(), row.Queue})
		}
	}
	return found
}

// agreeOnRule returns the advice for members of which only some have a rule. A member that has missed an unprotect, or
// was restored from an earlier backup, looks the same, and --sync would spread its rule.
func agreeOnRule() string {
	return cmdline.RunSync() + "; but if you have unprotected the queue, repeat unprotect instead"
}

// lackingPeers finds the daemons of other instances that lack a rule.
func (f *findings) lackingPeers(r *setup.Rule, row *sample.Row) (found []finding) {
	for in := range row.OtherInstances() {
		for _, peer := range f.host.Peers.StoredRules(row.Queue, in.QMgr) {
			hasOwnRule := peer.Instance.Queue != "" && peer.Instance.Inaction == ""
			isStranded := peer.Instance.State == sample.StateUnserved && peer.Instance.CurDepth > 0
			if peer.Keeping != "" || (peer.Acts && hasOwnRule) {
				continue
			}
			found = append(found, finding{catalog.RuleMissing, "the daemon of " + in.QMgr + " at " + peer.Address + " lacks the stored rule; " + agreeOnRule(), row.Queue})
			if peer.Acts && isStranded && !r.Observe {
				found = append(found, finding{catalog.Unwatched, "messages are late on " + in.QMgr + ", whose daemon lacks the rule; " + agreeOnRule(), row.Queue})
			}
		}
	}
	return found
}

func (f *findings) isStoredElsewhere(row *sample.Row) bool {
	for in := range row.OtherInstances() {
		if slices.ContainsFunc(f.host.Peers.StoredRules(row.Queue, in.QMgr), func(r peers.StoredRule) bool { return r.Acts && r.Keeping != "" }) {
			return true
		}
	}
	return false
}

// unprepared finds the instances that the keeper cannot prepare.
func unprepared(steps map[string]keptStep) (found []finding) {
	for _, queue := range slices.Sorted(maps.Keys(steps)) {
		var text string
		switch step := steps[queue]; {
		case step.failure != nil:
			text = "cannot prepare the instance again: " + step.failure.Error()
		case step.Report == setup.StandsIn:
			text = "the daemon has raised the priority from 0 while no other instance is served, and sets it back to 0 after the outage; to keep it raised, " + cmdline.RunProtect(queue)
		case step.TooOften:
			text = fmt.Sprintf("the instance is reset again and again, so the daemon sets its attributes only every %.0f minutes; add the attributes that protect sets to the script that defines it", setup.Pause.Minutes())
		case step.WaitsFor != "":
			text = "the priority stays 0, because no daemon would raise the instance on " + step.WaitsFor + " too; to raise all instances, " + cmdline.RunProtect(queue)
		case step.Blind:
			text = "the priority stays 0 while the other instances are unknown; to raise all instances, " + cmdline.RunProtect(queue)
		default:
			continue
		}
		found = append(found, finding{catalog.NotPrepared, text, queue})
	}
	return found
}

// rebound finds the instances on which the keeper has replaced a deployed DEFBIND.
func rebound(steps map[string]keptStep) (found []finding) {
	for _, queue := range slices.Sorted(maps.Keys(steps)) {
		if line := steps[queue].scriptLine; line != "" {
			text := "a deployment set DEFBIND(OPEN), and the daemon has changed it back; add this to the deployment script: " + line +
				"; if the order of messages matters, " + cmdline.RunProtect(queue, "--move=false") + ", and deploy again"
			found = append(found, finding{catalog.BindingReplaced, text, queue})
		}
	}
	return found
}

// group returns one warning for the findings that differ only in their queue.
func group(found []finding) (list []apitype.Warning) {
	var order []finding
	queues := map[finding][]string{}
	for _, x := range found {
		kind := finding{code: x.code, text: x.text}
		if queues[kind] == nil {
			order = append(order, kind)
		}
		queues[kind] = append(queues[kind], x.queue)
	}
	count := map[string]int{}
	for _, kind := range order {
		count[kind.code]++
		switch {
		case count[kind.code] <= maxWarnings:
			list = append(list, apitype.Warning{Code: kind.code, Text: wording.List(queues[kind], maxQueuesNamed) + ": " + kind.text})
		case count[kind.code] == maxWarnings+1:
			list = append(list, apitype.Warning{Code: kind.code, Text: "more queues are affected; to list them, run: situationd protect"})
		}
	}
	return list
}
