package siteinit

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/tools/clusterlint"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// Plan is what one run does. Its exported fields hold no secret.
type Plan struct {
	Members []Member `json:"members"`
	// Changes describes what is new in the site, and Notes what a person should know.
	Changes []string `json:"changes"`
	Notes   []string `json:"notes"`
	Writes  []Write  `json:"writes"`
	Steps   []Step   `json:"steps"`
	Daemons []Daemon `json:"daemons"`
	// Bundle is the path of the bundle. It is "" except on the first host.
	Bundle string `json:"bundle,omitempty"`

	host *Host
	next *State
	// during is the value of Written until all is done.
	during map[string][]string
}

// Write is the change of one file.
type Write struct {
	Path string `json:"path"`
	// Backup is the path that gets the content of an edited file.
	Backup string `json:"backup,omitempty"`
	Remove bool   `json:"remove,omitempty"`

	data, old []byte
	access    access
}

// RefusedError means that a run would replace what a person has written.
type RefusedError struct {
	Paths []string
	// Foreign is the path of another site's bundle, if a host without a site would replace one.
	Foreign string
}

func (e *RefusedError) Error() string {
	if e.Foreign != "" {
		return fmt.Sprintf("%s is the bundle of an existing site, and nothing was changed; to join that site, run %s; --force starts a new site instead",
			e.Foreign, cmdline.Own("init", "--from", e.Foreign))
	}
	n := len(e.Paths)
	return fmt.Sprintf("%s %s edited, or not written by init, and nothing was changed; --force replaces %s and keeps a copy as .bak",
		wording.List(e.Paths, maxNamed), wording.Agree(n, "was", "were"), wording.Agree(n, "it", "them"))
}

// NewPlan returns what the request changes on the host. It changes nothing.
func NewPlan(h *Host, r *Request) (*Plan, error) {
	next, err := nextState(h, r)
	if err != nil {
		return nil, err
	}
	next.Written = map[string][]string{}
	p := &Plan{
		Members: next.Site.Members, Daemons: next.Daemons, Changes: []string{}, Notes: []string{}, Writes: []Write{}, Steps: []Step{},
		host: h, next: next, during: map[string][]string{},
	}
	if h.State != nil {
		maps.Copy(p.during, h.State.Written)
	}
	var refused RefusedError
	for _, f := range next.files(&h.Place) {
		if err := p.addFile(f, r.Force, &refused); err != nil {
			return nil, err
		}
	}
	if err := p.addFirstHost(r, &refused); err != nil {
		return nil, err
	}
	if len(refused.Paths) > 0 {
		return nil, &refused
	}
	p.addSteps()
	p.describe(r)
	return p, nil
}

// addFile decides what happens to one file. An edited file stays if init has nothing new to write into it.
func (p *Plan) addFile(f file, force bool, refused *RefusedError) error {
	path, sum := filepath.Join(p.host.Dir, f.name), checksum([]byte(f.text))
	if f.seed { // its text may change with the release, which is no reason for a restart
		sum = "seed"
	}
	if p.next.Written[f.name] != nil {
		return fmt.Errorf("a queue manager's name makes its daemon file %s, which has another use; leave it out with --qmgr, and set it up by hand", path)
	}
	old, err := p.host.Read(path)
	if err != nil {
		return err
	}
	written := p.during[f.name]
	if p.next.Written[f.name] = []string{sum}; !slices.Contains(written, sum) {
		p.during[f.name] = append(slices.Clone(written), sum, unfinished)
	}
	ours, theirs := old, []byte(nil)
	if before, after, found := bytes.Cut(old, []byte(ownUsers)); found {
		ours, theirs = old[:len(before)+len(ownUsers)], after
	}
	w := Write{Path: path, data: append([]byte(f.text), theirs...), old: old, access: f.access}
	original, isPackaged := packaged("etc/" + f.name)
	switch {
	case old == nil:
	case f.seed || string(ours) == f.text:
		return nil
	case slices.Contains(written, checksum(ours)), isPackaged && string(old) == original:
	case force:
		w.Backup = path + ".bak"
	case slices.Contains(written, sum) && !slices.Contains(written, unfinished):
		p.notef("%s was edited, and stays as it is.", path)
		return nil
	default:
		refused.Paths = append(refused.Paths, path)
	}
	p.Writes = append(p.Writes, w)
	return nil
}

