package decide

import (
	"errors"
	"strings"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations"
)

// ExpandArguments expands the placeholders in an action's command, address or program arguments. The
// program's name is not expanded, because a sample must not decide which program runs.
func ExpandArguments(a *situations.Action, row *situations.Row) ([]string, error) {
	switch a.Verb {
	case situations.VerbMQSC:
		text, err := situations.ExpandMQSC(a.Value, row)
		return []string{text}, err
	case situations.VerbWebhook:
		text, err := situations.ExpandAddress(a.Value, row)
		return []string{text}, err
	default:
	}
	if len(a.Args) == 0 {
		return nil, errors.New("no program is named")
	}
	rest, err := situations.ExpandArgs(a.Args[1:], row)
	if err != nil {
		return nil, err
	}
	return append([]string{a.Args[0]}, rest...), nil
}

// DescribeAction returns the journal's text for an action.
func DescribeAction(a *situations.Action, row *situations.Row) string {
	switch a.Verb {
	case situations.VerbRedistribute, situations.VerbRevert:
		return string(a.Verb)
	case situations.VerbExec, situations.VerbMQSC, situations.VerbWebhook:
		args, err := ExpandArguments(a, row)
		if err != nil {
			return a.String()
		}
		return string(a.Verb) + " " + hideSecrets(a.Verb, strings.Join(args, " "), row)
	case situations.VerbEvent:
		return "event " + situations.Expand(a.Value, row)
	default:
		return a.String()
	}
}

// hideSecrets returns the arguments of an action without the secrets in their addresses.
func hideSecrets(verb situations.Verb, args string, row *situations.Row) string {
	switch verb {
	case situations.VerbWebhook:
		return redact.Address(args, row.Item().Name)
	case situations.VerbExec:
		return redact.Text(args, row.Item().Name)
	default:
		return args
	}
}
