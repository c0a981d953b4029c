package tivoli

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// action is one item of a rule's actions.
type action struct {
	verb  sample.Verb
	value string
	args  []string // of exec
	useq  bool
}

// lowers reports whether the action is certain to take an item out of the balancing. A rank or priority
// counts only if it is 0, because the queue's current value is unknown.
func (a *action) lowers() bool {
	switch a.verb {
	case sample.VerbPut:
		return a.value == "DISABLED"
	case sample.VerbRank, sample.VerbPriority:
		return a.value == "0"
	case sample.VerbSuspend, sample.VerbStopChannel:
		return true
	default:
		return false
	}
}

// These marks enclose an attribute name until the rule is printed as ${NAME}, so that it cannot be confused
// with a shell variable or a brace.
const (
	markBegin = "\x01"
	markEnd   = "\x02"
)

func mark(name string) string { return markBegin + name + markEnd }

var printMarks = strings.NewReplacer(markBegin, "${", markEnd, "}")

var (
	theirName = regexp.MustCompile(`&\{([^{}]*)\}|&([A-Za-z_]+\.[A-Za-z0-9_/-]+)`)
	eventName = regexp.MustCompile(`\$([A-Za-z_]+\.[A-Za-z0-9_/-]+)\$`)
	marked    = regexp.MustCompile(markBegin + `([^` + markEnd + `]*)` + markEnd)
)

// substitute replaces Tivoli's attribute references in a text with our marked names. The error names the
// first reference without a counterpart. The text is returned even then, so that the caller can check the
// rest of it.
func (r *rule) substitute(text string, names *regexp.Regexp) (string, error) {
	var missing string
	text = strings.NewReplacer(markBegin, "", markEnd, "").Replace(text)
	out := names.ReplaceAllStringFunc(text, func(found string) string {
		inner := strings.TrimSpace(strings.Trim(found, "&{}$"))
		if inner == "_SITNAME" {
			return r.name
		}
		_, name, _ := strings.Cut(inner, ".")
		switch {
		case name == "Origin_Node" && names == eventName: // in an event text, the queue manager's name is more useful
			return mark("QMGR")
		case name == "Origin_Node", inner == "_SITNODE":
			r.notef("%s became ${QMGR}::MQ; add the agent's name between the colons if it has one", found)
			return mark("QMGR") + "::MQ"
		case name == "Host_Name":
			r.notef("%s became ${HOST}, the daemon's host; with a client connection, that may not be the queue manager's host", found)
			return mark("HOST")
		case name == "Percent_Full" && r.group == sample.GroupQueue:
			return mark("PERCENT_FULL")
		}
		a := attributes[r.group][name]
		if _, ok := ourAttributes[r.group][a.ours]; !ok {
			if missing == "" {
				missing = found
			}
			return mark(name)
		}
		return mark(a.ours)
	})
	if missing != "" {
		return out, fmt.Errorf("%s has no counterpart in the texts of rules", missing)
	}
	return out, nil
}

// command translates the CMD of a situation into actions, and adds notes. The error is the reason why the
// command cannot be imported.
func (r *rule) command(text string, opt *Options) error {
	text, missing := r.substitute(text, theirName)
	if command, qmgr, ok := piped(text); ok && missing == nil {
		a, name, err := r.mqsc(command, qmgr)
		if err != nil {
			return err
		}
		r.actions = []action{a}
		if qmgr == "" {
			r.notef("runmqsc without a name means the host's default queue manager; the rule acts on the queue manager of the item")
		}
		if a.verb == sample.VerbMQSC {
			verb, _, _ := strings.Cut(strings.TrimSpace(name), " ")
			r.notef("add %s to mqsc.allow in the configuration file", verb)
		} else {
			r.notef("%s became %s", name, a.verb)
		}
		return nil
	}
	list, meta, err := shellWords(text)
	switch {
	case err != nil:
		return err
	case meta != "":
		return fmt.Errorf("it needs a shell (%s); put it into a script and run the script with exec", meta)
	case missing != nil:
		return missing
	case len(list) == 0:
		return errors.New("it is empty")
	case windowsPath.MatchString(list[0]):
		return fmt.Errorf("%s is a Windows program; name a program that exists on the hosts of the queue managers", printMarks.Replace(list[0]))
	case strings.Contains(list[0], markBegin):
		return errors.New("the name of its program comes from an attribute, but a rule needs a fixed name")
	case strings.Contains(list[0], "/") && !path.IsAbs(list[0]):
		return fmt.Errorf("%s is relative to the folder of Tivoli's agent; write its full path", list[0])
	}
	list = withParameters(list)
	for i, isCode := range formula.CodeArguments(list) {
		if isCode && marked.MatchString(list[i]) {
			r.notef("%s would be run as code by the program, so the action fails unless its value is a plain word; pass it to a script of your own as an argument",
				printMarks.Replace(marked.FindString(list[i])))
		}
	}
	r.exec(list, opt)
	return nil
}

