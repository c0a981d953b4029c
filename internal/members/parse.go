package members

import (
	"net"
	"regexp"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/textfile"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/situations/yamlfile"
)

// Bounds of a file. With YAML's aliases, a small file could otherwise describe a huge list.
const (
	maxMembers  = 10_000
	maxTargets  = 16 // of one member
	maxLabels   = 64 // of one member
	maxMerges   = 4  // depth of << in labels
	maxProblems = 20 // the reader stops after this many
)

const (
	placeMember = "a member"
	example     = `write: - {targets: ["mq1.example.com:9420"], labels: {__qmgr: QM1}}`
)

var (
	labelName = regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_]*$`)
	hostName  = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.-]*$`)
)

// Parse reads the text of a members file. It returns no members if a problem is an error.
func Parse(name string, data []byte) ([]Member, []yamlfile.Problem) {
	kind := &yamlfile.Kind{Begin: example, Keys: []yamlfile.Key{
		{Place: placeMember, Name: "targets"}, {Place: placeMember, Name: "labels"},
	}}
	// The size limit applies to the text, so UTF-16 is converted first.
	r := reader{
		Document: yamlfile.Read(yamlfile.File{Name: name, Data: textfile.Unicode(data)}, kind),
		qmgrs:    map[string]int{}, targets: map[string]int{},
	}
	var all []Member
	if r.Root != nil {
		all = r.members(yamlfile.Follow(r.Root))
	}
	problems := r.Problems()
	if yamlfile.HasErrors(problems) {
		return nil, problems
	}
	return all, problems
}

// reader remembers the first line of each queue manager and each target.
type reader struct {
	*yamlfile.Document
	qmgrs, targets map[string]int
}

func (r *reader) members(root *yaml.Node) []Member {
	switch {
	case root.Kind != yaml.SequenceNode:
		r.Fail(yamlfile.StartOf(root), "type", example, "a members file is a list; this is %s", r.KindOf(root))
		return nil
	case len(root.Content) == 0:
		r.Fail(r.At(root), "missing", example, "the list of members is empty")
	case len(root.Content) > maxMembers:
		r.Fail(r.At(root), "too-long", "use one file for each group of clusters", "the file has %d members; the maximum is %d", len(root.Content), maxMembers)
		return nil
	}
	all := make([]Member, 0, len(root.Content))
	for _, item := range root.Content {
		if r.Count() > maxProblems {
			break
		}
		all = append(all, r.member(item))
	}
	return all
}

func (r *reader) member(item *yaml.Node) Member {
	m, before := Member{Labels: map[string]string{}}, r.Count()
	if len(yamlfile.Follow(item).Content) > 2*maxProblems {
		r.Fail(r.At(item), "type", example, "a member has only the keys targets and labels")
		return m
	}
	entries := r.Mapping(item, placeMember, example)
	if r.FailedSince(before) {
		return m
	}
	labels := map[string]*yaml.Node{}
	if n := entries.Get("labels"); n != nil {
		r.labels(n, labels, 0)
	}
	for name, value := range labels {
		if m.Labels[name] = value.Value; value.Tag == "!!null" {
			m.Labels[name] = ""
		}
	}
	if !r.FailedSince(before) {
		m.QMgr = m.Labels[QMgrLabel]
		r.checkQMgr(m.QMgr, item, labels)
	}
	if r.FailedSince(before) {
		return m // a member that was pasted twice is one mistake
	}
	if n := entries.Get("targets"); n != nil {
		m.Targets = r.targetList(n)
	} else {
		r.Fail(r.At(item), "missing", `write targets: ["HOST:9420"]`, "a member has no targets")
	}
	return m
}

