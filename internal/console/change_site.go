package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
)

// scopeSite is the value of the field scope that makes a change on all members.
const scopeSite = "site"

// siteChangeOptions limit a change on one member.
var siteChangeOptions = estate.Options{Work: 12 * time.Second, Parallel: memberOptions.Parallel}

// holder is a daemon that keeps holds: this one, or that of a member.
type holder interface {
	Hold(by string, r apitype.HoldRequest) (apitype.Held, error)
	Release(by string, r apitype.ReleaseRequest) (apitype.Released, error)
}

// holdChange changes the holds of one daemon, and returns those that it has set or ended.
type holdChange func(d holder, qmgr string, current []apitype.Held) ([]apitype.Held, error)

// memberResult is the result of a holdChange on one queue manager.
type memberResult struct {
	qmgr    string
	changed []apitype.Held
	err     error
}

// hasOwnPassword reports whether the request has the operator's password. A proxy's password does not count.
func hasOwnPassword(r *http.Request, by string) bool { return by != "" && webconfig.User(r) == by }

// memberDaemon changes another daemon with the login of a request.
type memberDaemon struct {
	ctx     context.Context
	daemon  *estate.Daemon
	request *http.Request
}

func (d memberDaemon) Hold(by string, r apitype.HoldRequest) (held apitype.Held, err error) {
	if err = d.post(by, "/api/v1/hold", r, &held); err == nil && held.Queue != r.Queue {
		err = errors.New("the answer does not confirm the hold")
	}
	return held, err
}

func (d memberDaemon) Release(by string, r apitype.ReleaseRequest) (released apitype.Released, err error) {
	err = d.post(by, "/api/v1/release", r, &released)
	if refusal, ok := errors.AsType[*estate.StatusError](err); ok && refusal.UnknownKey != "" {
		err = errors.New("its daemon would end other holds too; upgrade it")
	}
	return released, err
}

func (d memberDaemon) post(by, path string, request, answer any) error {
	if !hasOwnPassword(d.request, by) || !strings.HasPrefix(d.daemon.URL, "https://") {
		return errors.New("the console can forward your login to other daemons only if it has a password, and only over https")
	}
	return d.daemon.PostAs(d.ctx, d.request.Header.Get("Authorization"), path, request, answer)
}

// changeHolds makes a change on this daemon and, if the form asks for it, on all members.
func (s *site) changeHolds(ctx context.Context, r *http.Request, change holdChange) (results []memberResult) {
	snap := s.snapshots.rebuild()
	defer s.rounds.Expire()
	var members []estate.Member
	if r.PostForm.Get("scope") == scopeSite {
		members = slices.Clone(s.source.Members())
	}
	own := slices.IndexFunc(members, func(m estate.Member) bool { return m.QMgr == snap.QMgr })
	isListed := own >= 0 && s.source.OwnReply() == nil
	if !isListed || len(members[own].Endpoints) == 1 { // otherwise the acting daemon may be on another host
		changed, err := change(s.operations, snap.QMgr, snap.ownMember().Holds)
		results = append(results, memberResult{snap.QMgr, changed, err})
		if errors.Is(err, apitype.ErrBadRequest) {
			return results
		}
		if isListed {
			members = slices.Delete(members, own, own+1)
		}
	}
	return append(results, estate.Each(ctx, members, siteChangeOptions, func(ctx context.Context, m *estate.Daemons) memberResult {
		return changeMember(ctx, r, m, change)
	})...)
}

// changeMember changes every daemon of a member, except those that read the change from a record in the queue manager.
func changeMember(ctx context.Context, r *http.Request, m *estate.Daemons, change holdChange) memberResult {
	result, isShared := memberResult{qmgr: m.Name()}, false
	for _, d := range m.Answering() {
		if isShared && d.Role() != estate.Acts {
			continue
		}
		changed, err := change(memberDaemon{ctx, d, r}, m.Name(), d.Status.Holds)
		result.changed, result.err = append(result.changed, changed...), errors.Join(result.err, err)
		isShared = len(result.changed) > 0 && !slices.ContainsFunc(result.changed, func(h apitype.Held) bool { return !h.Shared })
	}
	switch {
	case isShared, result.err != nil:
	case m.Failures() != "":
		result.err = errors.New(m.Failures())
	case m.ActiveMissing():
		result.err = errors.New(m.Silence())
	}
	return result
}

// sumUp returns the changed holds, and a warning for each member that has failed. A failure that has changed nothing
// anywhere is an error. consequence follows the member's name.
func sumUp(results []memberResult, consequence string) (changed []apitype.Held, warnings []string, err error) {
	var done []string
	for _, r := range results {
		changed = append(changed, r.changed...)
		if r.err != nil {
			warnings = append(warnings, r.qmgr+" "+consequence+": "+apitype.Text(r.err)+".")
		} else if len(r.changed) > 0 {
			done = append(done, r.qmgr)
		}
	}
	switch {
	case len(warnings) == 0:
		return changed, nil, nil
	case len(changed) > 0:
		return changed, append(warnings, textIf(len(done) > 0, "The change was made on "+wording.List(done, maxSiteNotes)+". ")+"Repeat it when the other members answer, or use their consoles."), nil
	case len(results) == 1:
		return nil, nil, results[0].err
	}
	return nil, nil, fmt.Errorf("%w: %s", apitype.ErrUnavailable, strings.Join(warnings, " "))
}
