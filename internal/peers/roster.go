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

	"github.com/situationd/situationd/internal/members"
	"github.com/situationd/situationd/internal/wording"
)

// filePollInterval is how often the members files are checked for changes.
const filePollInterval = 2 * time.Second

// Member is a queue manager of a members file, with the means to reach its daemons.
type Member struct {
	members.Member
	Scheme string
	// Client has the login and the certificates of the daemon file. It has no timeout.
	Client *http.Client
}

// roster holds the members of the last good version of each members file.
type roster struct {
	own    string          // this daemon's queue manager, whose daemons are not peers
	listed map[string]bool // the addresses that the daemon file has as urls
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
	errs    []error // of the files whose newest version is not in force
}

type memberFile struct {
	path, scheme string
	client       *http.Client
	members      []members.Member
	err          error             // of the version that was loaded last
	loaded, seen [sha256.Size]byte // checksums of that version, and of the one at the last check
}

// read returns the text of the file. The checksum also covers the error.
func (f *memberFile) read() (data []byte, sum [sha256.Size]byte, err error) {
	if data, err = members.Read(f.path); err != nil {
		return nil, sha256.Sum256([]byte(err.Error())), err
	}
	return data, sha256.Sum256(data), nil
}

// load reads the files that have changed, and describes the change of the members. If settled is set,
// two calls in a row must see the same content, because a half-written file can be valid but lack members.
func (r *roster) load(settled bool) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	changed := false
	for _, f := range r.files {
		data, sum, err := f.read()
		unsettled := settled && sum != f.seen
		if f.seen = sum; unsettled || sum == f.loaded {
			continue
		}
		var list []members.Member
		if err == nil {
			list, err = members.Decode(f.path, data)
		}
		if f.loaded, f.err, changed = sum, err, true; err == nil {
			f.members = list
		}
	}
	before := r.list.Load()
	if !changed {
		return "", errors.Join(before.errs...)
	}
	after := r.build(r.files, before)
	r.list.Store(after)
	text := describeChange(before.members, after.members)
	if text != "" {
		r.logger.Info("members loaded", "change", text)
	}
	return text, errors.Join(after.errs...)
}

// build joins the files. If several files list a queue manager, the first one wins. A peer that has not changed
// keeps its last answer.
func (r *roster) build(files []*memberFile, before *memberList) *memberList {
	out := &memberList{byQMgr: map[string][]*peer{}}
	taken := map[string]bool{}
	for _, f := range files {
		if f.err != nil {
			out.errs = append(out.errs, f.err)
		}
		for _, m := range f.members {
			if taken[m.QMgr] {
				continue
			}
			taken[m.QMgr] = true
			out.members = append(out.members, Member{Member: m, Scheme: f.scheme, Client: f.client})
			for _, target := range m.Targets {
				address := f.scheme + "://" + target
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
		targets[m.QMgr] = m.Targets
	}
	var added, changed, removed []string
	for _, m := range after {
		if old, ok := targets[m.QMgr]; !ok {
			added = append(added, m.QMgr)
		} else if !slices.Equal(old, m.Targets) {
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
	var files []*memberFile
	for _, f := range c.roster.files {
		list, err := members.Load(f.path)
		if err != nil {
			return "", err
		}
		files = append(files, &memberFile{members: list})
	}
	before := c.roster.list.Load()
	return describeChange(before.members, c.roster.build(files, before).members), nil
}

// FileErrors returns the error of each members file whose previous version is still in force.
func (c *Client) FileErrors() []error {
	if c == nil {
		return nil
	}
	return c.roster.list.Load().errs
}
