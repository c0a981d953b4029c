package triage

import (
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/wording"
)

func (f *finder) checkPeers() {
	silent := f.peersIn(PeerSilent)
	if len(silent) == 0 {
		return
	}
	const effect = "It is unknown whether messages are late there."
	found := f.add(catalog.PeerSilent, Name(describeSilence(silent)+". "+effect))
	found.next = Text{Name(f.silenceRemedy(silent))}
	for _, p := range f.Peers {
		if p.State != PeerSilent || !f.outlastsRestart(p.Since) {
			continue
		}
		names := []string{p.QMgr}
		alert := f.alert(found, occasion{since: p.Since, summary: describeSilence(names), detail: effect + " The last attempt: " + p.Text})
		alert.Labels["peer_qmgr"] = p.QMgr
		alert.Annotations[notify.AnnotationNextStep] = f.silenceRemedy(names)
	}
}

// outlastsRestart reports whether another member has been away for so long that it deserves an alert.
func (f *finder) outlastsRestart(since time.Time) bool {
	limit := 2 * time.Minute
	for _, s := range f.RuleNamed {
		if s.MaxWait > 0 && !s.Observe && s.Runs(f.QMgr) { // a custom rule can have max_wait too
			limit = min(limit, 2*s.MaxWait)
		}
	}
	return f.At.Sub(since) >= limit
}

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

func (f *finder) silenceRemedy(qmgrs []string) string {
	return "Start situationd on the host of " + wording.Series(qmgrs) + ". If it already runs, find the cause by running " + f.DoctorCommand() + " on the host of " + f.QMgr + "."
}
