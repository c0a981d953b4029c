package ibmmq

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSample_ReaderNames_AreAskedForAfterAChange(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &script{answers: map[string]string{
			"DISPLAY QSTATUS": "AMQ8450I: Display queue status details.\n   QUEUE(APP.A)  TYPE(HANDLE)  APPLTAG(billing)  INPUT(SHARED)",
		}}
		c := open(t, s, Options{})
		for i, step := range []struct {
			after        time.Duration
			readers      string
			asked, named string
		}{
			{0, "1", "APP.*", "billing"},
			{time.Second, "1", "", ""},
			{time.Second, "2", "APP.A", "billing"},
			{time.Second, "1", "APP.A", "billing"}, // ask again: the remaining reader may be the last one
			{allHandlesInterval, "1", "APP.*", "billing"},
		} {
			time.Sleep(step.after)
			s.answers["DISPLAY QLOCAL"], s.asked = "AMQ8409I: Display Queue details.\n   QUEUE(APP.A)  TYPE(QLOCAL)  IPPROCS("+step.readers+")", nil
			named := takeSample(t, c, Need{Queues: []string{"APP.*"}, ReaderNames: true}).Queues[0].Readers[0].Tag
			asked := ""
			for _, text := range slices.Concat(s.asked...) {
				if head, _, ok := strings.Cut(text, ") TYPE(HANDLE)"); ok {
					asked += strings.TrimPrefix(head, "DISPLAY QSTATUS(")
				}
			}
			if asked != step.asked || named != step.named {
				t.Errorf("sample %d asks for the handles of %q and names %q, want %q and %q", i+1, asked, named, step.asked, step.named)
			}
		}
	})
}
