package schema

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/situationd/situationd/internal/util/alertlabel"
	"github.com/situationd/situationd/situations/rulefile"
)

// anyOf matches a value that has at least one of the forms.
func anyOf(forms ...any) node { return node{"anyOf": forms} }

func listOf(item node) node { return node{"type": "array", "items": item} }

// nonEmptyList matches a list with at least one item.
func nonEmptyList(item node) node { return node{"type": "array", "items": item, "minItems": 1} }

// oneOrMore matches a single item, or a non-empty list of items.
func oneOrMore(item node) node { return anyOf(item, nonEmptyList(item)) }

// words matches one of the given words in any case, as the loaders do. The enum gives editors the spellings
// to suggest.
func words(list ...string) node {
	offered := make([]any, len(list))
	patterns := make([]string, len(list))
	for i, word := range list {
		offered[i] = word
		patterns[i] = anyCase(word)
		if word == "true" { // YAML reads an unquoted true as a boolean
			offered[i] = true
		}
	}
	return anyOf(node{"enum": offered}, node{"type": "string", "pattern": "^(" + strings.Join(patterns, "|") + ")$"})
}

func anyCase(word string) string {
	var b strings.Builder
	for _, r := range word {
		if up := unicode.ToUpper(r); unicode.IsLetter(r) {
			fmt.Fprintf(&b, "[%c%c]", up, unicode.ToLower(r))
			continue
		}
		b.WriteRune(r)
	}
	return b.String()
}

// integer matches an integer in a range. It also matches a quoted integer, whose range it does not check.
func integer(least, most int) node {
	return anyOf(node{"type": "integer", "minimum": least, "maximum": most}, node{"type": "string", "pattern": "^(0|[1-9][0-9]*)$"})
}

// namedMap matches a map whose keys are identifiers that the user chooses.
func namedMap(value node) node {
	return node{"type": "object", "propertyNames": matching("^[A-Za-z_][A-Za-z0-9_]*$"), "additionalProperties": value}
}

func matching(pattern string) node { return node{"type": "string", "pattern": pattern} }

const (
	spaces       = `[ \t]*`
	amount       = `(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|ms|s|m|h))`
	anyDuration  = `(\+?` + amount + `+|[0-9]{1,3}d` + amount + `*)`
	someDuration = "^" + spaces + anyDuration + spaces + "$"
)

// shared holds the fragments that several keys use.
var shared = node{
	// YAML may read an unquoted text as a number or a boolean.
	"text":                node{"type": []any{"string", "number", "boolean"}},
	"some-text":           node{"type": []any{"string", "number", "boolean"}, "pattern": `[^\s]`},
	"bool":                anyOf(node{"type": "boolean"}, matching("^(true|True|TRUE|false|False|FALSE)$")),
	"duration":            node{"type": "string", "pattern": someDuration},
	"lasting":             node{"type": "string", "allOf": []any{node{"pattern": someDuration}, node{"pattern": "[1-9]"}}},
	"cron":                matching(`^\s*(@[a-z]+( .*)?|[^\s]+(\s+[^\s]+){4})\s*$`),
	"samples-or-duration": anyOf(refTo("duration"), matching(`^\s*0*[1-9][0-9]*\s*samples?\s*$`)),
	"formula":             node{"type": []any{"string", "boolean"}, "pattern": `[^\s]`},
	"mq-name": node{
		"type": []any{"string", "number", "boolean"}, "minimum": 0,
		"pattern": "^[A-Za-z0-9./_%]+$", "maxLength": 48,
	},
	"mq-pattern": node{
		"type": []any{"string", "number", "boolean"}, "minimum": 0,
		"pattern": `^(![A-Za-z0-9./_%*?]{1,48}|[A-Za-z0-9./_%*?]{1,48}|!?\$[A-Za-z_][A-Za-z0-9_]*)$`,
	},
	"names":          oneOrMore(refTo("mq-pattern")),
	"outside-name":   node{"type": []any{"string", "number", "boolean"}, "pattern": "^[^\\s:()\"'`\\\\]+$", "maxLength": 200},
	"outside-names":  oneOrMore(refTo("outside-name")),
	"situation-name": node{"type": []any{"string", "number", "boolean"}, "pattern": "^[^\\s\"'`\\\\:]+$", "maxLength": 256},
	"severity":       words("fatal", "critical", "major", "minor", "warning", "harmless", "informational", "info"),
	"clusters":       anyOf(node{"const": true}, oneOrMore(node{"allOf": []any{refTo("mq-name"), node{"not": node{"enum": []any{false, "false"}}}}})),
	"http-url":       matching(`^[Hh][Tt][Tt][Pp][Ss]?://[^/@]+(/.*)?$`),
	"host-port":      matching(`^(\[[^\]]*\]|[^:]*):[0-9]{1,5}$`),
	"labels":         node{"type": "object", "propertyNames": node{"pattern": alertlabel.NamePattern}, "additionalProperties": refTo("text")},
	"item":           matching(`^[A-Za-z0-9._%]+(/[A-Za-z0-9./_%]+|/CHANNEL\([A-Za-z0-9./_%]+\)|/QMGR\([A-Za-z0-9./_%]+\)|/(LISTENER|PROCESS|PROBE|HOST)\([^\s:()"'\\\x60]{1,200}\))?$`),
	"loose-words":    anyOf(refTo("text"), listOf(refTo("text"))),
}

