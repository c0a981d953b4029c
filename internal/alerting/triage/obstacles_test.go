package triage

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// hindrance changes the facts of QM2, where the reader of queue i has gone and five messages wait.
type hindrance func(s *stage, f *Facts, it *situations.ItemStatus, i int)

func blockedBy(code decide.Code) hindrance {
	return func(s *stage, f *Facts, it *situations.ItemStatus, i int) {
		hold := decide.Hold{Code: code, Text: "<guard text on " + s.queues[i] + ">"}
		f.Actions.Items[it.Key] = actions.ItemState{Intent: "priority 0", Held: []string{string(code)}, Holds: []decide.Hold{hold}}
		f.Blocked = append(f.Blocked, actions.Blocked{Key: it.Key})
	}
}

func leftBy(set func(*actions.Job)) hindrance {
	return func(s *stage, f *Facts, _ *situations.ItemStatus, i int) {
		s.rescue("QM2", i, 2, 0)
		f.Actions.Jobs[i].State, f.Actions.Jobs[i].Remaining = actions.RunLeft, 5
		set(&f.Actions.Jobs[i])
	}
}

func hindrances() map[string]hindrance {
	type item = situations.ItemStatus
	all := map[string]hindrance{
		"observe": func(_ *stage, f *Facts, _ *item, _ int) { f.Observe = true },
		"storage": func(_ *stage, f *Facts, _ *item, _ int) { f.Storage.Text = "no space left" },
		"connect": func(s *stage, f *Facts, _ *item, i int) {
			s.rescue("QM2", i, 0, 0)
			f.CannotMove = "runmqsc"
		},
		"not-begun": func(*stage, *Facts, *item, int) {},
		"window":    func(_ *stage, _ *Facts, it *item, _ int) { it.Suppressed = make([]rule.Action, 1) },
		"blind":     func(_ *stage, _ *Facts, it *item, _ int) { it.Blind = true },
		"spared":    func(_ *stage, _ *Facts, it *item, _ int) { it.Service.Spared = "no other instance is served" },
		"trial":     func(_ *stage, _ *Facts, it *item, _ int) { it.Service.Spared, it.Service.OnTrial = "on trial", true },
		"failed": func(s *stage, f *Facts, it *item, i int) {
			f.Actions.Items[it.Key] = actions.ItemState{Intent: "priority 0", Failure: "2035 on " + s.queues[i], Attempt: 3}
		},
		"gave-up": func(_ *stage, f *Facts, it *item, _ int) {
			f.Actions.Items[it.Key] = actions.ItemState{Intent: "priority 0", Failure: "2035", Attempt: 3, GaveUp: true}
		},
		"ran-in-vain": func(_ *stage, f *Facts, it *item, _ int) {
			f.Actions.Items[it.Key] = actions.ItemState{Intent: "exec /opt/restart", Failure: "the formula is still true", Attempt: 3, GaveUp: true, RanInVain: true}
		},
		"freeze": func(s *stage, f *Facts, it *item, i int) {
			blockedBy(decide.HoldPerson)(s, f, it, i)
			f.Holds = []decide.PersonHold{{Queue: "*", By: "ops", Reason: "CHG12", Until: s.now.Add(4 * time.Hour)}, {Queue: "OTHER", By: "dba"}}
		},
		"freeze-without-reason": func(s *stage, f *Facts, it *item, i int) {
			blockedBy(decide.HoldPerson)(s, f, it, i)
			f.Holds = []decide.PersonHold{{Queue: "*", By: "ops"}, {Queue: "OTHER", By: "dba"}}
		},
		"drained": func(s *stage, f *Facts, _ *item, i int) {
			s.rescue("QM2", i, 0, 0)
			f.Sample.Rows[i].Instances[1].Suspended = true
			f.DrainedPeers = map[string][]string{}
			for _, queue := range s.queues {
				f.DrainedPeers[queue] = []string{"QM3"}
			}
		},
		"channel": func(s *stage, f *Facts, _ *item, i int) {
			s.rescue("QM2", i, 0, 0)
			f.Sample.Rows[i].Instances[1].Reachable, f.Sample.Rows[i].Instances[1].Channel = false, "TO.QM3"
		},
		"hung": func(s *stage, _ *Facts, _ *item, i int) {
			s.fail("QM2", i, 1, 5)
			s.rescue("QM2", i, 0, 0)
		},
		"bound":      leftBy(func(job *actions.Job) { job.Left.Bound = 5 }),
		"addressed":  leftBy(func(job *actions.Job) { job.Left.Addressed = 5 }),
		"poison":     leftBy(func(job *actions.Job) { job.Left.Poison = 5 }),
		"backed-out": leftBy(func(job *actions.Job) { job.Left.BackedOut = 5 }),
		"stray":      leftBy(func(job *actions.Job) { job.Left.DeadLetter = 2 }),
		"too-long": leftBy(func(job *actions.Job) {
			job.TooLong = actions.TooLong{Count: 5, Why: "<limit>", Remedy: "raise <limit>"}
		}),
		"cancelled": leftBy(func(job *actions.Job) { job.State = actions.RunCancelled }),
		"refused":   leftBy(func(job *actions.Job) { job.State, job.Reason = actions.RunRefused, "<refusal>" }),
		"moving":    leftBy(func(job *actions.Job) { job.State, job.Rate = actions.RunMoving, 1 }),
	}
	for _, code := range []decide.Code{
		decide.HoldUnknown, decide.HoldGrace, decide.HoldJournal, decide.HoldMaintenance, decide.HoldBudget, decide.HoldBreaker,
		decide.HoldConflict, decide.HoldTrigger, decide.HoldDynamic, decide.HoldChannelType, decide.HoldFlapping, decide.HoldDwell,
		decide.HoldRepository, decide.HoldLastInstance, decide.HoldPeers, decide.HoldDown, decide.HoldDisabled, decide.HoldInactive, decide.HoldReader,
	} {
		all["guard "+string(code)] = blockedBy(code)
	}
	return all
}

// The file has the words for each obstacle on twelve queues: those of one queue, and the incident.
func TestSweep_Obstacles(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	all := hindrances()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := newStage(t)
		s.resize(12)
		f := s.facts["QM2"]
		for i := range s.queues {
			all[name](s, f, s.fail("QM2", i, 0, 5), i)
		}
		s.advance(70 * time.Second)
		j := Judge(f, nil)
		it := j.Items[0]
		screen := strings.Split(s.shortScreen(), "\n\n")[1]
		fmt.Fprintf(&out, "### %s\ndid: %s\nnext: %s\nnote: %s\n%s\n", name, j.Response(it), j.Remedy(it), it.Note(), screen)
	}
	checkGolden(t, "testdata/sweeps/obstacles.txt", out.String())
}
