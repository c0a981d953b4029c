package siteinit

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// The limits of a clients file. Beyond them, the files that init writes would soon exceed maxFile.
const (
	maxClients = 1000
	// maxListLength limits each list of a member. A queue adds over 300 bytes to its MQSC.
	maxListLength = 50_000
	// maxListed limits the sum of all lists. The state repeats a default for each member.
	maxListed = 1_000_000
)

// Clients is the content of a clients file, and of the files that it names.
type Clients struct {
	members    []*listedMember
	kubernetes *Kubernetes
	// existing has the files in the members' folders before the run, relative to the folder of the state.
	existing []string
}

// listedMember is a member as the clients file lists it.
type listedMember struct {
	Member
	Client
	library string
	// copies has the content of each file in Client.Copies.
	copies map[string]string
	// place is FILE:LINE.
	place string
	node  *yaml.Node
	// entries has the member's own keys, followed by the defaults.
	entries yamlfile.Entries
}

// clientsReader reads a clients file.
type clientsReader struct {
	*yamlfile.Document
	members []*listedMember
	// listed counts the values in the members' lists.
	listed int
	// read returns the content of a file, or nil if there is none.
	read func(path string) ([]byte, error)
}

// parseClients reads a clients file. Its error has only the first problem, since a wrong default affects all members.
func parseClients(f yamlfile.File, read func(string) ([]byte, error)) (*Clients, error) {
	c, problems := loadClients(f, read)
	for _, problem := range problems {
		if problem.Severity == yamlfile.SeverityError {
			return nil, errors.New(problem.Brief())
		}
	}
	return c, nil
}

func loadClients(f yamlfile.File, read func(string) ([]byte, error)) (*Clients, []yamlfile.Problem) {
	kind := &yamlfile.Kind{Begin: "write members: [" + exampleMember + "]", Keys: ClientsKeys(), HasSecrets: true}
	r := &clientsReader{Document: yamlfile.Read(f, kind), read: read}
	c := r.clients()
	return c, r.Problems()
}

func (r *clientsReader) failed() bool { return r.FailedSince(0) }

func (r *clientsReader) clients() *Clients {
	if r.Root == nil {
		return nil
	}
	top := r.Mapping(r.Root, placeClients, "begin with members:")
	r.readMembers(top)
	c := &Clients{members: r.members}
	if section := top.Get("kubernetes"); section != nil && !r.failed() {
		c.kubernetes = r.kubernetes(section)
	}
	owners := map[string]string{}
	for _, m := range r.members {
		if r.failed() {
			return nil
		}
		r.checkConnection(m)
		r.checkLogin(m)
		r.checkQueues(m)
		r.checkAddress(m, owners)
	}
	slices.SortFunc(c.members, func(a, b *listedMember) int { return cmp.Compare(a.QMgr, b.QMgr) })
	return c
}

func (r *clientsReader) readMembers(top yamlfile.Entries) {
	var defaults yamlfile.Entries
	if n := top.Get("defaults"); n != nil && n.Tag != "!!null" {
		defaults = r.Mapping(n, placeDefaults, "")
	}
	if top.Get("members") == nil {
		r.reject(r.Root, "write members: ["+exampleMember+"]", "the file has no members")
		return
	}
	for i, n := range r.List(top.Get("members"), "members") {
		if i == maxClients {
			r.reject(n, "split the site", "the file has more than %d members", maxClients)
		}
		own := r.Mapping(n, placeMember, "write "+exampleMember)
		if r.failed() {
			return
		}
		m := &listedMember{node: n, entries: slices.Concat(own, defaults), copies: map[string]string{}, place: fmt.Sprintf("%s:%d", r.Name, n.Line)}
		r.readNames(m)
		r.readAddress(m)
		r.readConnection(m)
		r.readLogin(m)
		r.readAuthorities(m)
		r.members = append(r.members, m)
	}
}

// reject reports a problem, unless an earlier one may be its cause.
func (r *clientsReader) reject(n *yaml.Node, help, format string, args ...any) {
	if !r.failed() {
		r.Fail(r.At(n), "value", help, format, args...)
	}
}

// at returns the value of a key, or else the member, as the position of a problem.
func (m *listedMember) at(key string) *yaml.Node { return cmp.Or(m.entries.Get(key), m.node) }

