package sampler

import (
	"context"
	"errors"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/util/sleep"
)

// IBM MQ's command server answers one command at a time, and each step of a rescue needs it. This file decides who may
// use it when. In the order of their urgency:
//
//	pulses and woken samples     always; the pulses have a budget of their own
//	samples                      at the rules' intervals, with a rest after a long one
//	queues that only alert       within the samples, or else in slices between them
//	queues that are observed     before a sample
//	long answers about channels  seldom, and not during a rescue
//
// Measured times decide, so a quick queue manager has everything in each sample, whatever its size.
const (
	// A sample is slow, and an answer is long, if it takes more than slowTime.
	slowTime = time.Second
	// After a longSample, the command server stays free for restTime. That is enough for two pulses, a woken sample,
	// the change and the start of a move. Each of them would otherwise wait for another sample.
	longSample, restTime = 2 * time.Second, 4 * time.Second
	// The queues that only alert leave the samples if they add slowAlerts to two in a row. They return once a round
	// takes less than slowTime.
	slowAlerts = 3 * slowTime / 2

	// Each of these may use that fraction of the command server's time.
	alertShare    = 4
	observedShare = 20
	channelShare  = 50

	// sliceTime is the aim for one slice, because a pulse may have to wait for it.
	sliceTime = 500 * time.Millisecond
	// Rescues delay a slice and a long answer by at most these times, so that monitoring never stops.
	maxSliceDelay, maxAnswerDelay = 10 * time.Second, 2 * time.Minute
	// cronTime is how long a sample waits for the slices of a cron line.
	cronTime = 20 * time.Second
	// prepareTimeout is well below the limit of systemd's watchdog.
	prepareTimeout = 90 * time.Second
	// MaxDelay is the delay of a sample from which it counts as overdue, whatever the reason.
	MaxDelay = time.Minute
	// troubleAge is the age of a message from which its queue may soon need a rescue.
	troubleAge = 5 * time.Second
)

// pace is the memory behind these decisions. Source.turn guards it.
type pace struct {
	preparedAt   time.Time
	wantsMetrics bool         // for the prepared sample
	failedOn     backend.Conn // the connection of the last sample, if that has failed
	wokenAt      time.Time

	loggedUnlisted string
}

// isPrepared reports whether Prepare precedes the samples. Otherwise they must read all that they need.
func (p *pace) isPrepared() bool { return !p.preparedAt.IsZero() }

// Rest returns the time after the last sample in which only woken samples may follow.
func (s *Source) Rest() time.Duration {
	latest := s.Latest()
	if latest == nil {
		return 0
	}
	if s.starvesAction != nil && s.starvesAction() {
		return restTime
	}
	return latest.rest
}

// Delay returns how late a sample may be for the reasons in this file.
func (s *Source) Delay() time.Duration {
	if s.preparing.Load() {
		return MaxDelay
	}
	if latest := s.Latest(); latest != nil {
		return latest.delay
	}
	return 0
}

// planRest sets the rest and the delay that follow a sample.
func (s *Source) planRest(latest *Latest) {
	took := time.Since(latest.Observation.At)
	pulsesIBM := s.pace.isPrepared() && s.hasPulse.Load() && len(s.pulse.queues) > 0
	if took > longSample && pulsesIBM {
		latest.rest = restTime
		latest.delay = took + restTime
	}
	if s.preparing.Load() {
		latest.delay = min(time.Since(s.pace.preparedAt)+latest.rest, MaxDelay)
	}
}

// Prepare makes the inquiries that are too long for a sample. The runner calls it before each one.
func (s *Source) Prepare(ctx context.Context, awaited func() []string) {
	c, _ := current(s.link) // the sample reports an error
	conn, isIBM := c.conn.(*ibmmq.Conn)
	if !isIBM {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, prepareTimeout)
	defer cancel()
	if !s.tryTurn(ctx) {
		return
	}
	s.pace.preparedAt = time.Now()
	s.pace.wantsMetrics = s.isScraped()
	mayAsk := s.pace.failedOn != c.conn
	hasSlices := s.alerts.isApart && c.conn == s.conn
	s.endTurn()
	if !mayAsk {
		return
	}
	if hasSlices {
		s.readAwaited(ctx, conn, awaited())
	}
	s.readLongAnswers(ctx, conn)
}

