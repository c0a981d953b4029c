package report

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
)

func TestReport_MovedAgreesWithTheFile(t *testing.T) {
	t.Parallel()
	p := hours(1)
	fileLine := func(minute int, rest string) string {
		return fmt.Sprintf(`{"version":1,"time":%q,%s}`+"\n", p.From.Add(time.Duration(minute)*time.Minute).Format(time.RFC3339), rest)
	}
	created := func(minute int) string { return fileLine(minute, `"result":"created"`) }
	begun := func(minute, n int) string {
		return fileLine(minute, fmt.Sprintf(`"unit":"u%d","result":"started","run":"r","queue":"FX.IN","messages":[%s]`, minute, strings.Repeat(`,{"msg_id":"01"}`, n)[1:]))
	}
	moved := func(minute, n int) string {
		return begun(minute, n) + fileLine(minute, fmt.Sprintf(`"unit":"u%d","result":"moved"`, minute))
	}
	for name, c := range map[string]struct {
		journal int
		file    string
		want    string
	}{
		"both agree":                {30, created(-9) + moved(5, 30), "30 0"},
		"a crash":                   {0, created(-9) + moved(5, 30) + begun(6, 4), "30 4"},
		"a crash and a second run":  {8, created(1) + moved(5, 30) + moved(7, 8), "38 0"},
		"a run that began earlier":  {30, created(-9) + moved(-1, 20) + moved(5, 10), "10 0"},
		"the file was rotated away": {30, moved(5, 10), "30 0"},
		"the file has a hole":       {30, created(-9) + "\x00\n" + moved(5, 10), "30 0"},
		"a release without a file":  {30, "", "30 0"},
	} {
		end := line(p, 10, "FX.IN", "redistribute", journal.Done)
		end.ID, end.Moved = "r", c.journal
		h := host{qmgr: "QM1", lines: []journal.Entry{end}, queues: map[string]*testQueue{"FX.IN": {qmgrs: "QM1 QM2"}}, peers: true}
		s := h.record(t, p)
		if err := os.WriteFile(s.Moves, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		r := merge(partOf(t, s, p))
		if q := &r.Queues[0]; fmt.Sprint(*q.Moved, q.InDoubt) != c.want || len(r.Notes) != min(q.InDoubt, 1) {
			t.Errorf("%s: %d moved, %d in doubt, notes %q; want %s", name, *q.Moved, q.InDoubt, r.Notes, c.want)
		}
	}
}
