package siteinit

import (
	"path/filepath"
	"slices"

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
// it lists the steps only for a new daemon file.
func (p *Plan) addSteps() {
	h, system := p.host, p.host.IsSystem()
	add := func(s Step) {
		if s.Manual = s.Manual || !system; !slices.ContainsFunc(p.Steps, func(o Step) bool { return o.String() == s.String() }) {
			p.Steps = append(p.Steps, s)
		}
	}
	owners := map[access]string{serviceGroup: ":" + serviceUser, serviceOnly: serviceUser + ":"}
	for _, f := range p.next.files(&h.Place) {
		if owner := owners[f.access]; owner != "" && !system && p.isNew(f.name) {
			add(Step{Command: []string{"chown", owner, filepath.Join(h.Dir, f.name)}})
		}
	}
	var units []string
	for i := range p.Daemons {
		d := &p.Daemons[i]
		if d.ibm() && !h.InMQM && p.isFirst(d.File()) { // later, a site may have replaced the group by fewer authorities
			add(Step{Command: []string{"usermod", "-aG", "mqm", serviceUser}})
		}
		switch q := h.qmgr(d.QMgr); {
		case !d.ibm() || q == nil || q.Standby:
		case q.Silent != "":
			if p.isFirst(d.File()) {
				p.notef("%s %s. Run init again when it answers, to define %s.", q.Name, q.Silent, lockQueue)
			}
		case p.isFirst(d.File()) || system && !q.HasLock:
			step := Step{Command: append(slices.Clone(q.RunMQSC), q.Name), MQSC: []string{"REFRESH SECURITY TYPE(AUTHSERV)"}}
			if !q.HasLock {
				step.MQSC = append(step.MQSC, "DEFINE QLOCAL("+lockQueue+")")
			}
			add(step)
		}
		if p.isNew(d.File()) || d.ibm() && p.isNew(d.dropIn()) || h.Systemd && !h.Running[d.Unit()] {
			units = append(units, d.Unit())
		}
	}
	if len(units) > 0 {
		for _, words := range [][]string{{"daemon-reload"}, append([]string{"enable"}, units...), append([]string{"restart"}, units...)} {
			add(Step{Command: append([]string{"systemctl"}, words...), Manual: !h.Systemd})
		}
	}
}
