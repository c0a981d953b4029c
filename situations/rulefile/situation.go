package rulefile

import (
	"slices"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// parsedSituation is a situation with its positions in the file, which the checks need for their findings.
type parsedSituation struct {
	*rule.Situation
	lever       sample.Lever
	hasNoEffect bool // it neither acts nor alerts
	hasErrors   bool // it may lack a part that its author has written

	doc         *yamlfile.Document
	nameNode    *yaml.Node
	formulaNode *yaml.Node
	// These nodes are nil if the key is absent.
	recoveryNode, untilNode, renamedNode *yaml.Node
	actionNodes                          []*yaml.Node
	clearNodes                           []*yaml.Node
}

// report adds a flaw of the situation, or a warning. A disabled situation does no harm, so it gets only warnings.
func (s *parsedSituation) report(isFlaw bool, at yamlfile.Place, code, help, format string, args ...any) {
	if isFlaw && s.Enabled {
		s.doc.Flaw(s.Name, at, code, help, format, args...)
		return
	}
	s.doc.Warn(at, code, help, format, args...)
}

// add adds a situation to the rules.
func (l *loader) add(s *parsedSituation) {
	rule.Add(l.rules, s.Situation, s.lever)
	l.situations = append(l.situations, s)
}

// readSituation reads one entry of the list of situations.
func (l *loader) readSituation(n *yaml.Node) {
	entries := l.Mapping(n, placeSituation, "write: - name: ...")
	if entries == nil {
		return
	}
	if entries.Key("availability") != nil {
		l.readAvailability(n, entries)
		return
	}
	s := &parsedSituation{Situation: &rule.Situation{Enabled: true, File: l.Name, Line: n.Line, Column: n.Column}, doc: l.Document}
	l.current = s
	errorsBefore := l.Count()
	l.readNameAndEnabled(n, s, entries)
	subject := "a situation"
	if s.Name != "" {
		subject = "situation " + s.Name
	}
	settings := l.readSharedSettings(entries, l.defaults)
	l.openAtOnceByClock(entries, &settings)
	s.Schedule = settings.schedule
	s.Distribution = settings.distribution
	s.FirstItem = settings.firstItem
	s.ActAgain = settings.actAgain
	l.group, l.table = sample.GroupQueue, sample.QueueTable
	if w := entries.Get("watch"); w != nil {
		s.Watch = l.readWatch(w)
		l.group = rule.WatchedGroup(&s.Watch)
		l.table = l.tableOf(&s.Watch)
	} else if entries.Key("watch") == nil {
		l.Fail(yamlfile.StartOf(n), "missing", "write: watch: {queue: DCQ1}", "%s watches nothing", subject)
	}
	if d := entries.Get("description"); d != nil {
		s.Description = l.readText(d, "description")
	}
	s.For = settings.openAfter
	s.ClearFor = settings.clearAfter
	s.MaxWait = settings.maxWait
	s.lever = leverOf(entries)
	if f := entries.Get("formula"); f != nil {
		s.Formula = l.readFormula(f, "formula", s.lever)
		s.formulaNode = yamlfile.Follow(f)
	} else if entries.Key("expect") != nil && entries.Key("formula") == nil {
		s.Formula = l.builtinFormula("false", s.lever) // the situation only checks that queues exist
	} else if entries.Key("during") != nil && entries.Key("formula") == nil {
		s.Formula = l.builtinFormula("true", s.lever)
	} else {
		l.Fail(yamlfile.StartOf(n), "missing", "", "%s has no formula, so it could never become true", subject)
	}
	l.readActionsAndAlert(s, entries)
	l.readConditions(s, entries)
	deriveTimes(s, &settings)
	s.hasErrors = l.FailedSince(errorsBefore)
	rule.SelectTypes(s.Situation)
	l.add(s)
	l.lintSituation(s, entries)
	l.lintTimes(s, entries, &settings)
}

// readNameAndEnabled reads the keys that name and describe the situation.
func (l *loader) readNameAndEnabled(n *yaml.Node, s *parsedSituation, entries yamlfile.Entries) {
	s.nameNode = n
	if name := entries.Get("name"); name != nil {
		s.Name = l.readSituationName(name)
		s.nameNode = name
	} else {
		l.Fail(yamlfile.StartOf(n), "missing", "write: name: MQQueueDisable", "this situation has no name")
	}
	if e := entries.Get("enabled"); e != nil {
		s.Enabled = l.Boolean(e, "enabled")
	}
	if o := entries.Get("observe"); o != nil {
		s.Observe = l.Boolean(o, "observe")
	}
}

// readActionsAndAlert reads the situation's actions and alert.
func (l *loader) readActionsAndAlert(s *parsedSituation, entries yamlfile.Entries) {
	revert := false
	if n := entries.Get("on_clear"); n != nil {
		if m := yamlfile.Follow(n); m.Kind == yaml.ScalarNode {
			revert = l.OneOf(n, "on_clear", []string{"revert"}) == "revert"
			if revert {
				s.OnClear = []rule.Action{{Verb: sample.VerbRevert}}
			}
		} else {
			s.OnClear, s.clearNodes = l.readActions(n, "on_clear", s.lever)
		}
	}
	problemsBefore := l.Count()
	if n := entries.Get("actions"); n != nil {
		s.Actions, s.actionNodes = l.readActions(n, "actions", s.lever)
	}
	switch {
	case !revert:
	case claimLevers(s.Actions):
		l.lintUnrevertedCommands(s)
		for i := range s.Actions {
			if l.ignoresLocalSenders(&s.Actions[i]) {
				s.Actions[i].UseQ = "any"
			}
		}
	case !l.FailedSince(problemsBefore): // the action with the error may be the lever
		l.reportNothingToRevert(s, entries.Get("on_clear"))
	}
	s.Alert = l.readAlert(s, entries)
}

// claimLevers marks the actions whose values on_clear: revert restores, and reports whether there is one.
func claimLevers(actions []rule.Action) (claimed bool) {
	for i := range actions {
		if actions[i].Verb.Attr() != "" {
			actions[i].Claim, claimed = true, true
		}
	}
	return claimed
}

// ignoresLocalSenders reports whether an action sets the priority of a queue, and its rule says nothing about CLWLUSEQ.
func (l *loader) ignoresLocalSenders(a *rule.Action) bool {
	return l.group == sample.GroupQueue && a.Verb == sample.VerbPriority && a.UseQ == "" && !a.KeepsUseQ
}

func (l *loader) reportNothingToRevert(s *parsedSituation, onClear *yaml.Node) {
	help := "revert restores what " + yamlfile.OrList(sample.LeverVerbs(l.group)) + " changed"
	if len(s.Actions) == 0 {
		help += "\nwithout actions, remove on_clear too; the values that the rule has lowered are then restored"
	}
	if slices.ContainsFunc(s.Actions, func(a rule.Action) bool { return a.Verb == sample.VerbMQSC }) {
		help += "\nto undo an mqsc action, list the opposite command in on_clear"
	}
	l.Fail(l.At(onClear), "nothing-to-revert", help, "the actions of this situation change nothing that can be restored")
}

const maxSituationName = 256

func (l *loader) readSituationName(n *yaml.Node) string {
	s, ok := l.Scalar(n, "name", "write: name: MQQueueDisable")
	if !ok {
		return ""
	}
	if len(s) > maxSituationName || s == "" {
		l.Fail(l.At(n), "name", "", "a situation's name must have 1 to %d characters", maxSituationName)
		return ""
	}
	for i, r := range []rune(s) {
		if r <= ' ' || r == 0x7f || strings.ContainsRune("\"'`\\:", r) || r == utf8.RuneError {
			l.Fail(l.Stretch(yamlfile.Follow(n), i, i+1), "name", "", "a situation's name may not contain blanks, quotes, colons or backslashes")
			return ""
		}
	}
	return s
}

// leverOf finds the attribute that the actions lower. The formula needs it for READY_ELSEWHERE.
func leverOf(entries yamlfile.Entries) sample.Lever {
	n := yamlfile.Follow(entries.Get("actions"))
	if n == nil || n.Kind != yaml.SequenceNode {
		return sample.Lever{}
	}
	for _, item := range n.Content {
		m := yamlfile.Follow(item)
		if m.Kind != yaml.MappingNode {
			continue
		}
		for i := 0; i+1 < len(m.Content); i += 2 {
			verb := sample.Verb(m.Content[i].Value)
			if slices.Contains([]sample.Verb{sample.VerbPut, sample.VerbRank, sample.VerbPriority}, verb) {
				v := 0
				if s := m.Content[i+1].Value; len(s) == 1 && s[0] >= '0' && s[0] <= '9' {
					v = int(s[0] - '0')
				}
				return sample.Lever{Verb: verb, Value: v}
			}
		}
	}
	return sample.Lever{}
}
