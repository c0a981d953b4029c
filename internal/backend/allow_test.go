package backend

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestAllows_ByVerbTypeAndName(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		allow, text string
		want        bool
	}{
		{"ALTER", "ALTER QLOCAL(APP.A) DESCR('x')", true},
		{"ALTER", "DELETE QLOCAL(APP.A)", false},
		{"ALTER QLOCAL APP.*", "ALT QL(APP.A) CAPEXPRY(5)", true},
		{"ALTER QLOCAL APP.*", "ALTER QLOCAL('app.a') PUT(DISABLED)", false},
		{"ALTER QLOCAL APP.*", "ALTER QALIAS(APP.A) PUT(DISABLED)", false},
		{"ALTER QLOCAL APP.*", "ALTER QLOCAL(PAY.A) PUT(DISABLED)", false},
		{"START CHANNEL TO.*", "START CHL(TO/QM1)", false},
		{"START CHANNEL *", "START CHL(TO/QM1)", true},
		{"RESUME", "RESUME QMGR CLUSTER(C1)", true},
		{"REFRESH SECURITY", "REFRESH SECURITY TYPE(SSL)", true},
	} {
		cmd, err := parseRuleCommand(c.text, true)
		if err != nil {
			t.Fatal(err)
		}
		if got := Allows([]string{c.allow}, cmd, false); got != c.want {
			t.Errorf("%s for %s: %v", c.allow, c.text, got)
		}
	}
}

// The text that is sent to IBM MQ must be exactly one command.
func TestParseRuleCommand_AcceptsExactlyOneCommand(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"ALTER QLOCAL(A) PUT(DISABLED); DELETE QLOCAL(B)", "ALTER QLOCAL(A)\nDELETE QLOCAL(B)", "ALTER", "", "ALTER QLOCAL(A,B)", "ALTER QLOCAL(A",
	} {
		if cmd, err := parseRuleCommand(text, true); err == nil {
			t.Errorf("%q was accepted as %+v", text, cmd)
		}
	}
	cmd, err := parseRuleCommand(" ALTER QLOCAL('A;B') NEWATTR(1) ; ", true)
	if err != nil || cmd.Text != "ALTER QLOCAL('A;B') NEWATTR(1)" {
		t.Errorf("%+v %v", cmd, err)
	}
	if _, err := CheckCommand(sample.GroupQueue, "ALTER QLOCAL(${QUEUE}) NEWATTR(1)", false); err == nil || !strings.Contains(err.Error(), "NEWATTR") {
		t.Errorf("the embedded engine must reject the unknown attribute: %v", err)
	}
}

func TestCheckCommand_PlaceholderInAWord_SuggestsQuotes(t *testing.T) {
	t.Parallel()
	for _, onIBM := range []bool{false, true} {
		for _, word := range []string{"TO.${QMGR}", "${QUEUE}.OUT", "${QMGR}.${QUEUE}"} {
			_, err := CheckCommand(sample.GroupQueue, "START CHANNEL("+word+")", onIBM)
			if err == nil || !strings.HasSuffix(err.Error(), "write '"+word+"'") {
				t.Errorf("%s gives %v", word, err)
			}
			if _, err := CheckCommand(sample.GroupQueue, "START CHANNEL('"+word+"')", onIBM); err != nil {
				t.Errorf("'%s' gives %v", word, err)
			}
		}
	}
}
