package members

import (
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/object"
)

// Bounds of a file. With YAML's aliases, a small file could otherwise describe a huge list.
const (
	maxMembers = 10_000
	maxTargets = 16 // of one member
	maxLabels  = 64 // of one member
	maxKeys    = 20 // of one member
)

const (
	placeMember = "a member"
	example     = `write: - {targets: ["mq1.example.com:9420"], labels: {__qmgr: QM1}}`
)

// Labels that change the address in Prometheus.
const (
	schemeLabel = "__scheme__"
	pathLabel   = "__metrics_path__"
)

var hostName = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.-]*$`)

// Parse reads the text of a members file. It returns no members if a problem is an error.
func Parse(name string, data []byte) ([]Member, []yamlfile.Problem) {
	kind := &yamlfile.Kind{Begin: example, OfPrometheus: true, Keys: []yamlfile.Key{
		{Place: placeMember, Name: "targets"}, {Place: placeMember, Name: "labels"},
	}}
	// The size limit applies to the text, so UTF-16 is converted first.
	r := reader{
		Document: yamlfile.Read(yamlfile.File{Name: name, Data: textfile.Unicode(data)}, kind),
		qmgrs:    map[string]listed{}, targets: map[string]int{},
	}
	if r.Root != nil {
		r.members(yamlfile.Follow(r.Root))
	}
	problems := r.Problems()
	if yamlfile.HasErrors(problems) {
		return nil, problems
	}
	return r.all, problems
}

// reader collects the members.
type reader struct {
	*yamlfile.Document
	all     []Member
	qmgrs   map[string]listed
	targets map[string]int // the first line of each target
}

// listed records where a queue manager first appears: its line in the file, and its index among the members.
type listed struct{ line, index int }

func (r *reader) members(root *yaml.Node) {
	switch {
	case root.Kind != yaml.SequenceNode:
		r.Fail(yamlfile.StartOf(root), "type", example, "a members file must be a list; this is %s", r.KindOf(root))
		return
	case len(root.Content) > maxMembers:
		r.Fail(r.At(root), "too-long", "use one file for each group of clusters", "the file has %d members; the maximum is %d", len(root.Content), maxMembers)
		return
	}
	for _, item := range root.Content {
		if r.GaveUp() {
			break
		}
		r.group(item)
	}
	switch {
	case len(root.Content) == 0:
		r.Fail(r.At(root), "missing", example, "the list of members is empty")
	case len(r.all) == 0 && !r.FailedSince(0):
		r.Fail(r.At(root.Content[0]), "missing", example, "no member has targets")
	}
}

// group reads one item of the file. It skips a group without targets, as Prometheus does.
func (r *reader) group(item *yaml.Node) {
	before := r.Count()
	if n := yamlfile.Follow(item); len(n.Content) > 2*maxKeys || n.Tag == "!!null" {
		r.Fail(r.At(item), "type", example, "a member must be a map with the keys targets and labels")
		return
	}
	entries := r.Mapping(item, placeMember, example)
	targets := r.targetNodes(entries.Get("targets"))
	if r.FailedSince(before) || len(targets) == 0 {
		return
	}
	labels, nodes := r.labels(entries.Get("labels"))
	if !r.FailedSince(before) {
		r.checkQMgr(labels[QMgrLabel], item, nodes)
	}
	scheme := r.scheme(labels, nodes)
	if r.FailedSince(before) {
		return
	}
	m := r.memberFor(labels, nodes.Get(QMgrLabel), targets[0])
	if m == nil {
		return
	}
	if count := len(m.Targets) + len(targets); count > maxTargets {
		r.Fail(r.At(entries.Get("targets")), "too-long", "write one member for each queue manager", "a member has %d targets; the maximum is %d", count, maxTargets)
		return
	}
	for _, n := range targets {
		target, ok := r.Scalar(n, "a target", `write "HOST:9420"`)
		if !ok {
			continue
		}
		r.checkTarget(target, n)
		m.Targets = append(m.Targets, target)
		if scheme != "" {
			if m.Schemes == nil {
				m.Schemes = map[string]string{}
			}
			m.Schemes[target] = scheme
		}
	}
}

// memberFor returns the member to which a group's targets are added, and creates it if needed. A queue manager
// has several groups if its hosts have different labels. For a group that was pasted twice, memberFor reports a
// single error and returns nil.
func (r *reader) memberFor(labels map[string]string, name, target *yaml.Node) *Member {
	qmgr := labels[QMgrLabel]
	first, known := r.qmgrs[qmgr]
	if !known {
		r.qmgrs[qmgr] = listed{name.Line, len(r.all)}
		r.all = append(r.all, Member{QMgr: qmgr, Labels: labels})
		return &r.all[len(r.all)-1]
	}
	const twice = "the queue manager %s is listed twice; the first is on line %d"
	m := &r.all[first.index]
	if slices.Contains(m.Targets, yamlfile.Follow(target).Value) {
		r.Fail(r.At(name), "twice", "list all hosts of one queue manager in the targets of one member", twice, qmgr, first.line)
		return nil
	}
	if maps.Equal(labels, m.Labels) {
		r.Warn(r.At(name), "twice", "correct the name, or list all hosts of one queue manager in the targets of one member", twice, qmgr, first.line)
	}
	m.MoreLabels = append(m.MoreLabels, labels)
	return m
}

// labels returns the values and the nodes of the labels. n is nil if the group has none.
func (r *reader) labels(n *yaml.Node) (map[string]string, yamlfile.Entries) {
	if n == nil {
		return nil, nil
	}
	entries := r.Pairs(n, "labels", "write labels: {__qmgr: QM1}")
	if len(entries) > maxLabels {
		r.Fail(r.At(n), "too-long", "", "a member may have at most %d labels", maxLabels)
		return nil, nil
	}
	labels := map[string]string{}
	for _, e := range entries {
		value := yamlfile.Follow(e.Value)
		switch name, rest, hasColon := strings.Cut(e.Name, ":"); {
		case hasColon && value.Tag == "!!null":
			r.Fail(r.At(e.Key), "yaml", "write: "+name+": "+rest, "a space is missing after the colon that follows %s", name)
		case e.Name == "":
			r.Fail(r.At(e.Key), "value", "use letters, digits and _", "a label has no name")
		case value.Kind != yaml.ScalarNode:
			r.Fail(r.At(e.Key), "type", "", "the label %s must be a single value; this is %s", e.Name, r.KindOf(value))
		case value.Tag == "!!null":
			labels[e.Name] = ""
		default:
			labels[e.Name] = value.Value
		}
	}
	return labels, entries
}

// scheme returns the scheme that the labels set, or "".
func (r *reader) scheme(labels map[string]string, nodes yamlfile.Entries) string {
	if path := labels[pathLabel]; path != "" && path != "/metrics" {
		r.Warn(r.At(nodes.Key(pathLabel)), "label", "list the daemon's own port, not a proxy", "only Prometheus uses %s; daemons and commands ignore it", pathLabel)
	}
	if labels[schemeLabel] == "" {
		return ""
	}
	return r.OneOf(nodes.Get(schemeLabel), schemeLabel, []string{"http", "https"})
}

func (r *reader) checkQMgr(name string, item *yaml.Node, labels yamlfile.Entries) {
	if name == "" {
		help := "write labels: {__qmgr: NAME}"
		for _, similar := range []string{"qmgr", "_qmgr", "__qmgr__", "__QMGR"} {
			if labels.Get(similar) != nil {
				help = "write __qmgr instead of " + similar
			}
		}
		r.Fail(r.At(item), "missing", help, "a member has no label __qmgr with the name of its queue manager")
	} else if err := object.CheckQueueName(name); err != nil { // both kinds of name follow the same rules
		r.Fail(r.At(labels.Get(QMgrLabel)), "value", "", "__qmgr is not the name of a queue manager: %v", err)
	}
}

// targetNodes returns the items of targets. n is nil if the group lacks the key.
func (r *reader) targetNodes(n *yaml.Node) []*yaml.Node {
	switch list := yamlfile.Follow(n); {
	case list == nil || list.Tag == "!!null":
	case list.Kind == yaml.SequenceNode:
		return list.Content
	case list.Kind == yaml.ScalarNode:
		r.Fail(r.At(n), "type", "write targets: ["+yamlfile.Quote(list.Value)+"]", "targets must be a list; Prometheus refuses a single value")
	default:
		r.Fail(r.At(n), "type", `write targets: ["HOST:9420"]`, "targets must be a list; this is %s", r.KindOf(list))
	}
	return nil
}

func (r *reader) checkTarget(target string, n *yaml.Node) {
	host, port, err := net.SplitHostPort(target)
	number, portErr := strconv.ParseUint(port, 10, 16)
	key := strings.ToLower(host) + " " + strconv.FormatUint(number, 10)
	isHost := hostName.MatchString(host) || net.ParseIP(host) != nil
	switch _, rest, hasScheme := strings.Cut(target, "://"); {
	case strings.Contains(target, "@"):
		r.Fail(r.At(n), "secret", "write HOST:PORT, and the login as basic_auth beside the name of this file", "a target may not contain a user or password")
	case hasScheme:
		r.Fail(r.At(n), "address", "write "+yamlfile.Quote(strings.TrimRight(rest, "/"))+", and the scheme as the label __scheme__",
			"the target %s has a scheme; a target must be HOST:PORT", target)
	case hostName.MatchString(target) || net.ParseIP(strings.Trim(target, "[]")) != nil:
		r.Fail(r.At(n), "address", "write "+yamlfile.Quote(net.JoinHostPort(strings.Trim(target, "[]"), "9420")), "the target %s has no port", target)
	case err != nil || portErr != nil || number == 0 || !isHost:
		r.Fail(r.At(n), "address", `write the host and the port of the daemon's http.listen: "mq1.example.com:9420"`,
			"the target %s is not HOST:PORT", yamlfile.Quote(target))
	case r.targets[key] > 0:
		r.Fail(r.At(n), "twice", "give each queue manager's daemon its own port, and list it once",
			"the target %s is listed twice; the first is on line %d", target, r.targets[key])
	default:
		r.targets[key] = n.Line
	}
}
