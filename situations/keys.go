package situations

import (
	"slices"

	"github.com/situationd/situationd/situations/yamlfile"
)

// KeyDoc is one key of a rule file or of a rule-test file.
type KeyDoc = yamlfile.Key

// The sections in which keys appear, as error messages name them.
const (
	placeTop          = "a rule file"
	placeDefaults     = "defaults"
	placeSituation    = "a situation"
	placeWatch        = "watch"
	placeSample       = "sample"
	placeActAgain     = "act_again"
	placeAction       = "an action"
	placeRedistribute = "redistribute"
	placeStop         = "stop_connection"
	placeProbe        = "a probe"
	placeAlert        = "alert"
	placeUntil        = "until"
	placeMaintenance  = "maintenance"
	placeGuard        = "guard"
	placeAvailability = "availability"
	placeTestFile     = "a rule-test file"
	placeTest         = "a test"
	placeExpect       = "an expectation"
)

// Keys lists every key, in the order of the documentation.
func Keys() []KeyDoc { return slices.Concat(ruleKeys, testKeys) }

var (
	ruleKind = &yamlfile.Kind{Begin: "a rule file begins with: version: 2", Keys: ruleKeys}
	testKind = &yamlfile.Kind{Begin: "a rule-test file begins with: rule_files: [rules.yaml]", Keys: testKeys}
)

func keyDoc(section, name, kind, defaultValue, doc string) KeyDoc {
	return KeyDoc{Place: section, Name: name, Type: kind, Default: defaultValue, Doc: doc}
}

