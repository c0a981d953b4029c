package decide

import (
	"errors"
	"strings"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

// ExpandArguments expands the placeholders in an action's command, address or program arguments.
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
	return situations.ExpandCommand(a.Args, row)
}

// DescribeAction returns the journal's text for an action.
func DescribeAction(a *situations.Action, row *situations.Row) string {
	switch a.Verb {
	case situations.VerbRedistribute, situations.VerbRevert:
		return string(a.Verb)
	case situations.VerbExec:
		return wording.Printable(redact.Text(expandedOrWritten([]string{a.String()}, row), row.Item().Name))
	case situations.VerbMQSC, situations.VerbWebhook:
		args, err := ExpandArguments(a, row)
		if err != nil {
			return a.String()
		}
		if a.Verb == situations.VerbWebhook {
			return "webhook " + redact.Address(args[0], row.Item().Name)
		}
		return "mqsc " + args[0]
	case situations.VerbEvent:
		return "event " + situations.Expand(a.Value, row)
	default:
		return a.String()
	}
}

// WholeCommand returns a program with all its arguments, for the expectations of rule tests, or "" for another action.
func WholeCommand(a *situations.Action, row *situations.Row) string {
	return expandedOrWritten(a.Args, row)
}

// expandedOrWritten joins some texts. They keep their placeholders if one of these has no value.
func expandedOrWritten(texts []string, row *situations.Row) string {
	if expanded, err := situations.ExpandArgs(texts, row); err == nil {
		texts = expanded
	}
	return strings.Join(texts, " ")
}
