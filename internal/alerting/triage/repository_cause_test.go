package triage

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/backend/xmitq"
)

func TestRepositoryStale_NamesTheChannelsLastError(t *testing.T) {
	t.Parallel()
	refused := xmitq.Sender{Channel: "TO.QM4", Member: "QM4", LastError: xmitq.ChannelError{ID: "AMQ9202E", Text: "refused"}}
	outOfStep := xmitq.Sender{Channel: "TO.QM1", Member: "QM1", LastError: xmitq.ChannelError{ID: errorSequence, Text: "out of step"}}
	for _, c := range []struct {
		senders     []xmitq.Sender
		cause, step string
	}{
		{[]xmitq.Sender{refused}, "TO.QM4 is AMQ9202E", catalog.KindOf(catalog.RepositoryStale).Next},
		{[]xmitq.Sender{outOfStep, refused}, "TO.QM1 is AMQ9526E", "Run REFRESH CLUSTER"},
	} {
		s := newHealthy(t)
		withoutRepository(time.Hour)(s)
		s.RepositoryErrors = c.senders
		got := Judge(&s.Facts, nil).Attention().Problems[0]
		if !strings.Contains(got.Problem, c.cause) || !strings.HasPrefix(got.Helps, c.step) {
			t.Errorf("%s Next: %s; want %q and %q", got.Problem, got.Helps, c.cause, c.step)
		}
	}
}
