package triage

import (
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

func (f *finder) checkSampling() {
	slow, _ := slowRules(&f.Facts)
	switch {
	case f.Standby:
		f.add(catalog.Standby, Plain(f.QMgr+" is active on another host. This daemon acts once "+f.QMgr+" runs here."))
	case len(slow) > 0: // see checkSlowSpell
	case f.SampleIsLate() && f.DiskHangs: // see checkFiles
	case f.sampleWaitsForDisk():
		found := f.add(catalog.SampleOverdue, Plain("The daemon waits for a write to its disk, so no rule is evaluated."))
		found.next = Text{Plain("Check the disk of " + f.QMgr + "'s daemon.")}
	case f.SampleIsLate():
		f.add(catalog.SampleOverdue, Plain(f.QMgr+" has not answered since "+wording.Time(f.Runner.SampledAt)+", so no rule is evaluated."))
	case f.Runner.SampleErr != "" && !f.stoppedAfterDrain():
		effect := effectOfNoAnswer(f.Judgement)
		found := f.add(catalog.NoAnswer, Plain(f.QMgr+" cannot be sampled, so "+effect+": "), Name(f.Runner.SampleErr), Plain("."))
		if f.DiskHangs { // the queue manager may use that disk too, and would not start again
			found.next = Text{Plain("Check the storage of " + f.QMgr + "'s host first, because the daemon's disk hangs.")}
		}
		for _, b := range f.Blind {
			if b.Key.Situation == "" {
				f.alert(found, occasion{since: b.Since, summary: f.QMgr + " cannot be sampled; " + effect, detail: f.Runner.SampleErr})
			}
		}
	}
}

// SampleIsLate reports whether a sample hangs. The runner schedules the next sample before it takes the
// current one, so Next is in the past only if a sample lasts longer than an interval.
func (f *Facts) SampleIsLate() bool {
	return f.Runner.SampleErr == "" && !f.Runner.SampledAt.IsZero() && !f.Next.IsZero() && f.At.Sub(f.Next) > minPatience+f.SampleDelay
}

// sampleWaitsForDisk reports whether the daemon's disk delays the next sample. The queue manager is not to blame then.
func (j *Judgement) sampleWaitsForDisk() bool {
	return j.SampleIsLate() && (j.WaitsForWrite || j.DiskHangs)
}

func (f *finder) checkFiles() {
	switch {
	case f.Reload == "":
	case len(f.LeftOut) > 0:
		detail := "The rules of " + wording.List(f.LeftOut, 5) + " are not in force, because " + f.Reload
		found := f.add(catalog.RulesLeftOut, Name(detail), Plain("."))
		f.alert(found, occasion{since: f.ReloadSince, detail: detail})
	default:
		found := f.add(catalog.RulesNotLoaded, Plain("The last reload failed, so the previous rules stay in force: "), Name(f.Reload), Plain("."))
		f.alert(found, occasion{since: f.ReloadSince, detail: f.Reload})
	}
	if fault := Sentence(f.Storage.Text); fault != "" {
		found := f.add(catalog.CannotAct, Name(fault))
		if f.StorageFix != "" {
			found.next = Text{Plain(Sentence(f.StorageFix))}
		}
		f.alert(found, occasion{since: f.Storage.Since, detail: fault})
		return
	}
	if f.Runner.CommitErr != "" {
		f.add(catalog.StateNotWritten, Plain("The daemon cannot write its state, so its actions wait: "), Name(f.Runner.CommitErr), Plain("."))
	}
	if !f.Journal {
		f.add(catalog.JournalNotWritten, Plain("The journal cannot be written."))
	}
}

func (f *finder) checkRepository() {
	if !f.LacksRepository() {
		return
	}
	cause, remedy := f.repositoryCause()
	effect := "It still routes messages by its last known data. Until a repository is back, situationd lowers no attribute except a queue's CLWLPRTY." + cause
	found := f.add(catalog.RepositoryStale, Plain(f.QMgr+" reaches no full repository. "+effect))
	if remedy != nil {
		found.next = remedy
	}
	if f.outlastsRestart(f.NoRepositorySince) {
		f.alert(found, occasion{since: f.NoRepositorySince, detail: effect})
	}
}

// LacksRepository reports whether the queue manager has cluster queues, and reaches no full repository.
func (f *Facts) LacksRepository() bool {
	isSampled := !f.Standby && f.Sample != nil && f.Runner.SampleErr == ""
	if !isSampled || f.Sample.Repository {
		return false
	}
	for i := range f.Sample.Rows {
		if IsClusterQueue(&f.Sample.Rows[i]) {
			return true
		}
	}
	return false
}

// checkRestraints finds the reasons why the daemon leaves many objects alone.
func (f *finder) checkRestraints() {
	if f.Observe {
		f.add(catalog.Observing, Plain("situationd changes nothing on "+f.QMgr+". It records what it would do."))
	}
	for i := range f.Holds {
		h := &f.Holds[i]
		hasEnded := !h.Until.IsZero() && !f.At.Before(h.Until)
		if h.Queue != "*" || hasEnded {
			continue
		}
		effect := "situationd changes nothing until the hold ends. "
		if h.AllowRestore {
			effect = "this hold blocks all changes except restores, until it ends. "
		}
		f.add(catalog.AllOnHold, Plain("By "+h.By+": "+effect), Name(h.Reason))
	}
	for _, t := range f.Tripped {
		share := wording.Number(t.Opened) + " of " + wording.Number(t.Items)
		found := f.add(catalog.Breaker, Link(t.Situation, SituationPath(t.Situation)), Plain(" opened for "+share+" objects within one interval. The circuit breaker has blocked the rule's actions."))
		found.next = Text{Plain("To continue the actions, run "), Code(cmdline.For(f.QMgr, "release", "--situation", t.Situation)), Plain(cmdline.OnHostOf(f.QMgr) + ".")}
	}
}

func (f *finder) checkRecords() {
	if len(f.Records) == 0 {
		return
	}
	found := f.add(catalog.BadRecord, firstWarning(f.Records[0].Text, len(f.Records))...)
	for _, p := range f.Records {
		key := rule.Key{QMgr: f.QMgr, Queue: p.Target.Queue}
		summary := "the daemon's namelist for " + notify.Place(key) + " was edited or deleted"
		f.alert(found, occasion{key: key, since: p.Since, summary: summary, detail: p.Text})
	}
}

func (f *finder) checkFlapping() {
	if len(f.Flapping) == 0 || f.Standby {
		return
	}
	names := make([]string, len(f.Flapping))
	for i, item := range f.Flapping {
		names[i] = item.Key.Situation + " of " + notify.Place(item.Key)
	}
	found := f.add(catalog.Flapping, Name(wording.List(names, maxNamedQueues)), Plain(wording.Agree(len(names), " changes", " change")+" too often."))
	for i, item := range f.Flapping {
		if rule := f.RuleNamed[item.Key.Situation]; rule != nil && f.Rules.OnlyServesOthers(rule) {
			continue
		}
		f.alert(found, occasion{key: item.Key, since: item.Since, summary: names[i] + " changes too often"})
	}
}
