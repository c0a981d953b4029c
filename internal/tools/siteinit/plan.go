package siteinit

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/tools/clusterlint"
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
	// restored is the backup of the request, or nil.
	restored *State
	// during is the value of Written until all is done.
	during map[string][]string
	// contents has each file as it will be.
	contents map[string][]byte
	// damaged has the files that stay although init cannot read them.
	damaged []string
}

// NewPlan returns what the request changes on the host. It changes nothing.
func NewPlan(h *Host, r *Request) (*Plan, error) {
	start, err := chooseStart(h, r)
	if err != nil {
		return nil, err
	}
	p, foreignBundle, err := planFiles(h, r, start.state)
	switch {
	case err != nil && start.objection != "" && !r.Force: // the objection is the cause
		return nil, errors.New(start.objection)
	case err != nil:
		return nil, err
	}
	if err := p.refusal(start.objection, foreignBundle); err != nil && !r.Force {
		return nil, err
	}
	p.addSteps()
	p.describe(r)
	return p, nil
}

// planFiles returns a plan with its writes, and the path of another site's bundle if a new site would replace one.
func planFiles(h *Host, r *Request, current *State) (p *Plan, foreignBundle string, err error) {
	next, err := nextState(h, r, current)
	if err != nil {
		return nil, "", err
	}
	next.Written = map[string][]string{}
	p = &Plan{
		Members: next.Site.Members, Daemons: next.Daemons, Changes: []string{}, Notes: []string{}, Writes: []Write{}, Steps: []Step{},
		host: h, next: next, restored: r.Restore, during: map[string][]string{}, contents: map[string][]byte{},
	}
	if h.History != nil {
		maps.Copy(p.during, h.History.Written)
	}
	if err := p.addFiles(r.Force); err != nil {
		return nil, "", err
	}
	if next.Authority != nil && r.From == nil {
		foreign, err := p.addBundle(r.Bundle)
		if err != nil {
			return nil, "", err
		}
		if foreign && current == nil {
			foreignBundle = r.Bundle
		}
	}
	return p, foreignBundle, p.checkPorts()
}

// Empty reports whether the host already is as the plan wants it. The form in which the state is stored does not count.
func (p *Plan) Empty() bool {
	h := p.host
	hasWork := len(p.Writes) > 0 || slices.ContainsFunc(p.Steps, func(s Step) bool { return !s.Manual })
	if hasWork || h.State == nil || h.History == nil {
		return false
	}
	for _, sums := range h.History.Written {
		if slices.Contains(sums, unfinished) {
			return false
		}
	}
	history := p.next.history()
	history.Written = h.History.Written
	return reflect.DeepEqual(p.next.shared(), h.State) && reflect.DeepEqual(history, h.History)
}

// StateFiles returns the names of the files in which a plan that is not empty stores the state.
func StateFiles() []string { return []string{stateFile, historyFile} }

// Backup returns the path of the file to back up, if this run changes it on the first host, or "".
func (p *Plan) Backup() string {
	if p.next.Authority == nil || reflect.DeepEqual(p.next.shared(), p.host.State) {
		return ""
	}
	return filepath.Join(p.host.Dir, stateFile)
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
	if h.History == nil && p.hasOwnRules() {
		p.notef("rules.yaml was edited. Its rules will act, unless they have observe: true.")
	}
	p.Notes = append(p.Notes, h.Warnings...)
	if p.losesAuthority() {
		p.notef("This host's certificate authority is given up; %s.bak keeps it.", filepath.Join(h.Dir, stateFile))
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
	known := h.known(names)
	p.noteAddresses(known)
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(known)), func(name string) bool {
		return site.Member(name) != nil || slices.Contains(r.Without, name)
	})
	if len(missing) > 0 {
		p.notef("The cluster also has %s. To add one, run init --member QMGR on %s.", wording.List(missing, maxNamed), site.FirstHost)
	}
	for _, name := range r.Without {
		if _, found := known[name]; !found && (h.State == nil || h.State.Site.Member(name) == nil) {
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
	if h.History == nil || p.First() || h.History.Site.ID != site.ID {
		p.Changes = append(p.Changes, "Members:"+memberLines(site.Members))
	} else {
		p.describeChanges(p.installedSite())
	}
	if p.next.Authority != nil && r.Restore != nil && p.Backup() != "" {
		p.Changes = append(p.Changes, "This host becomes the site's first host.")
	}
	p.describeDaemons()
}

// installedSite returns the site of the host's files, with the keys of all members that the host has.
func (p *Plan) installedSite() *Site {
	h := p.host
	if h.State != nil && h.State.Site.ID == h.History.Site.ID && h.State.Site.Serial == h.History.Site.Serial {
		return &h.State.Site
	}
	return &h.History.Site
}

// describeDaemons says which facts of the queue managers have changed since the last run.
func (p *Plan) describeDaemons() {
	for _, d := range p.Daemons {
		was := p.host.History.daemon(d.QMgr)
		if was != nil && was.connection() != d.connection() {
			p.Changes = append(p.Changes, fmt.Sprintf("The daemon of %s now connects with %s.", d.QMgr, d.connection()))
		}
		if len(d.Folders) > 0 && (was == nil || !slices.Equal(was.Folders, d.Folders)) {
			p.Changes = append(p.Changes, fmt.Sprintf("The daemon of %s may write in %s.", d.QMgr, strings.Join(d.Folders, ", ")))
		}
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
		case was.Keys[m.QMgr] != "" && was.Keys[m.QMgr] != site.Keys[m.QMgr]:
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
