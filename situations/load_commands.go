package situations

import (
	"net/url"
	"regexp"
	"strings"
	"unicode"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations/yamlfile"
)

var mqscStart = regexp.MustCompile(`^[A-Za-z]+ +[A-Za-z]+`)

// readMQSC reads a single MQSC command on one line. The daemon file decides whether its verb is allowed.
func (l actionLoader) readMQSC(n *yaml.Node) string {
	s := strings.TrimSpace(l.readText(n, "mqsc"))
	switch {
	case s == "":
		if l.Count() == 0 || yamlfile.Follow(n).Value == "" {
			l.Fail(l.At(n), "missing", l.group.exampleCommand(), "mqsc has no command")
		}
	case strings.ContainsFunc(s, func(r rune) bool { return r == '\n' || unicode.IsControl(r) }):
		l.Fail(l.At(n), "value", "write each command as an item of its own", "a command must be on one line")
		return ""
	case !mqscStart.MatchString(s):
		l.Fail(l.At(n), "value", l.group.exampleCommand(), "a command begins with a verb and an object type")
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
	text, _ := ExpandAddress(s, &Row{Queue: Item{l.group, "Q"}.String()})
	u, err := url.Parse(text)
	switch {
	case strings.ContainsAny(hostOfURL(s), "$&"):
		l.Fail(l.At(n), "url", "", "the host must be a fixed name; names are replaced only after it")
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		l.Fail(l.At(n), "url", "write: webhook: https://...", "webhook is an http or https address")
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
