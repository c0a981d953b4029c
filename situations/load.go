package situations

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// Bounds of a rule set.
const (
	maxSituations = 5000
	maxActions    = 32
	maxListItems  = 1000
	maxTextBytes  = 4096
)

// Standards are the default values for version 1 rule files. They depend on the kind of queue manager.
// Version 2 rule files have the same defaults everywhere, and ignore Standards.
type Standards struct {
	Sample time.Duration
	// For is how long a condition must stay true; 0 for one sample.
	For time.Duration
	// Short is the interval below which `situationd check` warns.
	Short time.Duration
	// Restore makes an availability restore the original value, never a higher one.
	Restore bool
}

// DefaultStandards returns the defaults for the embedded engine.
func DefaultStandards() Standards {
	return Standards{Sample: 5 * time.Minute, Short: shortSampleWarning}
}

// Load reads rule files and returns the rules and all problems. The rules are nil if any problem is an error.
func Load(files ...File) (*RuleSet, []Problem) { return LoadWith(DefaultStandards(), files...) }

// LoadWith is Load with other defaults.
func LoadWith(std Standards, files ...File) (*RuleSet, []Problem) {
	return loadWithBudget(maxCheckCost, std, files...)
}

// loadWithBudget is LoadWith with a budget for the checks across situations.
func loadWithBudget(budget int, std Standards, files ...File) (*RuleSet, []Problem) {
	rs := &RuleSet{}
	digest := sha256.New()
	var docs []*yamlfile.Document
	used, complete := &loadTotals{}, true
	for _, f := range files {
		d := yamlfile.Read(f, ruleKind)
		docs = append(docs, d)
		rs.Files = append(rs.Files, f.Name)
		// Without the folder, so that daemons with equal files in different folders have one revision.
		fmt.Fprintf(digest, "%d %s\n%s", len(f.Data), filepath.Base(f.Name), f.Data)
		if used.addFile(d, len(f.Data)) && d.Root != nil {
			newLoader(d, rs, used, std).readFile()
		}
		d.Root = nil // the situations keep the few nodes that they need
		if complete = !d.GaveUp(); !complete {
			break
		}
	}
	rs.Revision = hex.EncodeToString(digest.Sum(nil))[:12]
	if complete { // else the skipped situations would seem to be missing
		checkAcrossSituations(rs, budget)
	}
	var problems []Problem
	for _, d := range docs {
		problems = append(problems, d.Problems()...)
	}
	if HasErrors(problems) {
		return nil, problems
	}
	return rs, problems
}

// loader reads one file.
type loader struct {
	*yamlfile.Document
	rules      *RuleSet
	used       *loadTotals
	loc        *time.Location
	version    int
	standards  Standards
	defaults   sharedSettings
	group      Group // group of the situation being read
	table      *attributeTable
	macroTable macroTable
}

func newLoader(d *yamlfile.Document, rs *RuleSet, used *loadTotals, std Standards) *loader {
	return &loader{Document: d, rules: rs, used: used, standards: std, macroTable: macroTable{map[string][]string{}, map[string]string{}, map[string]string{}}}
}

// actionLoader reads lists of actions.
type actionLoader struct{ *loader }

// probeLoader reads probes.
type probeLoader struct{ *loader }

// sharedSettings has the settings that may appear both under defaults and in a situation.
type sharedSettings struct {
	schedule              Schedule
	distribution          Names
	firstItem             bool
	actAgain              ActAgain
	openAfter, clearAfter Persistence // for and clear_for
	maxWait               time.Duration
	// The nodes are nil for keys that the file does not state.
	sampleNode, forNode, clearForNode, maxWaitNode *yaml.Node
}

