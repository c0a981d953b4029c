package yamlfile

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/redact"
)

// Problems appear in logs and HTTP responses, so they never quote a line that may contain a secret. The search
// works on the raw text, because most problems concern a file that YAML cannot parse. A false match only omits
// the source line from the problem.
var (
	// secretName matches the names of keys, variables and options with a secret, also when they are misspelt.
	secretName = regexp.MustCompile(`(?i)pas+w|pas+ord|passphrase|kennwort|secret|token|credential|api.?key|private.?key|` +
		`(pwd|cookie|authorization|basic.?auth(.?users?)?|oauth2|http_headers|endpoint_params)$|(^|[_.-])(pw|pass|auth)$|^key$`)
	// harmlessName matches the names whose value only says where a secret is.
	harmlessName = regexp.MustCompile(`(?i)(file|url)$`)
	// assignment matches a name before its value: "name:", name=, NAME( and --name.
	assignment = regexp.MustCompile(`([\w.-]+)["']?\s*[:=(]|--([\w-]+)["',\s]`)
	// secretValue matches text that is a secret under any name: a bcrypt hash, a line of a key in PEM, the
	// value of an Authorization header, the login of curl, and a login before a host.
	secretValue = regexp.MustCompile(`\$2[a-z]?\$\d\d\$|PRIVATE KEY-----|^\s*[A-Za-z0-9+/]{60,76}\s*$|\b(Bearer|Basic) [\w+/=.-]{8}|` +
		`(^|[\s"'\[])(-u|--user)["',\s]+[^\s:]+:|(^|[\s"'\[,])[^\s"'/:@\[,]+:[^\s"'/@][^\s"'@]*@`)
	// programLine matches a program with arguments, any of which may be a secret.
	programLine = regexp.MustCompile(`\b(exec|command)["']?\s*:\s*(\[[^,\]]*,|[^\s\[{]+\s+[^\s#])`)
	// leadingKey matches the key at the start of an entry.
	leadingKey = regexp.MustCompile(`^[\s\[-]*["']?([\w.@\\-]+)["']?\s*:`)
	// anyEntry matches a line with a key or an item of a list.
	anyEntry = regexp.MustCompile(`:(\s|$)|["']:|^\s*(- |[\[{])`)
	// placeholder matches the name of an attribute in a text, which is no secret.
	placeholder = regexp.MustCompile(`\$\{[A-Z_]+\}`)
	// word matches the parts of a secret that a message could quote.
	word = regexp.MustCompile(`[^\s,{}\[\]"':;=()?/]+`)
)

func isSecretName(name string) bool {
	return secretName.MatchString(name) && !harmlessName.MatchString(name)
}

// mayHoldSecret checks a single line without the context of its file. Keys inside braces are left to hideSecrets.
func mayHoldSecret(line string) bool { return namedSecretStart(line, func(int) int { return -1 }) >= 0 }

// MarkSecret keeps the line of a value out of all problems. Use it for secrets that only the caller can recognize.
func (d *Document) MarkSecret(n *yaml.Node) { d.secretLines = append(d.secretLines, Follow(n).Line) }

// hideSecrets removes the source lines that may hold a secret, and the secret's words from the texts.
func (d *Document) hideSecrets(problems []Problem) {
	line, from := 0, -1
	var words []string
	for i := range problems {
		p := &problems[i]
		if p.Line != line { // a file in JSON may be one long line
			line, from = p.Line, d.secretStart(p.Source, d.isInSecret(p.Line))
			if from >= 0 {
				words = word.FindAllString(placeholder.ReplaceAllString(p.Source[from:], " "), -1)
			}
		}
		if from < 0 {
			if slices.Contains(d.secretLines, p.Line) || programLine.MatchString(p.Source) {
				p.Source = ""
			}
			continue
		}
		if p.Column+p.Length-1 > utf8.RuneCountInString(p.Source[:from]) { // a problem quotes only the text at its place
			p.Message = d.withoutWords(p.Message, words)
			for j := range p.Help {
				if strings.HasPrefix(p.Help[j], "write") { // other fixes quote nothing
					p.Help[j] = d.withoutWords(p.Help[j], words)
				}
			}
		}
		p.Source = ""
	}
}

