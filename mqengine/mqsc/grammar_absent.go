package mqsc

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// absentNoun is an MQ noun for a feature that this queue manager lacks. Its definitions are stored, displayed
// and dumped, but have no effect.
type absentNoun struct {
	noun, verbs string
	why         string
}

// Kept reports whether definitions are stored for a noun whose feature is missing.
func Kept(noun string) bool {
	return slices.Contains([]string{"AUTHINFO", "AUTHREC", "CHANNEL", "CHLAUTH", "COMMINFO", "POLICY", "SERVICE", "SUB", "TOPIC"}, noun)
}

const (
	noAuthority    = "the permissions of the queue manager's socket decide who may connect"
	onlyPrincipals = "authority records apply only to programs that set SITUATIOND_PRINCIPAL, and to commands in messages"
	noTopics       = "there is no publish/subscribe"
	noServices     = "the queue manager starts no programs"
	onlyTCP        = "only listeners with TRPTYPE(TCP) run"
)

// absentNouns are the commands of MQ for Multiplatforms that have no entry in forms. If such an entry is
// added, it takes precedence.
var absentNouns = []absentNoun{
	{"APSTATUS", "DISPLAY", "applications are not balanced between queue managers"},
	{"AUTHINFO", "ALTER DEFINE DELETE DISPLAY", noAuthority},
	{"AUTHREC", "DELETE DISPLAY SET", onlyPrincipals},
	{"AUTHSERV", "DISPLAY", noAuthority},
	{"CHANNEL", "PURGE", "there are no telemetry channels"},
	{"CHINIT", "START", "channels always begin with the queue manager"},
	{"CHLAUTH", "DISPLAY SET", "there are no channel authentication records"},
	{"COMMINFO", "ALTER DEFINE DELETE DISPLAY", noTopics},
	{"ENTAUTH", "DISPLAY", onlyPrincipals},
	{"LOG", "SET", "there are no log extents"},
	{"POLICY", "DELETE DISPLAY SET", "messages are not protected by policies"},
	{"PUBSUB", "DISPLAY", noTopics},
	{"QMGR", "REFRESH RESET", "there are no log extents, statistics or configuration events"},
	{"SBSTATUS", "DISPLAY", noTopics},
	{"SERVICE", "ALTER DEFINE DELETE DISPLAY START STOP", noServices},
	{"SUB", "ALTER DEFINE DELETE DISPLAY", noTopics},
	{"SVSTATUS", "DISPLAY", noServices},
	{"TCLUSTER", "DISPLAY", noTopics},
	{"TOPIC", "ALTER DEFINE DELETE DISPLAY", noTopics},
	{"TOPICSTR", "CLEAR", noTopics},
	{"TPSTATUS", "DISPLAY", noTopics},
}

// absentChannels maps MQ's unsupported channel types to the reason.
var absentChannels = map[string]string{
	"AMQP":     "there are no AMQP channels",
	"CLNTCONN": "IBM's clients cannot connect",
	"MQTT":     "there are no telemetry channels",
	"RQSTR":    "channels are SDR, RCVR, CLUSSDR, CLUSRCVR and SVRCONN",
	"SVR":      "channels are SDR, RCVR, CLUSSDR, CLUSRCVR and SVRCONN",
}

// absentListeners maps MQ's unsupported transports to the reason. MQ on Windows has a default listener for each.
var absentListeners = map[string]string{"LU62": onlyTCP, "NETBIOS": onlyTCP, "SPX": onlyTCP}

// absent returns the reason why an MQ command is unsupported, or "" if it is not in absentNouns.
func absent(verb, noun string) string {
	for _, a := range absentNouns {
		if a.noun == noun && slices.Contains(strings.Fields(a.verbs), verb) {
			return a.why
		}
	}
	return ""
}

// isAbsentVerb reports whether any command in absentNouns uses the verb.
func isAbsentVerb(verb string) bool {
	return slices.ContainsFunc(absentNouns, func(a absentNoun) bool { return slices.Contains(strings.Fields(a.verbs), verb) })
}

// absentCommand parses an unsupported command. It checks the syntax, but not the keywords or values.
func (p *parser) absentCommand(c *Command, it item, rest []item) *Error {
	switch {
	case len(it.args) > 1:
		return p.fail(idName, it.args[1], "%s %s takes one name", c.Verb, c.Noun)
	case it.paren && (len(it.args) == 0 || strings.TrimSpace(it.args[0].text) == ""):
		return p.fail(idName, it.span(), "%s %s: the name is blank", c.Verb, c.Noun)
	case it.paren:
		c.Name = strings.TrimRight(it.args[0].text, " ")
	}
	return p.absentKeywords(c, rest)
}

func (p *parser) absentKeywords(c *Command, items []item) *Error {
	seen := map[string]string{}
	for _, it := range items {
		if strings.ContainsFunc(it.key.text, func(r rune) bool { return !(r >= 'A' && r <= 'Z' || r >= '0' && r <= '9') }) {
			return p.fail(idKeyword, it.key, "%s is not a keyword", clip(it.key.text))
		}
		if err := p.once(it.key.text, it, seen); err != nil {
			return err
		}
		param := Param{Keyword: it.key.text}
		if it.paren {
			param.Values = make([]string, len(it.args))
			for i, arg := range it.args {
				param.Values[i] = strings.TrimRight(arg.text, " ")
			}
		}
		c.Params = append(c.Params, param)
	}
	return nil
}

// absentType parses the command if a channel's CHLTYPE or a listener's TRPTYPE is unsupported, and reports whether it did.
func (p *parser) absentType(f *form, c *Command, items []item) (bool, *Error) {
	keyword, reasons := "CHLTYPE", absentChannels
	if c.Noun == "LISTENER" && (c.Verb == "DEFINE" || c.Verb == "ALTER") {
		keyword, reasons = "TRPTYPE", absentListeners
	} else if len(f.kinds) <= 1 {
		return false, nil
	}
	for _, it := range items {
		if it.key.text == keyword && len(it.args) == 1 {
			if why := reasons[it.args[0].text]; why != "" {
				c.Absent, c.Kind = why, object.KindNone
				return true, p.absentKeywords(c, items)
			}
		}
	}
	return false, nil
}