// tryTurn gives up on an inquiry that hangs, which the sample then reports. After a failed sample it hardly waits,
// because some rules must keep their intervals while the queue manager hangs.
func (s *Source) tryTurn(ctx context.Context) bool {
	limit := restTime
	if latest := s.Latest(); latest == nil || latest.Stale {
		limit = 50 * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return s.takeTurn(ctx) == nil
}

// readAwaited reads the queues that only alert, as far as a decision waits for them.
func (s *Source) readAwaited(ctx context.Context, conn *ibmmq.Conn, awaited []string) {
	if len(awaited) == 0 || !s.tryTurn(ctx) {
		return
	}
	steps := s.alerts.stepsFor(awaited)
	s.endTurn()
	end := time.Now().Add(cronTime)
	for i, names := range steps {
		if !s.tryTurn(ctx) {
			return
		}
		mayRead := time.Now().Before(end) && len(s.pulse.woken) == 0
		if mayRead {
			s.preparing.Store(i > 0)
			s.alerts.read(ctx, conn, names)
		}
		s.endTurn()
		if !mayRead {
			return
		}
	}
}

// readLongAnswers asks for the answers about channels that are due. It stops after the first long one.
func (s *Source) readLongAnswers(ctx context.Context, conn *ibmmq.Conn) {
	if !s.tryTurn(ctx) {
		return
	}
	defer s.endTurn()
	needs, began := s.wants.Load().needs(), time.Now()
	s.channels.want(&needs, s.pace.wantsMetrics)
	for _, a := range s.channels.due(began) {
		// The pulses cannot find readers steady during a long answer, so the first one after a start waits for them.
		isTooEarly := a.onlyClientMetrics && s.hasPulse.Load() && s.pulse.awaitsSteadyReaders()
		mayWait := a.onlyClientMetrics || a.isLong
		shouldWait := isTooEarly || s.isRescuing() || s.hasTroubledQueue()
		if mayWait && shouldWait && began.Sub(a.dueAt) < maxAnswerDelay {
			continue
		}
		s.preparing.Store(true)
		err := a.read(ctx, conn)
		if err != nil {
			s.link.DropIfBroken(conn, err)
		}
		if err != nil || a.isLong {
			return
		}
	}
}

// RunSlices reads the queues that only alert between the samples, until ctx ends.
func (s *Source) RunSlices(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.slicesWanted:
		}
		for s.takeTurn(ctx) == nil {
			pause, goesOn := s.readNextSlice(ctx)
			s.endTurn()
			if !goesOn || !sleep.For(ctx, pause) {
				break
			}
		}
	}
}

// readNextSlice reads one slice if it may, and returns the pause before the next.
func (s *Source) readNextSlice(ctx context.Context) (pause time.Duration, goesOn bool) {
	c, isSampled := s.sampledConnection()
	conn, isIBM := c.conn.(*ibmmq.Conn)
	if !isSampled || !isIBM || !s.alerts.isApart {
		return 0, false
	}
	wait := time.Until(s.alerts.nextAt)
	switch {
	case wait > 0:
		return min(wait, pulseInterval), true
	case s.isRescuing() && -wait < maxSliceDelay:
		return pulseInterval, true
	}
	s.alerts.step(ctx, conn)
	return min(time.Until(s.alerts.nextAt), pulseInterval), true
}

// isRescuing reports whether a pulse has just missed a reader.
func (s *Source) isRescuing() bool {
	return s.pulse.awaitsConfirmation() || len(s.pulse.woken) > 0 || time.Since(s.pace.wokenAt) < restTime
}

// hasTroubledQueue reports whether messages waited on a protected queue at the last sample.
func (s *Source) hasTroubledQueue() bool {
	for name := range s.ruled.byName {
		i := s.table.find(name)
		if i < 0 {
			continue
		}
		q, _ := s.table.rows[i].QueueAttrs()
		isOld := time.Duration(q.MSGAGE)*time.Second >= troubleAge
		if q.CURDEPTH > 0 && (q.IPPROCS == 0 || isOld) {
			return true
		}
	}
	return false
}

// recordSample draws the conclusions from the duration of a sample of IBM MQ.
func (s *Source) recordSample(sample *ibmmq.Sample, need *ibmmq.Need, at time.Time) {
	s.prefixes.record(time.Since(at))
	s.channels.record(sample, need, at)
	s.alerts.record(sample, at)
	s.burden.Store(burdenOf(sample, s.alerts.sampled))
	if s.alerts.isApart {
		select {
		case s.slicesWanted <- struct{}{}:
		default: // a signal is pending already
		}
	}
}

// recordFailure returns the error of a sample with its cause. After a timeout, the next sample is as small as
// possible, until its parts are measured again.
func (s *Source) recordFailure(ctx context.Context, conn backend.Conn, err error, took time.Duration) error {
	s.pace.failedOn = conn
	if ctx.Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
		s.burden.Store(nil)
		return err
	}
	s.channels.doubt()
	s.prefixes.record(took)
	s.alerts.isCounted = false
	s.timeouts.hasOccurred = true
	if s.timeouts.answers < answersToBlameSample {
		s.burden.Store(nil)
		return err
	}
	burden := s.timeouts.asked
	burden.Timeout = took.Round(time.Second)
	s.burden.Store(&burden)
	return errTooLarge
}
