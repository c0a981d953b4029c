package clusterfile

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Check returns the problems that Parse cannot see: those of the channels, and of the logins and certificates on this host.
func (f *File) Check(now time.Time) (problems []yamlfile.Problem) {
	warn := func(code, text string, help ...string) {
		p := f.tlsPlace
		p.Code = code
		p.Severity = yamlfile.SeverityWarning
		p.Message = text
		p.Help = append([]string{}, help...)
		problems = append(problems, p)
	}
	if s := f.Shortfall(); s != nil {
		warn("open", s.Text, s.Fix)
		problems[0].Severity = s.Problem(f.path).Severity
	}
	if f.tls == tlsOptional {
		warn("open", optionalRisk.Text, optionalRisk.Fix)
	}
	planned, defined := f.plannedChannels()
	checked := map[string]bool{} // members share files
	for i := range f.Members {
		m := &f.Members[i]
		if r := f.outsideRisk(m, cmp.Or(planned[m.Name], &Definitions{}), defined); r != nil {
			warn("open", r.Text, r.Fix)
		}
		belongsHere := func(path string) bool { return path != "" && (exists(path) || caller.IsThisHost(m.Host())) }
		for _, o := range []webconfig.Options{m.amqp.Users(""), m.rest.Users("")} {
			if belongsHere(o.Path) {
				problems = append(problems, checkLogins(o, now)...)
			}
		}
		if s := m.rest.SharedFile(nil); s != nil {
			problems = append(problems, s.Problem(m.rest.UsersFile))
		}
		own, _ := f.keyFiles(m.Name)
		if !f.HasTLS() || checked[own] || !belongsHere(own) {
			continue
		}
		checked[own] = true
		if err := f.checkCertificates(m.Name, now); err != nil && !errors.Is(err, fs.ErrPermission) {
			warn("tls", err.Error())
		}
	}
	if f.HasTLS() && len(checked) == 0 {
		warn("tls", "this folder has no member's certificate, and no member starts without one", "run situationd init")
	}
	return problems
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func isUnreadable(p yamlfile.Problem) bool { return p.Code == "file" }

func checkLogins(o webconfig.Options, now time.Time) (problems []yamlfile.Problem) {
	users, _ := webconfig.Open(o) // Problems has the error
	for _, p := range users.Problems() {
		if isUnreadable(p) { // it may be there for the service, or after init
			p.Severity, p.Help = yamlfile.SeverityWarning, []string{"if the file is there, run check as root; situationd init writes member.pem"}
		}
		problems = append(problems, p)
	}
	if s := users.Shortfall(); s != nil {
		problems = append(problems, s.Problem(o.Path))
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
