package rulefile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
)

var (
	// commandHead matches the verb, the type and the optional name of an MQSC command.
	commandHead = regexp.MustCompile(`^(\w+) +(\w+) *(?:\(([^)]*)\))?`)
	// commandParameter matches a keyword with its optional value.
	commandParameter = regexp.MustCompile(`(\w+) *(?:\((?:'[^']*'|[^)])*\))?`)
)

// commandEffect is the lasting effect of an MQSC command, as far as its text shows it.
type commandEffect struct {
	group formula.Group
	name  string // of the object, without quotes
	attrs []string
}

// effectOf reads the command of an mqsc action. The effect has no attributes if the command sets none.
func effectOf(command string) commandEffect {
	head := commandHead.FindStringSubmatch(command)
	if head == nil {
		return commandEffect{}
	}
	name, isQuoted := strings.CutPrefix(strings.TrimSpace(head[3]), "'")
	if !isQuoted {
		name = strings.ToUpper(name)
	}
	effect := commandEffect{group: groupOfType(strings.ToUpper(head[2])), name: strings.TrimSuffix(name, "'")}
	switch strings.ToUpper(head[1]) {
	case "ALTER", "ALT":
		for _, parameter := range commandParameter.FindAllStringSubmatch(command[len(head[0]):], -1) {
			effect.attrs = append(effect.attrs, strings.TrimPrefix(strings.ToUpper(parameter[1]), "NO")) // NOTRIGGER sets TRIGGER
		}
	case "START", "STA", "STOP":
		effect.attrs = []string{formula.AttrStatus}
	case "SUSPEND", "RESUME":
		effect.attrs = []string{formula.AttrSuspend}
	}
	return effect
}

// groupOfType returns the group of an object type of MQSC, or "".
func groupOfType(word string) formula.Group {
	switch {
	case word == "QMGR":
		return formula.GroupQMgr
	case strings.HasPrefix(word, "Q"):
		return formula.GroupQueue
	case word == "CHANNEL", word == "CHL":
		return formula.GroupChannel
	case word == "LISTENER", word == "LSTR":
		return formula.GroupListener
	}
	return ""
}

// setsOwnAttribute reports whether an action sets an attribute of an object that its situation watches.
func setsOwnAttribute(s *rule.Situation, a *rule.Action, attr string) bool {
	if a.Verb != formula.VerbMQSC {
		return a.Verb.Attr() == attr
	}
	effect, group := effectOf(a.Value), rule.WatchedGroup(&s.Watch)
	if effect.group != group || !slices.Contains(effect.attrs, attr) {
		return false
	}
	isPlaceholder := effect.name == "${"+strings.ToUpper(string(group))+"}"
	isWatched := formula.IsMQName(effect.name) && rule.WatchedNames(&s.Watch).Match(effect.name)
	return group == formula.GroupQMgr || isPlaceholder || isWatched
}

// noteSelfClearing reports an action that sets an attribute on which the end of its own situation depends, if on_clear
// sets that attribute back. The situation then opens and clears in turn.
func (l *loader) noteSelfClearing(s *parsedSituation) {
	if len(s.OnClear) == 0 {
		return
	}
	for _, attr := range l.table.Select(formula.InfoOf(cmp.Or(s.Recovery, s.Formula)).UsedAttrs) {
		sets := func(a rule.Action) bool { return setsOwnAttribute(s.Situation, &a, attr.Name) }
		i := slices.IndexFunc(s.Actions, sets)
		if i < 0 {
			continue
		}
		isSetBack := s.Actions[i].Claim || slices.ContainsFunc(s.OnClear, sets)
		if isSetBack {
			l.Note(verbPlace(l.Document, s.actionNodes[i]), "self-clearing", "give the rule a recovery that does not use "+attr.Name,
				"this action changes %s, which can clear %s; on_clear then changes it back, and the rule acts again", attr.Name, s.Name)
			return
		}
	}
}

// noteUnrevertedCommands reports the lasting changes of mqsc actions, which on_clear: revert does not undo.
func (l *loader) noteUnrevertedCommands(s *parsedSituation) {
	for i, a := range s.Actions {
		startsSomething := strings.HasPrefix(strings.ToUpper(a.Value), "STA")
		if a.Verb == formula.VerbMQSC && len(effectOf(a.Value).attrs) > 0 && !startsSomething {
			l.Note(verbPlace(l.Document, s.actionNodes[i]), "no-way-back", "move it to a rule of its own, with the opposite command in on_clear",
				"revert does not undo this command, so its change stays when %s clears", s.Name)
		}
	}
}
