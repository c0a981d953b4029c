package console

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/situationd/situationd/situations"
)

// phrase is an action in words: as an infinitive, and in the past tense.
type phrase struct{ infinitive, past string }

// phraseOf returns the phrase for an action in the journal's spelling, such as "put DISABLED".
func phraseOf(action string) phrase {
	verb, rest, _ := strings.Cut(action, " ")
	switch situations.Verb(verb) {
	case situations.VerbPut:
		if rest == situations.Enabled {
			return phrase{"enable put", "Enabled put"}
		}
		return phrase{"disable put", "Disabled put"}
	case situations.VerbRank:
		return settingPhrase("rank", rest)
	case situations.VerbPriority:
		return settingPhrase("priority", rest)
	case situations.VerbWeight:
		return settingPhrase("weight", rest)
	case situations.VerbRedistribute:
		return phrase{"move the messages", "Moved messages"}
	case situations.VerbExec:
		program, _, _ := strings.Cut(rest, " ")
		return phrase{"run " + filepath.Base(program), "Ran " + filepath.Base(program)}
	case situations.VerbMQSC:
		return phrase{"run " + rest, "Ran " + rest}
	case situations.VerbWebhook:
		return phrase{"call " + rest, "Called " + rest}
	case situations.VerbEvent:
		return phrase{"send an event", "Sent an event"}
	case situations.VerbStartChannel:
		return phrase{"start the channel", "Started the channel"}
	case situations.VerbStopChannel:
		return phrase{"stop the channel", "Stopped the channel"}
	case situations.VerbSuspend:
		return phrase{"suspend the queue manager", "Suspended the queue manager"}
	case situations.VerbResume:
		return phrase{"resume the queue manager", "Resumed the queue manager"}
	case situations.VerbStopConnection:
		return phrase{"end the connections of readers that hang", "Ended the connections of readers that hang"}
	case situations.VerbRevert:
		return phrase{"restore the lowered values", "Restored the lowered values"}
	}
	switch verb {
	case "hold":
		return phrase{"set a hold", "Set a hold"}
	case "release":
		return phrase{"release the hold", "Released the hold"}
	case "load":
		return phrase{"load the rules", "Loaded the rules"}
	case "cancel":
		return phrase{"stop moving messages", "Stopped moving messages"}
	}
	return phrase{action, action}
}

// settingPhrase avoids the verb set, whose past tense would read as an order to the operator.
func settingPhrase(noun, value string) phrase {
	if value == "0" {
		return phrase{"lower the " + noun + " to 0", "Lowered the " + noun + " to 0"}
	}
	return phrase{"change the " + noun + " to " + value, "Changed the " + noun + " to " + value}
}

// Word returns a state as the pages show it. In JSON a blocked item has its released value, held.
func (s State) Word() string {
	if s == StateHeld {
		return "blocked"
	}
	return string(s)
}

// planPhrases lists the rule's actions in words, such as "disable put, move the messages, alert".
func planPhrases(s *situations.Situation) []string {
	var out []string
	for i := range s.Actions {
		if !s.Actions[i].Never {
			out = append(out, phraseOf(s.Actions[i].String()).infinitive)
		}
	}
	if s.Alert != nil {
		out = append(out, "alert")
	}
	return out
}

// formatDuration formats a duration with one unit, such as 40 s, 22 min, 5 h or 3 days.
func formatDuration(d time.Duration) string {
	s := int(max(d, 0).Round(time.Second) / time.Second)
	switch {
	case s < 60:
		return formatCount(s) + " s"
	case s < 5400:
		return formatCount(s/60) + " min"
	case s < 172800:
		return formatCount(s/3600) + " h"
	}
	return formatCount(s/86400) + " days"
}

// formatMillis formats the duration of an action.
func formatMillis(ms int64) string {
	switch {
	case ms < 1000:
		return formatCount(int(ms)) + " ms"
	case ms < 60000:
		return strings.TrimSuffix((time.Duration(ms)*time.Millisecond).Round(100*time.Millisecond).String(), "s") + " s"
	}
	return formatDuration(time.Duration(ms) * time.Millisecond)
}
