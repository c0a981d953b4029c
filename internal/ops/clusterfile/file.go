package clusterfile

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// File is a cluster and its members.
type File struct {
	Cluster string
	MQSC    []string // files that apply to every member
	Members []Member

	path     string
	tls      string           // the value of that key, or ""
	tlsPlace yamlfile.Problem // the position for warnings about the channels
}

// Member is one queue manager of the cluster.
type Member struct {
	Name   string
	Listen string // host:port at which the other members reach it
	Full   bool   // it is a full repository
	MQSC   []string
	rest   restAPI
	amqp   amqpPort
}

const (
	placeTop    = "the cluster file"
	placeMember = "a member"
)

var kind = &yamlfile.Kind{
	Begin: "write version: 1",
	Keys: []yamlfile.Key{
		{Place: placeTop, Name: "version", Type: "1", Doc: "version of the format"},
		{Place: placeTop, Name: "cluster", Type: "text", Doc: "name of the cluster"},
		{Place: placeTop, Name: "mqsc", Type: "list", Doc: "files of MQSC for every member"},
		{Place: placeTop, Name: "tls", Type: "required, optional or off", Doc: "whether the channels use member.pem and ca.pem; off admits every host without TLS"},
		{Place: placeTop, Name: "members", Type: "list", Doc: "the queue managers"},
		{Place: placeMember, Name: "name", Type: "text", Doc: "name of the queue manager"},
		{Place: placeMember, Name: "listen", Type: "host:port", Doc: "address at which the other members reach this one"},
		{Place: placeMember, Name: "repository", Type: "full or partial", Default: "partial", Doc: "whether it keeps a full repository"},
		{Place: placeMember, Name: "mqsc", Type: "list", Doc: "files of MQSC for this member"},
		{Place: placeMember, Name: "tls", Type: "off", Doc: "its AMQP port and REST API admit other hosts without TLS, as behind a proxy"},
		{Place: placeMember, Name: "rest", Type: "host:port", Doc: "address of its REST API"},
		{Place: placeMember, Name: "web_config", Type: "file", Doc: "users and certificates of the REST API"},
		{Place: placeMember, Name: "amqp", Type: "host:port", Doc: "address for applications that use AMQP 1.0"},
		{Place: placeMember, Name: "amqp_config", Type: "file", Doc: "users and certificates of the AMQP port"},
		{Place: placeMember, Name: "amqp_idle_timeout", Type: "duration", Default: "1m", Doc: "time after which a silent AMQP client is disconnected"},
	},
}

const maxMembers = 1000

// Parse reads a cluster file. Paths in the file are relative to its folder. The File is nil if any problem is
// an error.
func Parse(name string, text []byte) (*File, []yamlfile.Problem) {
	l := &loader{Document: yamlfile.Read(yamlfile.File{Name: name, Data: text}, kind), dir: filepath.Dir(name), file: &File{path: name}}
	if l.Root != nil {
		l.top(l.Root)
	}
	problems := l.Problems()
	if yamlfile.HasErrors(problems) {
		return nil, problems
	}
	return l.file, problems
}

type loader struct {
	*yamlfile.Document
	dir  string
	file *File
}

func (l *loader) top(n *yaml.Node) {
	es := l.Mapping(n, placeTop, kind.Begin)
	if es == nil {
		return
	}
	for _, needed := range []string{"version", "cluster", "members"} {
		if es.Get(needed) == nil {
			l.Fail(yamlfile.StartOf(n), "missing", "", "the cluster file has no %s", needed)
		}
	}
	if v := es.Get("version"); v != nil {
		if text, ok := l.Scalar(v, "version", "write: version: 1"); ok && text != "1" {
			l.Fail(l.At(v), "value", "write: version: 1", "this program reads version 1, not %s", text)
		}
	}
	if c := es.Get("cluster"); c != nil {
		l.file.Cluster, _ = l.Scalar(c, "cluster", "write: cluster: C1")
		l.checkName(c, "cluster", l.file.Cluster)
	}
	l.file.MQSC = l.files(es.Get("mqsc"))
	if t := es.Get("tls"); t != nil {
		l.file.tls = l.OneOf(t, "tls", []string{tlsRequired, tlsOptional, tlsOff})
	}
	l.file.tlsPlace = l.Here(cmp.Or(es.Get("tls"), es.Get("members"), n))
	if m := es.Get("members"); m != nil {
		l.members(m)
	}
}

func (l *loader) checkName(n *yaml.Node, what, name string) {
	ok := name != "" && len(name) <= 48 && strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._%/") == ""
	if !ok {
		l.Fail(l.At(n), "value", "use up to 48 letters, digits and . _ % /", "%q is not a valid name for a %s", name, what)
	}
}

func (l *loader) files(n *yaml.Node) []string {
	if n == nil {
		return nil
	}
	var out []string
	for _, item := range l.List(n, "mqsc") {
		name, ok := l.Scalar(item, "a file", "write: mqsc: [common.mqsc]")
		if !ok || name == "" {
			continue
		}
		out = append(out, l.resolve(name))
	}
	return out
}

// resolve returns the path of a file that the cluster file names.
func (l *loader) resolve(name string) string {
	if path.IsAbs(name) {
		return name
	}
	return filepath.Join(l.dir, name)
}

