package revise

import (
	"slices"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
)

// progress moves the old progress to the members' new indexes.
func (r *revision) progress(in *rule.Intent) statedb.Progress {
	old := &r.old.Progress
	p := *old
	p.Next = 0
	p.Reached = 0
	p.Attempt = 0
	p.Tries = 0
	p.Lowered = nil
	p.Landings = nil
	p.Failures = nil
	p.Begun = make([]int, len(r.members))
	for i := range r.members {
		m := &r.members[i]
		if m.stage == finished {
			p.Next = i + 1
		}
		if m.from == decide.None {
			continue
		}
		if m.from < old.Reached {
			p.Reached = i + 1
		}
		if i == p.Next && m.from == old.Next {
			p.Attempt, p.Tries = old.Attempt, old.Tries
		}
		p.Begun[i] = old.BegunAttempts(m.from)
		moveResults(old, &p, m, i)
		if f, failed := r.failureOf(m, in); failed {
			f.Index = i
			p.Failures = append(p.Failures, f)
		}
	}
	return p
}

// moveResults copies a member's lowering and its runs in transit.
func moveResults(old, p *statedb.Progress, m *member, index int) {
	isUnwanted := func(c decide.Change) bool { return c.Attr == decide.AttrUseQ && m.action.UseQ == "" }
	for _, l := range old.Lowered {
		l.Changes = slices.DeleteFunc(slices.Clone(l.Changes), isUnwanted)
		if l.Action == m.from && len(l.Changes) > 0 {
			l.Action = index
			p.Lowered = append(p.Lowered, l)
		}
	}
	for _, l := range old.Landings {
		if l.Index == m.from {
			l.Index = index
			p.Landings = append(p.Landings, l)
		}
	}
}

// failureOf returns a member's failure under the limit of the new text.
func (r *revision) failureOf(m *member, in *rule.Intent) (statedb.Failure, bool) {
	f, failed := storedFailure(&r.old.Progress, m.from)
	used := usedAttempts(r.old, m.from)
	if m.stage == finished || used == 0 || m.action.AttemptLimit(in.Origin) == 0 {
		return f, failed
	}
	if !failed { // the old text had no limit, so the engine has stored no failure
		f.Action = decide.DescribeAction(&r.old.Intent.Actions[m.from], &in.Row)
		f.Reason = "the attempt did not succeed; situationd actions shows the reason"
		f.At = in.At
	}
	f.Attempts = used
	f.Final = f.Final || isUsedUp(&m.action, in.Origin, used)
	return f, true
}

func storedFailure(p *statedb.Progress, index int) (statedb.Failure, bool) {
	i := slices.IndexFunc(p.Failures, func(f statedb.Failure) bool { return f.Index == index })
	if i < 0 {
		return statedb.Failure{}, false
	}
	return p.Failures[i], true
}

// usedAttempts returns the number of failed attempts of a waiting action.
func usedAttempts(old *statedb.StoredIntent, index int) int {
	p, a := &old.Progress, &old.Intent.Actions[index]
	f, _ := storedFailure(p, index)
	isCounted := a.AttemptLimit(old.Intent.Origin) > 0 || a.OncePerEdge(old.Intent.Origin)
	mayHaveSucceeded := index < p.Reached
	if isCounted || mayHaveSucceeded {
		return f.Attempts
	}
	return p.BegunAttempts(index)
}

func isUsedUp(a *rule.Action, by rule.Origin, used int) bool {
	limit := a.AttemptLimit(by)
	return limit > 0 && used >= limit
}
