package formula

import (
	"errors"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func describedRow(description string) *sample.Row {
	return &sample.Row{Queue: "ORDERS", Env: sample.Attributes{QUEUE: "ORDERS", DESCR: description}}
}

// commandOf splits a command at blanks. An underscore stands for a blank, and V for the description.
func commandOf(text string) (args []string) {
	for word := range strings.FieldsSeq(text) {
		args = append(args, strings.NewReplacer("_", " ", "V", "${DESCR}").Replace(word))
	}
	return args
}

func TestExpandCommand_CodeTakesOnlyPlainValues(t *testing.T) {
	t.Parallel()
	for _, command := range []string{
		"/bin/sh -c echo_V", "sh -ec V", "bash -lc V", "bash -cx V", "bash -o pipefail -c V", "bash -c -o pipefail V", "bash --login -c -- V",
		"ksh93 -c V", "busybox sh -c V", "env A=b sh -c V", "sudo -u mqm timeout 5 nice -n 3 /bin/dash -c V", "docker exec mq sh -c V",
		"sh -c $0_$@ sh -c V", "sh wrap.sh ssh mq2 V", "sh -c $@ sh ssh mq2 V",
		"su -c V", "su - mqm -c V", "su -s /bin/sh mqm -c V", "runuser -l mqm --command=V", "flock /tmp/lock -c V", "sg mqm V",
		"sudo -i echo V", "sudo -u mqm -s echo V", "env -S V", "/opt/myshell -c echo_V",
		"python3.12 -c V", "python -W ignore -c V", "python -cprint(V)", "perl -e 1; -e V", "perl -e 1; -eV", "perl -ne V", "ruby -r json -e V",
		"node --eval=V", "timeout 5 node -p V", "php -d a=1 -r V", "awk V", "gawk -F : -v a=b V", "sed -i s/a/V/ file", "psql -c V",
		"pwsh -NoProfile -Command echo V", `C:\Windows\CMD.EXE /c echo V`, "ssh -i key -o BatchMode=yes mq2 logger V", "sshpass -f file ssh mq2 sh -c $1 sh V",
	} {
		for _, value := range []string{"$(id)", "`id`", "a;b", "a b", "a'b", `a"b`, "a\nb", "a|b", "a&b", "a>b", `a\`, "*", "~", "-n"} {
			_, err := ExpandCommand(commandOf(command), describedRow(value))
			if !errors.Is(err, ErrUnsafeValue) || !strings.Contains(err.Error(), `"$1"`) {
				t.Errorf("%s with %q: %v", command, value, err)
			}
		}
		for _, value := range []string{"ORDERS", "42", "-1", "APP.IN/a_b%", "mq-2.example.com", ""} {
			if _, err := ExpandCommand(commandOf(command), describedRow(value)); err != nil {
				t.Errorf("%s with %q: %v", command, value, err)
			}
		}
	}
}

func TestExpandCommand_DataTakesAnyValue(t *testing.T) {
	t.Parallel()
	const value = `it's $(id); "x"`
	for command, takesDash := range map[string]bool{
		"sh -c echo_$1 sh V": true, "sudo -u mqm bash -euo pipefail -c echo_$1 bash V V": true, "awk -v d=V {print_d}": true,
		"logger -- V V": true, "/opt/page --text=V": true, "/opt/page on_V": true, "curl http://h/cmd -d t=V": true,
		"/opt/page V": false, "/opt/page -c V": false, "/opt/page.sh node1 V": false, "sh page.sh -c V": false, "bash -e page.sh V": false,
		"python3 -u page.py --text V": false, "python3 -c print(1) V": false, "perl -e 1 V": false, "pwsh -File page.ps1 V": false,
		"su mqm -c echo_$1 sh V": false, "runuser -u mqm -- /opt/page V": false, "sudo /usr/bin/mail -s V": false,
	} {
		args, err := ExpandCommand(commandOf(command), describedRow(value))
		if err != nil || !strings.Contains(strings.Join(args, " "), value) {
			t.Errorf("%s: %q, %v", command, args, err)
		}
		if _, err := ExpandCommand(commandOf(command), describedRow("-o/tmp/x")); errors.Is(err, ErrUnsafeValue) == takesDash {
			t.Errorf("%s with an option as value: %v", command, err)
		}
	}
}

func TestExpandAddress_ValueKeepsThePath(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		path, value string
		isSafe      bool
	}{
		{"/a/${DESCR}/b", "..", false}, {"/a/${DESCR}", ".", false}, {"/a/.${DESCR}/b", ".", false}, {"/a/${DESCR}${DESCR}/b", ".", false},
		{"/a/%2e${DESCR}/b", ".", false}, {"/a/${DESCR}/b", "%2E%2e", false}, {"/a/${DESCR}/b", "x/../..", false}, {"/a/${DESCR}/b", `..\x`, false},
		{"/a/${DESCR}/b", "..;x", false}, {"/a/${DESCR}/b", "", false},
		{"/a/${DESCR}/b", "A..B/C", true}, {"/a/${DESCR}/b", "100%", true}, {"/a/../${DESCR}", "x", true}, {"/a?d=${DESCR}", "../..", true}, {"/a/${DESCR}", "", true},
	} {
		if _, err := ExpandAddress("http://h"+c.path, describedRow(c.value)); errors.Is(err, ErrUnsafeValue) == c.isSafe {
			t.Errorf("%s with %q: %v", c.path, c.value, err)
		}
	}
}

func TestExpand_ErrorsQuoteNoSecret(t *testing.T) {
	t.Parallel()
	row := &sample.Row{Queue: "ORDERS"}
	_, ofCommand := ExpandCommand([]string{"page", "TOKEN ${DESCR}"}, row)
	_, ofAddress := ExpandAddress("http://h/TOKEN/${DESCR}", row)
	for _, err := range []error{ofCommand, ofAddress} {
		if err == nil || strings.Contains(err.Error(), "TOKEN") {
			t.Errorf("the error is %v", err)
		}
	}
}

func TestExpandChat_OnlyTheRuleHasMarkup(t *testing.T) {
	t.Parallel()
	got := ExpandChat("<!here> *${QUEUE}* ${DESCR}", describedRow("<!channel> @all [a](http://b) <at>c</at> *d* `e` A_B"))
	if want := "<!here> *ORDERS* ‹!channel› ＠all ［a］(http://b) ‹at›c‹/at› ∗d∗ 'e' A_B"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