func (l *loader) members(n *yaml.Node) {
	names, addresses := map[string]int{}, map[string]string{}
	full := false
	var entries []yamlfile.Entries
	list := l.List(n, "members")
	if len(list) > maxMembers {
		l.Fail(l.At(n), "too-long", "", "a cluster file may not have more than %d members", maxMembers)
		return
	}
	for _, item := range list {
		m, es := l.member(item)
		if es == nil {
			continue
		}
		if line, twice := names[m.Name]; twice && m.Name != "" {
			l.Fail(l.At(es.Get("name")), "twice", "", "the member %s is already listed on line %d", m.Name, line)
		}
		names[m.Name] = item.Line
		if other := addresses[m.Listen]; other != "" && m.Listen != "" {
			l.Fail(l.At(es.Get("listen")), "twice", "", "%s has the address %s already", other, m.Listen)
		}
		addresses[m.Listen] = m.Name
		full = full || m.Full
		l.file.Members = append(l.file.Members, m)
		entries = append(entries, es)
	}
	l.checkPorts(entries)
	if !full && len(l.file.Members) > 0 && !l.FailedSince(0) {
		l.Fail(l.At(n), "missing", "write repository: full on two members", "no member keeps a full repository, and without one no member finds the others")
	}
}

func (l *loader) member(n *yaml.Node) (Member, yamlfile.Entries) {
	var m Member
	es := l.Mapping(n, placeMember, `write: {name: QM1, listen: "10.0.0.1:1414", repository: full}`)
	if es == nil {
		return m, nil
	}
	for _, needed := range []string{"name", "listen"} {
		if es.Get(needed) == nil {
			l.Fail(l.At(n), "missing", "", "a member has no %s", needed)
			return m, nil
		}
	}
	m.Name, _ = l.Scalar(es.Get("name"), "name", "")
	l.checkName(es.Get("name"), "queue manager", m.Name)
	m.Listen, _ = l.Scalar(es.Get("listen"), "listen", "")
	host, port, err := net.SplitHostPort(m.Listen)
	number, portErr := strconv.ParseUint(port, 10, 16)
	if err != nil || portErr != nil || number == 0 || host == "" || host == "0.0.0.0" || host == "::" {
		l.Fail(l.At(es.Get("listen")), "value", `write: listen: "10.0.0.1:1414"`, "%q is not an address at which the other members can reach %s", m.Listen, m.Name)
	}
	if r := es.Get("repository"); r != nil {
		m.Full = l.OneOf(r, "repository", []string{"full", "partial"}) == "full"
	}
	m.MQSC = l.files(es.Get("mqsc"))
	m.rest = l.rest(es.Get("rest"), es.Get("web_config"))
	m.amqp = l.amqp(es, m.rest.UsersFile)
	portsAreOpen := l.file.tls == tlsOff
	if t := es.Get("tls"); t != nil {
		portsAreOpen = l.OneOf(t, "tls of a member", []string{tlsOff}) == tlsOff
	}
	setting := "write tls: off in the line of " + m.Name
	m.rest.TLSOff, m.rest.Setting = portsAreOpen, setting
	m.amqp.TLSOff, m.amqp.Setting = portsAreOpen, setting
	return m, es
}

// Member finds a member by name, nil if there is none.
func (f *File) Member(name string) *Member {
	for i := range f.Members {
		if f.Members[i].Name == name {
			return &f.Members[i]
		}
	}
	return nil
}

// channelLength is the longest name of a channel.
const channelLength = 20

// Channel returns the name of a member's CLUSRCVR, such as TO.QM1. A long name is cut, and a hash
// keeps it unique.
func (m *Member) Channel() string {
	name := "TO." + m.Name
	if len(name) <= channelLength {
		return name
	}
	sum := sha256.Sum256([]byte(m.Name))
	return name[:channelLength-5] + "." + strings.ToUpper(hex.EncodeToString(sum[:2]))
}

func (m *Member) conname() string {
	host, port, _ := net.SplitHostPort(m.Listen) // Parse has validated it
	return host + "(" + port + ")"
}

// anyLength is the largest MAXMSGL. A message stops its channel if it is too long for that or for its queue, and
// also for the dead-letter queue.
const anyLength = "MAXMSGL(104857600)"

// avoidSilent makes senders avoid a member four seconds after its host falls silent. A short HBINT would end the
// channel instead, and lose the fast messages in transit.
const avoidSilent = "KAINT(2)"

// Definitions returns the commands that make a queue manager a member: its role, its receiver, and its
// senders. A full repository gets a sender to every other full repository; other members get one to the
// first.
func (f *File) Definitions(m *Member) []string {
	var out []string
	if m.Full {
		out = append(out, "ALTER QMGR REPOS('"+f.Cluster+"')")
	}
	define := func(to *Member, kind string) {
		out = append(out, "DEFINE CHANNEL('"+to.Channel()+"') CHLTYPE("+kind+") TRPTYPE(TCP) CONNAME('"+to.conname()+"') CLUSTER('"+f.Cluster+"') "+anyLength+" "+avoidSilent)
	}
	define(m, "CLUSRCVR")
	for i := range f.Members {
		if o := &f.Members[i]; o.Full && o.Name != m.Name {
			define(o, "CLUSSDR")
			if !m.Full {
				break
			}
		}
	}
	return append(out, "ALTER QLOCAL(SYSTEM.DEAD.LETTER.QUEUE) "+anyLength)
}
