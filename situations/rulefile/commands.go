package rulefile

import (
	"fmt"
	"net/url"
	"path"
	"regexp"
	"strings"
	"unicode"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const maxArgs = 64

// readProgram reads the list of exec or command: a program and its arguments.
func (l *loader) readProgram(n *yaml.Node, key string) []string {
	list := yamlfile.Follow(n)
	if list.Kind != yaml.SequenceNode {
		help := "write: " + key + ": [/opt/MQScripts/disable.sh, \"${QUEUE}\"]"
		if list.Kind == yaml.ScalarNode && list.Value != "" {
			program, _, hasArguments := strings.Cut(list.Value, " ") // the arguments may hold secrets
			if hasArguments {
				program += ", ARGUMENT, ..."
			}
			help = "the command does not run in a shell; write: " + key + ": [" + program + "]"
		}
		l.Fail(l.At(n), "type", help, "%s must be a list of a program and its arguments; this is %s", key, l.KindOf(list))
		return nil
	}
	if len(list.Content) == 0 {
		l.Fail(l.At(n), "missing", "write: "+key+": [/opt/MQScripts/disable.sh]", "%s names no program", key)
		return nil
	}
	if len(list.Content) > maxArgs {
		l.Fail(l.At(n), "too-long", "", "%s has more than %d arguments", key, maxArgs)
		return nil
	}
	var args []string
	for i, item := range list.Content {
		s := ""
		if m := yamlfile.Follow(item); m.Kind == yaml.ScalarNode && m.Tag == "!!null" && m.Value == "" {
			l.Fail(l.At(item), "missing", `write: "" for an empty argument`, "this argument has no value")
		} else if i == 0 {
			s = l.readProgramName(item, key)
		} else {
			l.MarkSecret(item)
			s = l.readText(item, "argument")
		}
		if strings.HasPrefix(s, rule.HiddenArgument) {
			l.Fail(l.At(item), "value", "copy the argument from the original file", "check --print has hidden this argument, because it may be a secret")
		}
		args = append(args, s)
	}
	l.lintValuesInCode(list, args)
	return args
}

// lintValuesInCode warns of the free texts in a script, because the action fails only when one of them is not plain.
func (l *loader) lintValuesInCode(list *yaml.Node, args []string) {
	for i, role := range formula.ArgumentRoles(args) {
		if name := formula.FirstFreeText(l.table, args[i]); name != "" && role == formula.Code {
			l.Warn(l.At(list.Content[i]), "value-in-script", fmt.Sprintf(formula.ScriptCure, name),
				"this argument is read as code, so the action fails whenever %s is not a plain word", name)
		}
	}
}

// readProgramName reads the name of a program, which allows no substitutions. A relative path starts at
// the rule file's folder.
func (l *loader) readProgramName(n *yaml.Node, key string) string {
	s, ok := l.Scalar(n, "the program", "")
	switch {
	case !ok:
	case s == "":
		l.Fail(l.At(n), "missing", "", "%s names no program", key)
	case formula.HasPlaceholders(l.table, s):
		l.Fail(l.At(n), "program", "", "the program must be a fixed name; ${...} is replaced only in its arguments")
	case strings.Contains(s, "/") && !path.IsAbs(s):
		dir := l.Dir
		if dir == "" {
			dir = path.Dir(strings.ReplaceAll(l.Document.Name, `\`, "/"))
		}
		return ResolveProgram(dir, s)
	}
	return s
}

// ResolveProgram resolves a program's relative path against dir.
func ResolveProgram(dir, name string) string {
	if path.IsAbs(dir) {
		return path.Join(dir, name)
	}
	return "./" + path.Join(dir, name)
}

var mqscStart = regexp.MustCompile(`^[A-Za-z]+ +[A-Za-z]+`)

// readMQSC reads a single MQSC command on one line. The configuration file decides whether its verb is allowed.
func (l *loader) readMQSC(n *yaml.Node) string {
	s := strings.TrimSpace(l.readText(n, "mqsc"))
	switch {
	case s == "":
		if l.Count() == 0 || yamlfile.Follow(n).Value == "" {
			l.Fail(l.At(n), "missing", sample.ExampleCommand(l.group), "mqsc has no command")
		}
	case strings.ContainsFunc(s, func(r rune) bool { return r == '\n' || unicode.IsControl(r) }):
		l.Fail(l.At(n), "value", "write each command as an item of its own", "a command must be on one line")
		return ""
	case !mqscStart.MatchString(s):
		l.Fail(l.At(n), "value", sample.ExampleCommand(l.group), "a command must begin with a verb and an object type")
		return ""
	case strings.ContainsAny(s[len(s)-1:], ";+-"):
		l.Fail(l.At(n), "value", "end it without "+s[len(s)-1:], "a command must not end with a continuation character or a semicolon")
		return ""
	case strings.Count(s, "'")%2 != 0:
		l.Fail(l.At(n), "value", "write '' for a quote inside a text", "a quote is not closed")
		return ""
	}
	return s
}

// readWebhookURL reads a webhook's URL.
func (l *loader) readWebhookURL(n *yaml.Node) string {
	s := l.readText(n, "webhook")
	if s == "" {
		l.Fail(l.At(n), "missing", "write: webhook: https://...", "webhook has no address")
		return ""
	}
	text, _ := formula.ExpandAddress(s, &sample.Row{Queue: sample.Item{Group: l.group, Name: "Q"}.String()})
	u, err := url.Parse(text)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	switch {
	case strings.ContainsAny(hostOfURL(s), "$&"):
		l.Fail(l.At(n), "url", "", "the host must be a fixed name; ${...} is replaced only in the rest of the address")
	case !isHTTP || u.Host == "":
		l.Fail(l.At(n), "url", "write: webhook: https://...", "webhook must be an http or https address")
	case u.User != nil:
		l.Fail(l.At(n), "secret", "", "the address has a password in it; passwords do not belong in this file")
	case !l.isShortened(n, s):
		return s
	}
	return ""
}

// isShortened rejects an address that was copied from the output of check --print.
func (l *loader) isShortened(n *yaml.Node, address string) bool {
	shortened := strings.HasSuffix(address, redact.Hidden)
	if shortened {
		l.Fail(l.At(n), "url", "copy the whole address from the original file", "the address ends with %s, which stands for its secret part", redact.Hidden)
	}
	return shortened
}

// hostOfURL returns the part of a URL between the scheme and the path.
func hostOfURL(s string) string {
	_, rest, _ := strings.Cut(s, "//")
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		return rest[:i]
	}
	return rest
}
