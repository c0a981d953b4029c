package siteinit

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/packaging"
)

// access says who may read a file.
type access int

const (
	everyone access = iota
	serviceGroup
	serviceOnly
	rootOnly
)

func (a access) mode() fs.FileMode { return [...]fs.FileMode{0o644, 0o640, 0o600, 0o600}[a] }

// file is a file that a host should have.
type file struct {
	name   string // relative to the folder of the configuration
	text   string
	access access
	// seed marks a file that belongs to the administrator once it exists.
	seed bool
	// given marks a file whose content the request has brought. It replaces any other.
	given bool
}

const (
	// ownUsers ends a web configuration.
	ownUsers   = "  # init keeps the users that you add below this line.\n"
	adminLogin = "admin.yaml"
	// libraryDropIn is the package's drop-in for IBM MQ, and foldersDropIn the one that init derives from mqs.ini.
	libraryDropIn = "ibm-mq.conf"
	foldersDropIn = "ibm-mq-data.conf"
)

// authorityFiles are the files that only the first host has.
func authorityFiles() []string {
	return []string{adminLogin, Admin + ".password", Prometheus + ".password"}
}

// packaged returns the text of a file of the package, and whether there is one.
func packaged(name string) (string, bool) {
	text, err := packaging.Files.ReadFile(name)
	return string(text), err == nil
}

// files returns the host's files. Each comes after those that it names, because a running daemon reads them at once.
func (s *State) files(p *Place) []file {
	if s.hasClients() {
		return s.clientsFiles()
	}
	out := slices.Concat(s.Site.sharedFiles(), ruleFiles(), s.loginFiles())
	for i := range s.Daemons {
		out = append(out, s.configFiles(&s.Daemons[i])...)
	}
	if p.Dir == filepath.Join(p.Root, SystemDir) {
		out = append(out, s.dropIns()...)
	}
	return out
}

// sharedFiles returns the files with which a daemon or a command reaches the members.
func (s *Site) sharedFiles() []file {
	return []file{
		{name: "ca.pem", text: s.CA},
		{name: "members.yaml", text: s.membersFile()},
		{name: Peer + ".password", text: s.PeerPassword + "\n", access: serviceGroup},
		{name: "client.yaml", text: clientFile(Peer, "The login of the daemons. It can only read.")},
	}
}

// placeholderRule ends the rule files that releases up to 0.11.0 wrote for an older site. Such a file is still a default.
const placeholderRule = `  # Release 0.6.0 needs an entry here. This one does nothing; delete it when you add a rule.
  - {name: Placeholder, enabled: false, watch: {queue: NONE}, formula: CURDEPTH > 0, severity: info}
`

func ruleFiles() []file {
	rules, _ := packaged("etc/rules.yaml")
	survey, _ := packaged("etc/survey.yaml")
	return []file{{name: "rules.yaml", text: rules, access: serviceGroup, seed: true}, {name: "survey.yaml", text: survey, access: serviceGroup, seed: true}}
}

// isDefault reports whether text is a file of the package, as the package or init has written it.
func isDefault(name string, text []byte) bool {
	return packaging.IsDefault(name, bytes.TrimSuffix(text, []byte(placeholderRule)))
}

// loginFiles returns the logins that only the site's authority knows.
func (s *State) loginFiles() []file {
	a := s.Authority
	if a == nil {
		return nil
	}
	out := []file{
		{name: Admin + ".password", text: a.Passwords[Admin] + "\n", access: rootOnly},
		{name: Prometheus + ".password", text: a.Passwords[Prometheus] + "\n", access: rootOnly},
		{name: adminLogin, text: clientFile(Admin, "The operator's login, for protect and --site."), access: rootOnly},
	}
	if s.Kubernetes != nil && s.Kubernetes.ServiceMonitor {
		// The Prometheus Operator would take the line end of prometheus.password for a part of the password.
		text := fmt.Sprintf("username=%s\npassword=%s\n", Prometheus, a.Passwords[Prometheus])
		out = append(out, file{name: Prometheus + ".env", text: text, access: rootOnly})
	}
	return out
}

func (s *State) configFiles(d *Daemon) []file {
	web := d.named("web.yaml", "web-%s.yaml")
	return []file{
		s.keyFile(d),
		{name: web, text: s.Site.webFile(d.keyFile()), access: serviceGroup},
		{name: d.File(), text: s.Site.configFile(d, web), access: serviceGroup},
	}
}

// keyFile returns the file with a daemon's certificate and key.
func (s *State) keyFile(d *Daemon) file {
	f := file{name: d.keyFile(), text: s.Site.Keys[d.QMgr], access: serviceOnly}
	if company, found := s.company[d.QMgr]; found {
		f.text = company.text
		f.seed = true
		f.given = company.text != ""
	}
	return f
}

