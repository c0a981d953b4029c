package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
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
		q.Warn = append(q.Warn, judgement.Text{
			judgement.Name("situationd on " + wording.List(others, maxSiteNotes) + " " + consequence),
			judgement.Plain(", because your login has no password that the console could use there. For the whole site, run "),
			judgement.Code(cmdline.Own(append(command, "--site")...)), judgement.Plain("."),
		})
	}
}

func confirmHold(s *site, r *http.Request, snap *snapshot, item string) (*Question, error) {
	q := &Question{Title: "Hold", Button: "Hold", For: true, Reason: true, Pattern: true}
	q.Facts = []Fact{
		{"Changes", judgement.Text{judgement.Plain("no queue. Where the hold is set, situationd takes no action until it ends.")}},
		{"Moving messages", judgement.Text{judgement.Plain("stops after the unit of work that is under way")}},
		{"Afterwards", judgement.Text{judgement.Plain("situationd decides again with a fresh sample")}},
	}
	if h := snap.activeHold(item); item != "" && h != nil {
		q.Warn = []judgement.Text{{judgement.Plain("It is on hold already, set by " + h.By + ". That hold stays: holds add up.")}}
	}
	s.offerSite(q, r, s.judgeSite(snap, false, sitePatience), "goes on acting", holdCommand(r.Form, item))
	return q, nil
}

func doHold(ctx context.Context, s *site, r *http.Request, by, item string) ([]string, error) {
	request := httpapi.HoldRequest{Queue: item, Reason: r.PostForm.Get("reason"), For: r.PostForm.Get("for"), AllowRestore: r.PostForm.Get("allow_restore") == "true"}
	held, warnings, err := sumUp(s.changeHolds(ctx, r, func(d holder, _ []httpapi.Held) ([]httpapi.Held, error) {
		h, err := d.Hold(by, request)
		if err != nil {
			return nil, err
		}
		return []httpapi.Held{h}, nil
	}), "may go on acting")
	switch {
	case err != nil:
	case !slices.ContainsFunc(held, func(h httpapi.Held) bool { return !h.IsUnwatched() }):
		warnings = append(warnings, "No rule watches "+item+" where the hold is set; names are case-sensitive.")
	case len(held) == 1 && !held[0].Shared && held[0].Note != "":
		warnings = append(warnings, judgement.Sentence(held[0].Note))
	}
	return warnings, err
}

// chooseHolds divides the holds of the site into those that a form ends, and the others. Unless the form ends all, it
// ends one hold: the one with its start, or else the oldest with its name and reason, preferably a local one.
func chooseHolds(snap *snapshot, whole *siteState, form url.Values) (ending, staying []SiteHold) {
	isAll, name, reason := form.Get("all") == "true", form.Get("queue"), form.Get("reason")
	isChosen := func(h *actions.PersonHold) bool {
		return (isAll && h.EndedBy("*", "")) || (!isAll && h.Queue == name && h.Reason == reason)
	}
	ending = whole.holds(snap.At, isChosen)
	staying = whole.holds(snap.At, func(h *actions.PersonHold) bool { return !isChosen(h) })
	if isAll || len(ending) == 0 {
		return ending, staying
	}
	at := max(0, slices.IndexFunc(ending, func(h SiteHold) bool { return slices.Contains(h.On, snap.QMgr) }))
	if form.Has("since") {
		since, _ := time.Parse(time.RFC3339Nano, form.Get("since")) // a wrong time matches no hold
		at = slices.IndexFunc(ending, func(h SiteHold) bool { return slices.ContainsFunc(h.starts, since.Equal) })
	}
	if at < 0 {
		return nil, nil
	}
	return ending[at : at+1], slices.Concat(ending[:at], ending[at+1:], staying)
}