func (l *loader) readFile() {
	top := l.Mapping(l.Root, placeTop, "a rule file begins with: version: 2")
	if top == nil {
		return
	}
	l.readVersion(top)
	l.loc = time.Local
	if n := top.Get("timezone"); n != nil {
		l.readTimeZone(n)
	}
	if l.rules.zone == nil {
		l.rules.zone = l.loc
	}
	if n := top.Get("lists"); n != nil {
		l.readLists(n)
	}
	if n := top.Get("macros"); n != nil {
		l.readMacros(n)
	}
	if n := top.Get("defaults"); n != nil {
		l.defaults = l.readSharedSettings(l.mappingForVersion(n, placeDefaults, "write: defaults: {sample: 5m}"), l.defaults)
	}
	if n := top.Get("probes"); n != nil {
		l.group, l.table = GroupQueue, queueTable
		probeLoader{l}.readProbes(n)
	}
	n := top.Get("situations")
	if n == nil {
		if top.Key("situations") == nil {
			l.Fail(l.At(l.Root), "missing", "write: situations: and a list of them", "the file has no situations")
		}
		return
	}
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode {
		l.Fail(l.At(n), "type", "write: - name: ... for each", "situations is a list; this is %s", l.KindOf(list))
		return
	}
	for _, item := range list.Content {
		if len(l.rules.Situations) >= maxSituations {
			l.Abort(l.At(item), "", "there are more than %d situations", maxSituations)
		}
		if l.GaveUp() {
			return
		}
		l.readSituation(item)
	}
}

func (l *loader) readTimeZone(n *yaml.Node) {
	s, ok := l.Scalar(n, "timezone", "write: timezone: Europe/Zurich")
	if !ok {
		return
	}
	loc, err := time.LoadLocation(s)
	if err != nil || s == "" {
		l.Fail(l.At(n), "timezone", "write a name like Europe/Zurich or UTC", "%s is not a time zone", s)
		return
	}
	l.loc = loc
}

// readSharedSettings reads the keys that defaults and situations share. They override the values in c.
func (l *loader) readSharedSettings(entries yamlfile.Entries, c sharedSettings) sharedSettings {
	if n := entries.Get("sample"); n != nil {
		if s, ok := l.readSample(n); ok {
			c.schedule, c.sampleNode = s, n
		}
	}
	if n := entries.Get("for"); n != nil {
		c.openAfter, c.forNode = l.readPersistence(n, "for"), n
	}
	if n := entries.Get("clear_for"); n != nil {
		c.clearAfter, c.clearForNode = l.readPersistence(n, "clear_for"), n
	}
	if n := entries.Get("max_wait"); n != nil {
		c.maxWait, c.maxWaitNode = l.Duration(n, "max_wait"), n
	}
	if n := entries.Get("distribution"); n != nil {
		c.distribution = l.readNames(n, "distribution", true)
	}
	if n := entries.Get("act_on"); n != nil {
		c.firstItem = l.OneOf(n, "act_on", []string{"each_item", "first_item"}) == "first_item"
	}
	if n := entries.Get("act_at"); n != nil {
		l.OneOf(n, "act_at", []string{"managed_system"})
	}
	if n := entries.Get("act_again"); n != nil {
		c.actAgain = l.readActAgain(n)
	}
	return c
}

func (l *loader) readSample(n *yaml.Node) (Schedule, bool) {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		return l.readSampleText(n, "sample")
	}
	entries := l.Mapping(n, placeSample, "")
	every := entries.Get("every")
	if every == nil {
		l.Fail(l.At(n), "missing", "write: sample: {every: 5m, on_change: true}", "sample has no every")
		return Schedule{}, false
	}
	s, ok := l.readSampleText(every, "every")
	if c := entries.Get("on_change"); c != nil {
		s.OnChange = l.Boolean(c, "on_change")
	}
	return s, ok
}

func (l *loader) readSampleText(n *yaml.Node, name string) (Schedule, bool) {
	text, ok := l.Scalar(n, name, "write: "+name+": 5m")
	if !ok {
		return Schedule{}, false
	}
	s, mistake := parseSample(text, l.loc)
	if mistake != nil {
		code := "duration"
		if isCron(text) {
			code = "cron"
		}
		l.Fail(l.At(n), code, mistake.Help, "%s", mistake.Message)
		return Schedule{}, false
	}
	if s.Every > 0 && s.Every < l.standards.Short {
		l.Warn(l.At(n), "short-sample", "", "a sample every %s is a load on the queue manager; %s or more is usual",
			yamlfile.FormatDuration(s.Every), yamlfile.FormatDuration(l.standards.Short))
	}
	return s, true
}

