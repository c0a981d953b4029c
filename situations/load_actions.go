package situations

import (
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// readActions reads a list of actions, and returns them with their YAML nodes.
func (l actionLoader) readActions(n *yaml.Node, key string, lever Lever) ([]Action, []*yaml.Node) {
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode {
		l.Fail(l.At(n), "type", "write each as a list item: - put: DISABLED", "%s is a list; this is %s", key, l.KindOf(list))
		return nil, nil
	}
	var out []Action
	var nodes []*yaml.Node
	for i, item := range list.Content {
		if i >= maxActions {
			l.Fail(l.At(item), "too-long", "", "%s has more than %d actions", key, maxActions)
			break
		}
		if a, ok := l.readAction(item, lever); ok {
			out, nodes = append(out, a), append(nodes, yamlfile.Follow(item))
		}
	}
	return out, nodes
}

// readAction reads one action, which has exactly one verb.
func (l actionLoader) readAction(n *yaml.Node, lever Lever) (Action, bool) {
	if m := yamlfile.Follow(n); m.Kind == yaml.ScalarNode {
		l.reportScalarAction(n, m.Value)
		return Action{}, false
	}
	problemsBefore := l.Count()
	entries := l.Mapping(n, placeAction, "write: - put: DISABLED")
	if entries == nil {
		return Action{}, false
	}
	var verbs []yamlfile.Entry
	for _, e := range entries {
		if slices.Contains(actionVerbs, e.Name) {
			verbs = append(verbs, e)
		}
	}
	switch {
	case len(verbs) > 1:
		l.Fail(l.At(verbs[1].Key), "two-verbs", "write: - "+verbs[1].Name+": as an item of its own", "an action does one thing; this one has %s and %s", verbs[0].Name, verbs[1].Name)
		return Action{}, false
	case len(verbs) == 0 && l.Count() > problemsBefore:
		return Action{}, false // an unknown verb, already reported
	case len(verbs) == 0:
		l.Fail(l.At(n), "missing", "its verb is "+yamlfile.OrList(actionVerbs), "this action does nothing")
		return Action{}, false
	}
	a := Action{Verb: Verb(verbs[0].Name)}
	if !a.Verb.appliesTo(l.group) {
		l.Fail(l.At(verbs[0].Key), "wrong-group", a.Verb.wrongGroupHint(l.group), "%s acts on %s; this situation watches %s", a.Verb, yamlfile.OrList(a.Verb.itemNouns()), l.group.noun())
		return Action{}, false
	}
	l.readVerbValue(&a, verbs[0].Value, lever)
	l.readModifiers(&a, entries, lever)
	return a, !l.FailedSince(problemsBefore)
}

// reportScalarAction reports an action without a colon, such as `- put DISABLED` or `- redistribute`.
func (l actionLoader) reportScalarAction(n *yaml.Node, s string) {
	verb, rest, _ := strings.Cut(strings.TrimSpace(s), " ")
	help := "write a verb and its value, for example: - put: ENABLED"
	switch {
	case verb == "revert": // a value of on_clear, not an action
		help = "write: on_clear: revert"
	case slices.Contains(actionVerbs, verb):
		needNoValue := []Verb{VerbRedistribute, VerbSuspend, VerbResume, VerbStartChannel, VerbStopChannel}
		if rest = strings.TrimSpace(rest); rest == "" && slices.Contains(needNoValue, Verb(verb)) {
			rest = "true"
		}
		if rest != "" {
			help = "write: - " + verb + ": " + rest
		}
	}
	l.Fail(l.At(n), "type", help, "an action is a verb, a colon and a value")
}

func (l actionLoader) readVerbValue(a *Action, n *yaml.Node, lever Lever) {
	switch a.Verb {
	case VerbPut:
		a.Value = l.OneOf(n, "put", []string{"ENABLED", "DISABLED"})
	case VerbRank, VerbPriority:
		a.Value = l.readDigit(n, string(a.Verb))
	case VerbWeight:
		a.Value = l.readWeight(n)
	case VerbStartChannel, VerbStopChannel:
		a.Value = l.readChannelMode(n, a.Verb)
	case VerbSuspend, VerbResume:
		a.Clusters = l.readClusters(n, string(a.Verb))
	case VerbRedistribute:
		l.readRedistribute(a, n, lever, false)
	case VerbStopConnection:
		a.Idle = l.readIdle(n)
	case VerbExec:
		a.Args = l.readProgram(n, "exec")
	case VerbMQSC:
		a.Value = l.readMQSC(n)
	case VerbWebhook:
		a.Value = l.readWebhookURL(n)
	case VerbEvent:
		a.Value = l.readText(n, "event")
	case VerbRevert:
	}
}

func (l actionLoader) readDigit(n *yaml.Node, name string) string {
	s, ok := l.Scalar(n, name, "write: "+name+": 0")
	if ok && (len(s) != 1 || s[0] < '0' || s[0] > '9') {
		l.Fail(l.At(n), "value", "", "%s is a whole number from 0 to 9, not %s", name, s)
		return ""
	}
	return s
}

func (l actionLoader) readRedistribute(a *Action, n *yaml.Node, lever Lever, inAvailability bool) {
	m := yamlfile.Follow(n)
	if m.Kind == yaml.ScalarNode && m.Tag != "!!null" {
		a.Never = l.OneOf(n, "redistribute", []string{"true", "never"}) == "never"
		return
	}
	if l.rejectBacklogWithNever(n) {
		return
	}
	entries := l.mappingForVersion(n, placeRedistribute, "write: redistribute: true")
	l.readServiceMoveKeys(a, entries, inAvailability)
	if f := entries.Get("only_if"); f != nil {
		a.OnlyIf = l.readOnlyIf(f, lever)
	}
	if r := entries.Get("retry"); r != nil {
		a.Retry = l.Duration(r, "retry")
	}
	if t := entries.Get("timeout"); t != nil {
		a.Timeout = l.Duration(t, "timeout")
	}
	if b := entries.Get("even_if_bound"); b != nil {
		a.EvenIfBound = l.Boolean(b, "even_if_bound")
	}
	if b := entries.Get("address"); b != nil {
		a.Address = l.Boolean(b, "address")
	}
	if c := entries.Get("confirm"); c != nil {
		a.Confirm = l.OneOf(c, "confirm", []string{"peer"}) != ""
	}
	if b := entries.Get("nonpersistent"); b != nil {
		a.Nonpersistent = l.Boolean(b, "nonpersistent")
	}
	if r := entries.Get("rate"); r != nil {
		a.Rate = l.readPositiveInt(r, "rate", "messages a second", MaxRate)
	}
	if r := entries.Get("limit"); r != nil {
		a.Limit = l.readPositiveInt(r, "limit", "messages", MaxLimit)
	}
}

// MaxRate is the highest allowed rate, in messages a second.
const MaxRate = 1_000_000

// MaxLimit is the highest allowed limit, in messages.
const MaxLimit = 999_999_999

// readPositiveInt reads a whole number between 1 and the given maximum.
func (l *loader) readPositiveInt(n *yaml.Node, name, unit string, maxValue int) int {
	help := "write: " + name + ": 100; without it there is no limit"
	text, ok := l.Scalar(n, name, help)
	if !ok {
		return 0
	}
	text = strings.TrimSpace(text)
	number, err := strconv.Atoi(text)
	if err != nil || number < 1 || number > maxValue || text != strconv.Itoa(number) {
		l.Fail(l.At(n), "value", help, "%s is a whole number of %s, from 1 to %d, not %s", name, unit, maxValue, text)
		return 0
	}
	return number
}

const maxArgs = 64

// readProgram reads the list of exec or command: a program and its arguments.
func (l *loader) readProgram(n *yaml.Node, key string) []string {
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode {
		help := "write: " + key + ": [/opt/MQScripts/disable.sh, \"${QUEUE}\"]"
		if list.Kind == yaml.ScalarNode && list.Value != "" {
			help = "no shell reads it; write: " + key + ": [" + strings.Join(quoteArgs(strings.Fields(list.Value)), ", ") + "]"
		}
		l.Fail(l.At(n), "type", help, "%s is a list of a program and its arguments; this is %s", key, l.KindOf(list))
		return nil
	}
	if len(list.Content) == 0 {
		l.Fail(l.At(n), "missing", "write: "+key+": [/opt/MQScripts/disable.sh]", "%s names no program", key)
		return nil
	}
	if len(list.Content) > maxArgs {
		l.Fail(l.At(n), "too-long", "", "%s has more than %d arguments", key, maxArgs)
		return nil
	}
	var args []string
	for i, item := range list.Content {
		s := ""
		if m := yamlfile.Follow(item); m.Kind == yaml.ScalarNode && m.Tag == "!!null" && m.Value == "" {
			l.Fail(l.At(item), "missing", `write: "" for an empty argument`, "this argument has no value")
		} else if i == 0 {
			s = l.readProgramName(item, key)
		} else {
			s = l.readText(item, "argument")
		}
		args = append(args, s)
	}
	return args
}

// readProgramName reads the name of a program, which allows no substitutions. A relative path starts at
// the rule file's folder.
func (l *loader) readProgramName(n *yaml.Node, key string) string {
	s, ok := l.Scalar(n, "the program", "")
	switch {
	case !ok:
	case s == "":
		l.Fail(l.At(n), "missing", "", "%s names no program", key)
	case len(l.table.substitutions(s)) > 0:
		l.Fail(l.At(n), "program", "", "the program must be a fixed name; names are replaced only in its arguments")
	case strings.Contains(s, "/") && !path.IsAbs(s):
		dir := l.Dir
		if dir == "" {
			dir = path.Dir(strings.ReplaceAll(l.Document.Name, `\`, "/"))
		}
		return resolveProgram(dir, s)
	}
	return s
}

// resolveProgram resolves a program's relative path against dir.
func resolveProgram(dir, name string) string {
	if path.IsAbs(dir) {
		return path.Join(dir, name)
	}
	return "./" + path.Join(dir, name)
}

func quoteArgs(args []string) []string {
	out := make([]string, len(args))
	for i, a := range args {
		out[i] = a
		if strings.ContainsAny(a, "{}[],&*!#\"'%@`") {
			out[i] = yamlfile.Quote(a)
		}
	}
	return out
}

// readModifiers reads the keys of an action other than its verb, such as retry and only_if.
func (l actionLoader) readModifiers(a *Action, entries yamlfile.Entries, lever Lever) {
	for _, e := range entries {
		if a.Verb == VerbRedistribute && e.Name != "redistribute" {
			help := "write: redistribute: {" + e.Name + ": ...}"
			if e.Name == "allow_last" || e.Name == "useq" {
				help = e.Name + " belongs to put, rank and priority"
			}
			l.Fail(l.At(e.Key), "unknown-key", help, "%s cannot be used beside redistribute", e.Name)
			continue
		}
		switch e.Name {
		case "allow_last":
			a.AllowLast = l.Boolean(e.Value, "allow_last")
			l.checkModifierAllowed(a, e, a.Verb.Attr() != "" && a.Verb != VerbStartChannel && a.Verb != VerbResume, yamlfile.OrList(l.group.leverVerbs()))
		case "only_if":
			a.OnlyIf = l.readOnlyIf(e.Value, lever)
		case "retry":
			a.Retry = l.Duration(e.Value, "retry")
		case "timeout":
			a.Timeout = l.Duration(e.Value, "timeout")
		case "useq":
			a.UseQ = l.OneOf(e.Value, "useq", []string{"any"})
			l.checkModifierAllowed(a, e, l.group == GroupQueue && (a.Verb == VerbRank || a.Verb == VerbPriority), "rank or priority of a queue")
		}
	}
}

func (l actionLoader) checkModifierAllowed(a *Action, e yamlfile.Entry, allowed bool, allowedVerbs string) {
	if !allowed {
		l.Fail(l.At(e.Key), "unknown-key", "it belongs to "+allowedVerbs, "%s has no effect beside %s", e.Name, a.Verb)
	}
}

var labelName = regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_]*$`)

// reservedLabels are the labels that the daemon sets on every alert. A rule must not set them.
var reservedLabels = []string{"alertname", "severity", "qmgr", "queue", "cluster"}

// readAlert reads alert and its short form severity.
func (l *loader) readAlert(s *Situation, entries yamlfile.Entries) *Alert {
	severityNode := entries.Get("severity")
	n := entries.Get("alert")
	if n == nil && severityNode == nil {
		return nil
	}
	a := &Alert{Severity: "warning", Description: s.Description}
	if n != nil {
		l.readAlertMap(a, n)
	}
	if severityNode != nil {
		if m := yamlfile.Follow(n); m != nil && m.Kind == yaml.MappingNode && hasKey(m, "severity") {
			l.Fail(l.At(entries.Key("severity")), "twice", "", "the severity is set here and in alert")
		}
		a.Severity = l.OneOf(severityNode, "severity", severities)
	}
	return a
}

func hasKey(m *yaml.Node, name string) bool {
	for i := 0; i+1 < len(m.Content); i += 2 {
		if m.Content[i].Value == name {
			return true
		}
	}
	return false
}

func (l *loader) readAlertMap(a *Alert, n *yaml.Node) {
	entries := l.Mapping(n, placeAlert, "write: alert: {severity: critical}")
	for _, e := range entries {
		switch e.Name {
		case "severity":
			a.Severity = l.OneOf(e.Value, "severity", severities)
		case "summary":
			a.Summary = l.readText(e.Value, "summary")
		case "description":
			a.Description = l.readText(e.Value, "description")
		case "runbook":
			a.Runbook = l.readText(e.Value, "runbook")
			if u, err := url.Parse(a.Runbook); a.Runbook != "" && (err != nil || u.Scheme == "") {
				l.Fail(l.At(e.Value), "value", "write: runbook: https://...", "runbook is a URL")
			}
		case "labels":
			a.Labels = l.readLabels(e.Value)
		}
	}
}

func (l *loader) readLabels(n *yaml.Node) []Label {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		l.Fail(l.At(n), "type", "write: labels: {service: orders}", "labels is a map of keys and values; this is %s", l.KindOf(m))
		return nil
	}
	var out []Label
	for i := 0; i+1 < len(m.Content) && i < 2*maxListItems; i += 2 {
		k, v := m.Content[i], m.Content[i+1]
		name := k.Value
		switch {
		case !labelName.MatchString(name) || strings.HasPrefix(name, "__"):
			l.Fail(l.At(k), "label", "a label has letters, digits and _, and does not begin with a digit or __", "%q is not a label's name", name)
			continue
		case slices.Contains(reservedLabels, name) || name == string(GroupChannel) && l.group == GroupChannel:
			l.Fail(l.At(k), "label", "", "the label %s is set for every alert", name)
			continue
		case slices.ContainsFunc(out, func(x Label) bool { return x.Name == name }):
			l.Fail(l.At(k), "twice", "", "%s is listed twice", name)
			continue
		}
		if s := l.readText(v, fmt.Sprintf("the label %s", name), l.group.stableAttributes()...); s != "" {
			out = append(out, Label{name, s})
		}
	}
	sort.Slice(out, func(i, j int) bool { return out[i].Name < out[j].Name })
	return out
}
