package siteinit

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// clientsHost stands for the first host of a site that init --clients has made. Its folder may be on any host.
const clientsHost = "the host of init --clients"

// newClientsHost returns the folder dir as a host that has all listed members.
func newClientsHost(dir string, c *Clients, read func(string) ([]byte, error)) *Host {
	// A console in a container is opened through a forwarded port.
	h := &Host{Place: Place{Dir: dir}, Name: clientsHost, Names: []string{"127.0.0.1", "localhost"}, Read: read, UID: -1, GID: -1, clients: c}
	for _, m := range c.members {
		d := Daemon{QMgr: m.QMgr, Connect: "mqi", Library: m.library, Client: &m.Client}
		if m.SharedHost {
			d.Instance = m.Name
		}
		h.QMgrs = append(h.QMgrs, QMgr{Name: m.QMgr, Daemon: d})
	}
	return h
}

// checkKind reports a folder that the other kind of init has written.
func (h *Host) checkKind() error {
	switch {
	case h.History == nil || len(h.History.Daemons) == 0:
	case h.History.hasClients() && h.clients == nil:
		return fmt.Errorf("the folder %s was written by init --clients; add --clients FILE --out %[1]s", h.Dir)
	case !h.History.hasClients() && h.clients != nil:
		return fmt.Errorf("%s has files that init wrote without --clients, and nothing was changed; name another folder with --out", h.Dir)
	}
	return nil
}

func (c *Clients) siteMembers() (members []Member) {
	for _, m := range c.members {
		members = append(members, m.Member)
	}
	return members
}

// takeClients gives each listed member a daemon. In a site of hosts, the first host has to know the member.
func (s *State) takeClients(h *Host) error {
	s.Kubernetes = h.clients.kubernetes
	if s.Kubernetes != nil && s.Authority == nil {
		return errors.New("daemons in Kubernetes cannot join a site outside it, because its hosts cannot reach their Services, and nothing was changed; " +
			"list all queue managers in the clients file, and leave out --from")
	}
	s.copies = map[string]map[string]string{}
	for _, m := range h.clients.members {
		if known := s.Site.Member(m.QMgr); known == nil || !slices.Equal(known.Targets(), m.Targets()) {
			return fmt.Errorf("%s: the site has no member %s with this address, and nothing was changed; run %s on %s, and then repeat this command with --from and the bundle written there",
				m.place, m.QMgr, memberCommand(&m.Member), s.Site.FirstHost)
		}
		d := h.qmgr(m.QMgr).Daemon
		d.Client.Heartbeat = heartbeatSeconds
		if was := h.History.daemon(m.QMgr); was != nil && was.Client != nil { // changed files would need a restart
			d.Client.Heartbeat = was.Client.Heartbeat
		}
		s.Daemons = append(s.Daemons, d)
		s.copies[m.QMgr] = m.copies
	}
	return nil
}

// checkRenamed reports the edited files that a member would stop using, because its files get other names.
func (p *Plan) checkRenamed() error {
	var left []string
	for _, d := range p.Daemons {
		was := p.host.History.daemon(d.QMgr)
		if was == nil || was.Client == nil || was.path(was.File()) == d.path(d.File()) {
			continue
		}
		for _, f := range p.host.History.memberFiles(was) {
			if _, isUsed := p.contents[f.name]; !isUsed && p.next.Written[f.name] != nil {
				left = append(left, filepath.Join(p.host.Dir, f.name))
			}
		}
	}
	if len(left) == 0 {
		return nil
	}
	return fmt.Errorf("with the new name or shared_host, the daemon would lack your edits of %s, and nothing was changed; "+
		"add --force, and repeat the edits in the new files before the daemon gets them", strings.Join(left, ", "))
}

// isRestoredBare reports whether a configuration file is written anew from init.json, which has no edits.
func (p *Plan) isRestoredBare(d *Daemon) bool {
	h := p.host
	isRestored := p.restored != nil || (h.State != nil && h.History == nil)
	path := filepath.Join(h.Dir, d.path(d.File()))
	return isRestored && slices.ContainsFunc(p.Writes, func(w Write) bool { return w.Path == path && w.old == nil })
}

// daemonsWith returns the queue managers of the daemons that match, as a list for a message.
func (p *Plan) daemonsWith(matches func(*Daemon) bool) string {
	var names []string
	for i := range p.Daemons {
		if matches(&p.Daemons[i]) {
			names = append(names, p.Daemons[i].QMgr)
		}
	}
	return wording.List(names, maxNamed)
}

// describeFormerClients adds the steps that must precede the removal of a daemon's files.
func (p *Plan) describeFormerClients() {
	earlier := p.host.History
	if earlier == nil {
		return
	}
	for _, d := range earlier.Daemons {
		switch {
		case p.next.daemon(d.QMgr) != nil:
		case earlier.Kubernetes != nil:
			p.notef("%s: run revert --all in its daemon's pod before you delete its objects.", d.QMgr)
		default:
			p.notef("%s: before you remove this member, stop its daemon for good and run revert --all. init deletes the files that revert needs; "+
				"to get them back, list the member again.", d.QMgr)
		}
	}
}