func (l *loader) readActAgain(n *yaml.Node) ActAgain {
	if m := yamlfile.Follow(n); m.Kind == yaml.MappingNode {
		entries := l.Mapping(n, placeActAgain, "")
		if a := entries.Get("after"); a != nil {
			return ActAgain{After: l.Duration(a, "after")}
		}
		l.Fail(l.At(n), "missing", "write: act_again: {after: 30m}", "act_again has no after")
		return ActAgain{}
	}
	return ActAgain{EverySample: l.OneOf(n, "act_again", []string{"after_false", "every_sample"}) == "every_sample"}
}

// readSituation reads one entry of the list of situations.
func (l *loader) readSituation(n *yaml.Node) {
	entries := l.Mapping(n, placeSituation, "write: - name: ...")
	if entries == nil {
		return
	}
	if entries.Key("availability") != nil {
		availabilityLoader{l}.readAvailability(n, entries)
		return
	}
	s := &Situation{Enabled: true, Version: l.version, File: l.Name, Line: n.Line, Column: n.Column, doc: l.Document}
	l.readNameAndEnabled(n, s, entries)
	subject := "a situation"
	if s.Name != "" {
		subject = "situation " + s.Name
	}
	settings := l.readSharedSettings(entries, l.defaults)
	s.Schedule, s.Distribution, s.FirstItem, s.ActAgain = settings.schedule, settings.distribution, settings.firstItem, settings.actAgain
	l.group, l.table = GroupQueue, queueTable
	if w := entries.Get("watch"); w != nil {
		s.Watch = l.readWatch(w)
		l.group = s.Watch.group()
		l.table = l.tableOf(&s.Watch)
	} else if entries.Key("watch") == nil {
		l.Fail(yamlfile.StartOf(n), "missing", "write: watch: {queue: DCQ1}", "%s watches nothing", subject)
	}
	if d := entries.Get("description"); d != nil {
		s.Description = l.readText(d, "description")
	}
	s.For, s.ClearFor, s.MaxWait = settings.openAfter, settings.clearAfter, settings.maxWait
	s.usesStandards = l.version == 1 && (settings.sampleNode == nil || settings.forNode == nil)
	if s.MaxWait > 0 {
		l.checkMaxWait(s, l.At(settings.maxWaitNode))
	}
	s.lever = leverOf(entries)
	if f := entries.Get("formula"); f != nil {
		s.Formula = l.readFormula(f, "formula", s.lever)
		s.formulaNode = yamlfile.Follow(f)
	} else if entries.Key("expect") != nil && entries.Key("formula") == nil {
		s.Formula = l.builtinFormula("false", s.lever) // the situation only checks that queues exist
	} else {
		l.Fail(yamlfile.StartOf(n), "missing", "", "%s has no formula, so it could never become true", subject)
	}
	l.readConditions(s, entries)
	l.readActionsAndAlert(s, entries)
	if n := entries.Get("sample"); n != nil && s.Schedule.OnChange && l.group == GroupChannel {
		l.Warn(l.At(n), "on-change", "", "queue managers do not report changes of channels, so they are only sampled %s", s.Schedule.describeInterval())
	}
	l.rules.Situations = append(l.rules.Situations, s)
	l.lintSituation(s, entries)
}

// readNameAndEnabled reads the keys that name and describe the situation.
func (l *loader) readNameAndEnabled(n *yaml.Node, s *Situation, entries yamlfile.Entries) {
	s.nameNode = n
	if name := entries.Get("name"); name != nil {
		s.Name = l.readSituationName(name)
		s.nameNode = name
	} else {
		l.Fail(yamlfile.StartOf(n), "missing", "write: name: MQQueueDisable", "a situation has no name")
	}
	if e := entries.Get("enabled"); e != nil {
		s.Enabled = l.Boolean(e, "enabled")
	}
	if o := entries.Get("observe"); o != nil {
		s.Observe = l.Boolean(o, "observe")
	}
}

