package protect

import (
	"context"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/protection/setup"
)

// stampPause is the mean time between two inquiries for corrected scripts, however many queues have the warning.
const stampPause = time.Second

// stamps reads the times that samples lack: the queue manager's start, and the last change of a queue.
type stamps struct {
	host *Host
	// start was read for a sample with these times.
	start              int64
	started, connected time.Time
	// rebound has the last reading of each queue whose DEFBIND the keeper has replaced.
	rebound map[string]stampReading
}

type stampReading struct {
	altered int64
	at      time.Time
}

// complete adds the stamps that the decision about an instance needs.
func (s *stamps) complete(ctx context.Context, v *view, m *setup.Memory, r *setup.Rule, in *setup.Local) (err error) {
	isCurrent := s.started.Equal(v.Sample.Started) && s.connected.Equal(v.Sample.Connected)
	if !isCurrent {
		if s.start, err = backend.StartStamp(ctx, s.host.Link); err != nil {
			return err
		}
		s.started = v.Sample.Started
		s.connected = v.Sample.Connected
	}
	in.Started = s.start
	in.Connected = v.Sample.Connected
	in.SampledAt = v.Sample.At
	if m.SuspectsStart(r, in) {
		in.Altered, err = s.altered(ctx, v, in)
	}
	return err
}

// altered reads the last change of an instance, unless the round has used up its time.
func (s *stamps) altered(ctx context.Context, v *view, in *setup.Local) (int64, error) {
	if time.Since(v.madeAt) > roundTime {
		return 0, errOutdated
	}
	return backend.AlterStamp(ctx, s.host.Link, in.Type, in.Queue)
}

// wasRedefined reports whether a person or a script has changed the instance since the last call. A corrected script
// changes no attribute, so only the time shows that it has run.
func (s *stamps) wasRedefined(ctx context.Context, v *view, in *setup.Local) bool {
	if v.open[in.Queue] || v.Lowered[in.Queue] { // the rule alters it
		delete(s.rebound, in.Queue)
		return false
	}
	last, isKnown := s.rebound[in.Queue]
	pause := time.Duration(len(s.rebound)) * stampPause
	if time.Since(last.at) < pause {
		return false
	}
	askedAt := time.Now()
	altered, err := s.altered(ctx, v, in)
	if err != nil {
		return false
	}
	s.rebound[in.Queue] = stampReading{altered, askedAt}
	isOwnChange := !s.host.Engine.Touched(in.Queue).Before(last.at)
	return isKnown && !isOwnChange && altered != last.altered
}
