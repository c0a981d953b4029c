package siteinit

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"maps"
	"path/filepath"
	"slices"

	"github.com/situationd/situationd/internal/util/textfile"
)

// The files in which a host stores its State.
const (
	// stateFile has the site, and on the first host its authority. It is the site's backup, and fits every member.
	stateFile = "init.json"
	// historyFile has what init has installed on this host. Release 0.4.0 kept that in stateFile too.
	historyFile = "init-host.json"
)

// Authority is what only the first host knows.
type Authority struct {
	// Key is that of the site's own certificate authority, or "" if it uses only the company's.
	Key       string            `json:"key"`
	Passwords map[string]string `json:"passwords"`
}

// State is what a host remembers between runs.
type State struct {
	Site      Site       `json:"site"`
	Authority *Authority `json:"authority,omitempty"`
	Daemons   []Daemon   `json:"daemons,omitempty"`
	// Written has the checksum of each file as init wrote it. During a run it has both the old and the new one.
	Written map[string][]string `json:"written,omitempty"`
	// Kubernetes is that section of the clients file, or nil.
	Kubernetes *Kubernetes `json:"kubernetes,omitempty"`

	// copies has the files that the clients file names, by queue manager. Each run reads them anew.
	copies map[string]map[string]string
	// company has the daemons with a certificate of the company. It is not stored, since each run finds them.
	company map[string]companyFile
}

// shared returns a copy of the part that does not depend on the host.
func (s *State) shared() *State {
	out := &State{Site: s.Site.clone()}
	if a := s.Authority; a != nil {
		out.Authority = &Authority{Key: a.Key, Passwords: maps.Clone(a.Passwords)}
	}
	return out
}

// history returns the part that describes this host's files, without the secrets of other hosts.
func (s *State) history() *State {
	out := &State{Site: s.Site.clone(), Daemons: s.Daemons, Written: s.Written, Kubernetes: s.Kubernetes}
	maps.DeleteFunc(out.Site.Keys, func(qmgr, _ string) bool { return s.daemon(qmgr) == nil })
	return out
}

func (s *State) daemon(qmgr string) *Daemon {
	if s == nil {
		return nil
	}
	if i := slices.IndexFunc(s.Daemons, func(d Daemon) bool { return d.QMgr == qmgr }); i >= 0 {
		return &s.Daemons[i]
	}
	return nil
}

// equal reports whether both states would be stored alike.
func (s *State) equal(other *State) bool {
	text, err := encode(s)
	otherText, otherErr := encode(other)
	return cmp.Or(err, otherErr) == nil && slices.Equal(text, otherText)
}

// parseState reads either of the two files.
func parseState(data []byte) (*State, error) {
	if len(data) == 0 {
		return nil, errEmpty
	}
	var s State
	if json.Unmarshal(textfile.Unicode(data), &s) != nil || (s.Authority != nil && s.Authority.Passwords == nil) {
		return nil, errors.New("it is damaged, or init did not write it")
	}
	for _, d := range s.Daemons {
		if s.Site.Member(d.QMgr) == nil || s.hasClients() != (d.Client != nil) {
			return nil, errors.New("it is damaged")
		}
	}
	return &s, s.Site.check()
}

// parseBackup reads the init.json of a first host.
func parseBackup(data []byte) (*State, error) {
	if _, err := parseBundle(data); err == nil {
		return nil, errors.New("it is a bundle, which lacks the key of the site's certificate authority")
	}
	s, err := parseState(data)
	if err != nil {
		return nil, err
	}
	if s.Authority == nil {
		return nil, errors.New("it lacks the key of the site's certificate authority, which only " + s.Site.FirstHost + " has")
	}
	if _, err := s.signer(); err != nil && s.Site.ownCA() != "" {
		return nil, err
	}
	return s.shared(), nil
}

// signer returns the site's own certificate authority with its key.
func (s *State) signer() (*tls.Certificate, error) {
	pair, err := tls.X509KeyPair([]byte(s.Site.CA), []byte(s.Authority.Key))
	if err != nil {
		return nil, errors.New("the key of the site's certificate authority is damaged")
	}
	return &pair, nil
}

// stateWrites returns the writes before and after all others. Until the last one the history describes the earlier
// files, so that a run after an interrupt still sees which values of an edited file are to change.
func (p *Plan) stateWrites() (first []Write, last Write, err error) {
	h := p.host
	write := func(name string, s *State) Write {
		data, encodeErr := encode(s)
		err = cmp.Or(err, encodeErr)
		return Write{Path: filepath.Join(h.Dir, name), data: data, old: h.stored[name], access: rootOnly}
	}
	site := write(stateFile, p.next.shared())
	site.Backup = p.stateCopy
	during := p.next.history()
	during.Written = p.during
	last = write(historyFile, p.next.history())
	if h.History == nil {
		first = []Write{site, write(historyFile, during)}
		return first, last, err
	}
	during.Site = h.History.Site
	during.Kubernetes = h.History.Kubernetes
	during.Daemons = nil
	for _, d := range p.Daemons {
		if was := h.History.daemon(d.QMgr); was != nil {
			d = *was
		}
		if during.Site.Member(d.QMgr) != nil {
			during.Daemons = append(during.Daemons, d)
		}
	}
	if h.clients != nil { // the next run has to name the former daemons too
		during.Daemons = h.History.Daemons
	}
	first = []Write{write(historyFile, during), site} // stateFile of release 0.4.0 has the only copy of the history
	return first, last, err
}

// losesAuthority reports whether the run replaces the authority in stateFile by another site's, or by none.
func (p *Plan) losesAuthority() bool {
	old := p.host.State
	if old == nil || old.Authority == nil {
		return false
	}
	return p.next.Authority == nil || p.next.Site.ID != old.Site.ID
}