// withoutWords hides the given words in a text. It keeps keys and short plain words, because the message itself
// may contain those.
func (d *Document) withoutWords(text string, words []string) string {
	return word.ReplaceAllStringFunc(text, func(w string) string {
		isPlain := len(w) <= 4 && strings.Trim(w, "abcdefghijklmnopqrstuvwxyz") == ""
		if isPlain || d.kind.hasKey(w) || !slices.Contains(words, w) {
			return w
		}
		return redact.Hidden
	})
}

// isInSecret reports whether a line is part of the value of a key with secrets, such as basic_auth. It is also true
// for every line of a file without keys or list items, which may be a password file that was named by mistake.
func (d *Document) isInSecret(line int) bool {
	if d.kind.HasSecrets || !slices.ContainsFunc(d.lines, anyEntry.MatchString) {
		return true
	}
	indent := indentOf(d.line(line))
	if !leadingKey.MatchString(d.line(line)) {
		indent++ // a list, or a value that lost its indentation, may be in the column of its key
	}
	for n := line - 1; n > 0 && indent > 0; n-- {
		text := d.line(n)
		if content := strings.TrimSpace(text); content == "" || content[0] == '#' || indentOf(text) >= indent {
			continue
		}
		if endsInSecret(text) {
			return true
		}
		if leadingKey.MatchString(text) {
			indent = indentOf(text)
		}
	}
	return false
}

// endsInSecret reports whether the value of a key with secrets may continue on the next line.
func endsInSecret(line string) bool {
	depth := 0 // of the braces between a key and the end of the line
	matches := assignment.FindAllStringSubmatchIndex(line, -1)
	for _, m := range slices.Backward(matches) {
		depth, line = depth+strings.Count(line[m[1]:], "{")-strings.Count(line[m[1]:], "}"), line[:m[1]]
		if m[2] >= 0 && isSecretName(line[m[2]:m[3]]) && depth >= 0 {
			return true
		}
	}
	return false
}

// indentOf returns the column of a line's first key or value, counted from 0.
func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " \t-")) }

// secretStart returns the offset from which a line may hold a secret, or -1. inSecret is the result of isInSecret.
func (d *Document) secretStart(line string, inSecret bool) int {
	start := namedSecretStart(line, func(at int) int { return d.firstUnknown(line, at) })
	if inSecret {
		return earliest(start, d.firstUnknown(line, 0))
	}
	return start
}

// namedSecretStart returns the offset of the first secret that its name or its form reveals, or -1. If the value
// of such a name is a map, inMap searches it.
func namedSecretStart(line string, inMap func(at int) int) int {
	start := -1
	for _, m := range assignment.FindAllStringSubmatchIndex(line, -1) {
		if name := line[max(m[2], m[4]):max(m[3], m[5])]; !isSecretName(name) {
			continue
		}
		start = m[1]
		if value := strings.TrimSpace(line[start:]); value == "" || value[0] == '{' {
			start = inMap(start)
		}
		if start >= 0 {
			break
		}
	}
	if m := secretValue.FindStringIndex(line); m != nil {
		return earliest(start, m[0])
	}
	return start
}

// earliest returns the smaller of two offsets, where -1 stands for none.
func earliest(a, b int) int {
	if a < 0 || b < 0 {
		return max(a, b)
	}
	return min(a, b)
}

// firstUnknown returns the offset of the first text that is neither a key nor the value of a known key, or -1.
// It reads from an offset to the end of the line, or to the end of the braces that begin there.
func (d *Document) firstUnknown(line string, at int) int {
	for depth, whole := 0, at == 0; at < len(line); {
		entry, end := line[at:], byte(0)
		if n := strings.IndexAny(entry, "{},"); n >= 0 {
			entry, end = entry[:n], entry[n]
		}
		key, value := "", entry
		if m := leadingKey.FindStringSubmatch(entry); m != nil {
			key, value = m[1], entry[len(m[0]):]
		}
		if strings.Trim(value, " \t[]-") != "" && (!d.kind.hasKey(key) || key == "values") { // values are those of a header
			return at + len(entry) - len(value)
		}
		at += len(entry) + 1
		switch end {
		case '{':
			depth++
		case '}':
			depth--
			if depth == 0 && !whole {
				return -1
			}
		}
	}
	return -1
}
