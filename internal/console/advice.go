package console

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/wording"
	"github.com/situationd/situationd/situations"
)

// itemPath returns the address of an item's page, relative to the console's root.
func itemPath(k situations.Key) string {
	return "item/" + url.PathEscape(k.QMgr) + "/" + url.PathEscape(k.Queue)
}

// Address returns the URL of an item's page below root. For the zero Key it returns the overview.
func Address(root string, k situations.Key) string {
	if k.Queue == "" {
		return root
	}
	return root + itemPath(k)
}

func queuePath(queue string) string    { return "queue/" + url.PathEscape(queue) }
func situationPath(name string) string { return "situation/" + url.PathEscape(name) }

// hasNoReader reports whether the item's formula uses IPPROCS and is true while IPPROCS is 0.
func (it *judgedItem) hasNoReader() bool {
	n, ok := it.Values["IPPROCS"].(int)
	return ok && n == 0 && it.Verdict == situations.True && !it.isBehind()
}

// describeProblem describes the problem of an item.
func (snap *snapshot) describeProblem(it *judgedItem) Text {
	reader := describeLastReader(snap.lastReader(it.Key.Queue), snap.At)
	if reader == nil && it.hasNoReader() && it.messages == 0 {
		reader = Text{plain(" No sample has shown a reader; one that polls would show only when messages arrive.")}
	}
	switch {
	case it.Blind, it.Verdict == situations.Unknown:
		return snap.describeUnknown(it)
	case it.Doubtful && it.waiting > 0:
		return slices.Concat(Text{plain("A recent sample showed no reader. Whether one polls or has ended is not known yet.")}, snap.describeBacklog(it), reader)
	case it.Phase == situations.Inactive, it.rule != nil && snap.benign[it.rule]:
		return Text{plain("The problem is over, but an action has not finished.")}
	case it.Phase == situations.Recovering:
		return Text{plain("The condition is no longer true.")}
	case it.Service.CatchingUp:
		return slices.Concat(Text{plain("The instance on " + it.Key.QMgr + " is catching up.")}, snap.describeBacklog(it))
	case it.hasNoReader():
		return slices.Concat(describeNoReader(it), snap.describeBacklog(it), reader, describeReadersElsewhere(it.row))
	case it.Reason != "":
		return slices.Concat(Text{plain(toSentence(it.Reason))}, snap.describeBacklog(it), reader, describeReadersElsewhere(it.row))
	}
	if it.row != nil && it.Verdict == situations.True {
		switch env := it.row.Env.(type) {
		case situations.ChannelAttributes:
			if _, inFormula := it.Values["STATUS"]; inFormula {
				return channelProblem(&env, it)
			}
		case situations.Attributes:
			if _, inFormula := it.Values["CURDEPTH"]; inFormula {
				return snap.describeBacklog(it)
			}
		}
	}
	if it.rule != nil && it.rule.Description != "" {
		return Text{plain(toSentence(it.rule.Description))}
	}
	return Text{plain("The condition is true: "), code(formulaOf(it.rule)), plain(".")}
}

// describeNoReader names the instance without a reader, because other instances of the queue may have one.
func describeNoReader(it *judgedItem) Text {
	if row := it.row; row != nil && len(row.Clusters) > 0 && (!row.InstancesKnown || slices.ContainsFunc(row.Instances, isRemote)) {
		return Text{plain("No application reads the instance on " + it.Key.QMgr + ".")}
	}
	return Text{plain("No application reads this queue.")}
}

func isRemote(in situations.Instance) bool { return !in.Local }

