package schema

import "github.com/situationd/situationd/situations/rulefile"

func required(names ...string) node {
	list := make([]any, len(names))
	for i, name := range names {
		list[i] = name
	}
	return node{"required": list}
}

// exactlyOne requires exactly one of the keys.
func exactlyOne(names ...string) node {
	choices := make([]any, len(names))
	for i, name := range names {
		choices[i] = required(name)
	}
	return node{"oneOf": choices}
}

func anyRequired(names ...string) node { return node{"anyOf": exactlyOne(names...)["oneOf"]} }

// when returns an if/then schema: a value that matches condition must also match then.
func when(condition, then node) node { return node{"if": condition, "then": then} }

func allOf(parts ...any) node { return node{"allOf": parts} }

func with(key string, value node) node { return node{"properties": node{key: value}} }

func isTrue(key string) node { return allOf(required(key), with(key, words("true"))) }

// shapes holds the constraints between the keys of each place: which keys are required, and which exclude
// each other.
var shapes = map[string]node{
	"a clients file": required("members"),
	"a member":       required("qmgr"),

	"a rule file": required("version", "situations"),
	"a situation": {
		"if":   required("availability"),
		"then": node{"maxProperties": 1},
		"else": allOf(required("name", "watch"), anyRequired("formula", "expect", "during")),
	},
	"watch": allOf(exactlyOne("queue", "channel", "qmgr", "listener", "process", "probe", "host"), when(required("item"), required("probe")),
		when(required("type"), required("queue")), when(required("cluster"), anyRequired("queue", "channel", "qmgr"))),
	"sample":      required("every"),
	"act_again":   required("after"),
	"until":       {"minProperties": 1},
	"maintenance": required("cron", "for"),
	"availability": allOf(
		required("queue", "by"),
		when(node{"properties": node{"queue": node{"type": "array"}}}, required("name")),
		when(required("even_if_bound"), with("by", words("put"))),
	),
	"an action": allOf(
		exactlyOne(rulefile.ActionVerbs()...),
		when(required("redistribute"), node{"maxProperties": 1}),
		with("redistribute", node{"not": node{"type": "object", "anyOf": anyRequired("backlog", "early", "to_idle", "max_job")["anyOf"]}}), // only in an availability rule
		when(required("allow_last"), anyRequired("put", "rank", "priority", "weight", "stop_channel", "suspend")),
		when(required("even_if_bound"), required("put")),
		when(required("while_down"), required("exec")),
		when(required("useq"), anyRequired("rank", "priority")),
	),

	"redistribute": allOf(
		when(isTrue("to_idle"), allOf(isTrue("backlog"), isTrue("early"))),
		when(required("max_job"), allOf(isTrue("to_idle"), required("backed_out"), with("backed_out", words("once")))),
	),
	"stop_connection": required("idle"),
	"a probe":         allOf(required("name"), exactlyOne("http", "tcp", "command"), when(required("items"), required("command")), when(required("attributes"), required("items"))),

	"a rule-test file": required("rule_files", "tests"),
	"a test":           required("items", "expect"),
	"an expectation": allOf(
		required("at"),
		when(anyRequired("active", "stale", "state", "on_trial", "fails", "held"), required("item")),
	),

	"the configuration file": required("queue_manager", "rules"),
	"queue_manager": allOf(
		required("name"),
		when(required("hosted"), connectIs("hosted")),
		when(required("mqi"), connectIs("mqi")),
		when(required("runmqsc"), connectIs("runmqsc")),
		when(required("mqweb"), connectIs("mqweb")),
		when(allOf(required("connect"), connectIs("mqweb")), required("mqweb")),
		when(required("time_zone"), allOf(required("connect"), node{"properties": node{"connect": words("mqi", "runmqsc", "mqweb")}})),
		when(required("repository"), allOf(required("connect"), node{"properties": node{"connect": words("runmqsc", "mqweb")}})),
	),
	"mqi": allOf(
		when(required("channel"), required("host")),
		when(required("host"), required("channel")),
		when(required("password_file"), required("user")),
		when(required("key_repository_password_file"), required("key_repository")),
		when(required("key_repository"), required("ccdt")),
		node{"not": required("channel", "ccdt")},
		when(allOf(required("binding"), node{"properties": node{"binding": words("client")}}), anyRequired("channel", "ccdt")),
	),
	"mqweb": allOf(
		required("url"),
		when(required("user"), required("password_file")),
		when(required("password_file"), required("user")),
	),
	"tls_config": allOf(
		when(required("cert_file"), required("key_file")),
		when(required("key_file"), required("cert_file")),
	),
	"http":  allOf(required("listen"), when(required("proxy"), required("external_url"))),
	"proxy": required("from"),
	"hosted": allOf(
		when(required("web_config"), required("rest")),
		when(anyRequired("amqp_config", "amqp_idle_timeout"), required("amqp")),
	),
	"an alertmanager": required("url"),
	"a peer":          allOf(exactlyOne("url", "file"), when(required("scheme"), required("file"))),
	"a webhook":       required("url"),
	"basic_auth":      anyRequired("username", "username_file"),
	"authorization":   required("credentials_file"),
}

// connectIs requires the key connect to have the given value.
func connectIs(way string) node {
	return allOf(required("connect"), node{"properties": node{"connect": words(way)}})
}
