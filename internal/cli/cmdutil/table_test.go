package cmdutil

import (
	"bytes"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestTable_Fits(t *testing.T) {
	t.Parallel()
	make := func() *table {
		x := NewTable(Column{Head: "TIME", Times: true}, Column{Head: "QUEUE", Least: 8}, Column{Head: "MOVED", Spare: true}, Column{Head: "REASON", Wrap: true})
		x.Add("2020-01-02T03:04:05Z", "ORDERS.INCOMING.PRIORITY", "7", "no other instance of this queue could be chosen now")
		x.Add("-", "Q", "0", "a\x1b[31m\nb")
		return x
	}
	for width, want := range map[int]string{
		0: `TIME                  QUEUE                     MOVED  REASON
2020-01-02T03:04:05Z  ORDERS.INCOMING.PRIORITY  7      no other instance of this queue could be chosen now
-                     Q                         0      a?[31m b
`,
		80: `TIME        QUEUE                     MOVED  REASON
2020-01-02  ORDERS.INCOMING.PRIORITY  7      no other instance of this queue
                                             could be chosen now
-           Q                         0      a?[31m b
`,
		50: `TIME        QUEUE     REASON
2020-01-02  ORDERS.…  no other instance of this
                      queue could be chosen now
-           Q         a?[31m b
`,
	} {
		var got bytes.Buffer
		if err := make().Write(&got, width); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.String()); diff != "" {
			t.Errorf("%d columns (-want +got)\n%s", width, diff)
		}
	}
}

func TestShortTime(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 4, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"2026-03-04T01:02:03.456789Z": "01:02:03Z", "2026-02-04T01:02:03Z": "02-04 01:02Z", "2024-02-04T01:02:03Z": "2024-02-04", "-": "-",
	} {
		if got := shortTime(text, now); got != want {
			t.Errorf("%s is %s, want %s", text, got, want)
		}
	}
}

func TestFolded(t *testing.T) {
	t.Parallel()
	text := "MQQueueDisable of ORDERS on QM2: open, true since 12:00\n  formula  IPPROCS == 0  is true\n  remark   nobody has the queue open for input, and three messages wait\n"
	const want = `MQQueueDisable of ORDERS on QM2: open,
true since 12:00
  formula  IPPROCS == 0  is true
  remark   nobody has the queue open for
           input, and three messages wait
`
	if got := Folded(text, 42); got != want {
		t.Errorf("got\n%s", got)
	}
	if got := Folded(text, 0); got != text {
		t.Errorf("without a terminal: %s", got)
	}
}

// A name cannot reverse the text after it with U+202E (right-to-left override).
func TestOneLine_Direction(t *testing.T) {
	t.Parallel()
	if got := OneLine("evil\u202etxt.exe\nשלום"); got != "evil?txt.exe שלום" {
		t.Errorf("%q", got)
	}
}