var windowsPath = regexp.MustCompile(`^([A-Za-z]:|%[A-Za-z]+%|\\\\)|\.(bat|cmd|exe|ps1|vbs)$`)

// exec sets the rule's actions for a program. A script is translated into actions if possible; anything else
// becomes an exec action.
func (r *rule) exec(args []string, opt *Options) {
	program := args[0]
	base := path.Base(program)
	isScript := slices.Contains([]string{".sh", ".ksh", ".bash", ""}, path.Ext(base)) && strings.Contains(program, "/")
	note := "add " + program + " to exec.allow in the configuration file"
	switch text, found := "", false; {
	case !isScript:
	case opt.Script == nil:
		if path.Ext(base) != "" {
			note += ", or import with --scripts to replace the script"
		}
	default:
		if text, found = opt.Script(base); !found {
			note += "; " + base + " is not in the folder of scripts"
			break
		}
		actions, err := r.script(text, args)
		if err != nil {
			note += "; " + base + " is not replaced: " + err.Error()
			break
		}
		r.actions = actions
		verbs := make([]string, len(actions))
		for i := range actions {
			verbs[i] = string(actions[i].verb)
		}
		r.notef("%s became %s", base, strings.Join(verbs, " and "))
		return
	}
	r.actions = []action{{verb: sample.VerbExec, args: args}}
	r.notef("%s", note)
}

var echoes = regexp.MustCompile(`^(?:/\S*/)?(?:echo|printf)\s+(?:-e\s+)?(?:"([^"]*)"|'([^']*)'|([^|"']+?))\s*\|\s*(?:\S*/)?runmqsc(?:\s+-e)?(?:\s+["']?([^\s"'|;&<>]+)["']?)?(?:\s*>\s*/dev/null(?:\s+2>&1)?)?\s*$`)

// piped recognizes an MQSC command that a shell pipes into runmqsc. It returns the command and the queue
// manager.
func piped(text string) (command, qmgr string, ok bool) {
	m := echoes.FindStringSubmatch(text)
	if m == nil {
		return "", "", false
	}
	return strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(m[1]+m[2]+m[3]), `\n`)), m[4], true
}

// own reports whether a name refers to the rule's current item: either it is the mark or placeholder of the
// attribute, or the rule watches only that name.
func (r *rule) own(name, attribute string) bool {
	if name == placeholder(attribute) || name == mark(attribute) {
		return true
	}
	if attribute == "QMGR" && r.group != sample.GroupQMgr {
		return len(r.distribution) == 1 && r.distribution[0] == name
	}
	return ownName[r.group] == attribute && len(r.watch) == 1 && r.watch[0] == name
}

// placeholder returns a valid MQSC name that replaces a marked name during parsing.
func placeholder(attribute string) string { return "ROW." + attribute }