// text returns a member's value, or "" if it has none.
func (r *clientsReader) text(m *listedMember, key string) string {
	if n := m.entries.Get(key); n != nil {
		return r.scalar(n, key)
	}
	return ""
}

func (r *clientsReader) scalar(n *yaml.Node, key string) string {
	f := forms[key]
	text, _ := r.Scalar(n, key, f.help)
	text = strings.TrimSpace(text)
	if text != "" && f.pattern != nil && !f.pattern().MatchString(text) {
		r.reject(n, f.help, "%.80q is not valid for %s", text, key)
	}
	return text
}

// texts returns a member's list, which may be empty or a single value.
func (r *clientsReader) texts(m *listedMember, key string) (list []string) {
	n := m.entries.Get(key)
	if n == nil {
		return nil
	}
	items := yamlfile.Follow(n).Content
	if yamlfile.Follow(n).Kind != yaml.SequenceNode {
		items = r.List(n, key)
	}
	if !r.fitsLimits(n, key, len(items), len(items)) {
		return nil
	}
	seen := map[string]bool{"": true}
	for _, item := range items {
		if text := r.scalar(item, key); !seen[text] {
			seen[text] = true
			list = append(list, text)
		}
	}
	return list
}

// fitsLimits counts the added values of a list, and rejects the list if it exceeds a limit.
func (r *clientsReader) fitsLimits(n *yaml.Node, key string, length, added int) bool {
	help := "list fewer"
	if key == "queues" {
		help = `cover many queues with one profile, such as "APP.**"`
	}
	r.listed += added
	switch {
	case length > maxListLength:
		r.reject(n, help, "%s has %d values, and the limit is %d", key, length, maxListLength)
	case r.listed > maxListed:
		r.reject(n, help, "the members' lists have more than %d values in total; a default list is counted once for each member that uses it", maxListed)
	default:
		return true
	}
	return false
}

// hosts is texts for values that may also be separated by commas.
func (r *clientsReader) hosts(m *listedMember, key string) []string {
	texts := r.texts(m, key)
	list := strings.FieldsFunc(strings.Join(texts, ","), func(c rune) bool { return c == ',' })
	if !r.fitsLimits(m.at(key), key, len(list), len(list)-len(texts)) {
		return nil
	}
	for i := range list {
		list[i] = strings.TrimSpace(list[i])
	}
	return list
}

func (r *clientsReader) isTrue(m *listedMember, key string) bool {
	n := m.entries.Get(key)
	return n != nil && r.Boolean(n, key)
}

func (r *clientsReader) readNames(m *listedMember) {
	m.QMgr = r.text(m, "qmgr")
	if m.QMgr == "" {
		r.reject(m.node, "add qmgr: NAME", "the member names no queue manager")
	}
	m.Name = cmp.Or(r.text(m, "name"), strings.NewReplacer("/", "-", "%", "-").Replace(m.QMgr))
	if !forms["name"].pattern().MatchString(m.Name) {
		r.reject(m.at("qmgr"), "add name: NAME", "%s cannot be the name of a folder", m.QMgr)
	}
	for _, other := range r.members {
		switch {
		case other.QMgr == m.QMgr:
			r.reject(m.at("qmgr"), "list its instances in one conname", "%s is listed twice; the first is on line %d", m.QMgr, other.node.Line)
		case strings.EqualFold(other.Name, m.Name): // some file systems ignore the case
			r.reject(m.at("name"), "give one of them another name with name: NAME", "%s and %s would both have the name %s", other.QMgr, m.QMgr, m.Name)
		}
	}
	m.SharedHost = r.isTrue(m, "shared_host")
	if m.SharedHost && slices.Contains([]string{"members", "client", "admin", "rules", "survey", "web"}, m.Name) {
		r.reject(m.at("name"), "choose another name with name: NAME", "the configuration file of %s would be %s.yaml, which has another use", m.QMgr, m.Name)
	}
}

