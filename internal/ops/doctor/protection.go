package doctor

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
)

// checks maps the code of a gap to the Check of its finding. All other codes map to "protection".
var checks = map[protection.Code]string{
	protection.NoRepository: "repository", protection.UseQ: "CLWLUSEQ", protection.DefBind: "DEFBIND", protection.NoMonQ: "monitoring",
	protection.InstancesUnknown: "other instances", protection.NoOtherInstance: "other instances",
	protection.NoneAvailable: "other instances", protection.NoneServed: "other instances", protection.NoRoom: "other instances",
	protection.TriggerFault: "triggering", protection.LeverAtZero: "lever", protection.ReserveTooLow: "lever",
	protection.Lowered: "other instances", protection.Guard: "other instances", protection.PeerInactive: "peers", protection.PollsTooSeldom: "readers",
	protection.NoPeer: "peers", protection.NoWitness: "peers", protection.NoDaemon: "peers",
	protection.NoMove: "moving", protection.CannotMove: "moving", protection.Immovable: "moving",
	protection.Alias: "moving", protection.UnknownTarget: "moving", protection.Nonpersistent: "moving",
	protection.Backlog: "moving", protection.Exclusive: "moving", protection.Starved: "lever", protection.ClosedWay: "channel",
	protection.NoAuthority: "authority", protection.LoginRefused: "connection", protection.ReadAhead: "readers",
	protection.SlowHeartbeat: "channel", protection.OldQMID: "other instances", protection.Namesake: "other instances", protection.AliasBase: "other instances",
	protection.LocalPuts: "lever", protection.AliasPuts: "lever", protection.Gateway: "other instances",
}

var states = map[protection.Level]State{protection.Missing: Missing, protection.Unsure: Unknown}

// protection reports each queue as protected, or lists its gaps. Without a running daemon, a queue is only
// reported as "would be protected".
func (j *judge) protection() {
	var all grouped
	common := map[string]bool{} // the texts of gaps that every queue of a site may have by choice
	observed, running := j.observed(), map[string]*apitype.Protection{}
	for i := range j.Running {
		running[j.Running[i].Queue] = &j.Running[i]
	}
	j.Unauthorized = j.authorityGaps(j.grantsByQueue())
	for _, q := range slices.Concat(protection.Judge(&j.Facts.Facts), protection.AliasesWithoutBase(&j.Facts.Facts)) {
		if observed[q.Name] && q.State() != protection.Unprotected {
			continue
		}
		now := running[q.Name]
		if now != nil {
			addDaemonGaps(&q, now.Gaps)
		}
		switch {
		case q.State() != protection.Protected && now != nil:
			all.add(q.Name, Finding{State: Warning, Check: "protection", Text: queuesMark + ": " + q.State().Phrase()})
		case q.State() != protection.Protected:
		case now == nil:
			all.add(q.Name, Finding{State: OK, Check: "protection", Text: queuesMark + ": would be protected by a daemon that runs these rules"})
		case q.ByFormula:
			all.add(q.Name, Finding{State: OK, Check: "protection", Text: queuesMark + ": " + protection.ProtectedByFormula})
		default:
			all.add(q.Name, Finding{State: OK, Check: "protection", Text: queuesMark + ": protected"})
		}
		for _, gap := range q.Gaps {
			text := queuesMark + ": " + gap.Text
			common[text] = gap.Code == protection.NoMove || gap.Code == protection.NoLever
			hasOwnFinding := gap.Code == protection.Platform || slices.Contains(j.Unauthorized[q.Name], gap)
			repeatsRule := gap.Code == protection.NoMonQ && q.ByFormula && j.hasFinding("monitoring", q.Name)
			if !hasOwnFinding && !repeatsRule {
				all.add(q.Name, Finding{State: cmp.Or(states[gap.Level], Warning), Check: cmp.Or(checks[gap.Code], "protection"), Text: text, Fix: gap.Fix})
			}
		}
	}
	all.findings = mergeBeyond(all.findings, maxNamed, func(f Finding) bool { return common[f.Text] })
	all.addTo(j.Report)
}

func (j *judge) hasFinding(check, queue string) bool {
	return slices.ContainsFunc(j.Findings, func(f Finding) bool { return f.Check == check && slices.Contains(f.Queues, queue) })
}

// addDaemonGaps adds the gaps that the daemon reports. A gap that doctor could have found itself, but did
// not, may have been closed since the daemon's last sample, so it counts only as a limit.
func addDaemonGaps(q *protection.Queue, gaps []apitype.Gap) {
	// Only the daemon knows whether a lowering explains a priority of 0.
	q.Gaps = slices.DeleteFunc(q.Gaps, func(g protection.Gap) bool { return g.Code == protection.Starved })
	own, complete := q.Gaps, q.State() == protection.Protected
	for _, g := range gaps {
		gap := protection.Gap{Code: protection.Code(g.Reason), Level: protection.Level(g.Level), Text: g.Text, Fix: g.Fix}
		same := slices.IndexFunc(own, func(o protection.Gap) bool { return o.Text == gap.Text })
		isAboutPriorities := gap.Code == protection.ReserveTooLow || gap.Code == protection.LeverAtZero
		switch {
		case same >= 0 && isAboutPriorities: // only the daemon knows which instance is a reserve
			q.Gaps[same].Fix = gap.Fix
		case slices.ContainsFunc(own, func(o protection.Gap) bool { return o.Code == gap.Code }):
		case gap.Code == protection.ClosedWay, gap.Code == protection.ReadAhead: // doctor has a newer result
		case gap.Code.NeedsDaemon():
			q.Gaps = append(q.Gaps, gap)
		case complete && gap.Level != protection.Advice:
			gap.Level, gap.Text = protection.Limit, "would be protected, but the running daemon finds: "+gap.Text
			q.Gaps = append(q.Gaps, gap)
		}
	}
}
