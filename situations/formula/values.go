package formula

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// ErrUnsafeValue marks a value that would change the meaning of a command or an address.
var ErrUnsafeValue = errors.New("unsafe value")

// ScriptCure shows how a script gets any value as data.
const ScriptCure = `pass it after the script, as in [/bin/sh, -c, 'echo "$1"', sh, "%s"]; for ssh, let a script of your own quote it`

var (
	// plainValue matches the values that are one word in every language. It covers all names of MQ.
	plainValue     = regexp.MustCompile(`^([\pL\pN_./%:@,+=][\pL\pN_./%:@,+=-]*)?$`)
	negativeNumber = regexp.MustCompile(`^-[0-9]+$`)
)

// Placeholders returns the placeholders of some texts, as they are written.
func Placeholders(texts ...string) (found []string) {
	for _, text := range texts {
		for _, s := range substitutions(sample.QueueTable, text) { // all tables find the same ones
			found = append(found, text[s.from:s.to])
		}
	}
	return found
}

// FirstFreeText returns the first placeholder of a text whose value often is not plain, or "".
func FirstFreeText(t *sample.Table, text string) string {
	for _, s := range substitutions(t, text) {
		if s.attr == nil || s.attr.Type != sample.TypeText {
			continue
		}
		if t.Group == sample.GroupProbe && s.attr.Name != "QMGR" && s.attr.Name != "PROBE" || slices.Contains([]string{"DESCR", "CONNAME", "PROCESS"}, s.attr.Name) {
			return text[s.from:s.to]
		}
	}
	return ""
}

// ExpandCommand is ExpandArgs for a program with its arguments. The program's name is not expanded, because a sample
// must not decide which program runs. A value that would be read as code or as an option is an ErrUnsafeValue.
func ExpandCommand(command []string, row *sample.Row) ([]string, error) {
	args, err := ExpandArgs(command[1:], row)
	if err != nil {
		return nil, err
	}
	args = slices.Insert(args, 0, command[0])
	lastFixed := ""
	for i, role := range ArgumentRoles(command) {
		names := Placeholders(command[i])
		if len(names) == 0 {
			lastFixed = command[i]
			continue
		}
		for _, name := range names {
			if value := Expand(name, row); role == Code && !plainValue.MatchString(value) && !negativeNumber.MatchString(value) {
				return nil, fmt.Errorf("%w: %s is not a plain word, and argument %d is read as code; "+ScriptCure, ErrUnsafeValue, name, i, name)
			}
		}
		becomesOption := strings.HasPrefix(args[i], "-") && command[i][0] != '-' && !negativeNumber.MatchString(args[i])
		if becomesOption && role != Parameter && lastFixed != "--" {
			return nil, fmt.Errorf(`%w: %s makes an option of argument %d; put the argument "--" or a fixed text before it`, ErrUnsafeValue, names[0], i)
		}
	}
	return args, nil
}

// pathSteps counts the segments of an address that a server may resolve instead of looking them up: dots and empty
// ones. Some proxies decode a path first, and some do so twice.
func pathSteps(address string) int {
	address, _, _ = strings.Cut(address, "?")
	steps := strings.Count(address, "//")
	for range 3 {
		address = percentEscape.ReplaceAllStringFunc(address, func(escape string) string {
			decoded, _ := url.PathUnescape(escape) // the pattern matches only valid escapes
			return decoded
		})
	}
	for segment := range strings.FieldsFuncSeq(address, func(r rune) bool { return strings.ContainsRune(`/\;?#`, r) }) {
		if segment = strings.TrimSpace(segment); segment == "." || segment == ".." {
			steps++
		}
	}
	return steps
}

var percentEscape = regexp.MustCompile(`%[[:xdigit:]]{2}`)

// chatMarkup replaces the characters of links, mentions, HTML and emphasis in Slack, Mattermost and Teams by similar
// ones. No escape works in all three.
var chatMarkup = strings.NewReplacer("<", "‹", ">", "›", "[", "［", "]", "］", "@", "＠", "*", "∗", "~", "∼", "`", "'")

// ChatValue returns a value in a form that adds no markup to a chat message.
func ChatValue(value string) string { return chatMarkup.Replace(value) }

// ExpandChat is Expand for a chat message. The markup of the text itself stays.
func ExpandChat(text string, row *sample.Row) string {
	s, _ := expandWith(text, row, func(value string, _ int) string { return ChatValue(value) })
	return s
}
