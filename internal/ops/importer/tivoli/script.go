package tivoli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// maxScript is the maximum number of lines in a script. A script that a rule can replace is short.
const maxScript = 500

// These patterns match shell conditions that only test whether arguments are present. A test of their values
// is part of the script's logic and cannot be skipped.
const (
	argTest  = `(?:"?\$#"?\s+(?:-[a-z]{2}|!?==?)\s+"?\d+"?|-[zn]\s+"?\$\{?\w+\}?"?)`
	argGroup = `\[\s+` + argTest + `(?:\s+-[ao]\s+` + argTest + `)*\s+\]`
	argTests = argGroup + `(?:\s*(?:\|\||&&)\s*` + argGroup + `)*`
)

var (
	variable   = regexp.MustCompile(`\$(?:\{([A-Za-z0-9_]+)\}|([A-Za-z_][A-Za-z0-9_]*|[0-9]))`)
	assignment = regexp.MustCompile(`^(?:export\s+)?([A-Za-z_][A-Za-z0-9_]*)=(?:"([^"]*)"|'([^']*)'|([^\s"'` + "`" + `;|&()]*))$`)
	hereText   = regexp.MustCompile(`^(?:\S*/)?runmqsc(?:\s+-e)?(?:\s+["']?([^\s"'|;&<>]+)["']?)?\s*<<-?\s*["']?(\w+)["']?(?:\s*>\s*/dev/null)?$`)
	ifArgs     = regexp.MustCompile(`^if\s+` + argTests + `\s*;?\s*(?:then)?$`)
	checkArgs  = regexp.MustCompile(`^` + argTests + `\s*(?:\|\||&&)\s*(?:exit(?:\s+\d+)?|\{[^{}]*\bexit(?:\s+\d+)?\s*;?\s*\})$`)
	exits      = regexp.MustCompile(`^exit(?:\s+\S+)?$`)
	idleLine   = regexp.MustCompile(`^(?:set\s+[-+][a-z]+|:|\.\s+\S*setmqenv\b.*)$`)
	message    = regexp.MustCompile(`^(?:echo|printf)\s[^|` + "`" + `]*$`)
)

// script translates the lines of a script into actions. The error names the first line that is not
// understood; the rule then runs the script instead.
func (r *rule) script(text string, args []string) ([]action, error) {
	text, err := decode([]byte(text))
	if err != nil {
		return nil, err
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	if len(lines) > maxScript {
		return nil, fmt.Errorf("it has more than %d lines", maxScript)
	}
	values := map[string]string{}
	for i, a := range args {
		values[strconv.Itoa(i)] = a
	}
	var out []action
	for i := 0; i < len(lines); i++ {
		line := strings.TrimSpace(lines[i])
		bad := fmt.Errorf("line %d is not understood: %s", i+1, line)
		if exits.MatchString(line) {
			break
		}
		if line == "" || line[0] == '#' || idleLine.MatchString(line) || checkArgs.MatchString(line) {
			continue
		}
		if ifArgs.MatchString(line) {
			end := argumentCheck(lines, i)
			if end < 0 {
				return nil, bad
			}
			i = end
			continue
		}
		if m := assignment.FindStringSubmatch(line); m != nil {
			if values[m[1]], err = expand(m[2]+m[3]+m[4], values); err != nil {
				return nil, bad
			}
			continue
		}
		command, err := expand(line, values)
		if err != nil {
			return nil, bad
		}
		if m := hereText.FindStringSubmatch(command); m != nil {
			end := slices.IndexFunc(lines[i+1:], func(l string) bool { return strings.TrimSpace(l) == m[2] })
			if end < 0 {
				return nil, bad
			}
			for _, l := range lines[i+1 : i+1+end] {
				if out, err = r.scriptCommand(out, l, m[1], values); err != nil {
					return nil, bad
				}
			}
			i += end + 1
			continue
		}
		if out, err = r.scriptLine(out, command); err != nil {
			return nil, bad
		}
	}
	if len(out) == 0 {
		return nil, errors.New("it does nothing that a rule can do")
	}
	return out, nil
}

var errNotUnderstood = errors.New("not understood")

// scriptLine translates a one-line command.
func (r *rule) scriptLine(out []action, line string) ([]action, error) {
	if text, qmgr, ok := piped(line); ok {
		return r.scriptCommand(out, text, qmgr, nil)
	}
	list, meta, err := shellWords(line)
	switch {
	case err != nil || meta != "" || len(list) == 0:
		return nil, errNotUnderstood
	case r.mover(list) && slices.ContainsFunc(out, func(a action) bool { return a.lowers() }):
		return append(out, action{verb: sample.VerbRedistribute}), nil
	}
	return nil, errNotUnderstood
}

// scriptCommand translates a line of MQSC that a script hands to runmqsc.
func (r *rule) scriptCommand(out []action, text, qmgr string, values map[string]string) ([]action, error) {
	text, err := expand(strings.TrimSpace(text), values)
	if err != nil {
		return nil, err
	}
	if text == "" || text[0] == '*' || strings.EqualFold(text, "end") {
		return out, nil
	}
	a, _, err := r.mqsc(text, qmgr)
	if err != nil || a.verb == sample.VerbMQSC {
		return nil, errNotUnderstood
	}
	return append(out, a), nil
}

// argumentCheck returns the index of the line that ends an if block, if the block only prints a message and
// exits. Otherwise it returns -1.
func argumentCheck(lines []string, from int) int {
	for i := from + 1; i < len(lines); i++ {
		switch line := strings.TrimSpace(lines[i]); {
		case line == "fi":
			return i
		case line == "", line == "then", line[0] == '#', exits.MatchString(line), idleLine.MatchString(line), message.MatchString(line):
		default:
			return -1
		}
	}
	return -1
}

// expand replaces shell variables with their values. It fails if a variable is unknown.
func expand(text string, values map[string]string) (string, error) {
	missing := false
	out := variable.ReplaceAllStringFunc(text, func(found string) string {
		v, ok := values[strings.Trim(found, "${}")]
		missing = missing || !ok
		return v
	})
	if missing {
		return "", errNotUnderstood
	}
	return out, nil
}
