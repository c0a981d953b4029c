package siteinit

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/ops/clusterlint"
	"github.com/situationd/situationd/internal/util/wording"
)

func (p *Plan) notef(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}

func (p *Plan) changef(format string, args ...any) {
	p.Changes = append(p.Changes, fmt.Sprintf(format, args...))
}

// describe fills in the changes and the notes.
func (p *Plan) describe(r *Request) {
	h, site := p.host, &p.next.Site
	if h.History == nil && p.hasOwnRules() {
		p.notef("rules.yaml was edited. Its rules will act, unless they have observe: true.")
	}
	p.Notes = append(p.Notes, h.Warnings...)
	if p.losesAuthority() {
		p.notef("This host gives up its certificate authority; a copy stays in %s.", p.stateCopy)
	}
	if h.clients != nil {
		p.describeClients()
	} else {
		p.describeCluster(r)
	}
	local := func(m Member) bool { return slices.ContainsFunc(m.Hosts, clusterlint.IsLoopback) }
	if i := slices.IndexFunc(site.Members, local); i >= 0 && slices.ContainsFunc(site.Members, func(m Member) bool { return !local(m) }) {
		remedy := fmt.Sprintf("On %s, run init --member %s=HOST.", site.FirstHost, site.Members[i].QMgr)
		if site.FirstHost == clientsHost {
			remedy = "Change it in the clients file."
		}
		p.notef("Other hosts cannot reach %s at a loopback address. %s", site.Members[i].QMgr, remedy)
	}
	if len(site.Alertmanagers) == 0 && h.State == nil && r.From == nil {
		p.notef("Without --alertmanager URL nobody receives the alerts.")
	}
	isInstalled := h.History != nil && !p.First()
	if !isInstalled || h.History.Site.ID != site.ID {
		p.Changes = append(p.Changes, "Members:"+memberLines(site.Members))
	}
	if isInstalled {
		p.describeChanges(p.installedSite())
	}
	if p.next.Authority != nil && r.Restore != nil && p.Backup() != "" {
		p.changef("This host becomes the site's first host.")
	}
	p.describeDaemons()
	p.describeCertificates(r)
}

// describeCluster compares the members with the clusters of this host's queue managers.
func (p *Plan) describeCluster(r *Request) {
	h, site := p.host, &p.next.Site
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
			p.changef("The daemon of %s now connects with %s.", d.QMgr, d.connection())
		}
		if len(d.Folders) > 0 && (was == nil || !slices.Equal(was.Folders, d.Folders)) {
			p.changef("The daemon of %s may write in %s.", d.QMgr, strings.Join(d.Folders, ", "))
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
	var added, renewed []string
	for _, m := range site.Members {
		_, isCompany := p.next.company[m.QMgr]
		switch old := was.Member(m.QMgr); {
		case old == nil:
			added = append(added, m.QMgr)
			p.changef("New member: %s at %s.", m.QMgr, strings.Join(m.Targets(), " "))
		case !slices.Equal(old.Targets(), m.Targets()):
			p.changef("New address of %s: %s.", m.QMgr, strings.Join(m.Targets(), " "))
		case isCompany || was.Keys[m.QMgr] == "" || site.Keys[m.QMgr] == "":
		case was.Keys[m.QMgr] != site.Keys[m.QMgr]:
			renewed = append(renewed, m.QMgr)
		}
	}
	for _, m := range was.Members {
		switch {
		case site.Member(m.QMgr) != nil:
		case p.host.clients != nil && p.host.History.daemon(m.QMgr) != nil: // describeFormerClients has the first steps
			p.changef("No longer a member: %s. Change the password of the user peer, because that member still knows it.", m.QMgr)
		default:
			p.changef("No longer a member: %s. Stop its daemon for good, and restore its lowered values with revert --all.", m.QMgr)
		}
	}
	if len(added) > 0 {
		p.notef("%s: a new member gets none of your own rules, not even from protect --sync. Copy those that it needs into its rules.yaml.",
			wording.List(added, maxNamed))
	}
	p.describeTrust(was)
	if len(renewed) > 0 {
		p.changef("New certificate for %s.", wording.List(renewed, maxNamed))
	}
	for _, user := range Users() {
		if was.Hashes[user] == site.Hashes[user] {
			continue
		}
		p.changef("New password for %s.", user)
		if user == Peer {
			p.notef("A daemon with the old password and one with the new password cannot query each other, so install %s on all hosts now.", p.delivery())
		} else if p.next.Authority != nil {
			p.notef("The password will be in %s. Each other host accepts the old one until it has %s.", filepath.Join(p.host.Dir, p.loginFile(user+".password")), p.delivery())
		}
	}
	if !slices.Equal(was.Alertmanagers, site.Alertmanagers) {
		p.changef("Alerts go to %s.", cmp.Or(wording.List(site.Alertmanagers, maxNamed), "no Alertmanager"))
	}
	if !maps.Equal(was.AlertLabels, site.AlertLabels) {
		p.changef("Alerts get the labels {%s}.", site.labelList())
	}
}
