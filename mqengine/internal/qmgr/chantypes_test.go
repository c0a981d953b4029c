package qmgr

import (
	"strings"
	"testing"
)

// START and STOP CHANNEL accept every channel type but CLNTCONN. For a type that the engine does not run,
// the reply has a remark. A stopped SVRCONN is displayed as STOPPED.
func TestStartAndStop_EveryTypeOfChannel(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.mqsc("DEFINE QLOCAL(XQ) USAGE(XMITQ)")
	r.mqsc("ALTER QMGR REPOS(C)")
	for _, tc := range []struct{ typ, more, remark string }{
		{"SDR", "CONNAME('h(1414)') XMITQ(XQ)", ""},
		{"RCVR", "", ""},
		{"CLUSSDR", "CONNAME('h(1414)') CLUSTER(C)", ""},
		{"CLUSRCVR", "CONNAME('h(1414)') CLUSTER(C)", ""},
		{"SVRCONN", "", "SIT0002W"},
		{"SVR", "CONNAME('h(1414)') XMITQ(XQ)", "SIT0002W"},
		{"RQSTR", "CONNAME('h(1414)')", "SIT0002W"},
	} {
		if got := r.mqsc("DEFINE CHANNEL(" + tc.typ + ") CHLTYPE(" + tc.typ + ") " + tc.more); !strings.Contains(got, "AMQ8014I") {
			t.Fatal(got)
		}
		for _, step := range []struct{ verb, want string }{{"STOP", "AMQ8019I"}, {"START", "AMQ8018I"}, {"STOP", "AMQ8019I"}} {
			got := r.mqsc(step.verb + " CHANNEL(" + tc.typ + ")")
			if !strings.Contains(got, step.want) || strings.Contains(got, "SIT0002W") != (tc.remark != "") {
				t.Errorf("%s of %s: %s", step.verb, tc.typ, got)
			}
		}
	}
	if got := r.mqsc("DISPLAY CHSTATUS(SVRCONN) STATUS"); !strings.Contains(got, "STATUS(STOPPED)") {
		t.Error(got)
	}
	r.mqsc("DEFINE CHANNEL(CLNTCONN) CHLTYPE(CLNTCONN) CONNAME('h(1414)')")
	for _, command := range []string{"START CHANNEL(CLNTCONN)", "STOP CHANNEL(CLNTCONN)", "RESET CHANNEL(SVRCONN)", "RESOLVE CHANNEL(SVR) ACTION(COMMIT)"} {
		if got := r.mqsc(command); !strings.Contains(got, "AMQ9502E") {
			t.Errorf("%s: %s", command, got)
		}
	}
}
