package decide

import (
	"errors"
	"strings"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// ExpandArguments expands the placeholders in an action's command, address or program arguments.
func ExpandArguments(a *rule.Action, row *sample.Row) ([]string, error) {
	switch a.Verb {
	case sample.VerbMQSC:
		text, err := formula.ExpandMQSC(a.Value, row)
		return []string{text}, err
	case sample.VerbWebhook:
		text, err := formula.ExpandAddress(a.Value, row)
		return []string{text}, err
	default:
	}
	if len(a.Args) == 0 {
		return nil, errors.New("no program is named")
	}
	return formula.ExpandCommand(a.Args, row)
}

// DescribeAction returns the journal's text for an action.
func DescribeAction(a *rule.Action, row *sample.Row) string {
	switch a.Verb {
	case sample.VerbRedistribute, sample.VerbRevert:
		return string(a.Verb)
	case sample.VerbExec:
		return wording.Printable(redact.Text(expandedOrWritten([]string{a.String()}, row), row.Item().Name))
	case sample.VerbMQSC, sample.VerbWebhook:
		args, err := ExpandArguments(a, row)
		if err != nil {
			return a.String()
		}
		if a.Verb == sample.VerbWebhook {
			return "webhook " + redact.Address(args[0], row.Item().Name)
		}
		return "mqsc " + args[0]
	case sample.VerbEvent:
		return "event " + formula.Expand(a.Value, row)
	default:
		return a.String()
	}
}

// WholeCommand returns a program with all its arguments, for the expectations of rule tests, or "" for another action.
func WholeCommand(a *rule.Action, row *sample.Row) string {
	return expandedOrWritten(a.Args, row)
}

// expandedOrWritten joins some texts. They keep their placeholders if one of these has no value.
func expandedOrWritten(texts []string, row *sample.Row) string {
	if expanded, err := formula.ExpandArgs(texts, row); err == nil {
		texts = expanded
	}
	return strings.Join(texts, " ")
}
