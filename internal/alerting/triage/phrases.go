package triage

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Phrase is an action in words: as an infinitive, and in the past tense.
type Phrase struct{ Infinitive, Past string }

// PhraseOf returns the phrase for an action in the journal's spelling, such as "put DISABLED".
func PhraseOf(action string) Phrase {
	verb, rest, _ := strings.Cut(action, " ")
	switch sample.Verb(verb) {
	case sample.VerbPut:
		if rest == sample.Enabled {
			return Phrase{"enable put", "Enabled put"}
		}
		return Phrase{"disable put", "Disabled put"}
	case sample.VerbRank:
		return settingPhrase("rank", rest)
	case sample.VerbPriority:
		return settingPhrase("priority", rest)
	case sample.VerbWeight:
		return settingPhrase("weight", rest)
	case sample.VerbRedistribute:
		return Phrase{"move the messages", "Moved messages"}
	case sample.VerbExec:
		program, _, _ := strings.Cut(rest, " ")
		return Phrase{"run " + filepath.Base(program), "Ran " + filepath.Base(program)}
	case sample.VerbMQSC:
		return Phrase{"run " + rest, "Ran " + rest}
	case sample.VerbWebhook:
		return Phrase{"call " + rest, "Called " + rest}
	case sample.VerbEvent:
		return Phrase{"send an event", "Sent an event"}
	case sample.VerbStartChannel:
		return Phrase{"start the channel", "Started the channel"}
	case sample.VerbStopChannel:
		return Phrase{"stop the channel", "Stopped the channel"}
	case sample.VerbSuspend:
		return Phrase{"suspend the queue manager", "Suspended the queue manager"}
	case sample.VerbResume:
		return Phrase{"resume the queue manager", "Resumed the queue manager"}
	case sample.VerbStopConnection:
		return Phrase{"end the connections of readers that hang", "Ended the connections of readers that hang"}
	case sample.VerbRevert:
		return Phrase{"restore the lowered values", "Restored the lowered values"}
	}
	switch verb {
	case "hold":
		return Phrase{"set a hold", "Set a hold"}
	case "release":
		return Phrase{"release the hold", "Released the hold"}
	case "load":
		return Phrase{"load the rules", "Loaded the rules"}
	case "cancel":
		return Phrase{"stop moving messages", "Stopped moving messages"}
	}
	return Phrase{action, action}
}

// settingPhrase avoids the verb "set", whose past tense would read as an order to the operator.
func settingPhrase(noun, value string) Phrase {
	if value == "0" {
		return Phrase{"lower the " + noun + " to 0", "Lowered the " + noun + " to 0"}
	}
	return Phrase{"change the " + noun + " to " + value, "Changed the " + noun + " to " + value}
}

// Word returns a state as the pages show it. StateHeld is shown as "blocked"; JSON keeps "held" for
// compatibility.
func (s State) Word() string {
	if s == StateHeld {
		return "blocked"
	}
	return string(s)
}

// PlanPhrases lists the rule's actions in words, such as "disable put, move the messages, alert".
func PlanPhrases(s *rule.Situation) []string {
	var out []string
	for i := range s.Actions {
		if !s.Actions[i].Never {
			out = append(out, PhraseOf(s.Actions[i].String()).Infinitive)
		}
	}
	if s.Alert != nil {
		out = append(out, "alert")
	}
	return out
}

// ActionPhrases lists the rule's actions without the alert.
func ActionPhrases(s *rule.Situation) []string {
	if s == nil {
		return nil
	}
	withoutAlert := *s
	withoutAlert.Alert = nil
	return PlanPhrases(&withoutAlert)
}

// MoveRemarks describes the keys `early`, `to_idle`, `max_job` and `backed_out: once` of a rule.
func MoveRemarks(s *rule.Situation) []string {
	var out []string
	for i := range s.Actions {
		if s.Actions[i].Early && s.Quick {
			out = append(out, "if a reader that has been connected for a while disconnects, its messages move at once (key early)")
		}
		if s.Actions[i].ToIdle && s.Quick {
			out = append(out, "if another instance has idle readers, waiting messages move there after "+partOfMaxWait(s, 12)+" (key to_idle)")
		}
		if job := s.Actions[i].MaxJob; job > 0 && s.Quick {
			out = append(out, "if a reader keeps a message for "+yamlfile.FormatDuration(job)+" while another instance is idle, situationd disconnects it and moves its messages (key max_job)")
		}
		if s.Actions[i].BackedOutOnce {
			out = append(out, "a message that a reader has backed out moves once, "+whenBackoutsMove(s, &s.Actions[i])+"; "+
				"it stays while another instance is unserved or its daemon is silent (key backed_out)")
		}
	}
	return out
}

// verbOf returns the verb of an action in the journal's spelling.
func verbOf(action string) sample.Verb {
	verb, _, _ := strings.Cut(action, " ")
	return sample.Verb(verb)
}

func whenBackoutsMove(s *rule.Situation, a *rule.Action) string {
	switch {
	case s.MaxWait == 0:
		return "without a delay"
	case a.MaxJob > 0 && s.Quick:
		return "after " + partOfMaxWait(s, 12) + " at the latest"
	case a.ToIdle && s.Quick:
		return "after " + partOfMaxWait(s, 12)
	}
	return "after " + partOfMaxWait(s, 2)
}

// partOfMaxWait formats max_wait divided by n.
func partOfMaxWait(s *rule.Situation, n time.Duration) string {
	return (s.MaxWait / n).Round(time.Second / 100).String()
}