// unfinished marks an entry of Written whose run has not ended. A daemon with such a file still needs its restart.
const unfinished = "unfinished"

// addFirstHost adds the bundle on the first host, and removes the logins of a host that was the first of another site.
func (p *Plan) addFirstHost(r *Request, refused *RefusedError) error {
	h := p.host
	if p.next.Authority == nil {
		if h.State != nil && h.State.Authority != nil {
			p.notef("This host's certificate authority is given up; %s.bak keeps it.", filepath.Join(h.Dir, stateFile))
		}
		for _, name := range authorityFiles() {
			path := filepath.Join(h.Dir, name)
			if old, err := h.Read(path); err != nil {
				return err
			} else if old != nil && slices.Contains(p.during[name], checksum(old)) {
				p.Writes = append(p.Writes, Write{Path: path, Remove: true})
			}
		}
		return nil
	}
	if r.From != nil {
		return nil
	}
	p.Bundle = r.Bundle
	if filepath.Dir(r.Bundle) == h.Dir && (p.next.Written[filepath.Base(r.Bundle)] != nil || filepath.Base(r.Bundle) == stateFile) {
		return fmt.Errorf("%s is a file of the configuration; name another one with --bundle", r.Bundle)
	}
	data, err := p.next.Site.bundle()
	if err != nil {
		return err
	}
	old, err := h.Read(r.Bundle)
	if err != nil || bytes.Equal(old, data) {
		return err
	}
	w := Write{Path: r.Bundle, data: data, old: old, access: rootOnly}
	if site, err := parseBundle(old); old != nil && (err != nil || site.ID != p.next.Site.ID) {
		if w.Backup = r.Bundle + ".bak"; !r.Force {
			refused.Paths = append(refused.Paths, r.Bundle)
			if err == nil && h.State == nil {
				refused.Foreign = r.Bundle
			}
		}
	}
	p.Writes = append(p.Writes, w)
	return nil
}

// Empty reports whether the host already is as the plan wants it.
func (p *Plan) Empty() bool {
	text, err := encode(p.next)
	return err == nil && bytes.Equal(text, p.host.stateText) && len(p.Writes) == 0 && !slices.ContainsFunc(p.Steps, func(s Step) bool { return !s.Manual })
}

// Console returns the address of a daemon's console.
func (p *Plan) Console(d *Daemon) string { return "https://" + p.next.Site.Member(d.QMgr).Targets()[0] }

// Summary returns a sentence on what a daemon does after its first start, or "" for one that was set up before.
func (p *Plan) Summary(d *Daemon) string {
	if q := p.host.qmgr(d.QMgr); q != nil && q.Silent == "" && p.isFirst(d.File()) && !p.hasOwnRules() {
		return "surveys " + wording.Count(q.Queues, "cluster queue") + ", and changes nothing. "
	}
	return ""
}

// SiteChanged reports whether the other hosts need a bundle of this run.
func (p *Plan) SiteChanged() bool {
	return p.Bundle != "" && (p.First() || slices.ContainsFunc(p.Writes, func(w Write) bool { return w.Path == p.Bundle }))
}

// First reports whether no earlier run on this host has come to its end.
func (p *Plan) First() bool { return p.isFirst("ca.pem") }

// isFirst reports whether no finished run has written this file.
func (p *Plan) isFirst(name string) bool { return slices.Index(p.during[name], unfinished) == 1 }

func (p *Plan) hasOwnRules() bool {
	text, _ := p.host.Read(filepath.Join(p.host.Dir, "rules.yaml")) // addFile has reported an error
	original, _ := packaged("etc/rules.yaml")
	return text != nil && string(text) != original
}

func (p *Plan) notef(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}

