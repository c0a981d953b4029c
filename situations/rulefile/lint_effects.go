package rulefile

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

var (
	// commandHead matches the verb, the type and the optional name of an MQSC command.
	commandHead = regexp.MustCompile(`^(\w+) +(\w+) *(?:\(([^)]*)\))?`)
	// commandParameter matches a keyword with its optional value.
	commandParameter = regexp.MustCompile(`(\w+) *(?:\((?:'[^']*'|[^)])*\))?`)
)

// commandEffect is the lasting effect of an MQSC command, as far as its text shows it.
type commandEffect struct {
	group sample.Group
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
		effect.attrs = []string{sample.AttrStatus}
	case "CLEAR":
		effect.attrs = []string{"CURDEPTH"}
	case "SUSPEND", "RESUME":
		effect.attrs = []string{sample.AttrSuspend}
	}
	return effect
}

// groupOfType returns the group of an object type of MQSC, or "".
func groupOfType(word string) sample.Group {
	switch {
	case word == "QMGR":
		return sample.GroupQMgr
	case strings.HasPrefix(word, "Q"):
		return sample.GroupQueue
	case word == "CHANNEL", word == "CHL":
		return sample.GroupChannel
	case word == "LISTENER", word == "LSTR":
		return sample.GroupListener
	}
	return ""
}

// ownAttributes returns the attributes that an action sets on an object that its situation watches.
func ownAttributes(s *rule.Situation, a *rule.Action) []string {
	switch {
	case a.UseQ != "":
		return []string{a.Verb.Attr(), "CLWLUSEQ"}
	case a.Verb.Attr() != "":
		return []string{a.Verb.Attr()}
	case a.Verb != sample.VerbMQSC:
		return nil
	}
	effect, group := effectOf(a.Value), rule.WatchedGroup(&s.Watch)
	isPlaceholder := effect.name == "${"+strings.ToUpper(string(group))+"}"
	isWatched := sample.IsMQName(effect.name) && rule.WatchedNames(&s.Watch).Match(effect.name)
	if effect.group == group && (group == sample.GroupQMgr || isPlaceholder || isWatched) {
		return effect.attrs
	}
	return nil
}

// undoneAttributes returns the attributes that the actions of a situation set, and that its on_clear sets back.
func undoneAttributes(s *rule.Situation) (undone []string) {
	var cleared []string
	for i := range s.OnClear {
		cleared = append(cleared, ownAttributes(s, &s.OnClear[i])...)
	}
	for i := range s.Actions {
		for _, attr := range ownAttributes(s, &s.Actions[i]) {
			if s.Actions[i].Claim || slices.Contains(cleared, attr) {
				undone = append(undone, attr)
			}
		}
	}
	return undone
}

// actionResult is the sample that an action leaves behind, and the recovery that it does not satisfy.
type actionResult struct {
	before, after formula.Assumption
	ignored       uint64 // see formula.EndsBranch
	change, cure  string
}

// loadAttrs describe a queue and its load, but not its readers. An overload is really over once an action has ended it.
var loadAttrs = sample.RemoteAttrs |
	sample.QueueTable.Bits("CURDEPTH", "MAXDEPTH", "QDEPTHHI", "QDEPTHLO", "PUTS", "READY_ELSEWHERE", "READERS_ELSEWHERE", "USAGE")

// resultsOf returns the results of an action for its own object.
func (l *loader) resultsOf(s *rule.Situation, a *rule.Action, undone []string) (results []actionResult) {
	const waitForReader = "add a condition that shows the fault is over, such as recovery: IPPROCS > 0"
	attrs, set := ownAttributes(s, a), leverValues(s)
	for _, attr := range l.table.Select(rule.UsedAttrs(s)) {
		if slices.Contains(attrs, attr.Name) && slices.Contains(undone, attr.Name) {
			after := formula.Assumption{Values: set.Values, Deciding: l.table.Bits(attr.Name)}
			results = append(results, actionResult{after: after, change: "changes " + attr.Name, cure: "give the rule a recovery that does not use " + attr.Name})
		}
	}
	if l.group != sample.GroupQueue {
		return results
	}
	unread := actionResult{before: formula.Assumption{}.With("IPPROCS", 0), after: set.With("IPPROCS", 0), ignored: loadAttrs, cure: waitForReader}
	switch {
	case (a.Verb == sample.VerbRedistribute && !a.Never) || slices.Contains(attrs, "CURDEPTH"):
		unread.after, unread.change = unread.after.With("CURDEPTH", 0).With("MSGAGE", 0), "empties the queue"
	case a.Lowest() && slices.Contains(undone, a.Verb.Attr()):
		unread.after, unread.change = unread.after.With("PUTS", 0).With("LPUTAGE", math.MaxInt32), "stops new messages"
		unread.after.Level, unread.after.LevelFor = l.table.Bits("CURDEPTH"), math.MaxInt64
	case a.Verb == sample.VerbStopConnection:
		unread.before, unread.after, unread.change = formula.Assumption{}, unread.after.With("UNCOM", 0), "ends the readers"
	default:
		return results
	}
	return append(results, unread)
}