// describeReadersElsewhere names the other instances that their daemons report as served.
func describeReadersElsewhere(row *situations.Row) Text {
	var names []string
	for in := range cmp.Or(row, &situations.Row{}).OtherInstances() {
		if in.IsServed() {
			names = append(names, in.QMgr)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return Text{plain(" The queue is served on " + joinNames(slices.Compact(names)) + ".")}
}

func formulaOf(s *situations.Situation) string {
	if s == nil || s.Formula == nil {
		return ""
	}
	return s.Formula.String()
}

// toSentence capitalizes a text and ends it with a full stop.
func toSentence(s string) string {
	s = strings.TrimSpace(s)
	if s == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(s)
	s = string(unicode.ToUpper(first)) + s[size:]
	if strings.ContainsAny(s[len(s)-1:], ".!?") {
		return s
	}
	return s + "."
}

func (snap *snapshot) describeUnknown(it *judgedItem) Text {
	var unknown []string
	for _, name := range slices.Sorted(maps.Keys(it.Values)) {
		if it.Values[name] == nil {
			unknown = append(unknown, name)
		}
	}
	duration := ""
	if it.Blind {
		duration = " for 3 samples or more"
	}
	if len(unknown) == 0 {
		return Text{plain("The rule could not be evaluated" + duration + ".")}
	}
	return Text{code(strings.Join(unknown, ", ")), plain(" has not been known" + duration + ".")}
}

// describeBacklog describes the messages that wait on a queue.
func (snap *snapshot) describeBacklog(it *judgedItem) Text {
	if _, ok := envOf(it.row); !ok || !it.messagesKnown || it.messages == 0 {
		return nil
	}
	text := " " + pluralize(it.messages, "message") + wording.Agree(it.messages, " waits", " wait")
	if slices.Contains(snap.flowOf(it.row).To, snap.QMgr) && !snap.Observe {
		text += ", and new ones can still arrive"
	}
	return Text{plain(text + ".")}
}

func envOf(row *situations.Row) (situations.Attributes, bool) {
	if row == nil {
		return situations.Attributes{}, false
	}
	env, ok := row.Env.(situations.Attributes)
	return env, ok
}

func channelProblem(env *situations.ChannelAttributes, it *judgedItem) Text {
	out := Text{plain("The channel is " + env.STATUS + ".")}
	if env.QMTYPE == "REPOS" && env.RQMNAME != "" {
		out = Text{plain("The channel to the full repository "), nameSpan(env.RQMNAME), plain(" is " + env.STATUS + ".")}
	}
	if it.messagesKnown && it.messages > 0 {
		out = append(out, plain(" "+pluralize(it.messages, "message")+wording.Agree(it.messages, " waits", " wait")+" for it."))
	}
	return out
}

// describeResponse describes the daemon's actions for an item, and the reason why messages stay.
func (snap *snapshot) describeResponse(it *judgedItem) Text {
	out := snap.describeActions(it)
	if last := len(out) - 1; last >= 0 {
		out[last].Text = strings.TrimRight(out[last].Text, " ")
	}
	if it.stranded != nil && (it.state == StateOpen || it.isSpared() && !it.isBehind()) && !snap.Observe && !it.observes() {
		out = append(out, plain(wording.Agree(it.waiting, " The message stays: ", " The messages stay: ")), strong(strings.TrimSuffix(it.stranded.why, ".")), plain("."))
	}
	if snap.awaitsMove(it) && it.action.Intent == "" && len(it.Suppressed) == 0 {
		out = append(out, plain(" It will move the waiting messages unless a reader returns first."))
	}
	if it.stray > 0 {
		out = append(out, plain(" "), strong(pluralize(it.stray, "moved message")+" did not arrive"), plain("."))
	}
	return out
}

// describeActions describes the daemon's actions for an item, or the reason why it has not acted.
func (snap *snapshot) describeActions(it *judgedItem) Text {
	intended := phraseOf(it.action.Intent).infinitive
	done := snap.describeLowerings(it)
	switch {
	case it.state == StateUnknown:
		return Text{plain("Nothing. It does not act on unknown values.")}
	case it.observes() && it.Phase == situations.Open && hasRemedy(it.rule):
		return Text{plain("Nothing: the rule only observes. It would " + strings.Join(actionPhrases(it.rule), ", ") + ".")}
	case it.state == StateFailed:
		return append(done, plain("Tried to "+intended+attemptsSuffix(it.action.Attempt)+": "), strong(it.action.Failure), plain("."))
	case it.isSpared() && !snap.Observe:
		return append(done, describeSparing(it)...)
	case len(it.action.Held) > 0:
		if len(done) == 0 {
			done = Text{plain("Nothing yet. ")}
		}
		return append(done, plain("It wants to "+intended+", but "), strong(blockReason(it)), plain("."))
	case len(it.Suppressed) > 0:
		return Text{plain("Nothing: a maintenance window is open.")}
	case it.Phase == situations.Pending, it.Phase == situations.Inactive:
		return Text{plain("Nothing yet. It waits until this is confirmed.")}
	case it.Phase == situations.Recovering:
		return append(done, plain("The cause seems to be over. It waits until this is confirmed."))
	case snap.Observe && hasRemedy(it.rule):
		return Text{plain("Nothing: it only observes. It would " + strings.Join(actionPhrases(it.rule), ", ") + ".")}
	case it.action.Intent != "" && !it.action.Running:
		return append(done, plain("About to "+intended+"."))
	case !hasRemedy(it.rule) && it.rule != nil && it.rule.Alert != nil && snap.Alertmanagers > 0:
		return Text{plain("Sent an alert. The rule has no action.")}
	case !hasRemedy(it.rule):
		return Text{plain("Nothing. The rule has no action.")}
	case len(done) > 0:
		return done
	case it.rule.Availability != "":
		return Text{plain("The instance is not lowered: it had the lowest value already, or was restored.")}
	case it.waiting > 0 && !slices.ContainsFunc(it.rule.Actions, func(a situations.Action) bool { return a.Verb.Attr() == "" && a.Verb != situations.VerbRedistribute }):
		return Text{plain("Changed nothing.")}
	}
	return Text{plain("Ran the rule's actions: " + strings.Join(actionPhrases(it.rule), ", ") + ".")}
}

func attemptsSuffix(n int) string {
	if n > 1 {
		return fmt.Sprintf(" %d times", n)
	}
	return ""
}

// actionPhrases lists the rule's actions without the alert.
func actionPhrases(s *situations.Situation) []string {
	if s == nil {
		return nil
	}
	withoutAlert := *s
	withoutAlert.Alert = nil
	return planPhrases(&withoutAlert)
}

func blockReason(it *judgedItem) string {
	if len(it.action.Holds) == 0 {
		return strings.Join(it.action.Held, ", ")
	}
	return strings.TrimSuffix(it.action.Holds[0].Text, ".")
}

// describeLowerings describes the lowered values of an item, and its running move.
func (snap *snapshot) describeLowerings(it *judgedItem) Text {
	if snap.Observe || it.observes() {
		return nil
	}
	var done []string
	for _, s := range snap.lowered[it.Key.Queue] {
		// CLWLUSEQ is set together with the priority, and has no action of its own.
		if text := phraseOf(s.Action).past; text != "" && !slices.Contains(done, text) {
			done = append(done, text)
		}
	}
	var out Text
	if len(done) > 0 {
		text := strings.Join(done, ". ")
		flow := snap.flowOf(it.row)
		switch to := flow.To; {
		case slices.Contains(to, snap.QMgr):
			text += ", but new messages still go to " + joinNames(to)
		case len(to) > 0 && flow.Bound:
			text += ": new messages go to " + joinNames(to) + ", unless their sender is bound to " + snap.QMgr
		case len(to) > 0:
			text += ": new messages go to " + joinNames(to)
		}
		out = Text{plain(text + ". ")}
	}
	if job := snap.lastRun(it); job != nil && (job.Moved > 0 || job.State == actions.RunMoving) {
		out = append(out, plain(describeMove(job)+" "))
	}
	return out
}

func describeMove(j *actions.Job) string {
	if j.State != actions.RunMoving {
		if j.Remaining == 0 {
			return fmt.Sprintf("Moved %s.", pluralize(j.Moved, "message"))
		}
		return fmt.Sprintf("Moved %s; %s %s.", pluralize(j.Moved, "message"), formatCount(j.Remaining), wording.Agree(j.Remaining, "stays", "stay"))
	}
	text := fmt.Sprintf("Moving the waiting messages: %s of %s", formatCount(j.Moved), formatCount(j.Moved+j.Remaining))
	if j.Rate > 0 && j.Remaining > 0 {
		text += ", about " + formatDuration(time.Duration(float64(j.Remaining)/j.Rate*float64(time.Second))) + " left"
	}
	return text + "."
}

// adviceWithRunbook returns the advice for an item, with a link to its runbook.
func (snap *snapshot) adviceWithRunbook(it *judgedItem) Text {
	out := snap.adviceFor(it)
	if address := runbookURL(it); address != "" {
		out = append(out, plain(" "), link("Runbook", address), plain("."))
	}
	return out
}

// runbookURL returns the URL of the rule's runbook for an item, or "".
func runbookURL(it *judgedItem) string {
	if it.rule == nil || it.rule.Alert == nil || it.row == nil {
		return ""
	}
	address := situations.Expand(it.rule.Alert.Runbook, it.row)
	if !strings.HasPrefix(address, "https://") && !strings.HasPrefix(address, "http://") {
		return ""
	}
	return address
}

func (snap *snapshot) adviceFor(it *judgedItem) Text {
	if it.state == StateUnknown {
		return snap.diagnosisAdvice(it)
	}
	for _, h := range it.action.Holds {
		if t := snap.guardAdvice(it, h.Code); t != nil && it.state == StateHeld {
			return t
		}
	}
	if it.state == StateFailed && !it.isUnserved() {
		return Text{plain("Remove the cause of the failure; see "), link("the attempts", itemPath(it.Key)), plain(". situationd tries again.")}
	}
	if it.Doubtful && it.waiting > 0 {
		return Text{plain("Check that the reader on " + it.Key.QMgr + " runs.")}
	}
	if it.stray > 0 {
		return Text{plain("Look at the dead-letter queues and at the channels of the "), link("cluster", "cluster"), plain(".")}
	}
	if it.isSpared() {
		return sparingAdvice(it)
	}
	if it.Service.CatchingUp {
		return Text{plain("Nothing to do: situationd restores the instance when it keeps up.")}
	}
	if it.hasNoReader() || it.isUnserved() {
		start := Text{plain(readerRemedy(it))}
		if it.stranded != nil && it.stranded.remedy != nil {
			start = slices.Concat(start, Text{plain(", or ")}, it.stranded.remedy)
		}
		start = append(start, plain("."))
		if it.state == StateHandled && snap.willRestore(it) {
			start = append(start, plain(" situationd then restores what it changed."))
		}
		return start
	}
	if it.row != nil {
		switch env := it.row.Env.(type) {
		case situations.ChannelAttributes:
			return channelAdvice(&env)
		case situations.QMgrAttributes:
			return Text{plain("Look at the "), link("cluster", "cluster"), plain(".")}
		}
	}
	return Text{plain("See "), link("why it is open", itemPath(it.Key)), plain(".")}
}

// readerRemedy returns the step that makes an unserved instance served again, without a full stop.
func readerRemedy(it *judgedItem) string {
	switch env, _ := envOf(it.row); {
	case env.GET == situations.Disabled && !slices.Contains(it.row.Missing, "GET") && it.row.Type != "QALIAS", it.row != nil && it.row.BaseGetDisabled:
		return "Enable get on " + it.Key.QMgr
	case it.Service.PollsTooSeldom && it.isBehind():
		return "Have the reader on " + it.Key.QMgr + " poll more often"
	case it.isBehind():
		return "Find out why the reader on " + it.Key.QMgr + " is slow"
	case env.IPPROCS > 0:
		return "Find out why the reader on " + it.Key.QMgr + " does not take the messages"
	}
	return "Start the reader on " + it.Key.QMgr
}

func releaseLink(text, pattern string) Span {
	return link(text, "change/release?queue="+url.QueryEscape(pattern))
}

// willRestore reports whether the rule will restore the lowered values by itself.
func (snap *snapshot) willRestore(it *judgedItem) bool {
	return slices.ContainsFunc(snap.lowered[it.Key.Queue], func(s *actions.Standing) bool { return s.Claimed })
}

func channelAdvice(env *situations.ChannelAttributes) Text {
	switch {
	case env.STATUS == "STOPPED":
		return Text{plain("Unless it was stopped on purpose: "), code("START CHANNEL(" + env.CHANNEL + ")"), plain(".")}
	case env.RQMNAME != "":
		return Text{plain("Check that "), nameSpan(env.RQMNAME), plain(" and its listener run. See the "), link("cluster", "cluster"), plain(".")}
	}
	return Text{plain("Read why it fails: "), code("DISPLAY CHSTATUS(" + env.CHANNEL + ") ALL"), plain(".")}
}

// diagnosisAdvice suggests a command that shows the unknown values of an item.
func (snap *snapshot) diagnosisAdvice(it *judgedItem) Text {
	switch item := it.Key.Item(); item.Group {
	case situations.GroupChannel:
		return Text{code("DISPLAY CHSTATUS(" + item.Name + ")"), plain(" on " + it.Key.QMgr + ".")}
	case situations.GroupQMgr:
		return Text{code("DISPLAY QMSTATUS ALL"), plain(" on " + it.Key.QMgr + ".")}
	case situations.GroupQueue:
		if v, inFormula := it.Values["MSGAGE"]; inFormula && v == nil {
			return Text{plain(it.Key.QMgr + " does not measure ages: "), code("ALTER QMGR MONQ(MEDIUM)"), plain(".")}
		}
		return Text{code("DISPLAY QSTATUS(" + item.Name + ")"), plain(" on " + it.Key.QMgr + ".")}
	case situations.GroupListener:
		return Text{code("DISPLAY LSSTATUS(" + item.Name + ")"), plain(" on " + it.Key.QMgr + ".")}
	case situations.GroupProcess, situations.GroupProbe, situations.GroupHost:
		return Text{plain("Read the log of the daemon of " + it.Key.QMgr + ".")}
	}
	return nil
}

// guardAdvice returns advice on how to unblock an action that the given guard blocks, or nil if there is
// none.
func (snap *snapshot) guardAdvice(it *judgedItem, guard actions.Code) Text {
	switch guard {
	case actions.HoldRepository:
		return Text{plain("Connect " + it.Key.QMgr + " to a full repository; see the "), link("cluster", "cluster"), plain(". situationd then acts by itself.")}
	case actions.HoldLastInstance:
		if it.row != nil && it.row.InstanceCount() <= 1 {
			return Text{plain("Start a reader on " + it.Key.QMgr + ". This is the "), link("only instance", queuePath(it.Key.Queue)), plain(".")}
		}
		return Text{plain("Start a reader on " + it.Key.QMgr + ", or make "), link("another instance", queuePath(it.Key.Queue)), plain(" available.")}
	case actions.HoldSpared:
		return sparingAdvice(it)
	case actions.HoldPeers:
		return Text{plain("Check that the other daemons of the "), link("cluster", "cluster"), plain(" answer.")}
	case actions.HoldInactive:
		return Text{plain("Nothing to do here: this daemon does not act for " + it.Key.QMgr + ".")}
	case actions.HoldJournal:
		return Text{plain("Make room for the journal: it cannot be written.")}
	case actions.HoldBreaker:
		return Text{plain("Find out whether one cause opened them all. Then "), link("let the actions go on", "change/release?situation="+url.QueryEscape(it.Key.Situation)), plain(".")}
	case actions.HoldConflict:
		return Text{plain("Two rules want different values. Change one of them.")}
	case actions.HoldTrigger:
		return Text{plain("Start the application: a trigger queue is left alone.")}
	case actions.HoldDynamic:
		return Text{plain("Nothing to do: a dynamic queue belongs to one application, and is left alone.")}
	case actions.HoldReader:
		return Text{plain("Nothing to do yet: the rule ends a reader's connection only after some time without a get.")}
	case actions.HoldFlapping:
		return Text{plain("Find out why it "), link("comes and goes", itemPath(it.Key)), plain(".")}
	case actions.HoldPerson:
		return Text{releaseLink("Release the hold", snap.holdPatternFor(it.Key.Queue)), plain(" when the work is done.")}
	case actions.HoldMaintenance, actions.HoldGrace, actions.HoldBudget, actions.HoldDwell, actions.HoldUnknown:
		return Text{plain("Nothing to do: the action is blocked only for a while.")}
	case actions.HoldChannelType:
		return Text{plain("Change the rule: the channel has no such value.")}
	}
	return nil
}

// holdPatternFor returns the name or pattern of the manual hold that covers an item.
func (snap *snapshot) holdPatternFor(item string) string {
	if h := actions.HoldOf(snap.Holds, item, snap.At); h != nil {
		return h.Queue
	}
	return item
}