// describe fills in the changes and the notes.
func (p *Plan) describe(r *Request) {
	h, site := p.host, &p.next.Site
	if h.State == nil && p.hasOwnRules() {
		p.notef("rules.yaml was edited. Its rules will act, unless they have observe: true.")
	}
	var names []string
	for _, d := range p.Daemons {
		names = append(names, d.QMgr)
		if q := h.qmgr(d.QMgr); q != nil && p.isFirst(d.File()) {
			p.Changes = append(p.Changes, q.describe()+".")
			if len(q.Partial) > 0 && r.From == nil {
				p.notef("%s is a partial repository of %s, and may not know all members. Add others with --member QMGR=HOST.",
					q.Name, wording.List(q.Partial, maxNamed))
			}
		}
	}
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(h.known(names))), func(name string) bool {
		return site.Member(name) != nil || slices.Contains(r.Without, name)
	})
	if len(missing) > 0 {
		p.notef("The cluster also has %s. To add one, run init --member QMGR on %s.", wording.List(missing, maxNamed), site.FirstHost)
	}
	for _, name := range r.Without {
		if _, known := h.known(names)[name]; !known && (h.State == nil || h.State.Site.Member(name) == nil) {
			p.notef("--without %s: there is no such member.", name)
		}
	}
	local := func(m Member) bool { return slices.ContainsFunc(m.Hosts, clusterlint.IsLoopback) }
	if i := slices.IndexFunc(site.Members, local); i >= 0 && slices.ContainsFunc(site.Members, func(m Member) bool { return !local(m) }) {
		p.notef("Other hosts cannot reach %s at a loopback address. On %s, run init --member %[1]s=HOST.", site.Members[i].QMgr, site.FirstHost)
	}
	if len(site.Alertmanagers) == 0 && h.State == nil && r.From == nil {
		p.notef("Without --alertmanager URL nobody receives the alerts.")
	}
	if h.State == nil || p.First() || h.State.Site.ID != site.ID {
		p.Changes = append(p.Changes, "Members:"+memberLines(site.Members))
	} else {
		p.describeChanges(&h.State.Site)
	}
}

func memberLines(list []Member) string {
	var b strings.Builder
	for _, m := range list {
		fmt.Fprintf(&b, "\n  %s  %s", m.QMgr, strings.Join(m.Targets(), " "))
	}
	return b.String()
}

// describeChanges says how the site differs from the one that the host has.
func (p *Plan) describeChanges(was *Site) {
	site := &p.next.Site
	changef := func(format string, args ...any) { p.Changes = append(p.Changes, fmt.Sprintf(format, args...)) }
	var renewed []string
	for _, m := range site.Members {
		switch old := was.Member(m.QMgr); {
		case old == nil:
			changef("New member: %s at %s.", m.QMgr, strings.Join(m.Targets(), " "))
		case !slices.Equal(old.Targets(), m.Targets()):
			changef("New address of %s: %s.", m.QMgr, strings.Join(m.Targets(), " "))
		case was.Keys[m.QMgr] != site.Keys[m.QMgr]:
			renewed = append(renewed, m.QMgr)
		}
	}
	for _, m := range was.Members {
		if site.Member(m.QMgr) == nil {
			changef("No longer a member: %s. Stop its daemon, and change the password of peer.", m.QMgr)
		}
	}
	if len(renewed) > 0 {
		changef("New certificate for %s.", wording.List(renewed, maxNamed))
	}
	for _, user := range Users() {
		if was.Hashes[user] == site.Hashes[user] {
			continue
		}
		if changef("New password for %s.", user); user == Peer {
			p.notef("Daemons with the old and the new password cannot ask each other, so install the bundle on all hosts now.")
		} else if p.next.Authority != nil {
			p.notef("The password will be in %s. Each other host accepts the old one until it has the bundle.", filepath.Join(p.host.Dir, user+".password"))
		}
	}
	if !slices.Equal(was.Alertmanagers, site.Alertmanagers) {
		changef("Alerts go to %s.", wording.List(site.Alertmanagers, maxNamed))
	}
	if !maps.Equal(was.AlertLabels, site.AlertLabels) {
		changef("Alerts get the labels {%s}.", site.labelList())
	}
}
