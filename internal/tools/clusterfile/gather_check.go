package clusterfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/amqpport"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/situations/yamlfile"
)

// Check returns the problems that Parse cannot see: those of the channels, and of the logins and certificates on this host.
func (f *File) Check(now time.Time) (problems []yamlfile.Problem) {
	warn := func(code, text string, help ...string) {
		p := f.tlsPlace
		p.Code, p.Severity, p.Message, p.Help = code, yamlfile.SeverityWarning, text, append([]string{}, help...)
		problems = append(problems, p)
	}
	planned, defined := f.plannedChannels()
	checked := map[string]bool{} // members share files
	for i := range f.Members {
		m := &f.Members[i]
		for _, r := range f.risks(m, cmp.Or(planned[m.Name], &Definitions{}), defined) {
			warn("open", r.Text, r.Fix)
		}
		problems = append(problems, checkLogins(m.amqp.Users(""), now)...)
		problems = append(problems, checkLogins(m.rest.users(""), now)...)
		own, _ := f.keyFiles(m.Name)
		if !f.HasTLS() || checked[own] || !exists(own) { // it may be only on the member's own host
			continue
		}
		checked[own] = true
		if err := f.checkCertificates(m.Name, now); err != nil && !errors.Is(err, fs.ErrPermission) {
			warn("tls", err.Error())
		}
	}
	if f.HasTLS() && len(checked) == 0 {
		warn("tls", "this folder has no member's certificate, and no member starts without one", keysHelp)
	}
	return problems
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func isUnreadable(p yamlfile.Problem) bool { return p.Code == "file" }

// checkLogins checks a file of users, unless it is only on another host.
func checkLogins(o webconfig.Options, now time.Time) (problems []yamlfile.Problem) {
	if !exists(o.Path) {
		return nil
	}
	users, _ := webconfig.Open(o) // Problems has the error
	for _, p := range users.Problems() {
		if isUnreadable(p) { // it may be there for the service, or after init
			p.Severity, p.Help = yamlfile.SeverityWarning, []string{"run check as root on the member's host, after situationd init"}
		}
		problems = append(problems, p)
	}
	for _, text := range users.Expiring(now) {
		problems = append(problems, yamlfile.Problem{
			File: o.Path, Line: 1, Column: 1, Length: 1, Code: "tls", Severity: yamlfile.SeverityWarning, Message: text, Help: []string{},
		})
	}
	return problems
}

// plannedChannels returns each member's definitions, and the ends of all their channels.
func (f *File) plannedChannels() (planned map[string]*Definitions, defined map[channelEnd]bool) {
	planned, defined = map[string]*Definitions{}, map[channelEnd]bool{}
	for i := range f.Members {
		m := &f.Members[i]
		defined[channelEnd{m.Channel(), "CLUSRCVR"}] = true
		plan, err := (&Cluster{File: f}).Plan(m)
		if err != nil {
			continue // check reports it, and a host need not have the files of other members
		}
		planned[m.Name] = plan.definitions()
		for _, c := range planned[m.Name].Channels {
			defined[channelEnd{c["CHANNEL"], c["CHLTYPE"]}] = true
		}
	}
	return planned, defined
}

func (f *File) risks(m *Member, d *Definitions, defined map[channelEnd]bool) (risks []Risk) {
	for _, r := range []*Risk{f.openRisk(m, d), f.outsideRisk(m, d, defined)} {
		if r != nil {
			risks = append(risks, *r)
		}
	}
	return risks
}

// Watched has the state of the files from which a daemon's queue manager was started. The member runs in another
// process, so the daemon reports for it.
type Watched struct {
	// Err is set if the cluster file, or a certificate of the channels, is wrong.
	Err error
	// LoginErrs has an error for each wrong file of users, with its consequence.
	LoginErrs []error
	// AMQP is the file of that port, or nil.
	AMQP *webconfig.File

	file   *File // nil if the queue manager is no member
	member *Member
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
	path := string(pathRecord(dir).Load())
	w.hasMembersRights = path != ""
	if !exists(path) { // an earlier release, or another user, has started the member
		path = filepath.Join(filepath.Dir(cfg.Path), Name)
	}
	file, err := Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist), w.isHidden(err):
		return w
	case err != nil:
		w.Err = fmt.Errorf("%s could not start again, because the cluster file is wrong: %w", qmgr, err)
		return w
	case file.Member(qmgr) == nil:
		return w
	}
	w.file, w.member = file, file.Member(qmgr)
	if file.HasTLS() {
		if err := file.checkCertificates(qmgr, now); !w.isHidden(err) {
			w.Err = err
		}
	}
	w.readLogins(dir)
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
		err = fmt.Errorf("%s has no last good copy of its AMQP users, and could not start again: %w", name, err)
	}
	if err = cmp.Or(err, amqpport.FileError(w.AMQP)); err != nil {
		w.LoginErrs = append(w.LoginErrs, err)
	}
	if _, err := w.openLogins(w.member.rest.users("")); err != nil {
		w.LoginErrs = append(w.LoginErrs, fmt.Errorf("the REST API of %s would be off after its next start: %w", name, err))
	}
}

// AwaitedRestart returns a warning if the member runs with another value of tls than its file has, or "". status is
// the row of DISPLAY QMSTATUS.
func (w *Watched) AwaitedRestart(status Row) string {
	if w.file == nil || len(status) == 0 {
		return ""
	}
	wanted, running := cmp.Or(w.file.tls, tlsOff), cmp.Or(strings.ToLower(status["CHLTLS"]), tlsOff)
	if wanted == running {
		return ""
	}
	return fmt.Sprintf("%s runs with tls: %s, but %s has tls: %s; restart it from that file", w.member.Name, running, w.file.path, wanted)
}

// IsMember reports whether a cluster file names the queue manager.
func (w *Watched) IsMember() bool { return w.file != nil }

// Risks returns the warnings about a running member's channels.
func (w *Watched) Risks(d *Definitions) []Risk {
	_, defined := w.file.plannedChannels()
	return w.file.risks(w.member, d, defined)
}

// pathRecord stores the path of the cluster file from which a member was last started.
func pathRecord(dir string) lastgood.Copy { return lastgood.In(dir, "cluster-path") }