// values maps each type in the key tables to its fragment.
var values = map[string]node{
	"text":                               refTo("text"),
	"text or list":                       refTo("loose-words"),
	"name":                               refTo("some-text"),
	"word":                               refTo("some-text"),
	"label":                              refTo("some-text"),
	"hosts":                              refTo("some-text"),
	"header":                             {"type": []any{"string", "integer", "boolean"}, "pattern": "^[A-Za-z0-9-]+$"},
	"file":                               refTo("some-text"),
	"folder":                             refTo("some-text"),
	"file or URL":                        refTo("some-text"),
	"host(port)":                         refTo("some-text"),
	"true or false":                      refTo("bool"),
	"true, false or once":                anyOf(refTo("bool"), words("once")),
	"duration":                           refTo("lasting"),
	"cron line":                          refTo("cron"),
	"duration or cron line":              anyOf(refTo("lasting"), refTo("cron")),
	"samples or duration":                refTo("samples-or-duration"),
	"formula":                            refTo("formula"),
	"severity":                           refTo("severity"),
	"name, pattern or list":              refTo("names"),
	"hours":                              oneOrMore(hoursText),
	"hours or windows":                   anyOf(hoursText, refTo("maintenance"), listOf(anyOf(hoursText, refTo("maintenance")))),
	"number or percent":                  anyOf(node{"type": "integer", "minimum": 0, "maximum": 1000}, matching(`^\s*(0|[1-9][0-9]{0,2}|1000|([1-9]?[0-9]|100)%)\s*$`)),
	"0 to 9":                             integer(0, 9),
	"1 to 99":                            integer(1, 99),
	"URL":                                refTo("http-url"),
	"host:port":                          refTo("host-port"),
	"host:port or none":                  anyOf(node{"const": "none"}, refTo("host-port")),
	"MQSC command":                       matching(`^\s*[A-Za-z]+ +[A-Za-z]+`),
	"managed_system":                     words("managed_system"),
	"each_item or first_item":            words("each_item", "first_item"),
	"after_false, every_sample or map":   anyOf(words("after_false", "every_sample"), refTo("act_again")),
	"duration, cron line or map":         anyOf(refTo("lasting"), refTo("cron"), refTo("sample")),
	"ENABLED or DISABLED":                words("ENABLED", "DISABLED"),
	"put, rank or priority":              words("put", "rank", "priority"),
	"act or notify":                      words("act", "notify"),
	"once or stream":                     words("once", "stream"),
	"peer":                               words("peer"),
	"lower or ignore":                    words("lower", "ignore"),
	"unserved, behind, busy or keeps_up": words("unserved", "behind", "busy", "keeps_up"),
	"none, warns or pages":               words("none", "warns", "pages"),
	"never or map":                       anyOf(words("never"), refTo("alert")),
	"date and time":                      matching(`^[0-9]{4}-[0-9]{2}-[0-9]{2}([T ][0-9]{2}:[0-9]{2}.*)?$`),
	"any or keep":                        words("any", "keep"),
	"true, never or map":                 anyOf(words("true", "never"), refTo("redistribute")),
	"true, cluster or list":              refTo("clusters"),
	"true, QUIESCE, FORCE or TERMINATE":  anyOf(node{"const": "${CHANNEL}"}, words("true", "QUIESCE", "FORCE", "TERMINATE")),
	"true":                               anyOf(node{"const": "${CHANNEL}"}, words("true")),

	"hosted, local, mqi, runmqsc or mqweb": words("hosted", "local", "mqi", "runmqsc", "mqweb"),
	"off":                                  words("off"),
	"modern or v6":                         words("modern", "v6"),
	"local or client":                      words("local", "client"),
	"refuse or warn":                       words("refuse", "warn"),
	"off or percent":                       matching(`^(off|[1-9][0-9]?%|100%)$`),
	"trace, debug, info, warn or error":    words("trace", "debug", "info", "warn", "error"),
	"text or json":                         words("text", "json"),
	"size or off":                          matching(`^(off|0*[1-9][0-9]{0,3}(MB|GB))$`),

	"QMGR/QUEUE, QMGR/CHANNEL(NAME) or QMGR": refTo("item"),
}

