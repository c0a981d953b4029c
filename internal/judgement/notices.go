package judgement

import (
	"slices"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

// Notice is a message about the daemon itself that every view shows.
type Notice struct {
	Severity string `json:"severity"` // bad or warn
	Title    string `json:"title"`
	Text     Text   `json:"text"`
	NeedsYou bool   `json:"needs_you"` // the headline counts it
}

// Notices returns the messages about the daemon itself, worst first.
func (j *Judgement) Notices() []Notice {
	out := []Notice{}
	add := func(applies bool, severity, title string, text ...Span) {
		if applies {
			out = append(out, Notice{Severity: severity, Title: title, Text: text, NeedsYou: severity == "bad"})
		}
	}
	stale := !j.Standby && j.Sample != nil && !j.Sample.Repository && hasClusterQueue(j.Sample.Rows)
	add(j.Standby, "warn", "Standby", Plain(j.QMgr+" is active on another host. This daemon acts once "+j.QMgr+" runs here."))
	add(j.SampleIsLate(), "bad", "Sample overdue", Plain(j.QMgr+" has not answered since "+j.Runner.SampledAt.Local().Format("15:04:05")+", so nothing is decided."))
	add(j.Runner.SampleErr != "" && !j.Standby && !j.stoppedAfterDrain(), "bad", "No answer", Plain(j.QMgr+" cannot be sampled, so "+effectOfNoAnswer(j)+": "), Name(j.Runner.SampleErr))
	add(j.Storage.Text != "", "bad", "Cannot act", Name(Sentence(j.Storage.Text)), Plain(" "+storageRemedy))
	add(j.Runner.CommitErr != "" && j.Storage.Text == "", "bad", "State not written", Plain("The daemon cannot write its state, so nothing is decided: "), Name(j.Runner.CommitErr))
	add(!j.Journal && j.Storage.Text == "", "bad", "Journal not written", Plain("The journal cannot be written. Make room on its disk."))
	add(stale, "bad", "Repository stale", Plain(j.QMgr+" reaches no full repository. It still routes messages by its last known data. Until a repository is back, situationd lowers only priorities of queues."))
	add(j.Reload != "", "bad", "Rules not loaded", Plain("The last reload failed, and the rules before it stay in force: "), Name(j.Reload))
	add(j.Observe, "warn", "Observing only", Plain("situationd changes nothing on "+j.QMgr+". It records what it would do."))
	for i := range j.Holds {
		if h := &j.Holds[i]; h.Queue == "*" && (h.Until.IsZero() || j.At.Before(h.Until)) {
			add(!h.AllowRestore, "warn", "Everything is on hold", Plain("By "+h.By+": nothing is done until the hold is released. "), Name(h.Reason))
			add(h.AllowRestore, "warn", "Everything is on hold", Plain("By "+h.By+": lowered instances are restored, and nothing else is done until the hold ends. "), Name(h.Reason))
		}
	}
	for _, t := range j.Tripped {
		add(true, "bad", "Too many at once", Link(t.Situation, SituationPath(t.Situation)), Plain(" opened for "+wording.Number(t.Opened)+" of "+wording.Number(t.Items)+" objects within one interval. Its actions wait for a person."))
	}
	out = append(out, stallNotices(j)...)
	out = append(append(out, warningNotices(j.Warnings)...), j.drainNotices()...)
	if silent := j.peersIn(PeerSilent); len(silent) > 0 {
		add(true, "warn", "Silent peer", Name(describeSilence(silent)+". "+silenceEffect+" "+j.silenceRemedy(silent)))
	}
	return out
}

const (
	storageRemedy = "Make room on the daemon's disk, or check the directory and its owner. situationd then continues by itself."
	silenceEffect = "Messages may wait there unseen."
)

// peersIn returns the names of the peers in a state.
func (j *Judgement) peersIn(state PeerState) (qmgrs []string) {
	for i := range j.Peers {
		if j.Peers[i].State == state {
			qmgrs = append(qmgrs, j.Peers[i].QMgr)
		}
	}
	return qmgrs
}

// daemonsOf returns "The daemon of QM3", or its plural.
func daemonsOf(qmgrs []string) string {
	return wording.Agree(len(qmgrs), "The daemon of ", "The daemons of ") + wording.Series(qmgrs)
}

func describeSilence(qmgrs []string) string {
	return daemonsOf(qmgrs) + wording.Agree(len(qmgrs), " does", " do") + " not answer"
}

func (j *Judgement) silenceRemedy(qmgrs []string) string {
	return "Start situationd beside " + wording.Series(qmgrs) + ". If it runs, " + j.DoctorCommand() + " beside " + j.QMgr + " shows why it cannot be reached."
}

// warningNotices returns one notice for each kind of warning that needs a person.
func warningNotices(warnings []httpapi.Warning) []Notice {
	var out []Notice
	for _, kind := range [][2]string{
		{httpapi.Marooned, "Messages may be out of reach"}, {httpapi.BadRecord, "Namelist changed"}, {httpapi.LoweredWhileObserving, "Still lowered"},
		{httpapi.Unwatched, "Rule missing"}, {httpapi.RuleCannotAct, "Rule cannot act"},
	} {
		found := slices.DeleteFunc(slices.Clone(warnings), func(w httpapi.Warning) bool { return w.Code != kind[0] })
		if len(found) == 0 {
			continue
		}
		text := Text{Name(Sentence(found[0].Text))}
		if len(found) > 1 {
			text = append(text, Plain(" The overview lists "+wording.Number(len(found)-1)+" more."))
		}
		out = append(out, Notice{Severity: "bad", Title: kind[1], Text: text, NeedsYou: true})
	}
	return out
}

// SampleIsLate reports whether a sample hangs. The runner schedules the next sample before it takes the
// current one, so Next is in the past only if a sample lasts longer than an interval.
func (j *Judgement) SampleIsLate() bool {
	return j.Runner.SampleErr == "" && !j.Runner.SampledAt.IsZero() && !j.Next.IsZero() && j.At.Sub(j.Next) > minPatience
}

func hasClusterQueue(rows []situations.Row) bool {
	for i := range rows {
		if len(rows[i].Clusters) > 0 && !rows[i].System {
			return true
		}
	}
	return false
}