func confirmRelease(s *site, r *http.Request, snap *snapshot, item string) (*Question, error) {
	if name := r.Form.Get("situation"); name != "" {
		q := &Question{Title: "Continue the actions of " + name, Button: "Continue", Hidden: url.Values{"situation": {name}}}
		q.Facts = []Fact{{"Starts", judgement.Text{judgement.Plain("the actions that wait because too many objects opened at once")}}}
		if !slices.ContainsFunc(snap.Tripped, func(t actions.Trip) bool { return t.Situation == name }) {
			q.Refused = judgement.Text{judgement.Plain("The breaker does not block the actions of this situation.")}
		}
		return q, nil
	}
	s.rounds.Expire() // the hold may have just been set on another member
	whole := s.judgeSite(snap, false, commandPatience)
	ending, staying := chooseHolds(snap, whole, r.Form)
	q := &Question{Title: "Release", Button: "Release", Hidden: url.Values{"all": {"true"}}}
	if len(ending) == 0 {
		q.Refused = judgement.Text{judgement.Plain("There is no such hold of "), judgement.Name(item), judgement.Plain(". It may have ended.")}
		return q, nil
	}
	if h := &ending[0]; r.Form.Get("all") != "true" {
		q.Hidden = url.Values{"reason": {h.Reason}, "since": {h.Since.UTC().Format(time.RFC3339Nano)}}
	}
	for i, h := range slices.Concat(ending, staying) {
		text := "the hold of " + h.Queue + " by " + h.By + " on " + wording.List(h.On, maxSiteNotes) + " since " + formatClock(h.Since, snap.At) + textIf(h.Reason != "", ": ") + h.Reason
		q.Facts = append(q.Facts, Fact{cmp.Or(textIf(i < len(ending), "Ends"), "Stays"), judgement.Text{judgement.Name(text)}})
	}
	q.Facts = append(q.Facts, Fact{"Afterwards", judgement.Text{judgement.Plain("situationd decides again with a fresh sample, and may act at once")}})
	q.NoCommand = slices.ContainsFunc(staying, func(h SiteHold) bool { return h.Scope().EndedBy(item, r.Form.Get("reason")) })
	s.offerSite(q, r, whole, "keeps its holds", releaseCommand(r.Form, item))
	return q, nil
}

func doRelease(ctx context.Context, s *site, r *http.Request, by, item string) ([]string, error) {
	if name := r.PostForm.Get("situation"); name != "" {
		_, err := s.operations.Release(by, httpapi.ReleaseRequest{Situation: name})
		return nil, err
	}
	snap := s.snapshots.rebuild()
	ending, _ := chooseHolds(snap, s.judgeSite(snap, false, commandPatience), r.PostForm)
	released, warnings, err := sumUp(s.changeHolds(ctx, r, func(d holder, current []httpapi.Held) ([]httpapi.Held, error) {
		request, ok := httpapi.ReleaseRequest{Queue: "*"}, slices.ContainsFunc(current, func(h httpapi.Held) bool { return h.Scope().EndedBy("*", "") })
		if r.PostForm.Get("all") != "true" {
			request, ok = releaseOfCopy(ending, current)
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
func releaseOfCopy(chosen []SiteHold, current []httpapi.Held) (request httpapi.ReleaseRequest, ok bool) {
	copies := slices.DeleteFunc(slices.Clone(current), func(h httpapi.Held) bool { return len(chosen) == 0 || !areCopies(&h, &chosen[0].Held) })
	if len(copies) == 0 {
		return request, false
	}
	distance := func(h httpapi.Held) time.Duration { return h.Since.Sub(chosen[0].Since).Abs() }
	h := slices.MinFunc(copies, func(x, y httpapi.Held) int { return cmp.Compare(distance(x), distance(y)) })
	request = httpapi.ReleaseRequest{Queue: h.Queue, Reason: h.Reason}
	if slices.ContainsFunc(current, func(o httpapi.Held) bool { return !o.Since.Equal(h.Since) && o.Scope().EndedBy(h.Queue, h.Reason) }) {
		request.Since = &h.Since // only then, because release 0.11.0 rejects it
	}
	return request, true
}

// Durations returns the values and labels of the field for.
func (*Question) Durations() [][2]string {
	return [][2]string{{"30m", "30 minutes"}, {"2h", "2 hours"}, {"8h", "8 hours"}, {"1d", "1 day"}, {"", "until it is released"}}
}
