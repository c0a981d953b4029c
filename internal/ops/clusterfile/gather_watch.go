package clusterfile

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/backend/amqpport"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// Watched has the state of the files from which a daemon's queue manager was started. The member runs in another
// process, so the daemon reports for it.
type Watched struct {
	// Err is set if the cluster file, or a certificate of the channels, is wrong.
	Err error
	// LoginErrs has an error for each wrong file of users, with its consequence.
	LoginErrs []error
	// AMQP is the file of that port, or nil.
	AMQP *webconfig.File
	// Shortfalls has a warning for each port for applications that refuses callers.
	Shortfalls []*webconfig.Shortfall
	// PortsNote is set if a change of the ports for applications needs a restart.
	PortsNote string

	file   *File // nil if the queue manager is no member
	member *Member
	leaf   *x509.Certificate // of the channels; nil without TLS
	// hasMembersRights is set if this process can read a private file of the member.
	hasMembersRights bool
}

// Watch reads the files of a daemon's queue manager. The result is empty unless that is a member of a cluster file.
func Watch(cfg *config.Config, data string, now time.Time) *Watched {
	w, qmgr := &Watched{}, cfg.QueueManager.Name
	if cfg.QueueManager.Connect != config.Local || data == "" {
		return w
	}
	dir := memberDir(data, qmgr)
	last := readStart(dir)
	path := last.Path
	w.hasMembersRights = path != ""
	if !exists(path) {
		path = filepath.Join(filepath.Dir(cfg.Path), Name)
	}
	file, err := Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist), w.isHidden(err):
		return w
	case err != nil && !exists(filepath.Dir(dir)): // no member has ever started here, so the file may be of another kind
		return w
	case err != nil:
		w.Err = fmt.Errorf("%s would not start again, because the cluster file is wrong: %w", qmgr, err)
		return w
	case file.Member(qmgr) == nil:
		return w
	}
	w.file, w.member = file, file.Member(qmgr)
	if file.HasTLS() {
		if err := file.checkCertificates(qmgr, now); !w.isHidden(err) {
			w.Err = err
		}
		if certs, err := file.readCertificates(qmgr); err == nil {
			w.leaf = certs.chain[0]
		}
	}
	w.readLogins(dir)
	if last.Ports != "" && len(w.LoginErrs) == 0 && last.Ports != w.member.describePorts(w.AMQP) {
		w.PortsNote = "the settings for the ports of " + qmgr + " have changed, and are not in force yet; restart that member"
	}
	return w
}

// isHidden reports whether an error may only mean that the member runs as another user.
func (w *Watched) isHidden(err error) bool {
	return !w.hasMembersRights && errors.Is(err, fs.ErrPermission)
}

// openLogins returns nil if the member has no such file, or if it may be hidden from this user.
func (w *Watched) openLogins(o webconfig.Options) (*webconfig.File, error) {
	if o.Path == "" {
		return nil, nil
	}
	users, err := webconfig.Open(o)
	if !w.hasMembersRights && slices.ContainsFunc(users.Problems(), isUnreadable) {
		return nil, nil
	}
	return users, err
}

func (w *Watched) readLogins(dir string) {
	name := w.member.Name
	var err error
	if w.AMQP, err = w.openLogins(w.member.amqp.Users(dir)); err != nil {
		err = fmt.Errorf("%s has no last good copy of its AMQP users, and would not start again: %w", name, err)
	}
	if err = cmp.Or(err, amqpport.FileError(w.AMQP)); err != nil {
		w.LoginErrs = append(w.LoginErrs, err)
	}
	rest, err := w.openLogins(w.member.rest.Users(""))
	if err != nil {
		w.LoginErrs = append(w.LoginErrs, fmt.Errorf("the REST API of %s would be off after its next start: %w", name, err))
	}
	w.Shortfalls = w.member.restShortfalls(rest)
	if s := w.AMQP.Shortfall(); s != nil {
		w.Shortfalls = append(w.Shortfalls, s)
	}
}

// Hosts returns the hosts of the cluster file. w may be nil.
func (w *Watched) Hosts() []string {
	if w == nil || w.file == nil {
		return nil
	}
	return w.file.hosts()
}

// AwaitedRestart returns a warning if the member runs with another value of tls than its file has, or "". status is
// the row of DISPLAY QMSTATUS.
func (w *Watched) AwaitedRestart(status Row) string {
	if w.file == nil || len(status) == 0 {
		return ""
	}
	wanted, running := cmp.Or(w.file.tls, tlsOff), cmp.Or(strings.ToLower(status["CHLTLS"]), tlsOff)
	switch {
	case wanted == running:
		return ""
	case w.file.tls == "":
		return fmt.Sprintf("%s runs with tls: %s, and would lose that setting at its next start; put the key tls back into %s", w.member.Name, running, w.file.path)
	case running == tlsOff:
		return fmt.Sprintf("%s runs without TLS, but %s has tls: %s; restart the member from that file", w.member.Name, w.file.path, wanted)
	}
	return fmt.Sprintf("%s runs with tls: %s, but %s has tls: %s; restart the member from that file", w.member.Name, running, w.file.path, wanted)
}

// IsMember reports whether a cluster file names the queue manager.
func (w *Watched) IsMember() bool { return w.file != nil }

// StartCommand returns the command that starts the member with its ports.
func (w *Watched) StartCommand() string {
	if w.file.path == filepath.Join(systemDir, Name) {
		return cmdline.Shell("systemctl", "enable", "--now", Unit(w.member.Name))
	}
	return cmdline.Own("cluster", "start", "--file", w.file.path, w.member.Name)
}

// systemDir has the cluster file of the unit situationd-cluster@.
const systemDir = "/etc/situationd"

// Risks returns the warnings about a running member's change to TLS.
func (w *Watched) Risks(d *Definitions) (risks []Risk) {
	if w.file.tls == tlsOptional {
		risks = append(risks, optionalRisk)
	}
	_, defined := w.file.plannedChannels()
	if r := w.file.outsideRisk(w.member, d, defined); r != nil {
		risks = append(risks, *r)
	}
	return risks
}