// mqsc translates one MQSC command. It also returns a short form of the command for use in notes.
func (r *rule) mqsc(text, qmgr string) (action, string, error) {
	if qmgr != "" && !r.own(qmgr, "QMGR") {
		return action{}, "", fmt.Errorf("it goes to the queue manager %s, and a daemon acts only on its own", printMarks.Replace(qmgr))
	}
	c, err := mqsc.ParseCommand(marked.ReplaceAllString(text, "ROW.$1"))
	if err != nil {
		return action{}, "", fmt.Errorf("its MQSC command cannot be read: %w", err)
	}
	head := c.Verb + " " + c.Noun
	switch {
	case head == "ALTER QLOCAL" && r.group == sample.GroupQueue && r.own(c.Name, "QUEUE"):
		if a, name, ok := lever(c.Params); ok {
			return a, head + " " + name, nil
		}
	case head == "START CHANNEL" && len(c.Params) == 0 && r.group == sample.GroupChannel && r.own(c.Name, "CHANNEL"):
		return action{verb: sample.VerbStartChannel, value: "true"}, head, nil
	case head == "STOP CHANNEL" && r.group == sample.GroupChannel && r.own(c.Name, "CHANNEL"):
		if len(c.Params) == 0 {
			return action{verb: sample.VerbStopChannel, value: "true"}, head, nil
		}
		if p := c.Params[0]; len(c.Params) == 1 && p.Keyword == "MODE" && len(p.Values) == 1 {
			return action{verb: sample.VerbStopChannel, value: p.Values[0]}, head, nil
		}
	case (head == "SUSPEND QMGR" || head == "RESUME QMGR") && r.group == sample.GroupQMgr:
		if p, ok := c.Param("CLUSTER"); ok && len(c.Params) == 1 && len(p.Values) == 1 {
			return action{verb: sample.Verb(strings.ToLower(c.Verb)), value: p.Values[0]}, head, nil
		}
	}
	return action{verb: sample.VerbMQSC, value: text}, head, nil
}

// lever translates the attributes of an ALTER if a single put, rank or priority action can set them.
func lever(params []mqsc.Param) (action, string, bool) {
	var a action
	name := ""
	for _, p := range params {
		if len(p.Values) != 1 {
			return a, "", false
		}
		verb, known := map[string]sample.Verb{
			"PUT": sample.VerbPut, "CLWLRANK": sample.VerbRank, "CLWLPRTY": sample.VerbPriority,
		}[p.Keyword]
		switch {
		case known && a.verb == "":
			a.verb = verb
			a.value = p.Values[0]
			name = p.String()
		case p.Keyword == "CLWLUSEQ" && p.Values[0] == "ANY" && len(params) == 2:
			a.useq = true
		default:
			return a, "", false
		}
	}
	if a.useq && a.verb == sample.VerbPut { // put has no useq, so the command stays MQSC
		return a, "", false
	}
	a.useq = a.useq || (a.verb == sample.VerbPriority && a.value == "0")
	return a, name, a.verb != ""
}

// mover reports whether a command runs the program q to get the messages of the item's queue and put them to
// the cluster again.
func (r *rule) mover(list []string) bool {
	if path.Base(list[0]) != "q" {
		return false
	}
	from, to := false, false
	for i := 1; i < len(list); i++ {
		option, value := list[i], ""
		if len(option) < 2 || option[0] != '-' {
			return false
		}
		value = option[2:]
		if value == "" && i+1 < len(list) {
			i++
			value = list[i]
		}
		switch option[1] {
		case 'I', 'i':
			from = r.own(value, "QUEUE")
		case 'o':
			to = r.own(value, "QUEUE")
		case 'm':
			if !r.own(value, "QMGR") {
				return false
			}
		case 'p':
		default:
			return false
		}
	}
	return from && to
}

// shellWords splits a command into words as a shell does. If the command uses syntax that needs a shell, that
// syntax is returned as meta.
func shellWords(text string) (list []string, meta string, err error) {
	var b strings.Builder
	begun := false
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case c == '\'' || c == '"':
			end := strings.IndexByte(text[i+1:], c)
			if end < 0 {
				return nil, "", fmt.Errorf("it has no closing %c", c)
			}
			inner := text[i+1 : i+1+end]
			if c == '"' && strings.ContainsAny(inner, "$`") {
				return nil, string(inner[strings.IndexAny(inner, "$`")]), nil
			}
			b.WriteString(inner)
			begun = true
			i += end + 1
		case c == ' ' || c == '\t':
			if begun {
				list = append(list, b.String())
				b.Reset()
				begun = false
			}
		case c == '=' && len(list) == 0 && !strings.Contains(b.String(), "/"):
			return nil, b.String() + "=", nil
		case strings.IndexByte("|&;<>$`()*?[\n", c) >= 0, !begun && (c == '~' || c == '#'),
			c == '\\' && len(list) > 0 && !windowsPath.MatchString(list[0]):
			end := i + 1
			for end < len(text) && text[end] == c {
				end++
			}
			return nil, strings.TrimSpace(strings.ReplaceAll(text[i:end], "\n", "several lines")), nil
		default:
			b.WriteByte(c)
			begun = true
		}
	}
	if begun {
		list = append(list, b.String())
	}
	return list, "", nil
}