// describeClients adds the notes on former daemons, on a restore, on MQSC that is new, and on Kubernetes.
func (p *Plan) describeClients() {
	p.describeFormerClients()
	if names := p.daemonsWith(p.isRestoredBare); names != "" {
		p.notef("%s: init.json lacks your rules, settings and company certificates, so the new files have the defaults.", names)
	}
	note := func(format string, applies func(*Daemon) bool) {
		if names := p.daemonsWith(func(d *Daemon) bool { return p.isNew(d.mqscFile()) && applies(d) }); names != "" {
			p.notef(format, names)
		}
	}
	note("Every client that reaches %s from an admitted address gets the daemon's authorities. Use unauthenticated: true only for a test.",
		func(d *Daemon) bool { return !d.Client.authenticates() && !p.next.admitsOnlyItsPod(d) })
	note("The password for %s travels without TLS. To turn TLS on, add key_repository.",
		func(d *Daemon) bool { return d.Client.has(mqPassword) && !d.Client.usesTLS() })
	note("%s: without certificate_label, IBM's client expects the label ibmwebspheremqUSER, where USER runs the daemon.",
		func(d *Daemon) bool {
			return d.Client.Subject != "" && d.Client.CertificateLabel == "" && d.Client.needsTable()
		})
	note("%s: with accounts of AIX or Linux, the user's whole primary group gets the authorities. To choose another group, add group: NAME.",
		func(d *Daemon) bool { return d.Client.Group == "" && p.next.Kubernetes == nil })
	note("For drain, the daemon gets CHG on %s, with which it could give itself every other authority. To avoid that, remove drain from grants.",
		func(d *Daemon) bool { return slices.Contains(d.Client.Grants, grantDrain) })
	note("The new MQSC removes no earlier definitions. On %s, remove by hand any channel, CHLAUTH record or authority that you have dropped from the clients file.",
		func(d *Daemon) bool { return !p.isFirst(d.mqscFile()) })
	note("%s: the user's name has more than 12 characters, which IBM MQ refuses for an account of AIX or Linux.",
		func(d *Daemon) bool { return len(d.Client.User) > maxUnixUser })
	note("%s: the order of several OU or DC values matters to IBM MQ, and tools print them in different orders. Check the order with runmqakm -cert -details.",
		func(d *Daemon) bool {
			return slices.ContainsFunc([]string{d.Client.Subject, d.Client.Issuer, d.Client.QMgrSubject}, dependsOnOrder)
		})
	if p.next.Kubernetes != nil {
		p.describeKubernetes()
	}
}

// ClientSteps returns what a person does with the files that init --clients has written.
func (p *Plan) ClientSteps() (lines []string) {
	in := func(name string) string { return filepath.Join(p.host.Dir, name) }
	step := func(text string, applies func(*Daemon) bool) {
		if names := p.daemonsWith(applies); names != "" {
			lines = append(lines, names+": "+text)
		}
	}
	step("first copy your rules and settings from its running daemon into "+in(membersFolder)+", or the next steps overwrite them.", p.isRestoredBare)
	lines = append(lines, p.leftoverSteps()...)
	if p.next.Kubernetes != nil {
		return append(lines, p.kubernetesSteps()...)
	}
	isAdded := func(d *Daemon) bool { return p.First() || p.host.History.daemon(d.QMgr) == nil }
	needsRestart := func(d *Daemon) bool { return slices.ContainsFunc(d.startFiles(), p.isNew) }
	hasNews := func(d *Daemon) bool {
		return slices.ContainsFunc(p.next.memberFiles(d), func(f file) bool { return p.isNew(f.name) })
	}
	step("run its MQSC file in "+in("mqsc")+" with runmqsc, or mount that file in /etc/mqm of IBM's container.", func(d *Daemon) bool { return p.isNew(d.mqscFile()) })
	step("mount or copy its folder in "+in(membersFolder)+" as "+SystemDir+", and start its daemon.",
		func(d *Daemon) bool { return isAdded(d) && !d.Client.SharedHost })
	install := "install its files from " + in(membersFolder) + " by the steps in the manual's clients.md, which keep the host's rules"
	step(install+", and start its unit situationd@NAME.",
		func(d *Daemon) bool { return isAdded(d) && d.Client.SharedHost })
	update := func(how string, isShared bool) {
		applies := func(d *Daemon) bool { return d.Client.SharedHost == isShared && !isAdded(d) && hasNews(d) }
		step(how+", and restart its daemon.", func(d *Daemon) bool { return applies(d) && needsRestart(d) })
		step(how+". Its daemon needs no restart.", func(d *Daemon) bool { return applies(d) && !needsRestart(d) })
	}
	update("copy its folder again unless it is mounted", false)
	update(install, true)
	asOperator := "SITUATIOND_CONFIG_DIR=" + cmdline.Shell(in(operatorFolder)) + " "
	switch {
	case p.daemonsWith(isAdded) == "":
	case p.next.Authority == nil:
		lines = append(lines, "Then "+cmdline.RunSync()+".")
	case p.First():
		lines = append(lines, "Then run, on a host that reaches the daemons: "+asOperator+cmdline.Own("protect", "QUEUE"),
			"Only Prometheus can page you when a daemon or queue manager is lost. Set it up as in the manual's paging.md, with the files in "+in(operatorFolder)+".",
			fmt.Sprintf("Console: %s. Log in as %s, with the password in %s.", p.Console(&p.Daemons[0]), Admin, in(p.loginFile(Admin+".password"))))
	default:
		lines = append(lines, "Then run: "+asOperator+cmdline.Own("protect", "--sync"))
	}
	return lines
}

// loginFile returns the path of one of the operator's files, relative to the folder of the state.
func (p *Plan) loginFile(name string) string {
	if p.host.clients == nil {
		return name
	}
	return operatorFolder + "/" + name
}

// delivery returns the words for what brings a change of the site to the other hosts.
func (p *Plan) delivery() string {
	if p.host.clients == nil {
		return "the bundle"
	}
	return "the new files"
}

// isWrittenByInit reports whether a configuration file still has the heading of init.
func isWrittenByInit(text []byte) bool {
	return strings.Contains(string(text), "# "+wording.WrittenByInit)
}
