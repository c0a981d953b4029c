package accept

import (
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/config"
)

// hidden replaces names and addresses in a report.
const hidden = "[hidden]"

// addresses matches the forms in which errors name hosts and files. MQ object names are in upper case, so
// they do not match.
var addresses = regexp.MustCompile(strings.Join([]string{
	`[a-z][a-z0-9+.-]*://[^\s"']+`,                                // a URL, perhaps with a password
	`\b\d{1,3}(\.\d{1,3}){3}\b`,                                   // IPv4
	`(?i:[0-9a-f]*::[0-9a-f:]*[0-9a-f]|([0-9a-f]+:){7}[0-9a-f]+)`, // IPv6
	`\b[a-z][a-z0-9-]*(\.[a-z0-9-]+)+\b`,                          // a name with a domain
	`\b[a-z][a-z0-9-]*(\(\d{2,5}\)|:\d{2,5}\b)`,                   // a name with a port
	`\B/[^\s"':]+`, // a path
}, "|"))

// Redact removes addresses, paths and the given words from the texts of the steps, so that a user
// can send the report to others.
func (r *Report) Redact(words []string) {
	words = slices.DeleteFunc(slices.Clone(words), func(w string) bool { return w == "" })
	slices.SortFunc(words, func(a, b string) int { return len(b) - len(a) }) // longest first, since one word may contain another
	for i := range r.Steps {
		text := addresses.ReplaceAllString(r.Steps[i].Text, hidden)
		for _, word := range words {
			// Whole words only: a host may be called "a", or "queue".
			whole := regexp.MustCompile(`(^|[^\w])` + regexp.QuoteMeta(strings.ToValidUTF8(word, "")) + `($|[^\w])`)
			text = whole.ReplaceAllString(text, "${1}"+hidden+"${2}")
		}
		r.Steps[i].Text = text
	}
}

// Private returns the words that a report about these queue managers must not contain: their
// hosts, users and passwords, the arguments of their commands, and the name of this host.
func Private(qmgrs ...*config.QueueManager) []string {
	host, _ := os.Hostname() // an unknown host name cannot appear in the report
	words := []string{host}
	for _, q := range qmgrs {
		words = append(words, q.MQI.User, q.MQWeb.User)
		for address := range strings.SplitSeq(q.MQI.Host, ",") {
			name, _, _ := strings.Cut(address, "(")
			words = append(words, strings.TrimSpace(name))
		}
		if u, err := url.Parse(q.MQWeb.URL); err == nil {
			words = append(words, u.Hostname())
		}
		for _, file := range []string{q.MQI.PasswordFile, q.MQI.KeyPasswordFile, q.MQWeb.PasswordFile} {
			if password, err := os.ReadFile(file); err == nil {
				words = append(words, strings.TrimSpace(string(password)))
			}
		}
		for _, arg := range q.RunMQSC.Command {
			if arg != "runmqsc" && arg != q.Name && !strings.HasPrefix(arg, "-") {
				words = append(words, strings.FieldsFunc(arg, func(r rune) bool { return r == '@' || r == '=' })...)
			}
		}
	}
	return words
}