// labels adds the labels of a map to into. It does not overwrite an existing label, as YAML's << requires.
func (r *reader) labels(n *yaml.Node, into map[string]*yaml.Node, depth int) {
	m := yamlfile.Follow(n)
	switch {
	case m.Tag == "!!null":
		return
	case m.Kind != yaml.MappingNode:
		r.Fail(r.At(n), "type", "write labels: {__qmgr: QM1}", "labels is a map; this is %s", r.KindOf(m))
		return
	case len(m.Content)/2 > maxLabels || depth > maxMerges:
		r.Fail(r.At(n), "too-long", "", "a member has at most %d labels", maxLabels)
		return
	}
	var merged *yaml.Node
	lines := map[string]int{}
	for i := 0; i+1 < len(m.Content); i += 2 {
		key, value := m.Content[i], yamlfile.Follow(m.Content[i+1])
		name, rest, hasColon := strings.Cut(key.Value, ":")
		switch {
		case lines[key.Value] > 0:
			r.Fail(r.At(key), "twice", "", "%s is set twice; the first is on line %d", key.Value, lines[key.Value])
		case key.Value == "<<":
			merged = value
		case hasColon:
			r.Fail(r.At(key), "yaml", "write: "+name+": "+rest, "a space is missing after the colon behind %s", name)
		case !labelName.MatchString(key.Value):
			r.Fail(r.At(key), "value", "use letters, digits and _", "%s is not the name of a label", yamlfile.Quote(key.Value))
		case value.Kind != yaml.ScalarNode:
			r.Fail(r.At(key), "type", "", "the label %s is a single value; this is %s", key.Value, r.KindOf(value))
		case into[key.Value] == nil:
			into[key.Value] = value
		}
		lines[key.Value] = key.Line
	}
	if merged != nil {
		r.labels(merged, into, depth+1)
	}
}

func (r *reader) checkQMgr(name string, item *yaml.Node, labels map[string]*yaml.Node) {
	if name == "" {
		help := "write labels: {__qmgr: NAME}"
		for _, similar := range []string{"qmgr", "_qmgr", "__qmgr__", "__QMGR"} {
			if labels[similar] != nil {
				help = "write __qmgr instead of " + similar
			}
		}
		r.Fail(r.At(item), "missing", help, "a member has no label __qmgr with the name of its queue manager")
		return
	}
	at := labels[QMgrLabel]
	if err := object.CheckQueueName(name); err != nil { // both kinds of name follow the same rules
		r.Fail(r.At(at), "value", "", "__qmgr is not the name of a queue manager: %v", err)
	} else if first := r.qmgrs[name]; first > 0 {
		r.Fail(r.At(at), "twice", "list all hosts of one queue manager in the targets of one member",
			"the queue manager %s is listed twice; the first is on line %d", name, first)
	} else {
		r.qmgrs[name] = at.Line
	}
}

func (r *reader) targetList(n *yaml.Node) []string {
	if list := yamlfile.Follow(n); list.Kind == yaml.ScalarNode && list.Tag != "!!null" {
		r.Fail(r.At(n), "type", "write targets: ["+yamlfile.Quote(list.Value)+"]", "targets is a list; Prometheus refuses a single value")
		return nil
	}
	items := r.List(n, "targets")
	if len(items) > maxTargets {
		r.Fail(r.At(n), "too-long", "write one member for each queue manager", "a member has %d targets; the maximum is %d", len(items), maxTargets)
		return nil
	}
	var targets []string
	for _, item := range items {
		if target, ok := r.Scalar(item, "a target", `write "HOST:9420"`); ok {
			r.checkTarget(target, item)
			targets = append(targets, target)
		}
	}
	return targets
}

func (r *reader) checkTarget(target string, n *yaml.Node) {
	host, port, err := net.SplitHostPort(target)
	number, portErr := strconv.ParseUint(port, 10, 16)
	key := strings.ToLower(host) + " " + strconv.FormatUint(number, 10)
	switch _, rest, hasScheme := strings.Cut(target, "://"); {
	case strings.Contains(target, "@"):
		r.Fail(r.At(n), "secret", "write HOST:PORT, and the login as basic_auth beside the name of this file", "a target has no user or password")
	case hasScheme:
		r.Fail(r.At(n), "address", "write "+yamlfile.Quote(strings.TrimRight(rest, "/"))+", and the scheme beside the name of this file",
			"the target %s has a scheme; a target is HOST:PORT", target)
	case hostName.MatchString(target) || net.ParseIP(strings.Trim(target, "[]")) != nil:
		r.Fail(r.At(n), "address", "write "+yamlfile.Quote(net.JoinHostPort(strings.Trim(target, "[]"), "9420")), "the target %s has no port", target)
	case err != nil || portErr != nil || number == 0 || !hostName.MatchString(host) && net.ParseIP(host) == nil:
		r.Fail(r.At(n), "address", `write the host and the port of the daemon's http.listen: "mq1.example.com:9420"`,
			"the target %s is not HOST:PORT", yamlfile.Quote(target))
	case r.targets[key] > 0:
		r.Fail(r.At(n), "twice", "each daemon has a port of its own, and one queue manager",
			"the target %s is listed twice; the first is on line %d", target, r.targets[key])
	default:
		r.targets[key] = n.Line
	}
}
