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

var testKind = &yamlfile.Kind{Begin: "begin the rule-test file with: rule_files: [rules.yaml]", Keys: testKeys}

var testKeys = []yamlfile.Key{
	rulefile.NewKey(placeTestFile, "rule_files", "list", "", "The rule files to test, with paths relative to this file."),
	rulefile.NewKey(placeTestFile, "sample", "duration", "the rules' shortest interval", "The time between two columns of values."),
	rulefile.NewKey(placeTestFile, "start", "date and time", "2000-01-01T00:00:00Z", "The time of the first column. The default is a Saturday. A time without an offset is in the zone of the first rule file."),
	rulefile.NewKey(placeTestFile, "startup_grace", "duration", "0", "The time after the start of each test in which no rule lowers an instance."),
	rulefile.NewKey(placeTestFile, "pulse", "true or false", "false", "`true` also simulates the daemon's quick check between samples, its handling of half-full queues, and short probations. The row `SHARE: NO` then makes the reader exclusive."),
	rulefile.NewKey(placeTestFile, "tests", "list", "", "The tests."),

	rulefile.NewKey(placeTest, "name", "text", "", "The name of the test in the report."),
	rulefile.NewKey(placeTest, "sample", "duration", "the file's", "as in a rule-test file"),
	rulefile.NewKey(placeTest, "start", "date and time", "the file's", "as in a rule-test file"),
	rulefile.NewKey(placeTest, "pulse", "true or false", "the file's", "as in a rule-test file"),
	rulefile.NewKey(placeTest, "items", "map", "", "The objects, each with a row of values for each attribute. Name an object as `QM2/PAY.IN` or `QM2/CHANNEL(TO.QM1)`, or as `QM2` for the queue manager itself."),
	rulefile.NewKey(placeTest, "expect", "list", "", "The expected results."),

	rulefile.NewKey(placeExpect, "at", "duration", "", "The time of the expectation, counted from the first column."),
	rulefile.NewKey(placeExpect, "item", "QMGR/QUEUE, QMGR/CHANNEL(NAME) or QMGR", "", "The object that the expectation is about, named as in `items`."),
	rulefile.NewKey(placeExpect, "active", "list", "", "The names of all situations that are open."),
	rulefile.NewKey(placeExpect, "actions", "list", "", "All actions that run at this time. Write a restore with its value, such as `priority 5`. Write a program with all its arguments, or only with the inserted values."),
	rulefile.NewKey(placeExpect, "would", "list", "", "All actions that observing rules would run at this time."),
	rulefile.NewKey(placeExpect, "skipped", "list", "", "All actions that are blocked or fail at this time. Here, write a restore as `revert`."),
	rulefile.NewKey(placeExpect, "alerts", "list", "", "All open alerts, each by some of its labels, or `[]` for none. They include the `ActionFailed` that follows a program's last run."),
	rulefile.NewKey(placeExpect, "stale", "true or false", "", "Whether the result for the object is unknown."),
	rulefile.NewKey(placeExpect, "state", "unserved, behind, busy or keeps_up", "", "The state that an `availability` rule finds for the instance."),
	rulefile.NewKey(placeExpect, "on_trial", "true or false", "", "Whether the instance is on probation: restored for a while, to see whether its reader works again."),
	rulefile.NewKey(placeExpect, "fails", "true or false", "", "Whether the daemon warns that this instance's backout queue keeps growing while that of another instance does not."),
	rulefile.NewKey(placeExpect, "held", "none, warns or pages", "", "The alert about messages that readers have got and not committed."),
	rulefile.NewKey(placeExpect, "note", "text", "", "Free text, which the test ignores."),
}

// Keys lists every key, in the order of the documentation.
func Keys() []yamlfile.Key { return append(rulefile.Keys(), testKeys...) }
