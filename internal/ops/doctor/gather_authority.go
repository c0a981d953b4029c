package doctor

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/protection"
)

// The limits of an AuthorityWatch, which shares the command server with the samples.
const (
	roundInterval   = 10 * time.Second
	roundCommands   = 50
	roundTime       = 100 * time.Millisecond
	urgentRoundTime = 2 * time.Second
	grantedInterval = 5 * time.Minute
	refusedInterval = time.Hour // IBM MQ may log each refusal
)

// AuthorityWatch repeats doctor's check of the authorities for a running daemon, a few objects at a time.
type AuthorityWatch struct {
	// Inquire uses the daemon's connection, whose application name is Tag.
	Inquire Inquirer
	Tag     string

	gaps atomic.Pointer[map[string][]protection.Gap]
	user atomic.Value // a string

	mu                   sync.Mutex
	connected, lastRound time.Time
	rights               map[Object][]string
	askedAt              map[Object]time.Time
}

// Gaps returns protection.Facts.Unauthorized.
func (w *AuthorityWatch) Gaps() map[string][]protection.Gap {
	if gaps := w.gaps.Load(); gaps != nil {
		return *gaps
	}
	return nil
}

// User returns the user of the daemon's connection, or "" if it is unknown.
func (w *AuthorityWatch) User() string {
	user, _ := w.user.Load().(string)
	return user
}

// Update asks about the objects that are due. An urgent update, for which a person waits, also renews recent answers.
func (w *AuthorityWatch) Update(ctx context.Context, facts *protection.Facts, isUrgent bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	q := &facts.Config.QueueManager
	isDue := isUrgent || time.Since(w.lastRound) >= roundInterval
	if !isDue || !q.Features().Careful {
		return
	}
	w.lastRound = time.Now()
	f := &Facts{Facts: *facts}
	needed := f.grantsByQueue()
	if len(needed) == 0 {
		w.gaps.Store(nil)
		return
	}
	if w.rights == nil {
		w.rights = map[Object][]string{}
	}
	if w.askedAt == nil || !w.connected.Equal(f.Sample.Connected) {
		w.connected = f.Sample.Connected
		w.user.Store(cmp.Or(connectedUser(ctx, w.Inquire, q, w.Tag), connect.User(q)))
		w.askedAt = map[Object]time.Time{}
	}
	f.User, f.Rights = w.User(), w.rights
	w.ask(ctx, f, w.dueObjects(needed, isUrgent), isUrgent)
	gaps := f.authorityGaps(needed)
	w.gaps.Store(&gaps)
}

// dueObjects returns the queue manager first, then the longest overdue. It forgets the objects that no rule needs.
func (w *AuthorityWatch) dueObjects(needed map[string][]grant, isUrgent bool) []Object {
	lacks, uses := map[Object]bool{self: false}, map[Object]int{}
	for _, grants := range needed {
		for i := range grants {
			g := &grants[i]
			lacks[g.object] = lacks[g.object] || len(g.missingFrom(w.rights[g.object])) > 0
			uses[g.object]++
		}
	}
	maps.DeleteFunc(w.askedAt, func(o Object, _ time.Time) bool { return o != self && uses[o] == 0 })
	maps.DeleteFunc(w.rights, func(o Object, _ []string) bool { return o != self && uses[o] == 0 })
	due := map[Object]time.Time{}
	for o, isLacking := range lacks {
		at, isKnown := w.askedAt[o], w.rights[o] != nil
		switch {
		case !isKnown:
			at = at.Add(refusedInterval)
		case !isLacking:
			at = at.Add(grantedInterval)
		}
		if !at.After(time.Now()) || (isUrgent && isKnown) {
			due[o] = at
		}
	}
	if _, isDue := due[self]; isDue {
		due[self] = time.Time{}.Add(-1)
	}
	return slices.SortedFunc(maps.Keys(due), func(x, y Object) int {
		return cmp.Or(due[x].Compare(due[y]), uses[y]-uses[x], cmp.Compare(x.Name, y.Name))
	})
}

// ask sends one command at a time, so that a sample never waits behind a batch.
func (w *AuthorityWatch) ask(ctx context.Context, f *Facts, objects []Object, isUrgent bool) {
	end := time.Now().Add(roundTime)
	if isUrgent {
		end = time.Now().Add(urgentRoundTime)
	}
	for i, o := range objects {
		isAwaited := isUrgent && w.askedAt[o].IsZero()
		isSpent := (i >= roundCommands && !isAwaited) || time.Now().After(end)
		isPointless := f.User == "" || (o != self && !f.isRestricted())
		cmd, err := rightsInquiry(f.User, o)
		if isSpent || isPointless || err != nil {
			return
		}
		rows, err := w.Inquire(ctx, cmd)
		var refusal *ibmmq.Refusal
		if err != nil && !errors.As(err, &refusal) { // no answer, so the next round asks again
			return
		}
		w.askedAt[o] = time.Now()
		f.setRights(o, rows)
	}
}
