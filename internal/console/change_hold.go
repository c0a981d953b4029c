package console

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// offerSite adds the choice between the site and this member. Without the operator's password, it instead warns of the
// members that the form cannot change.
func (s *site) offerSite(q *Question, r *http.Request, whole *siteState, consequence string, command []string) {
	var others []string
	for i := range whole.members {
		if !whole.members[i].Local {
			others = append(others, whole.members[i].QMgr)
		}
	}
	switch by, _ := s.caller(r); {
	case len(others) == 0:
	case hasOwnPassword(r, by):
		q.Others = "situationd on " + wording.List(others, maxSiteNotes) + " " + consequence
	default:
		q.Warn = append(q.Warn, triage.Text{
			triage.Name("situationd on " + wording.List(others, maxSiteNotes) + " " + consequence),
			triage.Plain(". The console does not have your password, so it cannot log in there for you. For the whole site, run "),
			triage.Code(cmdline.Own(append(command, "--site", "--yes")...)), triage.Plain("."),
		})
	}
}

func confirmHold(s *site, r *http.Request, snap *snapshot, item string) (*Question, error) {
	q := &Question{Title: "Hold", Button: "Hold", For: true, Reason: true, Pattern: true}
	q.Facts = []Fact{
		{"During the hold", triage.Text{triage.Plain("The rules lower nothing and restore nothing, and no messages are moved. Applications go on as usual.")}},
		{"A running move", triage.Text{triage.Plain("stops after its current batch of messages")}},
		{"Afterwards", triage.Text{triage.Plain("the rules act again")}},
	}
	if h := snap.activeHold(item); item != "" && h != nil {
		q.Warn = []triage.Text{{triage.Plain("There is a hold by " + h.By + " already. A new hold does not replace it.")}}
	}
	s.offerSite(q, r, s.judgeSite(snap, false, sitePatience), "goes on acting", holdCommand(r.Form, item))
	return q, nil
}

func doHold(ctx context.Context, s *site, r *http.Request, by, item string) (outcome, error) {
	request := apitype.HoldRequest{Queue: item, Reason: r.PostForm.Get("reason"), For: r.PostForm.Get("for"), AllowRestore: r.PostForm.Get("allow_restore") == "true"}
	held, warnings, err := sumUp(s.changeHolds(ctx, r, func(d holder, _ string, _ []apitype.Held) ([]apitype.Held, error) {
		h, err := d.Hold(by, request)
		if err != nil {
			return nil, err
		}
		return []apitype.Held{h}, nil
	}), "may go on acting")
	switch {
	case err != nil:
	case !slices.ContainsFunc(held, func(h apitype.Held) bool { return !h.Unwatched }):
		warnings = append(warnings, "The hold is set, but no rule watches "+item+". Check the name, which is case-sensitive.")
	case len(held) == 1 && !held[0].Shared && held[0].Note != "":
		warnings = append(warnings, triage.Sentence(held[0].Note))
	}
	return outcome{warnings: warnings}, err
}

// chosenHold returns the one hold that a form names: by its start, or else by its name and reason, preferably a local one.
// It returns nil if there is none.
func chosenHold(snap *snapshot, whole *siteState, form url.Values) *SiteHold {
	named := whole.holds(snap.At, func(h *decide.PersonHold) bool {
		return h.Queue == form.Get("queue") && h.Reason == form.Get("reason")
	})
	at := max(0, slices.IndexFunc(named, func(h SiteHold) bool { return slices.Contains(h.On, snap.QMgr) }))
	if form.Has("since") {
		since, _ := time.Parse(time.RFC3339Nano, form.Get("since")) // a wrong time matches no hold
		at = slices.IndexFunc(named, func(h SiteHold) bool { return slices.ContainsFunc(h.starts, since.Equal) })
	}
	if at < 0 || len(named) == 0 {
		return nil
	}
	return &named[at]
}

