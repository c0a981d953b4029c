package siteinit

import (
	"cmp"
	"errors"
	"maps"
	"path/filepath"
	"slices"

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
	// stateCopy is the path that keeps the authority which the host gives up, or "".
	stateCopy string
	// replacedBundle is the site in the bundle that the run replaces, or nil.
	replacedBundle *Site
}

// NewPlan returns what the request changes on the host. It changes nothing.
func NewPlan(h *Host, r *Request) (*Plan, error) {
	if err := h.checkKind(); err != nil {
		return nil, err
	}
	start, err := chooseStart(h, r)
	if err != nil {
		return nil, err
	}
	p, err := planFiles(h, r, start.state)
	switch {
	case err != nil && start.objection != "" && !r.Force: // the objection is the cause
		return nil, errors.New(start.objection + "; nothing was changed")
	case err != nil:
		return nil, err
	}
	if err := cmp.Or(p.refusal(start.objection), p.checkRenamed()); err != nil && !r.Force {
		return nil, err
	}
	if h.clients == nil {
		p.addSteps()
	}
	p.describe(r)
	return p, nil
}

// planFiles returns a plan with its writes.
func planFiles(h *Host, r *Request, current *State) (*Plan, error) {
	next, err := nextState(h, r, current)
	if err != nil {
		return nil, err
	}
	next.Written = map[string][]string{}
	p := &Plan{
		Members: next.Site.Members, Daemons: next.Daemons, Changes: []string{}, Notes: []string{}, Writes: []Write{}, Steps: []Step{},
		host: h, next: next, restored: r.Restore, during: map[string][]string{}, contents: map[string][]byte{},
	}
	if h.History != nil {
		maps.Copy(p.during, h.History.Written)
	}
	if err := p.addFiles(r.Force); err != nil {
		return nil, err
	}
	if next.Authority != nil && r.From == nil && h.clients == nil {
		if err := p.addBundle(r.Bundle); err != nil {
			return nil, err
		}
	}
	if err := p.nameCopies(); err != nil {
		return nil, err
	}
	return p, p.checkPorts()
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
	return p.next.shared().equal(h.State) && history.equal(h.History)
}

// StateFiles returns the names of the files in which a plan that is not empty stores the state.
func StateFiles() []string { return []string{stateFile, historyFile} }

// Backup returns the path of the file to back up, if this run changes it on the first host, or "".
func (p *Plan) Backup() string {
	if p.next.Authority == nil || p.next.shared().equal(p.host.State) {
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

// UsesOnlyCompanyCA reports whether each host needs a certificate of the company.
func (p *Plan) UsesOnlyCompanyCA() bool { return p.next.Site.ownCA() == "" }

// SiteChanged reports whether the other hosts need a bundle of this run.
func (p *Plan) SiteChanged() bool {
	return p.Bundle != "" && (p.First() || slices.ContainsFunc(p.Writes, func(w Write) bool { return w.Path == p.Bundle }))
}

// First reports whether no earlier run on this host has come to its end.
func (p *Plan) First() bool { return p.isFirst(p.loginFile("ca.pem")) }

// isFirst reports whether no finished run has written this file.
func (p *Plan) isFirst(name string) bool { return slices.Index(p.during[name], unfinished) == 1 }

func (p *Plan) hasOwnRules() bool {
	text, _ := p.host.Read(filepath.Join(p.host.Dir, "rules.yaml")) // addFile has reported an error
	return text != nil && !isDefault("rules.yaml", text)
}