// readActionsAndAlert reads the situation's actions and alert.
func (l *loader) readActionsAndAlert(s *Situation, entries yamlfile.Entries) {
	revert := false
	if n := entries.Get("on_clear"); n != nil {
		if m := yamlfile.Follow(n); m.Kind == yaml.ScalarNode {
			revert = l.OneOf(n, "on_clear", []string{"revert"}) == "revert"
			if revert {
				s.OnClear = []Action{{Verb: VerbRevert}}
			}
		} else {
			s.OnClear, s.clearNodes = actionLoader{l}.readActions(n, "on_clear", s.lever)
		}
	}
	if n := entries.Get("actions"); n != nil {
		s.Actions, s.actionNodes = actionLoader{l}.readActions(n, "actions", s.lever)
	}
	if revert {
		claimed := false
		for i := range s.Actions {
			if s.Actions[i].Verb.Attr() != "" {
				s.Actions[i].Claim, claimed = true, true
			}
		}
		if !claimed {
			l.Fail(l.At(entries.Get("on_clear")), "nothing-to-revert", "revert restores what "+yamlfile.OrList(l.group.leverVerbs())+" changed",
				"the actions of this situation change nothing that can be restored")
		}
	}
	s.Alert = l.readAlert(s, entries)
}

const maxSituationName = 256

func (l *loader) readSituationName(n *yaml.Node) string {
	s, ok := l.Scalar(n, "name", "write: name: MQQueueDisable")
	if !ok {
		return ""
	}
	if len(s) > maxSituationName || s == "" {
		l.Fail(l.At(n), "name", "", "a situation's name has 1 to %d characters", maxSituationName)
		return ""
	}
	for i, r := range []rune(s) {
		if r <= ' ' || r == 0x7f || strings.ContainsRune("\"'`\\:", r) || r == utf8.RuneError {
			l.Fail(l.Stretch(yamlfile.Follow(n), i, i+1), "name", "", "a situation's name has no blanks, quotes, colons or backslashes")
			return ""
		}
	}
	return s
}

// readText reads a human-readable text, which may contain ${NAME} substitutions.
func (l *loader) readText(n *yaml.Node, name string, allowed ...string) string {
	s, ok := l.Scalar(n, name, "")
	if !ok {
		return ""
	}
	if len(s) > maxTextBytes {
		l.Fail(l.At(n), "too-long", "", "%s has %d bytes; the maximum is %d", name, len(s), maxTextBytes)
		return ""
	}
	for _, e := range l.table.textErrors(s, allowed...) {
		l.Fail(l.Stretch(yamlfile.Follow(n), e.from, e.to), e.code, strings.Join(e.help, "\n"), "%s", e.message)
	}
	if l.used.firstVisit(yamlfile.Follow(n)) {
		for _, e := range l.table.lintPlaceholders(s, name == "argument") {
			l.Warn(l.Stretch(yamlfile.Follow(n), e.from, e.to), e.code, strings.Join(e.help, "\n"), "%s", e.message)
		}
	}
	return s
}

// readWatch reads the key watch, which selects items of one group.
func (l *loader) readWatch(n *yaml.Node) Watch {
	entries := l.Mapping(n, placeWatch, "write: watch: {queue: DCQ1}")
	w := Watch{Group: GroupQueue, Queue: NewNames(), Channel: NewNames(), QMgr: NewNames(), Cluster: NewNames()}
	if entries == nil {
		return w
	}
	var groupKeys []string
	for _, g := range AllGroups() {
		v := entries.Get(string(g))
		if v == nil {
			continue
		}
		if groupKeys = append(groupKeys, string(g)); len(groupKeys) > 1 {
			l.Fail(l.At(entries.Key(string(g))), "two-groups", "write a situation for each",
				"a situation watches one kind of item; this one watches %s and %s", groupKeys[0], groupKeys[1])
			break
		}
		w.Group = g
		switch g {
		case GroupQueue, GroupChannel, GroupListener:
			*w.names() = l.readNames(v, string(g), false)
			l.lintSystemPattern(g, v)
		case GroupQMgr:
			*w.names() = l.readNames(v, string(g), false)
		default:
			w.Other = l.readNonMQWatch(g, v, entries)
		}
	}
	if len(groupKeys) == 0 && len(entries) == len(yamlfile.Follow(n).Content)/2 { // an unknown key is already reported
		l.Fail(l.At(n), "missing", `write: queue: "*"`, "watch names no queue")
	}
	if entries.Key("item") != nil && w.Group != GroupProbe {
		l.Fail(l.At(entries.Key("item")), "unknown-key", "it belongs to probe", "item has no effect beside %s", w.Group)
	}
	if c := entries.Get("cluster"); c != nil {
		if w.Group != GroupQueue && w.Group != GroupChannel && w.Group != GroupQMgr {
			l.Fail(l.At(entries.Key("cluster")), "unknown-key", "it belongs to queue, channel and qmgr", "%s is in no cluster", w.Group.noun())
		}
		w.Cluster = l.readNames(c, "cluster", false)
	}
	return w
}

