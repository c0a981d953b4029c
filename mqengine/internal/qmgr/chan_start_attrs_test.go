package qmgr

import (
	"strings"
	"testing"
	"time"
)

// ALTER CHANNEL warns, at either end, if a running channel does not use the new values yet.
// There is no warning for an inactive channel.
func TestAlterChannel_Running_ReportsNeededRestart(t *testing.T) {
	w, qm1, _, _ := threeMembers(t)
	remark := func(command string) string {
		res := qm1.mqsc(command)
		if res.Failed {
			t.Fatalf("%s: %v", command, res)
		}
		if len(res.Responses) != 1 || res.Responses[0].ID != "AMQ8016I" {
			t.Errorf("%s: %v", command, res)
		}
		return strings.TrimPrefix(res.Responses[0].Text, "IBM MQ channel changed.")
	}
	const want = " when it is started again: STOP CHANNEL and START CHANNEL at the sending end"
	if got := remark("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(1415),127.0.0.1(1499)') BATCHSZ(9)"); got != " TO.QM2 is running and uses CONNAME"+want+"." {
		t.Errorf("the sending end: %q", got)
	}
	if got := remark("ALTER CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(1414),127.0.0.1(1499)') SSLCAUTH(OPTIONAL)"); got != " TO.QM1 is running and uses CONNAME, SSLCAUTH"+want+"." {
		t.Errorf("the receiving end: %q", got)
	}
	if got := remark("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSSDR) BATCHSZ(10)"); got != "" {
		t.Errorf("remark for an attribute that applies at once: %q", got)
	}
	w.pass(6001 * time.Second) // the channel is inactive after the disconnect interval
	if got := remark("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSSDR) CONNAME('127.0.0.1(1415)')"); got != "" {
		t.Errorf("inactive: %q", got)
	}
}
