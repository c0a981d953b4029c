package siteinit

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"

	"golang.org/x/crypto/bcrypt"
)

// start is the site with which a run begins.
type start struct {
	// state has the site, and its authority if this host is to have it. It is nil for a new site.
	state *State
	// objection is a reason to refuse the run, which --force overrides.
	objection string
}

// chooseStart decides between the host's site, a bundle and a backup.
func chooseStart(h *Host, r *Request) (start, error) {
	own := cmp.Or(h.State, h.History)
	switch {
	case r.From != nil:
		return join(own, r.From)
	case r.Restore != nil:
		return restore(own, r.Restore, "the backup"), nil
	case h.State != nil: // a person may have copied a backup over it
		return restore(h.History, h.State, filepath.Join(h.Dir, stateFile)), nil
	case h.History != nil:
		return start{objection: fmt.Sprintf("%s is missing; run init --restore with its backup, or init --from with a bundle, or add --force to start a new site with the same settings",
			filepath.Join(h.Dir, stateFile))}, nil
	}
	return start{}, nil
}

// join starts with the site of a bundle. own is nil if the host has no site.
func join(own *State, bundle *Site) (start, error) {
	s := start{state: &State{Site: bundle.clone()}}
	if own == nil {
		return s, nil
	}
	if own.Site.ID != bundle.ID {
		s.objection = fmt.Sprintf("this host belongs to the site of %s, but the bundle belongs to another site; use a bundle of this host's site, or add --force to leave that site", own.Site.FirstHost)
		return s, nil
	}
	isFirstHost := own.Authority != nil
	isOlder := bundle.Serial < own.Site.Serial
	// If this host does not know its earlier versions, another first host in an older bundle may be a restored one.
	mayBeRestored := own.Site.versionAt(bundle.Serial) == "" && own.Site.FirstHost != bundle.FirstHost
	forked := haveForked(&own.Site, bundle) || (isOlder && mayBeRestored)
	switch {
	case forked && isFirstHost:
		s.objection = fmt.Sprintf("this host and the bundle of %s have conflicting changes to the site; install this host's bundle on that host, or add --force to drop this host's changes",
			bundle.FirstHost)
	case forked:
		s.objection = fmt.Sprintf("the bundle of %s lacks changes that this host has from %s; %s, or add --force to drop them", bundle.FirstHost, own.Site.FirstHost, restoreHere)
	case isOlder && isFirstHost:
		return s, errors.New("this is the first host, and the bundle is out of date; to write a current bundle, run init without --from")
	case isOlder:
		s.objection = fmt.Sprintf("the bundle is older than the one that this host has installed; run init on %s to get a current bundle; %s, or add --force", own.Site.FirstHost, restoreHere)
	}
	if isFirstHost && !isSuperseded(own, bundle) {
		s.state.Authority = own.shared().Authority
	}
	return s, nil
}

// restoreHere is the remedy for a member that knows more than its first host.
const restoreHere = "if the first host was lost or restored, run init --restore on this host, with the first host's backup"

// isSuperseded reports whether another host has become the first host since own was stored.
func isSuperseded(own *State, bundle *Site) bool {
	return own.Site.FirstHost != bundle.FirstHost || len(outdatedPasswords(own, bundle)) > 0
}

// restore starts with a stored site. If the host has a later version of it, only the authority is taken, so that an
// old backup neither drops a member nor brings back a password.
func restore(own, backup *State, name string) start {
	s := start{state: backup.shared()}
	switch {
	case own == nil:
	case own.Site.ID != backup.Site.ID:
		s.objection = fmt.Sprintf("%s belongs to another site than this host, whose first host is %s; use that host's %s, or add --force to leave its site",
			name, own.Site.FirstHost, stateFile)
	case own.Site.Serial <= backup.Site.Serial:
		if haveForked(&own.Site, &backup.Site) {
			s.objection = name + " and this host have conflicting changes to the site; restore an earlier backup, or add --force to drop this host's changes"
		}
	case own.Authority != nil || backup.Authority == nil:
		s.state = own.shared()
	default:
		s.state.Site = own.Site.clone()
		for _, user := range outdatedPasswords(backup, &own.Site) {
			s.state.Site.follows(&own.Site)
			delete(s.state.Site.Hashes, user) // the run makes a new password
		}
	}
	return s
}

// outdatedPasswords returns the users whose password in the authority is not the one that the site accepts.
func outdatedPasswords(s *State, site *Site) (users []string) {
	for _, user := range []string{Admin, Prometheus} {
		hash := site.Hashes[user]
		if hash != s.Site.Hashes[user] && bcrypt.CompareHashAndPassword([]byte(hash), []byte(s.Authority.Passwords[user])) != nil {
			users = append(users, user)
		}
	}
	return users
}
