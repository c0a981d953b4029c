package backend

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Commander runs the MQSC commands of rules that mqsc.allow permits.
type Commander struct {
	link  *Link
	allow []string // see Allows
}

var _ actions.Commander = (*Commander)(nil)

// NewCommander returns a Commander for the queue manager behind link.
func NewCommander(link *Link, allow []string) *Commander { return &Commander{link: link, allow: allow} }

// Command runs one command if mqsc.allow permits it.
func (c *Commander) Command(ctx context.Context, text string) error {
	conn, err := c.link.current()
	if err != nil {
		return fmt.Errorf("mqsc %s: %w: %w", text, actions.ErrUnavailable, err)
	}
	return conn.runRuleCommand(ctx, text, c.allow)
}

// parseAllowedCommand parses the command of a rule and checks it against mqsc.allow. The check uses
// the parsed verb, type and name, so abbreviations and quotes make no difference.
func parseAllowedCommand(text string, allow []string, asWritten bool) (*mqsc.Command, error) {
	cmd, err := parseRuleCommand(text, asWritten)
	if err != nil {
		return nil, fmt.Errorf("mqsc %s: %w", text, err)
	}
	if !Allows(allow, cmd, false) {
		return nil, fmt.Errorf("mqsc %s: %w: add %s to mqsc.allow in the configuration file", text, program.ErrNotAllowed, Permission(cmd, asWritten))
	}
	return cmd, nil
}

// parseRuleCommand parses the command of a rule. IBM MQ has attributes that package mqsc lacks, so with
// asWritten only the verb, type and name are parsed. The text must still be a single command, with
// nothing after a semicolon or on a second line.
func parseRuleCommand(text string, asWritten bool) (*mqsc.Command, error) {
	if !asWritten {
		return mqsc.ParseCommand(text)
	}
	text = strings.TrimSpace(text)
	if strings.ContainsAny(text, "\r\n") {
		return nil, fmt.Errorf("a command must be a single line")
	}
	cmd, syntaxErr := mqsc.ParseHead(text)
	if syntaxErr != nil {
		return nil, syntaxErr
	}
	cmd.Text = strings.TrimSpace(strings.TrimSuffix(text, ";"))
	return cmd, nil
}

// CheckCommand validates the command of a rule, with short sample values in place of its variables.
// asWritten is for IBM MQ; see parseRuleCommand.
func CheckCommand(group sample.Group, text string, asWritten bool) (*mqsc.Command, error) {
	row := sample.TableOf(group).ExampleRow("Q")
	expanded, err := formula.ExpandMQSC(text, &row)
	if err != nil {
		return nil, err
	}
	cmd, err := parseRuleCommand(expanded, asWritten)
	if err != nil {
		if word := unquotedCompound(text); word != "" {
			return nil, fmt.Errorf("the daemon puts quotes around each inserted value, so a variable may not be part of an unquoted word; write '%s'", word)
		}
		if syntaxErr, ok := err.(*mqsc.Error); ok { //nolint:errorlint // parseRuleCommand returns it bare
			text, _, _ := strings.Cut(syntaxErr.Text, wording.ValidHere) // a finding must fit on one line
			return nil, fmt.Errorf("%s: %s", syntaxErr.ID, text)
		}
		return nil, err
	}
	return cmd, nil
}

var (
	quotedText  = regexp.MustCompile(`'[^']*'`)
	placeholder = regexp.MustCompile(`[$&]\{[\w.]+\}`)
	commandWord = regexp.MustCompile(`(?:[\w./%*]|` + placeholder.String() + `)+`)
)

// unquotedCompound returns the first word outside quotes that has more than a placeholder, such as TO.${QMGR}, or "".
func unquotedCompound(command string) string {
	for _, word := range commandWord.FindAllString(quotedText.ReplaceAllString(command, " "), -1) {
		if found := placeholder.FindString(word); found != "" && found != word {
			return word
		}
	}
	return ""
}
