package siteinit

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// Step is a command that follows the writing of the files.
type Step struct {
	Command []string `json:"command"`
	// MQSC has the commands that runmqsc reads.
	MQSC []string `json:"mqsc,omitempty"`
	// Manual marks a step that init only prints.
	Manual bool `json:"manual"`
}

// String returns the step as a command for a shell.
func (s Step) String() string {
	if len(s.MQSC) == 0 {
		return cmdline.Shell(s.Command...)
	}
	return `printf '%s\n' ` + cmdline.Shell(s.MQSC...) + " | " + cmdline.Shell(s.Command...)
}

// asMQM returns a command line that root runs as IBM MQ's administrator. Root itself is rarely in the group mqm.
func asMQM(command ...string) []string {
	return append([]string{"runuser", "-u", "mqm", "--"}, command...)
}

// isNew reports whether a running daemon has yet to read this file.
func (p *Plan) isNew(name string) bool {
	path := filepath.Join(p.host.Dir, name)
	return slices.Contains(p.during[name], unfinished) || slices.ContainsFunc(p.Writes, func(w Write) bool { return w.Path == path })
}

// addSteps adds the steps that the host lacks. Outside the system's place init cannot see what a person has done, so
// it lists most steps only for new files.
func (p *Plan) addSteps() {
	h := p.host
	if h.IsTrial() {
		p.addMemberSteps()
		p.addTrialSteps()
		return
	}
	ownersChange := p.addOwnerSteps()
	joinsGroup := p.addGroupStep()
	p.addMemberSteps()
	var units []string
	for i := range p.Daemons {
		d := &p.Daemons[i]
		hasNewSetup := p.isNew(d.File())
		if d.ibm() {
			if joinsGroup { // the steps of a new host follow, also in the run after an interrupt
				p.during[d.dropIn(libraryDropIn)] = []string{seedSum, unfinished}
			}
			p.addMQSCStep(d)
			hasNewSetup = hasNewSetup || p.isNew(d.dropIn(libraryDropIn)) || p.isNew(d.dropIn(foldersDropIn))
		}
		isStopped := h.Systemd && !h.Running[d.Unit()]
		if hasNewSetup || ownersChange || isStopped {
			units = append(units, d.Unit())
		}
	}
	if len(units) > 0 {
		for _, words := range [][]string{{"daemon-reload"}, append([]string{"enable"}, units...), append([]string{"restart"}, units...)} {
			p.addStep(Step{Command: append([]string{"systemctl"}, words...), Manual: !h.Systemd})
		}
	}
}

// addMemberSteps starts the queue managers that do not exist yet, or whose unit is not enabled. The files that they
// need are written by then.
func (p *Plan) addMemberSteps() {
	h := p.host
	var units []string
	for _, d := range p.Daemons {
		switch q := h.qmgr(d.QMgr); {
		case q == nil || (q.ClusterFile == "" && !q.StaysDown):
		case h.IsTrial():
			p.addStep(Step{Command: []string{"situationd", "cluster", "start", "--file", q.ClusterFile, q.Name}})
		default:
			units = append(units, clusterfile.Unit(q.Name))
		}
	}
	if len(units) > 0 {
		p.addStep(Step{Command: append([]string{"systemctl", "enable", "--now"}, units...), Manual: !h.Systemd})
	}
}

// addTrialSteps starts each daemon whose file is new, as the person who runs init.
func (p *Plan) addTrialSteps() {
	for i := range p.Daemons {
		d := &p.Daemons[i]
		if d.ibm() {
			p.addMQSCStep(d)
		}
		if p.isNew(d.File()) {
			p.addStep(Step{Command: []string{"situationd", "run", "--config", filepath.Join(p.host.Dir, d.File())}})
		}
	}
}

func (p *Plan) addStep(s Step) {
	s.Manual = s.Manual || !p.host.IsSystem()
	p.Steps = append(p.Steps, s)
}

// addOwnerSteps gives the service its secret files. It reports whether it mends files that init does not write now,
// such as those that root has copied back from a backup.
func (p *Plan) addOwnerSteps() (mends bool) {
	h := p.host
	owners := map[access]string{serviceGroup: ":" + serviceUser, serviceOnly: serviceUser + ":"}
	for _, f := range p.next.files(&h.Place) {
		owner, path := owners[f.access], filepath.Join(h.Dir, f.name)
		replaced := slices.ContainsFunc(p.Writes, func(w Write) bool { return w.Path == path && !w.Merged })
		switch {
		case owner == "":
		case !h.IsSystem() && p.isNew(f.name):
			p.addStep(Step{Command: []string{"chown", owner, path}})
		case h.Unreadable != nil && !replaced && h.Unreadable(path):
			p.addStep(Step{Command: []string{"chown", owner, path}})
			p.addStep(Step{Command: []string{"chmod", fmt.Sprintf("%o", f.access.mode()), path}})
			mends = true
		}
	}
	return mends
}

// addGroupStep adds the service's user to the group mqm if a daemon needs that, and reports whether it does.
func (p *Plan) addGroupStep() bool {
	step := Step{Command: []string{"usermod", "-aG", "mqm", serviceUser}}
	h, inDoubt := p.host, false
	for i := range p.Daemons {
		d := &p.Daemons[i]
		q := h.qmgr(d.QMgr)
		answers := q != nil && q.Silent == ""
		switch {
		case h.Group == InGroup || !p.connectsLocally(d):
		case answers && q.Granted: // the site has replaced the group by fewer authorities
		case p.isNewHost(d), answers && h.Group == NotInGroup:
			p.addStep(step)
			return true
		case h.Group == NotInGroup:
			inDoubt = true
		}
	}
	if inDoubt {
		p.notef("The user %s is not in the group mqm. Unless it has authorities of its own, run: %s", serviceUser, step)
	}
	return false
}

// connectsLocally reports whether a daemon reaches IBM MQ as the service's user. A person may have given it a login,
// or a command that changes the user.
func (p *Plan) connectsLocally(d *Daemon) bool {
	settings := valueOf(p.daemonSettings(d), "queue_manager")
	switch textOf(settings, "connect") {
	case "mqweb":
		return false
	case "runmqsc":
		command := itemsOf(valueOf(settings, "runmqsc", "command"))
		return len(command) == 0 || filepath.Base(command[0].Value) == "runmqsc"
	}
	return d.ibm() && textOf(settings, "mqi", "channel")+textOf(settings, "mqi", "user") == ""
}

// isNewHost reports whether the host has never run this daemon. A backup of /etc/situationd lacks the drop-in.
func (p *Plan) isNewHost(d *Daemon) bool {
	return p.isFirst(d.File()) || p.isFirst(d.dropIn(libraryDropIn))
}

// addMQSCStep prepares a queue manager of IBM MQ. One that was rebuilt lacks the lock queue.
func (p *Plan) addMQSCStep(d *Daemon) {
	switch q := p.host.qmgr(d.QMgr); {
	case q == nil || q.Standby:
	case q.Silent != "":
		if p.isNewHost(d) {
			p.notef("%s %s. Run init again when it answers, to define %s.", q.Name, q.Silent, lockQueue)
		}
	case p.isNewHost(d) || !q.HasLock:
		step := Step{Command: append(slices.Clone(q.RunMQSC), q.Name), MQSC: []string{"REFRESH SECURITY TYPE(AUTHSERV)"}}
		if !q.HasLock {
			step.MQSC = append(step.MQSC, "DEFINE QLOCAL("+lockQueue+")")
		}
		p.addStep(step)
	}
}