func (l *loader) lintSystemPattern(g Group, q *yaml.Node) {
	m := yamlfile.Follow(q)
	nodes := m.Content
	if m.Kind == yaml.ScalarNode {
		nodes = []*yaml.Node{m}
	}
	for _, n := range nodes {
		if strings.HasPrefix(n.Value, "SYSTEM.") && isPattern(n.Value) {
			l.Warn(l.At(n), "system-pattern", "name the "+string(g)+" exactly", "SYSTEM %ss are watched only when named exactly, so this pattern finds none", g)
		}
	}
}

func (l *loader) readPersistence(n *yaml.Node, name string) Persistence {
	out := Persistence{Samples: 1}
	s, ok := l.Scalar(n, name, "write: "+name+": 2 samples")
	if !ok {
		return out
	}
	p, mistake := parsePersistence(s)
	if mistake != nil {
		l.Fail(l.At(n), "duration", mistake.Help, "%s", mistake.Message)
		return out
	}
	return p
}

// readFormula compiles a formula and reports its mistakes at their positions in the file.
func (l *loader) readFormula(n *yaml.Node, name string, lever Lever) *Formula {
	m := yamlfile.Follow(n)
	if m.Kind == yaml.ScalarNode && (m.Tag == "!!bool" || m.Tag == "!!int" || m.Tag == "!!float") && m.Value == "" {
		return nil
	}
	s, ok := l.Scalar(n, name, "write: "+name+": "+l.group.exampleFormula())
	if !ok {
		return nil
	}
	s, expansions, ok := l.expandMacros(n, s)
	if !ok || l.GaveUp() {
		return nil
	}
	f, mistakes := compileFormula(l.table, s, lever)
	l.used.addFormula(l.Document, n, s, f)
	report := l.Fail
	if f != nil {
		report, mistakes = l.Warn, lintFormula(f)
		f.hasWarning = len(mistakes) > 0
	}
	for _, e := range mistakes {
		if len(expansions) > 0 {
			e.from, e.to = toSourceRange(expansions, e.from, e.to)
		}
		if len(expansions) > 0 && f == nil { // a suggestion would show lists and macros expanded
			e.help = []string{"with its lists and macros the formula is " + formulaOnOneLine(s)}
		}
		report(l.Stretch(m, e.from, e.to), e.code, strings.Join(e.help, "\n"), "%s", e.message)
	}
	return f
}

// readOnlyIf reads the condition of an action. It is evaluated on one sample, after the edge.
func (l *loader) readOnlyIf(n *yaml.Node, lever Lever) *Formula {
	f := l.readFormula(n, "only_if", lever)
	if f != nil && len(f.refs)+len(f.hostRefs) > 0 {
		l.Fail(l.At(n), "only-one-sample", "write it in the formula", "only_if looks at the attributes of its item, and at nothing else")
		return nil
	}
	if f != nil && len(f.historyCalls) > 0 {
		l.Fail(l.At(n), "only-one-sample", "write it in the formula", "only_if looks at one sample; %s needs earlier ones", f.historyCalls[0].name)
		return nil
	}
	return f
}

// leverOf finds the attribute that the actions lower. The formula needs it for READY_ELSEWHERE.
func leverOf(entries yamlfile.Entries) Lever {
	n := yamlfile.Follow(entries.Get("actions"))
	if n == nil || n.Kind != yaml.SequenceNode {
		return Lever{}
	}
	for _, item := range n.Content {
		m := yamlfile.Follow(item)
		if m.Kind != yaml.MappingNode {
			continue
		}
		for i := 0; i+1 < len(m.Content); i += 2 {
			verb := Verb(m.Content[i].Value)
			if slices.Contains([]Verb{VerbPut, VerbRank, VerbPriority}, verb) {
				v := 0
				if s := m.Content[i+1].Value; len(s) == 1 && s[0] >= '0' && s[0] <= '9' {
					v = int(s[0] - '0')
				}
				return Lever{Verb: verb, Value: v}
			}
		}
	}
	return Lever{}
}
