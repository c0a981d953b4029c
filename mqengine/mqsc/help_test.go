package mqsc

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/object"
)

func TestHelp_CoversTheTables(t *testing.T) {
	t.Parallel()
	begins := func(text, word string) bool {
		return strings.Contains("\n"+text, "\n"+word+" ") || strings.Contains("\n"+text, "\n"+word+",")
	}
	differences, commands, all := Help("differences"), Help("commands"), ""
	for _, topic := range HelpTopics() {
		text := Help(topic)
		if text == "" {
			t.Errorf("the topic %s is empty", topic)
		}
		all += text
	}
	for k := object.QLocal; k <= object.QMgr; k++ {
		text := Help(k.String())
		for _, a := range object.Attrs(k) {
			if !begins(text, a.Keyword) || !strings.Contains(text, a.Doc) {
				t.Errorf("the help of %s lacks %s", k, a.Keyword)
			}
			if why := a.Absent + a.Idle; why != "" && (!begins(differences, a.Keyword) || !strings.Contains(differences, why)) {
				t.Errorf("the differences lack %s of %s", a.Keyword, k)
			}
		}
	}
	for _, v := range (^object.ViewSet(0)).Views() {
		for _, a := range v.Attrs() {
			if !begins(all, a.Keyword) || !strings.Contains(all, a.Doc) {
				t.Errorf("no topic has %s of the status display %d", a.Keyword, v)
			}
		}
	}
	for _, f := range forms {
		if !strings.Contains(commands, "\n"+f.verb+" "+f.noun) {
			t.Errorf("the commands lack %s %s", f.verb, f.noun)
		}
	}
	for _, a := range absentNouns {
		if !strings.Contains(differences, a.noun+"\n    "+a.why) {
			t.Errorf("the differences lack %s", a.noun)
		}
	}
}

func TestHelp_Entries(t *testing.T) {
	t.Parallel()
	for topic, want := range map[string]string{
		"maxdepth": "MAXDEPTH  0 to 999999999; default 5000\n    Most messages the queue holds.\n    In QLOCAL, QMODEL.\n",
		"NOSHARE":  "SHARE  SHARE or NOSHARE; default NOSHARE\n    Whether several applications may get at once.\n    In QMODEL.\n",
		"targq":    "    Needs FORCE while the object is open.\n    In QALIAS.\n",
		"ql":       "\nCURDEPTH  0 to 999999999; read-only\n",
		"channel":  "\nCLWLWGHT  1 to 99; default 50; shared with the cluster\n",
		"qstatus":  "    Age of the oldest message in seconds.\n    In QSTATUS TYPE(QUEUE).\n",
		"streamq":  "    Other values than the default are refused: messages are not streamed to a second queue.\n",
		"propctl":  "    Has no effect: ",
		"seenby":   "SEENBY  names\n",
		"commands": "\nDEFINE QLOCAL(name)\n    LIKE(name), REPLACE\n",
		"syntax":   "\n  DIS   DISPLAY\n",
	} {
		if got := Help(topic); !strings.Contains(got, want) {
			t.Errorf("Help(%q) lacks %q:\n%s", topic, want, got)
		}
	}
	for _, topic := range []string{"", "nothing"} {
		if got := Help(topic); got != "" {
			t.Errorf("Help(%q) = %q", topic, got)
		}
	}
}
