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
		return start{objection: fmt.Sprintf("%s is missing; run init --restore with its backup, or init --from with a bundle, or add --force to start a new site",
			filepath.Join(h.Dir, stateFile))}, nil
	}
	return start{}, nil
}

// join starts with the site of a bundle. own is nil if the host has no site.
func join(own *State, bundle *Site) (start, error) {
	s := start{state: &State{Site: bundle.clone()}}
	switch {
	case own == nil:
	case own.Site.ID != bundle.ID:
		s.objection = fmt.Sprintf("this host belongs to the site of %s, and the bundle to another one; use that site's bundle, or add --force to leave it", own.Site.FirstHost)
	case own.Site.Serial > bundle.Serial && own.Authority != nil:
		return s, errors.New("this is the first host, and the bundle is not its latest; init without --from writes the latest")
	case own.Site.Serial > bundle.Serial:
		s.objection = fmt.Sprintf("the bundle is older than the one that this host has installed; run init on %s for the latest, or add --force", own.Site.FirstHost)
	case own.Authority != nil && !isSuperseded(own, bundle):
		s.state.Authority = own.shared().Authority
	}
	return s, nil
}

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
	case own.Authority != nil || backup.Authority == nil:
		s.state = own.shared()
	default:
		s.state.Site = own.Site.clone()
		for _, user := range outdatedPasswords(backup, &own.Site) {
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