// leverValues returns the values that the actions of a situation set.
func leverValues(s *rule.Situation) (set formula.Assumption) {
	for i := range s.Actions {
		a := &s.Actions[i]
		if a.Verb.Attr() == "" || a.Verb == sample.VerbStartChannel { // a started channel may have any status
			continue
		}
		set = set.With(a.Verb.Attr(), a.Wanted())
		if number, err := strconv.Atoi(a.Wanted()); err == nil {
			set.Values[a.Verb.Attr()] = number
		}
	}
	return set
}

// clears reports whether the result ends a situation.
func (r *actionResult) clears(s *rule.Situation) bool {
	if s.Recovery != nil && !r.after.Forces(s.Recovery, true) {
		return false
	}
	fixed := formula.Assumption{Values: r.after.Values}
	return formula.EndsBranch(s.Formula, r.before, r.after, r.ignored) && !fixed.Forces(s.Formula, true)
}

// lintSelfClearing reports an action that clears its own situation while the fault lasts, if on_clear then undoes a
// change. The situation opens and clears in turn.
func (l *loader) lintSelfClearing(s *parsedSituation) {
	undone := undoneAttributes(s.Situation)
	if len(undone) == 0 {
		return
	}
	for i := range s.Actions {
		for _, r := range l.resultsOf(s.Situation, &s.Actions[i], undone) {
			if r.clears(s.Situation) {
				l.flaw(verbPlace(l.Document, s.actionNodes[i]), "self-clearing", r.cure,
					"this action %s, which clears %s while the fault lasts; on_clear then sets %s back", r.change, s.Name, undone[0])
				return
			}
		}
	}
}

// lintUnrevertedCommands reports the lasting changes of mqsc actions, which on_clear: revert does not undo.
func (l *loader) lintUnrevertedCommands(s *parsedSituation) {
	for i, a := range s.Actions {
		needsNoUndo := slices.ContainsFunc([]string{"STA", "CLEAR"}, func(verb string) bool { return strings.HasPrefix(strings.ToUpper(a.Value), verb) })
		if a.Verb == sample.VerbMQSC && len(effectOf(a.Value).attrs) > 0 && !needsNoUndo {
			l.flaw(verbPlace(l.Document, s.actionNodes[i]), "no-way-back",
				"list the opposite of each action in on_clear; or move this command to a rule of its own, with the opposite command in on_clear",
				"revert does not undo this command, so its change stays when %s clears", s.Name)
		}
	}
}

// lintChannelStart reports retries of the command START CHANNEL. MQ accepts it even if the channel then fails.
func (l *loader) lintChannelStart(s *parsedSituation) {
	for i := range s.Actions {
		a := &s.Actions[i]
		startsOwnChannel := l.group == sample.GroupChannel && strings.HasPrefix(strings.ToUpper(a.Value), "STA") && ownAttributes(s.Situation, a) != nil
		if startsOwnChannel && (a.Retry > 0 || a.Attempts > 1) {
			l.flaw(verbPlace(l.Document, s.actionNodes[i]), "attempts", "write start_channel: true in its place, which fails unless the channel runs",
				"MQ accepts this command even if the channel does not run afterwards, so it is not tried again")
		}
	}
}

// lintSingleRun explains the attempts of a program that look like "restart it three times", in a rule that acts once.
func (l *loader) lintSingleRun(s *parsedSituation) {
	i := slices.IndexFunc(s.Actions, func(a rule.Action) bool { return a.LimitsRuns() && a.Attempts > 1 })
	if i >= 0 && s.ActAgain == (rule.ActAgain{}) && !s.IsCronRule() {
		l.Warn(verbPlace(l.Document, s.actionNodes[i]), "attempts-once", "to run it again while the formula stays true, and then page you, add act_again: {after: 5m}",
			"without act_again, the key attempts repeats this program only after a failure; once it exits with 0, it does not run again, even if the formula stays true")
	}
}