var ruleKeys = []KeyDoc{
	keyDoc(placeTop, "version", "1 or 2", "", "version of the format"),
	keyDoc(placeTop, "timezone", "name", "the host's", "time zone of the cron lines of this file"),
	keyDoc(placeTop, "defaults", "map", "", "default values for the situations of this file"),
	keyDoc(placeTop, "situations", "list", "", "the situations"),
	keyDoc(placeTop, "probes", "list", "", "checks that the daemon makes beside its samples"),
	keyDoc(placeTop, "lists", "map", "", "lists that $name stands for, in watch, distribution and formulas"),
	keyDoc(placeTop, "macros", "map", "", "parts of formulas that $name stands for"),

	keyDoc(placeProbe, "name", "text", "", "for PROBE(\"name\") in formulas"),
	keyDoc(placeProbe, "http", "URL", "", "an address that must answer with 2xx"),
	keyDoc(placeProbe, "tcp", "host:port", "", "a port that must take a connection"),
	keyDoc(placeProbe, "command", "list", "", "a program that must end with 0, which the daemon's file allows"),
	keyDoc(placeProbe, "items", "once or stream", "", "the program prints items, one JSON object a line: all until it ends, or sample after sample"),
	keyDoc(placeProbe, "attributes", "list", "", "names of the items' attributes"),
	keyDoc(placeProbe, "every", "duration", "30s", "how often"),
	keyDoc(placeProbe, "timeout", "duration", "10s", "how long one check may take"),

	keyDoc(placeDefaults, "sample", "duration, cron line or map", "", "as in a situation"),
	keyDoc(placeDefaults, "distribution", "name, pattern or list", "all", "as in a situation"),
	keyDoc(placeDefaults, "act_on", "each_item or first_item", "each_item", "as in a situation"),
	keyDoc(placeDefaults, "act_at", "managed_system", "managed_system", "as in a situation"),
	keyDoc(placeDefaults, "act_again", "after_false, every_sample or map", "after_false", "as in a situation"),
	keyDoc(placeDefaults, "for", "samples or duration", "", "as in a situation; version 2"),
	keyDoc(placeDefaults, "clear_for", "samples or duration", "", "as in a situation; version 2"),
	keyDoc(placeDefaults, "max_wait", "duration", "", "as in a situation; version 2"),

	keyDoc(placeSituation, "name", "text", "", "unique; becomes the alert's name"),
	keyDoc(placeSituation, "description", "text", "", "for people"),
	keyDoc(placeSituation, "enabled", "true or false", "true", "a situation that is not enabled is not sampled and keeps its state"),
	keyDoc(placeSituation, "observe", "true or false", "false", "only journal what the actions would do"),
	keyDoc(placeSituation, "watch", "map", "", "items that the situation watches"),
	keyDoc(placeSituation, "sample", "duration, cron line or map", "10s; in version 1 5m, or 30s on IBM MQ", "sampling interval"),
	keyDoc(placeSituation, "distribution", "name, pattern or list", "all", "queue managers on which it runs"),
	keyDoc(placeSituation, "act_on", "each_item or first_item", "each_item", "act on every item, or only on the first that becomes true"),
	keyDoc(placeSituation, "act_at", "managed_system", "managed_system", "the daemon acts only on its own queue manager"),
	keyDoc(placeSituation, "act_again", "after_false, every_sample or map", "after_false", "whether it acts again while it stays true"),
	keyDoc(placeSituation, "formula", "formula", "", "the condition"),
	keyDoc(placeSituation, "recovery", "formula", "the formula is false", "condition that clears it; while neither condition is true, it keeps its state"),
	keyDoc(placeSituation, "for", "samples or duration", "2 samples; in version 1 one, or 2m on IBM MQ", "time for which the condition must be true before it opens"),
	keyDoc(placeSituation, "clear_for", "samples or duration", "1 sample", "time for which it must be over before it clears"),
	keyDoc(placeSituation, "served", "times of the week", "always", "when readers are expected; outside these times it does not open"),
	keyDoc(placeSituation, "actions", "list", "", "actions when it opens"),
	keyDoc(placeSituation, "on_clear", "list or revert", "", "actions when it clears"),
	keyDoc(placeSituation, "alert", "map", "", "alert that is sent while it is open"),
	keyDoc(placeSituation, "severity", "severity", "", "short form of an alert with this severity"),
	keyDoc(placeSituation, "availability", "map", "", "the short form, instead of a named situation"),
	keyDoc(placeSituation, "renamed_from", "text", "", "old name of the situation; its state continues under the new name"),
	keyDoc(placeSituation, "until", "map", "", "other conditions that end it"),
	keyDoc(placeSituation, "maintenance", "list", "", "times at which it does not act, or does not alert"),
	keyDoc(placeSituation, "guard", "map", "", "limits for lowering"),
	keyDoc(placeSituation, "expect", "list", "", "queues that must exist; a missing one makes it true"),
	keyDoc(placeSituation, "max_wait", "duration", "", "the longest wait the SLA allows; check compares it with the interval"),

	keyDoc(placeUntil, "situation", "name", "", "ends it when this situation is open for the same queue"),
	keyDoc(placeUntil, "after", "duration", "", "ends it when it was open for this time"),

	keyDoc(placeMaintenance, "cron", "cron line", "", "begin of the window"),
	keyDoc(placeMaintenance, "for", "duration", "", "length of the window"),
	keyDoc(placeMaintenance, "suppress", "act or notify", "act", "what is suppressed during the window"),

	keyDoc(placeGuard, "min_available", "number or percent", "1", "number of other instances that must stay available"),
	keyDoc(placeGuard, "dwell", "samples or duration", "2 samples", "minimum time between opposite changes"),

	keyDoc(placeWatch, "queue", "name, pattern or list", "", "the queues"),
	keyDoc(placeWatch, "channel", "name, pattern or list", "", "instead of queues: the channels"),
	keyDoc(placeWatch, "qmgr", "name, pattern or list", "", "instead of queues: the daemon's own queue manager, if its name is among these"),
	keyDoc(placeWatch, "cluster", "name, pattern or list", "", "only items of these clusters"),
	keyDoc(placeWatch, "listener", "name, pattern or list", "", "instead of queues: the listeners"),
	keyDoc(placeWatch, "process", "program, pattern or list", "", "instead of queues: programs of the daemon's host; all that match one entry are one item"),
	keyDoc(placeWatch, "probe", "name", "", "instead of queues: a probe of this file"),
	keyDoc(placeWatch, "item", "name, pattern or list", "all", "with probe: only these of its items"),
	keyDoc(placeWatch, "host", "name, pattern or list", "", "instead of queues: the daemon's own host, if its name is among these"),

	keyDoc(placeSample, "every", "duration or cron line", "", "the interval"),
	keyDoc(placeSample, "on_change", "true or false", "false", "sample at once when the queue manager reports a change"),

	keyDoc(placeActAgain, "after", "duration", "", "act again after this long, while it stays true"),

	keyDoc(placeAction, "put", "ENABLED or DISABLED", "", "sets PUT of the queue"),
	keyDoc(placeAction, "rank", "0 to 9", "", "sets CLWLRANK of the queue or channel"),
	keyDoc(placeAction, "priority", "0 to 9", "", "sets CLWLPRTY of the queue or channel"),
	keyDoc(placeAction, "weight", "1 to 99", "", "sets CLWLWGHT of the channel"),
	keyDoc(placeAction, "start_channel", "true", "", "starts the channel"),
	keyDoc(placeAction, "stop_channel", "true, QUIESCE, FORCE or TERMINATE", "", "stops the channel"),
	keyDoc(placeAction, "suspend", "true, cluster or list", "", "suspends the queue manager from its clusters"),
	keyDoc(placeAction, "resume", "true, cluster or list", "", "resumes it"),
	keyDoc(placeAction, "redistribute", "true, never or map", "", "moves the waiting messages to other instances"),
	keyDoc(placeAction, "stop_connection", "map", "", "ends the connections of readers that hang"),
	keyDoc(placeAction, "exec", "list", "", "runs a program with arguments"),
	keyDoc(placeAction, "mqsc", "MQSC command", "", "runs a command whose verb the daemon's file allows"),
	keyDoc(placeAction, "webhook", "URL", "", "posts a JSON document to an address"),
	keyDoc(placeAction, "event", "text", "", "writes a universal message to the journal and the event stream"),
	keyDoc(placeAction, "allow_last", "true or false", "false", "lower even the last instance that could take messages"),
	keyDoc(placeAction, "only_if", "formula", "", "act only if this is true too"),
	keyDoc(placeAction, "retry", "duration", "the sample interval", "wait between attempts"),
	keyDoc(placeAction, "timeout", "duration", "the verb's own", "time limit of one attempt"),
	keyDoc(placeAction, "useq", "any", "", "with priority or rank: also sets CLWLUSEQ(ANY), and restores it"),

	keyDoc(placeRedistribute, "only_if", "formula", "", "move only if this is true"),
	keyDoc(placeRedistribute, "retry", "duration", "the sample interval", "wait between attempts, until the queue is empty"),
	keyDoc(placeRedistribute, "timeout", "duration", "none", "time limit of one attempt"),
	keyDoc(placeRedistribute, "even_if_bound", "true or false", "false", "also move messages that may be bound to this instance"),
	keyDoc(placeRedistribute, "rate", "number", "no limit; 100 on IBM MQ", "most messages a second"),
	keyDoc(placeRedistribute, "limit", "number", "no limit; 10000 on IBM MQ", "most messages of one run"),
	keyDoc(placeRedistribute, "nonpersistent", "true or false", "false", "on IBM MQ: also move messages that are not persistent"),
	keyDoc(placeRedistribute, "address", "true or false", "false", "name the target queue manager, which a clustered alias needs; the message is then fixed to it"),
	keyDoc(placeRedistribute, "confirm", "peer", "", "move only to instances whose daemons confirm that they are served; version 2"),
	keyDoc(placeRedistribute, "backlog", "true or false", "false", "also move messages from behind a reader that hangs or is too slow; availability, version 2"),
	keyDoc(placeRedistribute, "backed_out", "true or false", "false", "also move messages that a reader has backed out, below BOTHRESH; availability, version 2"),

	keyDoc(placeStop, "idle", "duration", "", "a reader hangs that has not asked for a message for so long"),

	keyDoc(placeAlert, "severity", "severity", "warning", "label severity"),
	keyDoc(placeAlert, "summary", "text", "", "annotation summary"),
	keyDoc(placeAlert, "description", "text", "the situation's", "annotation description"),
	keyDoc(placeAlert, "runbook", "URL", "", "annotation runbook_url"),
	keyDoc(placeAlert, "labels", "map", "", "more labels"),

	keyDoc(placeAvailability, "queue", "name, pattern or list", "", "the queues"),
	keyDoc(placeAvailability, "cluster", "name, pattern or list", "", "only queues of these clusters"),
	keyDoc(placeAvailability, "by", "put, rank or priority", "", "the lever"),
	keyDoc(placeAvailability, "name", "text", "the queue", "name of the rule; its situation is NAME.idle"),
	keyDoc(placeAvailability, "observe", "true or false", "false", "as in a situation; no alert unless the rule states one"),
	keyDoc(placeAvailability, "max_wait", "duration", "1m", "the longest time that a message may wait; the other times follow from it; version 2"),
	keyDoc(placeAvailability, "sample", "duration, cron line or map", "a sixth of max_wait, from 1s to 30s", "as in a situation"),
	keyDoc(placeAvailability, "distribution", "name, pattern or list", "all", "as in a situation"),
	keyDoc(placeAvailability, "for", "samples or duration", "2 samples; in version 1 one, or 2m on IBM MQ", "time for which the instance is unserved before it is lowered"),
	keyDoc(placeAvailability, "clear_for", "samples or duration", "2 samples", "time for which the instance is served before it is restored; version 2"),
	keyDoc(placeAvailability, "behind", "lower or ignore", "lower", "whether the age of messages counts for the state of an instance; version 2"),
	keyDoc(placeAvailability, "served", "times of the week", "always", "as in a situation"),
	keyDoc(placeAvailability, "guard", "map", "", "limits for lowering; version 2"),
	keyDoc(placeAvailability, "alert", "never or map", "a warning; in version 1 none", "alert of an instance that is unserved or behind"),
	keyDoc(placeAvailability, "allow_last", "true or false", "false", "lower even the last instance that could take messages"),
	keyDoc(placeAvailability, "redistribute", "true, never or map", "nothing moves; in version 1 true", "as in an action"),
}

