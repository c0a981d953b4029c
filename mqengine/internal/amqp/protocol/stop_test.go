package protocol

import (
	"testing"
	"time"
)

// A request that has crossed the stop gets no reply from the queue manager, so its client must not wait for the close.
func TestStop_ClosesAtOnceIfTheClientAwaitsAnAnswer(t *testing.T) {
	for name, tt := range map[string]struct {
		prepare func(*session)
		closes  bool
	}{
		"no request":        {func(*session) {}, false},
		"a commit":          {func(s *session) { s.waits = 1 }, true},
		"an unanswered put": {func(s *session) { s.backlog = 100 }, true},
		"a drain":           {func(s *session) { s.readers = []*reader{{link: &link{}, drains: true}} }, true},
	} {
		c := New(Config{IdleTimeout: time.Minute, Quota: &Quota{}})
		s := &session{wire: &c.wire, transactions: []*transaction{{puts: 1}}}
		tt.prepare(s)
		c.sessions, c.byChannel[0] = []*session{s}, s
		now := time.Unix(1e9, 0)
		c.wire.now = now
		c.stop(s)
		answersDrain := c.HasOutput()
		c.Step(now)
		if c.IsClosed() != tt.closes || answersDrain != (name == "a drain") {
			t.Errorf("with %s: closed: %v; answered before: %v", name, c.IsClosed(), answersDrain)
		}
	}
}