// dropIns returns the drop-ins of the units that use IBM MQ. The instances of situationd@ share theirs.
func (s *State) dropIns() (out []file) {
	folders := map[string][]string{}
	for i := range s.Daemons {
		if d := &s.Daemons[i]; d.ibm() {
			folders[d.dropIn("")] = append(folders[d.dropIn("")], d.Folders...)
		}
	}
	text, _ := packaged("systemd/" + libraryDropIn)
	for _, dir := range slices.Sorted(maps.Keys(folders)) {
		out = append(out, file{name: dir + libraryDropIn, text: text, seed: true})
		if len(folders[dir]) > 0 {
			out = append(out, file{name: dir + foldersDropIn, text: foldersFile(outermost(folders[dir]))})
		}
	}
	return out
}

func foldersFile(folders []string) string {
	var b strings.Builder
	b.WriteString("# Written by situationd init. IBM's library writes in the queue manager's folders, which are outside /var/mqm.\n[Service]\n")
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "%", "%%")
	for _, folder := range folders {
		value := "-" + folder // the unit starts even if a shared disk is not mounted
		if strings.ContainsAny(folder, " \t\\\"'%") {
			value = `"` + escape.Replace(value) + `"`
		}
		fmt.Fprintf(&b, "ReadWritePaths=%s\n", value)
	}
	return b.String()
}

func (d *Daemon) dropIn(name string) string {
	unit := "situationd"
	if d.Instance != "" {
		unit += "@"
	}
	return "../systemd/system/" + unit + ".service.d/" + name
}

// quoted returns texts as the items of a YAML list.
func quoted(texts []string) string {
	var items []string
	for _, text := range texts {
		items = append(items, strconv.Quote(text))
	}
	return strings.Join(items, ", ")
}

func (s *Site) membersFile() string {
	var b strings.Builder
	toAdd := "run situationd init --member QMGR=HOST on the first host"
	if s.FirstHost == clientsHost {
		toAdd = "list it in the clients file, and run situationd init --clients again"
	}
	b.WriteString("# The daemon of each queue manager; also a file for Prometheus' file_sd_configs.\n" +
		"# To add one, " + toAdd + ".\n")
	for _, m := range s.Members {
		fmt.Fprintf(&b, "- {targets: [%s], labels: {%s}}\n", quoted(m.Targets()), s.memberLabels(m.QMgr))
	}
	return b.String()
}

func clientFile(user, comment string) string {
	return fmt.Sprintf("# %s\nbasic_auth: {username: %s, password_file: %[2]s.password}\ntls_config: {ca_file: ca.pem}\n", comment, user)
}

func (s *Site) webFile(key string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# The certificate and the users of the daemon's port. The daemon reads changes at once.\n"+
		"tls_server_config: {cert_file: %q, key_file: %[1]q}\nbasic_auth_users:\n", key)
	for _, user := range Users() {
		fmt.Fprintf(&b, "  %s: %q\n", user, s.Hashes[user])
	}
	return b.String() + ownUsers
}

func (s *Site) configFile(d *Daemon, web string) string {
	var b strings.Builder
	optional := func(format, value string) {
		if value != "" {
			fmt.Fprintf(&b, format, value)
		}
	}
	fmt.Fprintf(&b, `# yaml-language-server: $schema=/usr/share/situationd/schema/config.schema.json
#
# `+wording.WrittenByInit+` You may edit it, and then restart the daemon.
# All keys: /usr/share/doc/situationd/reference/daemon-file.md
queue_manager:
  name: %q
  connect: %s
`, d.QMgr, d.Connect)
	if d.Library+d.Helper != "" || d.Client != nil {
		b.WriteString("  mqi:\n" + d.clientSettings())
	}
	optional("    library: %q\n", d.Library)
	optional("    helper: %q\n", d.Helper)
	optional("  runmqsc: {command: [%q, -e]}\n", d.RunMQSC)
	optional("data: %q\n", d.Data)
	fmt.Fprintf(&b, `
# The survey only observes. No queue changes until situationd protect or rules.yaml adds a rule.
rules: [rules.yaml, survey.yaml]
observe: false
protect: {allow: true}

http: {listen: %q, web_config: %q, operators: [%s]}
peers:
  - file: members.yaml
    basic_auth: {username: %s, password_file: %[4]s.password}
    tls_config: {ca_file: ca.pem}
`, s.Member(d.QMgr).listen(), web, Admin, Peer)
	if len(s.Alertmanagers) > 0 {
		b.WriteString("alertmanagers:\n")
	}
	for _, address := range s.Alertmanagers {
		fmt.Fprintf(&b, "  - url: %q\n", address)
	}
	if len(s.AlertLabels) > 0 {
		fmt.Fprintf(&b, "alert_labels: {%s}\n", s.labelList())
	}
	return b.String()
}
