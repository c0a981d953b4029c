package console

import (
	"cmp"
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
			triage.Plain(", because your login has no password that the console could use there. For the whole site, run "),
			triage.Code(cmdline.Own(append(command, "--site")...)), triage.Plain("."),
		})
	}
}

func confirmHold(s *site, r *http.Request, snap *snapshot, item string) (*Question, error) {
	q := &Question{Title: "Hold", Button: "Hold", For: true, Reason: true, Pattern: true}
	q.Facts = []Fact{
		{"Changes", triage.Text{triage.Plain("no queue. Where the hold is set, situationd takes no action until it ends.")}},
		{"Moving messages", triage.Text{triage.Plain("stops after the unit of work that is under way")}},
		{"Afterwards", triage.Text{triage.Plain("situationd decides again with a fresh sample")}},
	}
	if h := snap.activeHold(item); item != "" && h != nil {
		q.Warn = []triage.Text{{triage.Plain("It is on hold already, set by " + h.By + ". That hold stays: holds add up.")}}
	}
	s.offerSite(q, r, s.judgeSite(snap, false, sitePatience), "goes on acting", holdCommand(r.Form, item))
	return q, nil
}

func doHold(ctx context.Context, s *site, r *http.Request, by, item string) ([]string, error) {
	request := apitype.HoldRequest{Queue: item, Reason: r.PostForm.Get("reason"), For: r.PostForm.Get("for"), AllowRestore: r.PostForm.Get("allow_restore") == "true"}
	held, warnings, err := sumUp(s.changeHolds(ctx, r, func(d holder, _ []apitype.Held) ([]apitype.Held, error) {
		h, err := d.Hold(by, request)
		if err != nil {
			return nil, err
		}
		return []apitype.Held{h}, nil
	}), "may go on acting")
	switch {
	case err != nil:
	case !slices.ContainsFunc(held, func(h apitype.Held) bool { return !h.Unwatched }):
		warnings = append(warnings, "No rule watches "+item+" where the hold is set; names are case-sensitive.")
	case len(held) == 1 && !held[0].Shared && held[0].Note != "":
		warnings = append(warnings, triage.Sentence(held[0].Note))
	}
	return warnings, err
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
		q.Facts = []Fact{{"Starts", triage.Text{triage.Plain("the actions that wait because too many objects opened at once")}}}
		if !slices.ContainsFunc(snap.Tripped, func(t statedb.Trip) bool { return t.Situation == name }) {
			q.Refused = triage.Text{triage.Plain("The breaker does not block the actions of this situation.")}
		}
		return q, nil
	}
	s.rounds.Expire() // the hold may have just been set on another member
	whole := s.judgeSite(snap, false, commandPatience)
	reason := r.Form.Get("reason")
	q := &Question{Title: "Release", Button: "Release", Hidden: url.Values{"reason": {reason}}}
	ends := func(h *SiteHold) bool { return !r.Form.Has("since") && h.Scope().EndedBy(item, reason) }
	if one := chosenHold(snap, whole, r.Form); one != nil && !r.Form.Has("all") {
		q.Hidden.Set("since", one.Since.UTC().Format(time.RFC3339Nano))
		ends = func(h *SiteHold) bool { return h.Since.Equal(one.Since) && areCopies(&h.Held, &one.Held) }
	}
	var staying []Fact
	for _, h := range whole.holds(snap.At, func(h *decide.PersonHold) bool {
		return item == "*" || h.Queue == item || h.Covers(item, snap.Rows[item])
	}) {
		text := triage.Text{triage.Name("the hold of " + h.Queue + " by " + h.By + " on " + wording.List(h.On, maxSiteNotes) + " since " + formatClock(h.Since, snap.At) + textIf(h.Reason != "", ": ") + h.Reason)}
		if ends(&h) {
			q.Facts = append(q.Facts, Fact{"Ends", text})
		} else {
			staying, q.NoCommand = append(staying, Fact{"Stays", text}), q.NoCommand || h.Scope().EndedBy(item, reason)
		}
	}
	if len(q.Facts) == 0 {
		q.Refused = triage.Text{triage.Plain("There is no such hold of "), triage.Name(item), triage.Plain(". It may have ended.")}
		return q, nil
	}
	q.Facts = append(q.Facts, staying...)
	q.Facts = append(q.Facts, Fact{"Afterwards", triage.Text{triage.Plain("situationd decides again with a fresh sample, and may act at once")}})
	s.offerSite(q, r, whole, "keeps any hold that it has", releaseCommand(r.Form, item))
	return q, nil
}

func doRelease(ctx context.Context, s *site, r *http.Request, by, item string) ([]string, error) {
	if name := r.PostForm.Get("situation"); name != "" {
		_, err := s.operations.Release(by, apitype.ReleaseRequest{Situation: name})
		return nil, err
	}
	snap := s.snapshots.rebuild()
	chosen, reason := chosenHold(snap, s.judgeSite(snap, false, commandPatience), r.PostForm), r.PostForm.Get("reason")
	released, warnings, err := sumUp(s.changeHolds(ctx, r, func(d holder, current []apitype.Held) ([]apitype.Held, error) {
		request := apitype.ReleaseRequest{Queue: item, Reason: reason}
		ok := slices.ContainsFunc(current, func(h apitype.Held) bool { return h.Scope().EndedBy(item, reason) })
		if r.PostForm.Has("since") {
			request, ok = releaseOfCopy(chosen, current)
		}
		if !ok {
			return nil, nil
		}
		answer, err := d.Release(by, request)
		return answer.Holds, err
	}), "may keep the hold")
	if err == nil && len(released) == 0 {
		err = notFound("there is no such hold of %s where you have asked to release it", item)
	}
	return warnings, err
}

// releaseOfCopy returns the request that ends only a daemon's copy of the chosen hold, if it has one.
func releaseOfCopy(chosen *SiteHold, current []apitype.Held) (request apitype.ReleaseRequest, ok bool) {
	copies := slices.DeleteFunc(slices.Clone(current), func(h apitype.Held) bool { return chosen == nil || !areCopies(&h, &chosen.Held) })
	if len(copies) == 0 {
		return request, false
	}
	distance := func(h apitype.Held) time.Duration { return h.Since.Sub(chosen.Since).Abs() }
	h := slices.MinFunc(copies, func(x, y apitype.Held) int { return cmp.Compare(distance(x), distance(y)) })
	return apitype.ReleaseRequest{Queue: h.Queue, Reason: h.Reason, Since: &h.Since}, true
}

// Durations returns the values and labels of the field for.
func (*Question) Durations() [][2]string {
	return [][2]string{{"30m", "30 minutes"}, {"2h", "2 hours"}, {"8h", "8 hours"}, {"1d", "1 day"}, {"", "until it is released"}}
}
