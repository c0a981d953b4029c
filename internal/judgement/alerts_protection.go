package judgement

import (
	"slices"

	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations"
)

// protectionAlerts returns at most one Starved, RuleMissing, RulesNotLoaded and StillDrained, however many queues are affected.
func (j *Judgement) protectionAlerts() (out []notify.Alert) {
	own := situations.Key{QMgr: j.QMgr}
	if w := firstWarning(j.Warnings, httpapi.Starved); w != nil {
		alert := notify.OwnAlert(notify.AlertStarved, own, w.Since, "A served instance gets no messages", w.Text)
		out = append(out, withSteps(alert, "It has left the priority as it is.", w.Text))
	}
	if w := firstWarning(j.Warnings, httpapi.Unwatched, httpapi.RuleMissing, httpapi.BadStoredRules); w != nil {
		alert := notify.OwnAlert(notify.AlertNoRule, own, w.Since, "The stored rules of a daemon are missing or damaged", w.Text)
		if w.Code == httpapi.Unwatched { // the daemon without the rule cannot send MessagesLate
			alert.Labels["severity"] = "critical"
		}
		out = append(out, withSteps(alert, "Nothing. Only an operator may install a rule.", Sentence(cmdline.RunSync())))
	}
	if j.Reload != "" {
		alert := notify.OwnAlert(notify.AlertBadRules, own, j.ReloadSince, "The rule files of "+j.QMgr+" have errors", j.Reload)
		out = append(out, withSteps(alert, "It goes on with their last good version.", "Correct the files; "+cmdline.For(j.QMgr, "reload")+" on its host lists the errors."))
	}
	if w := firstWarning(j.Warnings, httpapi.OldDrain); w != nil {
		alert := notify.OwnAlert(notify.AlertOldDrain, own, w.Since, j.QMgr+" runs, and is still drained", w.Text)
		out = append(out, withSteps(alert, "Nothing. Only a person ends a drain.", "If the work is done, run "+cmdline.For(j.QMgr, "drain", "--undo")+" on its host."))
	}
	return out
}

// firstWarning returns a warning with the earliest of the codes that has one, or nil.
func firstWarning(warnings []httpapi.Warning, codes ...string) *httpapi.Warning {
	for _, code := range codes {
		if i := slices.IndexFunc(warnings, func(w httpapi.Warning) bool { return w.Code == code }); i >= 0 {
			return &warnings[i]
		}
	}
	return nil
}