func confirmRelease(s *site, r *http.Request, snap *snapshot, item string) (*Question, error) {
	if name := r.Form.Get("situation"); name != "" {
		q := &Question{Title: "Continue the actions of " + name, Button: "Continue", Hidden: url.Values{"situation": {name}}}
		q.Facts = []Fact{{"Starts", triage.Text{triage.Plain("the actions that the circuit breaker stopped, because the situation opened for too many objects at once")}}}
		if !slices.ContainsFunc(snap.Tripped, func(t statedb.Trip) bool { return t.Situation == name }) {
			q.Refused = triage.Text{triage.Plain("The breaker does not block the actions of this situation.")}
		}
		return q, nil
	}
	s.rounds.Expire() // the hold may have just been set on another member
	whole := s.judgeSite(snap, false, commandPatience)
	reason := r.Form.Get("reason")
	q := &Question{Title: "Release the hold of", Button: "Release", Hidden: url.Values{"reason": {reason}}}
	ends := func(h *SiteHold) bool { return !r.Form.Has("since") && h.Scope().EndedBy(item, reason) }
	if r.Form.Has("all") {
		q.Title, q.All = "Release all holds", true
		q.Hidden.Set("all", "true")
	} else if one := chosenHold(snap, whole, r.Form); one != nil {
		q.Hidden.Set("since", one.Since.UTC().Format(time.RFC3339Nano))
		for i, qmgr := range one.On {
			q.Hidden.Add("copy", copyName(qmgr, one.starts[i]))
		}
		ends = func(h *SiteHold) bool { return h.Held == one.Held && slices.Equal(h.On, one.On) }
	}
	s.offerSite(q, r, whole, "keeps its holds", releaseCommand(r.Form, item))
	var staying []Fact
	for _, h := range whole.holds(snap.At, func(h *decide.PersonHold) bool {
		return item == "*" || h.Queue == item || h.Covers(item, snap.Rows[item])
	}) {
		on := map[bool][]string{} // by whether the form ends the member's copy
		for _, qmgr := range h.On {
			isEnded := ends(&h) && (q.Others != "" || qmgr == snap.QMgr)
			on[isEnded] = append(on[isEnded], qmgr)
		}
		if len(on[true]) > 0 {
			q.Facts = append(q.Facts, Fact{"Ends", describeHold(&h.Held, on[true], snap.At)})
		}
		if len(on[false]) > 0 {
			staying = append(staying, Fact{"Stays", describeHold(&h.Held, on[false], snap.At)})
		}
		q.NoCommand = q.NoCommand || (!ends(&h) && h.Scope().EndedBy(item, reason))
	}
	if len(q.Facts) == 0 {
		q.Refused = triage.Text{triage.Plain("There is no such hold" + textIf(q.Others == "", " on "+snap.QMgr) + ". It may have ended.")}
		q.Facts, q.Others = staying, ""
		return q, nil
	}
	q.Facts = append(q.Facts, staying...)
	q.Facts = append(q.Facts, Fact{"Afterwards", triage.Text{triage.Plain("the rules may act at once, unless another hold applies")}})
	return q, nil
}

func describeHold(h *apitype.Held, on []string, now time.Time) triage.Text {
	text := "the hold of " + subjectOf(h.Queue) + " by " + h.By + " on " + wording.List(on, maxSiteNotes) + " since " + formatClock(h.Since, now)
	return triage.Text{triage.Name(text + textIf(h.Reason != "", ": "+h.Reason))}
}

// copyName identifies one member's copy of a hold in a form.
func copyName(qmgr string, since time.Time) string {
	return qmgr + " " + since.UTC().Format(time.RFC3339Nano)
}

func doRelease(ctx context.Context, s *site, r *http.Request, by, item string) (outcome, error) {
	if name := r.PostForm.Get("situation"); name != "" {
		_, err := s.operations.Release(by, apitype.ReleaseRequest{Situation: name})
		return outcome{}, err
	}
	whole, reason := s.judgeSite(s.snapshots.rebuild(), false, commandPatience), r.PostForm.Get("reason")
	released, warnings, err := sumUp(s.changeHolds(ctx, r, func(d holder, qmgr string, current []apitype.Held) ([]apitype.Held, error) {
		request := apitype.ReleaseRequest{Queue: item, Reason: reason}
		ok := slices.ContainsFunc(current, func(h apitype.Held) bool { return h.Scope().EndedBy(item, reason) })
		if r.PostForm.Has("since") {
			request, ok = releaseOfCopy(r.PostForm, whole, qmgr, current)
		}
		if !ok {
			return nil, nil
		}
		answer, err := d.Release(by, request)
		return answer.Holds, err
	}), "may keep the hold")
	if err == nil && len(released) == 0 {
		err = notFound("the chosen members have no such hold of %s", subjectOf(item))
	}
	return outcome{warnings: warnings}, err
}

// releaseOfCopy returns the request that ends only the hold that a form has listed for a member, if the daemon has it.
func releaseOfCopy(form url.Values, whole *siteState, qmgr string, current []apitype.Held) (request apitype.ReleaseRequest, ok bool) {
	isListed := func(h apitype.Held) bool {
		return h.Queue == form.Get("queue") && slices.Contains(form["copy"], copyName(qmgr, h.Since))
	}
	at := slices.IndexFunc(current, isListed)
	for i := range whole.members { // the form shows one daemon of each member, and a standby may have its own copy
		if m := &whole.members[i]; at < 0 && m.QMgr == qmgr && slices.ContainsFunc(m.Holds, isListed) {
			at = copyIn(current, m.Holds, slices.IndexFunc(m.Holds, isListed))
		}
	}
	if at < 0 {
		return request, false
	}
	return apitype.ReleaseRequest{Queue: current[at].Queue, Reason: current[at].Reason, Since: &current[at].Since}, true
}

// Durations returns the values and labels of the field for.
func (*Question) Durations() [][2]string {
	return [][2]string{{"30m", "30 minutes"}, {"2h", "2 hours"}, {"8h", "8 hours"}, {"1d", "1 day"}, {"", "until it is released"}}
}
