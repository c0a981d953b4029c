package situations

import (
	"strings"
	"testing"
)

func TestLintPlaceholders_OtherSyntax_GetsOurs(t *testing.T) {
	t.Parallel()
	for _, found := range []string{
		"$QUEUE", "$queue", "$(QUEUE)", "$[QUEUE]", "%QUEUE%", "&QUEUE", "&Queue_Data.Queue_Name", "{QUEUE}", "{$QUEUE}", "$ {QUEUE}", "${QUEUE",
		"{{QUEUE}}", "{{ .Queue }}", "${{ queue }}", "#{queue}", "%{QUEUE}", "%(queue)s", "@QUEUE@", "<QUEUE>", "$QUEUE_NAME", "$labels.queue",
	} {
		got := queueTable.lintPlaceholders("für "+found+" is full.", false)
		if len(got) != 1 || got[0].from != 4 || got[0].to != 4+len(found) || strings.Join(got[0].help, "") != "write: ${QUEUE}" {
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
		if got := queueTable.lintPlaceholders(text, false); len(got) > 0 {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestLoad_ShellVariable_IsWarnedOfOutsideScripts(t *testing.T) {
	t.Parallel()
	rules, problems := Load(File{Name: "r.yaml", Data: []byte(`version: 1
situations:
  - name: S
    watch: {queue: A}
    formula: IPPROCS == 0
    alert: {summary: "$QUEUE"}
    actions: [exec: [sh, -c, 'QUEUE=$1; echo $QUEUE', sh, $QMGR]]
`)})
	if rules == nil || len(problems) != 2 || problems[0].Line != 6 || problems[1].Help[0] != "write: ${QMGR}" {
		t.Errorf("got\n%s", FormatText(problems))
	}
}
