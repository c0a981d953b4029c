package situations

import (
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

// The sections of a rule-test file, as error messages name them.
const (
	placeTestFile = "a rule-test file"
	placeTest     = "a test"
	placeExpect   = "an expectation"
)

var testKind = &yamlfile.Kind{Begin: "a rule-test file begins with: rule_files: [rules.yaml]", Keys: testKeys}

var testKeys = []yamlfile.Key{
	rulefile.NewKey(placeTestFile, "rule_files", "list", "", "the rules under test, relative to this file"),
	rulefile.NewKey(placeTestFile, "sample", "duration", "the rules' shortest interval", "time between two columns"),
	rulefile.NewKey(placeTestFile, "start", "date and time", "2000-01-01T00:00:00Z", "time of the first column"),
	rulefile.NewKey(placeTestFile, "startup_grace", "duration", "0", "grace of the daemon, at the start of each test"),
	rulefile.NewKey(placeTestFile, "pulse", "true or false", "false", "also simulate the pulse, half-full queues and short trials, as a daemon has them"),
	rulefile.NewKey(placeTestFile, "tests", "list", "", "the tests"),

	rulefile.NewKey(placeTest, "name", "text", "", "for the report"),
	rulefile.NewKey(placeTest, "sample", "duration", "the file's", "time between two columns"),
	rulefile.NewKey(placeTest, "start", "date and time", "the file's", "time of the first column"),
	rulefile.NewKey(placeTest, "pulse", "true or false", "the file's", "also simulate the pulse, half-full queues and short trials, as a daemon has them"),
	rulefile.NewKey(placeTest, "items", "map", "", "sampled values, by item and attribute; an item is QMGR/QUEUE, QMGR/CHANNEL(NAME), or QMGR for the queue manager itself"),
	rulefile.NewKey(placeTest, "expect", "list", "", "expected results"),

	rulefile.NewKey(placeExpect, "at", "duration", "", "time since the first column"),
	rulefile.NewKey(placeExpect, "item", "QMGR/QUEUE, QMGR/CHANNEL(NAME) or QMGR", "", "the item"),
	rulefile.NewKey(placeExpect, "active", "list", "", "all open situations"),
	rulefile.NewKey(placeExpect, "actions", "list", "", "all actions at this time"),
	rulefile.NewKey(placeExpect, "would", "list", "", "all actions that observing rules would run at this time"),
	rulefile.NewKey(placeExpect, "skipped", "list", "", "blocked and failed actions at this time"),
	rulefile.NewKey(placeExpect, "alerts", "list", "", "open alerts, by their labels; empty for none"),
	rulefile.NewKey(placeExpect, "stale", "true or false", "", "whether the item is unknown"),
	rulefile.NewKey(placeExpect, "state", "unserved, behind, busy or keeps_up", "", "state of the instance, as an availability rule finds it"),
	rulefile.NewKey(placeExpect, "on_trial", "true or false", "", "whether the instance is on trial"),
	rulefile.NewKey(placeExpect, "fails", "true or false", "", "whether the daemon warns that the instance's backout queue keeps growing"),
	rulefile.NewKey(placeExpect, "held", "none, warns or pages", "", "the daemon's alert about messages that readers hold without a commit"),
	rulefile.NewKey(placeExpect, "note", "text", "", "for people"),
}

// Keys lists every key, in the order of the documentation.
func Keys() []yamlfile.Key { return append(rulefile.Keys(), testKeys...) }
