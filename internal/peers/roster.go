package peers

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/peers/members"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/wording"
)

// filePollInterval is how often the members files are checked for changes.
const filePollInterval = 2 * time.Second

// Member is a queue manager of a members file, with the means to reach its daemons.
type Member struct {
	members.Member
	Scheme string
	// Client uses the credentials and certificates from the configuration file. It has no timeout.
	Client *http.Client
}

// roster holds the members of the last good version of each members file.
type roster struct {
	own    string          // this daemon's queue manager, whose daemons are not peers
	listed map[string]bool // the peer URLs that the configuration file lists directly
	logger hclog.Logger
	list   atomic.Pointer[memberList]

	mu    sync.Mutex
	files []*memberFile
}

// memberList is never changed, only replaced.
type memberList struct {
	members []Member
	peers   []*peer
	byQMgr  map[string][]*peer
}

type memberFile struct {
	path, scheme string
	client       *http.Client
	stored       lastgood.Copy
	good         *members.Version  // the version in use
	newest       *members.Version  // the result of the last read, which may be invalid
	polled       [sha256.Size]byte // the checksum at the last poll
	unsaved      bool              // good may not have been written to stored yet
}

func newMemberFile(e *config.Endpoint, dir string, client *http.Client) *memberFile {
	return &memberFile{path: e.File, scheme: e.Scheme, client: client, stored: lastgood.Of(dir, e.File)}
}

// open reads the file for the first time. If the file is invalid, the stored copy is used.
func (f *memberFile) open() error {
	f.good = members.ReadVersion(string(f.stored), nil, nil)
	err := f.read().Err()
	if err == nil {
		f.good, f.unsaved = f.newest, true
	}
	if f.good.Members == nil {
		return err
	}
	return nil
}

func (f *memberFile) read() *members.Version {
	f.newest = members.ReadVersion(f.path, f.good.Text, f.newest)
	return f.newest
}

// load reads the files, and describes the change of the members. If settled is set, two calls in a row must see
// the same content, because a half-written file can be valid but lack members.
func (r *roster) load(settled bool) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var errs []error
	changed := false
	for _, f := range r.files {
		v := f.read()
		errs = append(errs, v.Err())
		if v.Members != nil && v.Sum != f.good.Sum && (!settled || v.Sum == f.polled) {
			f.good = v
			f.unsaved = true
			changed = true
		}
		f.polled = v.Sum
	}
	if !changed {
		return "", errors.Join(errs...)
	}
	return r.activate(), errors.Join(errs...)
}

// activate publishes the members of the last good versions, and describes the change.
func (r *roster) activate() string {
	before := r.list.Load()
	after := r.build(r.files, before)
	r.list.Store(after)
	text := describeChange(before.members, after.members)
	if text != "" {
		r.logger.Info("members loaded", "change", text)
	}
	return text
}

// build joins the files. If several files list a queue manager, the first one wins. A peer that has not changed
// keeps its last answer.
func (r *roster) build(files []*memberFile, before *memberList) *memberList {
	out := &memberList{byQMgr: map[string][]*peer{}}
	taken := map[string]bool{}
	for _, f := range files {
		for _, m := range f.good.Members {
			if taken[m.QMgr] {
				continue
			}
			taken[m.QMgr] = true
			out.members = append(out.members, Member{Member: m, Scheme: f.scheme, Client: f.client})
			for _, address := range m.URLs(f.scheme) {
				if m.QMgr == r.own || r.listed[address] {
					continue
				}
				p, old := newPeer(address, m.QMgr, f.client), before.byQMgr[m.QMgr]
				if i := slices.IndexFunc(old, func(o *peer) bool { return o.address == address && o.http == f.client }); i >= 0 {
					p = old[i]
				}
				out.peers, out.byQMgr[m.QMgr] = append(out.peers, p), append(out.byQMgr[m.QMgr], p)
			}
		}
	}
	return out
}

// describeChange names the queue managers that were added, removed or given other targets, or returns "".
func describeChange(before, after []Member) string {
	targets := map[string][]string{}
	for _, m := range before {
		targets[m.QMgr] = m.URLs(m.Scheme)
	}
	var added, changed, removed []string
	for _, m := range after {
		if old, ok := targets[m.QMgr]; !ok {
			added = append(added, m.QMgr)
		} else if !slices.Equal(old, m.URLs(m.Scheme)) {
			changed = append(changed, m.QMgr)
		}
		delete(targets, m.QMgr)
	}
	for _, m := range before {
		if targets[m.QMgr] != nil {
			removed = append(removed, m.QMgr)
		}
	}
	text := ""
	for i, names := range [][]string{added, removed, changed} {
		if len(names) > 0 {
			text += fmt.Sprintf("; %s %s", [...]string{"added", "removed", "other targets for"}[i], wording.List(names, 5))
		}
	}
	if text == "" {
		return ""
	}
	return wording.Count(len(after), "member") + text
}

// watch loads changed files until ctx ends.
func (r *roster) watch(ctx context.Context) {
	ticker := time.NewTicker(filePollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		_, _ = r.load(true) // FileErrors reports the error
	}
}

// Members returns all members of the members files, including this daemon's queue manager. It sends no
// request. The caller must not change the result.
func (c *Client) Members() []Member {
	if c == nil {
		return nil
	}
	return c.roster.list.Load().members
}

// Reload reads the members files at once, and describes the change. A file with an error keeps its
// previous members.
func (c *Client) Reload() (string, error) {
	if c == nil {
		return "", nil
	}
	return c.roster.load(false)
}

// PreviewReload describes the change that Reload would make, or returns the error of a file.
func (c *Client) PreviewReload() (string, error) {
	if c == nil {
		return "", nil
	}
	c.roster.mu.Lock()
	defer c.roster.mu.Unlock()
	var files []*memberFile
	for _, f := range c.roster.files {
		if err := f.read().Err(); err != nil {
			return "", err
		}
		files = append(files, &memberFile{good: f.newest, scheme: f.scheme})
	}
	before := c.roster.list.Load()
	return describeChange(before.members, c.roster.build(files, before).members), nil
}

// FileErrors reads the members files, and returns an error for each invalid one. Such a file's last good
// version stays in use.
func (c *Client) FileErrors() (errs []error) {
	if c == nil {
		return nil
	}
	c.roster.mu.Lock()
	defer c.roster.mu.Unlock()
	for _, f := range c.roster.files {
		if err := f.read().Err(); err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

// SaveFiles stores the current members in the daemon's folder, so that the daemon can start with an invalid file.
func (c *Client) SaveFiles() error {
	if c == nil {
		return nil
	}
	c.roster.mu.Lock()
	defer c.roster.mu.Unlock()
	for _, f := range c.roster.files {
		if f.unsaved {
			if err := f.stored.Save(f.good.Text); err != nil {
				return err
			}
			f.unsaved = false
		}
	}
	return nil
}

// CheckFiles returns the error with which New would reject a members file. dir is Options.Dir.
func CheckFiles(files []config.Endpoint, dir string) error {
	for i := range files {
		if err := newMemberFile(&files[i], dir, nil).open(); err != nil {
			return err
		}
	}
	return nil
}
