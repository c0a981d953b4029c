package deadletter

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

func parse(t *testing.T, text string) *Table {
	t.Helper()
	table, err := ParseRules(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// The first matching rule applies.
func TestRules_Match(t *testing.T) {
	t.Parallel()
	table := parse(t, `* control data comes first
inputqm(' ') inputq('dead'), retryint(5) +
   wait(30)

REASON(MQRC_Q_FULL) DESTQ(APP.?) ACTION(RETRY) RETRY(5)
reason(2085) action (fwd) fwdq(&DESTQ) +
  fwdqm('other') header(no)
MSGTYPE(MQMT_REQUEST) REPLYQM(AAAA.*) REPLYQ(?*) ACTION(FWD) FWDQ(DEADQ) FWDQM(&REPLYQM)
PERSIST(0) APPLTYPE(MQAT_QMGR) FEEDBACK(MQFB_COA) FORMAT('MQ*') USERID('a b') APPLNAME(*) APPLIDAT(*) PUTAUT(CTX) ACTION(DISCARD)
ACTION(IGNORE)`)
	if table.InputQ != "dead" || table.InputQMgr != "" || table.RetryInterval != 5 || table.Wait != 30 || len(table.Rules) != 5 {
		t.Fatalf("%+v", table)
	}
	if r := table.Rules[1]; r.Action != Forward || r.FwdQ != "&DESTQ" || r.FwdQMgr != "other" || r.Header || r.Tries != 1 {
		t.Errorf("%+v", r)
	}
	for _, tc := range []struct {
		md   mqi.MD
		h    Header
		want int
	}{
		{mqi.MD{}, Header{Reason: mqi.MQRC_Q_FULL, DestQ: "APP.1"}, 0},
		{mqi.MD{}, Header{Reason: mqi.MQRC_Q_FULL, DestQ: "APP.12"}, 4},
		{mqi.MD{}, Header{Reason: mqi.MQRC_UNKNOWN_OBJECT_NAME}, 1},
		{mqi.MD{MsgType: mqi.MQMT_REQUEST, ReplyToQ: "R", ReplyToQMgr: "AAAA.X"}, Header{}, 2},
		{mqi.MD{MsgType: mqi.MQMT_REQUEST, ReplyToQMgr: "AAAA.X"}, Header{}, 4},
		{mqi.MD{PutApplType: 7, Feedback: mqi.MQFB_COA, UserIdentifier: "a b  "}, Header{Format: "MQSTR"}, 3},
	} {
		got := 0
		for !table.Rules[got].matches(&tc.md, &tc.h) {
			got++
		}
		if got != tc.want {
			t.Errorf("%+v %+v: rule %d, want %d", tc.md, tc.h, got, tc.want)
		}
	}
}

// An invalid table is rejected at parse time, with the line number.
func TestRules_Refused(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                                      "has no rule",
		"WAIT(NO)":                              "has no rule",
		"\nREASON(MQRC_NONSENSE) ACTION(RETRY)": "line 2: REASON is a number, a name such as MQRC_Q_FULL",
		"REASON(2053)":                          "no ACTION",
		"ACTION(FWD)":                           "needs FWDQ",
		"ACTION(RETRY) FWDQ(A)":                 "go with ACTION(FWD) only",
		"ACTION(BACK)":                          "ACTION is one of RETRY, FWD, DISCARD, IGNORE",
		"ACTION(RETRY) WAIT(NO)":                "are control data",
		"ACTION(RETRY)\nWAIT(NO)":               "line 2: INPUTQ",
		"ACTION(RETRY) ACTION(RETRY)":           "given twice",
		"ACTION(RETRY) FORMAT('')":              "takes one value",
		"ACTION(RETRY) RETRY(0)":                "from 1 to",
		"ACTION(FWD) FWDQ(&DESTQM)":             "&DESTQ, &REPLYQ",
		"ACTION(RETRY) REPLY(A)":                "REPLY is no keyword of a rule",
		"ACTION(RETRY":                          "not closed",
		"\x00\x01\x02\x03":                      "not UTF-8 text",
	} {
		if _, err := ParseRules(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func FuzzParseRules(f *testing.F) {
	f.Add("WAIT(NO)\nREASON(MQRC_Q_FULL) ACTION(RETRY) RETRY(2)\n")
	f.Add("DESTQ(A*?) ACTION(FWD) FWDQ(&DESTQ) HEADER(NO)")
	f.Fuzz(func(t *testing.T, text string) {
		table, err := ParseRules(strings.NewReader(text))
		if err != nil {
			return
		}
		for i := range table.Rules {
			table.Rules[i].matches(&mqi.MD{ReplyToQ: text}, &Header{DestQ: text})
		}
	})
}

func TestMatchWildcard(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		pattern, text string
		want          bool
	}{
		{"", "", true}, {"", "A", false}, {"*", "", true}, {"?*", "", false}, {"?*", "A", true}, {"A*C", "ABBC", true}, {"A*C", "ABCB", false},
		{"*B*B*", "ABAB", true}, {"*AB", "AAB", true}, {"A", "A  ", true}, {"A?", "A", false},
	} {
		if got := matchWildcard(tc.pattern, tc.text); got != tc.want {
			t.Errorf("%q matches %q: %v", tc.pattern, tc.text, got)
		}
	}
}
