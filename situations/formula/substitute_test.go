package formula

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestExpand(t *testing.T) {
	t.Parallel()
	row := sampleRow()
	cases := []struct{ in, want string }{
		{"plain", "plain"},
		{"${QUEUE} on ${QMGR}: ${CURDEPTH}", "DCQ1 on QM2: 4100"},
		{"&{Queue_Data.Queue_Name} &{Queue_Data.MQ_Manager_Name} &{Queue_Data.Input_Opens} &{Queue_Data.Current_Depth}", "DCQ1 QM2 2 4100"},
		{"age ${MSGAGE}", "age unknown"},
		{"$5 ${ & {", "$5 ${ & {"},
		{"${QUEUE", "${QUEUE"},
	}
	for _, c := range cases {
		if got := Expand(c.in, &row); got != c.want {
			t.Errorf("%q: %q, want %q", c.in, got, c.want)
		}
	}
	args, err := ExpandArgs([]string{"/opt/x", "${QUEUE}; rm -rf /", "a b"}, &row)
	if err != nil || fmt.Sprintf("%q", args) != `["/opt/x" "DCQ1; rm -rf /" "a b"]` {
		t.Errorf("arguments %q, %v", args, err)
	}
	if _, err := ExpandArgs([]string{"/opt/x", "${MSGAGE}"}, &row); err == nil {
		t.Error("no error for an argument with a missing value")
	}
}

func TestExpand_NamesThatOnlyTextsHave(t *testing.T) {
	t.Parallel()
	const text = "${HOST} ${PERCENT_FULL}"
	for want, row := range map[string]sample.Row{
		"mq1 85.5":            {Host: "mq1", Env: sample.Attributes{CURDEPTH: 4275, MAXDEPTH: 5000}},
		"localhost 100.0":     {Env: sample.Attributes{}},
		"mq1 unknown":         {Host: "mq1", Env: sample.Attributes{MAXDEPTH: 5000}, Missing: []string{"CURDEPTH"}},
		"mq2 unknown":         {Host: "mq2", Queue: "Q"},
		"mq1 unknown channel": {Host: "mq1", Env: sample.ChannelAttributes{}},
	} {
		got := Expand(text, &row)
		if _, isChannel := row.Env.(sample.ChannelAttributes); isChannel {
			got += " channel"
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Substituted values are quoted, so that they cannot inject MQSC syntax.
func TestExpandMQSC(t *testing.T) {
	t.Parallel()
	row := sample.Row{Queue: "a.b", Env: sample.Attributes{QUEUE: "a.b", DESCR: "x') PUT(DISABLED) DESCR('", CURDEPTH: 7}}
	for _, tc := range []struct{ text, want string }{
		{"ALTER QLOCAL(${QUEUE}) DESCR('n ${CURDEPTH}')", "ALTER QLOCAL('a.b') DESCR('n 7')"},
		{"ALTER QLOCAL('${QUEUE}') DESCR(${DESCR})", "ALTER QLOCAL('a.b') DESCR('x'') PUT(DISABLED) DESCR(''')"},
		{"ALTER QLOCAL('${QUEUE}') DESCR('it''s ${DESCR}')", "ALTER QLOCAL('a.b') DESCR('it''s x'') PUT(DISABLED) DESCR(''')"},
		{"START CHANNEL(TO.QM2)", "START CHANNEL(TO.QM2)"},
	} {
		if got, err := ExpandMQSC(tc.text, &row); err != nil || got != tc.want {
			t.Errorf("%s: got %s (%v), want %s", tc.text, got, err, tc.want)
		}
	}
	row.Missing = []string{"CURDEPTH"}
	if _, err := ExpandMQSC("ALTER QLOCAL(Q) DESCR('${CURDEPTH}')", &row); err == nil {
		t.Error("no error for a command with a missing value")
	}
	address := "https://h/${QUEUE}?d=${DESCR}"
	if got, err := ExpandAddress(address, &sample.Row{Env: sample.Attributes{QUEUE: "a/b", DESCR: "x&y=1"}}); err != nil || got != "https://h/a%2Fb?d=x%26y%3D1" {
		t.Errorf("%s: got %s (%v)", address, got, err)
	}
}

func TestLintPlaceholders_ForeignSyntax_SuggestsOurs(t *testing.T) {
	t.Parallel()
	for _, found := range []string{
		"$QUEUE", "$queue", "$(QUEUE)", "$[QUEUE]", "%QUEUE%", "&QUEUE", "&Queue_Data.Queue_Name", "{QUEUE}", "{$QUEUE}", "$ {QUEUE}", "${QUEUE",
		"{{QUEUE}}", "{{ .Queue }}", "${{ queue }}", "#{queue}", "%{QUEUE}", "%(queue)s", "@QUEUE@", "<QUEUE>", "$QUEUE_NAME", "$labels.queue",
	} {
		got := LintPlaceholders(sample.QueueTable, "für "+found+" is full.", false)
		if len(got) != 1 || got[0].From != 4 || got[0].To != 4+len(found) || strings.Join(got[0].Help, "") != "write: ${QUEUE}" {
			t.Errorf("%s: %+v", found, got)
		}
	}
}

func TestLintPlaceholders_OrdinaryTexts_Pass(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"${QUEUE} on &{Queue_Data.MQ_Manager_Name}", "costs $5, is 80% full", "PUT&GET", "https://wiki/?a=${QMGR}&queue=${QUEUE}",
		`{"queue": "${QUEUE}"}`, "DISPLAY QSTATUS(<queue>)", "$HOME/bin", "{{ .ID }}",
	} {
		if got := LintPlaceholders(sample.QueueTable, text, false); len(got) > 0 {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestExpandAddress_EscapesASentence(t *testing.T) {
	t.Parallel()
	got, err := ExpandAddress(`https://h/a b?text=${QUEUE} is 80 % "füll"&x=a%20b+c%`, &sample.Row{Env: sample.Attributes{QUEUE: "A%B"}})
	if want := "https://h/a%20b?text=A%25B%20is%2080%20%25%20%22f%C3%BCll%22&x=a%20b+c%25"; err != nil || got != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}