func (r *clientsReader) readAddress(m *listedMember) {
	m.Port = firstPort
	if list := r.hosts(m, "address"); len(list) > 0 {
		stated, err := ParseMember(m.QMgr + "=" + strings.Join(list, ","))
		if err != nil {
			r.reject(m.at("address"), "write the daemon's HOST or HOST:PORT", "address: %v", err)
		}
		m.Hosts = stated.Hosts
		m.Port = cmp.Or(stated.Port, firstPort)
	}
	for _, name := range r.hosts(m, "cert_names") {
		if err := checkHost(name); err != nil {
			r.reject(m.at("cert_names"), "", "cert_names: %v", err)
		}
		m.Names = append(m.Names, strings.ToLower(name))
	}
}

// checkAddress also adds the member to owners, which has the queue manager of each HOST:PORT.
func (r *clientsReader) checkAddress(m *listedMember, owners map[string]string) {
	if len(m.Hosts) == 0 {
		r.reject(m.node, "add address: HOST, where the other daemons reach it", "the daemon of %s has no address", m.QMgr)
	}
	if len(sortedSet(m.Hosts)) < len(m.Hosts) {
		r.reject(m.at("address"), "", "the address of %s lists the same host twice", m.QMgr)
	}
	for _, host := range m.Hosts {
		address := fmt.Sprint(host, ":", m.Port)
		if other := owners[address]; other != "" {
			r.reject(m.at("address"), "give each its own address: HOST:PORT", "the daemons of %s and %s both have port %d of %s", other, m.QMgr, m.Port, host)
		}
		owners[address] = m.QMgr
	}
}

func (r *clientsReader) readAuthorities(m *listedMember) {
	m.Group = r.text(m, "group")
	m.Queues = r.texts(m, "queues")
	m.Grants = r.texts(m, "grants")
}

func (r *clientsReader) checkQueues(m *listedMember) {
	const help = `name the queues that the daemon may protect, such as queues: [ORDERS, "APP.**"]`
	if len(m.Queues) == 0 {
		r.reject(m.at("queues"), help, "the member %s lists no queues", m.QMgr)
	}
	for _, profile := range m.Queues {
		qualifiers := strings.Split(profile, ".")
		doubles := strings.Count(profile, "**")
		switch {
		case doubles > 1, doubles == 1 && !slices.Contains(qualifiers, "**"):
			r.reject(m.at("queues"), help, "IBM MQ refuses the profile %s: ** may appear only once, and only as a whole qualifier between dots", profile)
		case coversSystemQueues(profile):
			r.reject(m.at("queues"), help, "the profile %s would give the daemon access to the queue manager's own queues", profile)
		}
	}
}

// systemQueues has queues whose loss or misuse harms the queue manager.
var systemQueues = []string{
	"SYSTEM.ADMIN.COMMAND.QUEUE", "SYSTEM.ADMIN.QMGR.EVENT", "SYSTEM.AUTH.DATA.QUEUE", "SYSTEM.CHANNEL.SYNCQ", "SYSTEM.CHLAUTH.DATA.QUEUE",
	"SYSTEM.CLUSTER.COMMAND.QUEUE", "SYSTEM.CLUSTER.REPOSITORY.QUEUE", "SYSTEM.CLUSTER.TRANSMIT.QUEUE", "SYSTEM.DEAD.LETTER.QUEUE",
	"SYSTEM.DEFAULT.LOCAL.QUEUE", "SYSTEM.DURABLE.SUBSCRIBER.QUEUE", "SYSTEM.PROTECTION.POLICY.QUEUE",
}

// coversSystemQueues reports whether a profile names queues that begin with SYSTEM, matches them whatever follows, or
// matches one of systemQueues.
func coversSystemQueues(profile string) bool {
	first, rest, hasRest := strings.Cut(profile, ".")
	mayBeSystem, _ := path.Match(first, "SYSTEM") // a profile has no character that makes a pattern invalid
	matchesAnyRest := hasRest && strings.Trim(rest, "*.") == ""
	if first == "SYSTEM" || (mayBeSystem && matchesAnyRest) {
		return true
	}
	if !mayBeSystem {
		return false
	}
	wildcards := strings.NewReplacer("**.", `(.*\.)?`, ".**", `(\..*)?`, "**", ".*", "*", `[^.]*`, "?", `[^.]`, ".", `\.`)
	pattern, err := regexp.Compile("^" + wildcards.Replace(profile) + "$")
	return err == nil && slices.ContainsFunc(systemQueues, pattern.MatchString)
}