var proxyURL = matching(`^([Hh][Tt][Tt][Pp][Ss]?|[Ss][Oo][Cc][Kk][Ss]5[Hh]?)://[^/@]+(/.*)?$`)

// ownValues holds the fragments of individual keys, by "place.name". They take precedence over values.
var ownValues = map[string]node{
	"a clients file.members":  nonEmptyList(refTo("a member")),
	"a clients file.defaults": anyOf(node{"type": "null"}, refTo("the defaults")),

	"a rule file.version":    {"enum": []any{3, 2, "3", "2"}},
	"a rule file.timezone":   matching("^[A-Za-z]"),
	"a rule file.situations": anyOf(node{"type": "null"}, listOf(refTo("a situation"))),

	"a rule file.lists":  namedMap(oneOrMore(refTo("text"))),
	"a rule file.macros": namedMap(refTo("some-text")),
	"a rule file.probes": listOf(refTo("a probe")),
	"a probe.name":       {"allOf": []any{refTo("situation-name"), node{"pattern": "^[^/()]+$"}}},
	"a probe.attributes": oneOrMore(matching("^[A-Z][A-Z0-9_]{0,47}(:text)?$")),
	"watch.probe":        refTo("text"),
	"watch.type":         oneOrMore(words("local", "alias", "remote", "transmission")),
	"watch.item":         refTo("outside-names"),
	"watch.host":         refTo("outside-names"),
	"watch.process":      oneOrMore(node{"allOf": []any{refTo("outside-name"), node{"pattern": "^[^!]"}}}),
	"a probe.command":    nonEmptyList(refTo("text")),

	"a situation.name":         refTo("situation-name"),
	"a situation.renamed_from": refTo("situation-name"),
	"a situation.actions":      listOf(refTo("an action")),
	"a situation.on_clear":     anyOf(words("revert"), listOf(refTo("an action"))),
	"a situation.expect":       oneOrMore(refTo("mq-name")),
	"guard.dwell":              anyOf(node{"const": 0}, matching(`^\s*0( samples)?\s*$`), refTo("samples-or-duration")),
	"until.situation":          refTo("situation-name"),
	"availability.name":        refTo("situation-name"),

	"an action.exec":     nonEmptyList(refTo("text")),
	"an action.attempts": integer(1, 1000),
	"an action.webhook":  matching(`^[Hh][Tt][Tt][Pp][Ss]?://[^/@$&]+(/.*)?$`),
	"redistribute.rate":  integer(1, rulefile.MaxRate),
	"redistribute.limit": integer(1, rulefile.MaxLimit),
	"alert.runbook":      matching(`^([A-Za-z][A-Za-z0-9+.-]*:.*)?$`),
	"alert.labels":       refTo("labels"),

	"a rule-test file.rule_files": oneOrMore(refTo("text")),
	"a rule-test file.tests":      oneOrMore(refTo("a test")),
	"a test.items": {"type": "object", "additionalProperties": node{
		"type": "object", "additionalProperties": node{"type": []any{"string", "number", "boolean"}, "pattern": `[^\s]`},
	}},
	"a test.expect":          oneOrMore(refTo("an expectation")),
	"an expectation.at":      anyOf(node{"const": 0}, node{"const": "0"}, refTo("duration")),
	"an expectation.item":    anyOf(node{"const": ""}, refTo("item")),
	"an expectation.note":    {}, // any value, since the loader ignores it
	"an expectation.active":  refTo("loose-words"),
	"an expectation.actions": refTo("loose-words"),
	"an expectation.would":   refTo("loose-words"),
	"an expectation.skipped": refTo("loose-words"),
	"an expectation.alerts":  listOf(node{"type": "object", "additionalProperties": refTo("text")}),

	"the configuration file.rules":         nonEmptyList(refTo("some-text")),
	"the configuration file.automation":    listOf(refTo("some-text")),
	"the configuration file.alertmanagers": listOf(refTo("an alertmanager")),
	"the configuration file.alert_labels":  siteLabels,
	"the configuration file.peers":         listOf(refTo("a peer")),
	"the configuration file.webhooks":      listOf(refTo("a webhook")),
	"the configuration file.startup_grace": refTo("duration"),
	"queue_manager.name":                   refTo("mq-name"),
	"queue_manager.repository":             refTo("mq-name"),
	"hosted.mqsc":                          listOf(refTo("some-text")),
	"runmqsc.command":                      nonEmptyList(refTo("some-text")),
	"mqweb.gateway":                        refTo("text"),
	"http.web_config":                      refTo("text"),
	"http.operators":                       listOf(refTo("some-text")),
	"proxy.from":                           nonEmptyList(matching(`^[0-9A-Fa-f:.]+(/[0-9]{1,3})?$`)),
	"exec.allow":                           listOf(refTo("some-text")),
	"mqsc.allow":                           listOf(refTo("some-text")),
	"limits.budget":                        integer(1, 100000),
	"a header.values":                      listOf(refTo("some-text")),
	"a header.files":                       listOf(refTo("some-text")),
	"oauth2.scopes":                        listOf(refTo("some-text")),
	"an alertmanager.http_headers":         {"type": "object", "additionalProperties": refTo("a header")},
	"a peer.scheme":                        words("http", "https"),
	"a peer.http_headers":                  {"type": "object", "additionalProperties": refTo("a header")},
	"a webhook.http_headers":               {"type": "object", "additionalProperties": refTo("a header")},
	"an alertmanager.proxy_url":            proxyURL,
	"a peer.proxy_url":                     proxyURL,
	"a webhook.proxy_url":                  proxyURL,
	"oauth2.proxy_url":                     proxyURL,
	"mqweb.proxy_url":                      proxyURL,
	"oauth2.endpoint_params":               {"type": "object", "additionalProperties": refTo("some-text")},
}

// siteLabels is the value of alert_labels.
var siteLabels = node{
	"type": "object", "maxProperties": alertlabel.MaxLabels, "additionalProperties": refTo("some-text"),
	"propertyNames": node{"pattern": alertlabel.NamePattern, "not": anyOf(node{"enum": alertlabel.Reserved()}, node{"pattern": "^__"})},
}

// hoursText is an entry of served, during or maintenance. It has a weekday, a date or a range of times.
var hoursText = matching(`([Mm][Oo][Nn]|[Tt][Uu][Ee]|[Ww][Ee][Dd]|[Tt][Hh][Uu]|[Ff][Rr][Ii]|[Ss][Aa][Tt]|[Ss][Uu][Nn]|2[0-9]{3}-[0-9]{2}-[0-9]{2}|[0-9]:[0-5][0-9] ?- ?[0-2]?[0-9]:[0-5][0-9])`)