var testKeys = []KeyDoc{
	keyDoc(placeTestFile, "rule_files", "list", "", "the rules under test, relative to this file"),
	keyDoc(placeTestFile, "sample", "duration", "the rules' shortest interval; 1m for version 1", "time between two columns"),
	keyDoc(placeTestFile, "start", "date and time", "2000-01-01T00:00:00Z", "time of the first column"),
	keyDoc(placeTestFile, "startup_grace", "duration", "0", "grace of the daemon, at the start of each test"),
	keyDoc(placeTestFile, "tests", "list", "", "the tests"),

	keyDoc(placeTest, "name", "text", "", "for the report"),
	keyDoc(placeTest, "sample", "duration", "the file's", "time between two columns"),
	keyDoc(placeTest, "start", "date and time", "the file's", "time of the first column"),
	keyDoc(placeTest, "items", "map", "", "sampled values, by item and attribute; an item is QMGR/QUEUE, QMGR/CHANNEL(NAME), or QMGR for the queue manager itself"),
	keyDoc(placeTest, "expect", "list", "", "expected results"),

	keyDoc(placeExpect, "at", "duration", "", "time since the first column"),
	keyDoc(placeExpect, "item", "QMGR/QUEUE, QMGR/CHANNEL(NAME) or QMGR", "", "the item"),
	keyDoc(placeExpect, "active", "list", "", "all open situations"),
	keyDoc(placeExpect, "actions", "list", "", "all actions at this time"),
	keyDoc(placeExpect, "would", "list", "", "all actions that observing rules would run at this time"),
	keyDoc(placeExpect, "skipped", "list", "", "blocked and failed actions at this time"),
	keyDoc(placeExpect, "alerts", "list", "", "open alerts, by their labels; empty for none"),
	keyDoc(placeExpect, "stale", "true or false", "", "whether the item is unknown"),
	keyDoc(placeExpect, "state", "unserved, behind, busy or keeps_up", "", "state of the instance, as an availability rule of version 2 finds it"),
	keyDoc(placeExpect, "on_trial", "true or false", "", "whether the instance is on trial"),
	keyDoc(placeExpect, "note", "text", "", "for people"),
}

// actionVerbs lists the keys that name a kind of action. Each action has exactly one.
var actionVerbs = []string{
	"put", "rank", "priority", "redistribute", "exec", "mqsc", "webhook", "event",
	"weight", "start_channel", "stop_channel", "suspend", "resume", "stop_connection",
}

var severities = []string{"fatal", "critical", "major", "minor", "warning", "harmless", "informational", "info"}

// ActionVerbs lists the keys that name a kind of action. Each action has exactly one.
func ActionVerbs() []string { return slices.Clone(actionVerbs) }
