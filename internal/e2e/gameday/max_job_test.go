package gameday

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/mqengine/mqi"
)

// oddBody is the body of the message whose jobs a jobPlay controls.
const oddBody = "odd"

// ownShare limits the time from max_job until another reader has the message.
const ownShare = 200 * time.Millisecond

// jobPlay is a site of embedded members under `protect --max-job`.
type jobPlay struct {
	*play
	first *instance
	// The first blocks tries of the odd message never end. The others take oddJob.
	blocks, oddJob   atomic.Int64
	tries, committed atomic.Int64
}

func playJobs(t *testing.T, s site, limit time.Duration, test func(*jobPlay)) {
	t.Parallel()
	s.embedded = true
	d := &day{site: s.withDefaults(), move: true}
	d.begin(t, asProtect, func(p *play) {
		j := &jobPlay{play: p, first: p.instances[0]}
		on := new(true)
		p.check(p.runProtect(setup.Options{MaxJob: limit.String(), ToIdle: on, BackedOutOnce: on}))
		p.setReaders(&behavior{name: "works", healthy: true, run: j.serve}, p.instances...)
		p.wait(maxWait)
		test(j)
	})
}

func (j *jobPlay) serve(ctx context.Context, t *thread) error {
	return t.open(ctx, t.queue, func(ctx context.Context, in input) error {
		for ctx.Err() == nil {
			msg, err := in.get(ctx, mqi.MQGMO_WAIT)
			switch {
			case err != nil:
			case string(msg.Body) != oddBody:
				err = t.work(ctx, in, msg)
			case j.tries.Add(1) <= j.blocks.Load():
				return idle(ctx, t)
			default:
				pause(ctx, time.Duration(j.oddJob.Load()))
				if err = t.commit(ctx, in, msg, time.Now()); err == nil {
					j.committed.Add(1)
				}
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// putOdd gives the first instance a message that blocks its next readers.
func (j *jobPlay) putOdd(readers int64) {
	j.blocks.Store(j.tries.Load() + readers)
	j.preload(j.first, 1, requestID, oddBody)
}

func (j *jobPlay) beginDrain(in *instance) {
	c := j.drainCommand(in, time.Minute)
	j.check(c.AwaitStart(j.ctx))
	j.check(c.Begin(j.ctx))
}

func (j *jobPlay) journalOf(in *instance) []byte {
	text, _ := os.ReadFile(filepath.Join(j.dir, in.hosts[0].name(), "daemon", in.name, "actions.jsonl")) // it may have no line yet
	return text
}

var stopLine = regexp.MustCompile(`"action":"stop_connection".*"result":"done"`)

func (j *jobPlay) stops() (n int) {
	for _, in := range j.instances {
		n += len(stopLine.FindAll(j.journalOf(in), -1))
	}
	return n
}

func (j *jobPlay) want(when string, stops int, committed int64) {
	j.t.Helper()
	if j.stops() != stops || j.committed.Load() != committed {
		j.t.Fatalf("%s: %d stops and %d commits of the odd message, want %d and %d\n%s", when, j.stops(), j.committed.Load(), stops, committed, j.journalOf(j.first))
	}
}

func TestMaxJob_FreesTheMessageAtTheLimit(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, c := range []struct {
		limit   time.Duration
		threads int
		alias   bool
	}{
		{250 * time.Millisecond, 1, false},
		{300 * time.Millisecond, 1, true},
		{time.Second, 1, false},
		{time.Second, 4, true},
		{2 * time.Second, 1, false},
		{5 * time.Second, 4, false},
		{30 * time.Second, 1, false},
		{5 * time.Minute, 1, false},
		{5 * time.Minute, 4, false},
	} {
		t.Run(fmt.Sprint(c.limit, " with ", c.threads), func(t *testing.T) {
			playJobs(t, site{threads: []int{c.threads}, load: 0.02, alias: c.alias}, c.limit, func(j *jobPlay) {
				j.putOdd(1)
				j.wait(c.limit - time.Millisecond)
				j.want("before the limit", 0, 0)
				j.wait(ownShare)
				j.want("after the limit", 1, 1)
				inOrder := `(?s)"priority 0"[^\n]*"done".*"stop_connection"[^\n]*"started"[^\n]*pay-server[^\n]*max_job.*"stop_connection"[^\n]*"done"`
				if text := j.journalOf(j.first); !regexp.MustCompile(inOrder).Match(text) {
					j.t.Errorf("want a lowering, and then the reader's name before its end:\n%s", text)
				}
				j.setReaders(steady, j.first)
				j.wait(2 * maxWait)
				if priority := j.priorityOf(j.first); priority != setup.Priority {
					j.t.Errorf("the priority is %d after the reader's restart", priority)
				}
			})
		})
	}
}

// The move of another queue can start an idle channel. Until that channel runs, the cluster prefers the lowered instance.
func TestMaxJob_MovesAsSoonAsTheChannelRuns(t *testing.T) {
	slowtest.Mark(t)
	const limit, channelStart = time.Second, 50 * time.Millisecond
	playJobs(t, site{load: 0.02, canFallSilent: true}, limit, func(j *jobPlay) {
		other := j.instances[1]
		endSilence := j.cables.silence([]direction{{j.first.name, other.name}})
		j.putOdd(1)
		j.wait(limit)
		j.check(j.first.run(j.ctx, "START CHANNEL(TO."+other.name+")"))
		j.wait(channelStart)
		endSilence()
		j.wait(ownShare - channelStart)
		j.want("after the channel's start", 1, 1)
	})
}

func TestMaxJob_SecondTryHasNoLimit(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{threads: []int{4}, load: 0.02}, time.Second, func(j *jobPlay) {
		j.oddJob.Store(int64(9 * time.Second))
		j.putOdd(0)
		j.wait(2 * maxWait)
		j.want("a long job", 1, 1)
		j.putOdd(8)
		j.wait(3 * maxWait)
		j.want("a message that blocks every reader", 2, 1)
		j.ledger.mu.Lock()
		defer j.ledger.mu.Unlock()
		if tries := j.tries.Load(); tries != 4 || j.ledger.alerts.Pages == 0 {
			j.t.Errorf("%d tries of two messages, and %d pages", tries, j.ledger.alerts.Pages)
		}
	})
}

func TestMaxJob_WaitsWhileAnUnservedInstanceForbidsTheMove(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{instances: 3, threads: []int{4}, load: 0.02}, 2*time.Second, func(j *jobPlay) {
		third := j.instances[2]
		j.setReaders(dead, third)
		j.wait(maxWait)
		j.putOdd(1)
		j.wait(maxWait / 2)
		j.want("beside an unserved instance", 0, 0)
		j.setReaders(steady, third)
		j.wait(maxWait)
		j.want("after its reader's return", 1, 1)
	})
}

func TestMaxJob_ReadersThatBlockInTurn(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{threads: []int{4}, load: 0.02}, 2*time.Second, func(j *jobPlay) {
		j.blocks.Store(3)
		for range 3 {
			j.preload(j.first, 1, requestID, oddBody)
			j.wait(600 * time.Millisecond)
		}
		j.wait(2500 * time.Millisecond)
		j.want("after three overruns", 3, 3)
	})
}

// reconnectBlocked takes a message and never finishes it, but reconnects after each stop, as a failover URL does.
func (j *jobPlay) reconnectBlocked(ctx context.Context, t *thread) error {
	return t.open(ctx, t.queue, func(ctx context.Context, in input) error {
		stops := j.stops()
		_, err := in.get(ctx, mqi.MQGMO_WAIT)
		for err == nil && j.stops() == stops {
			pause(ctx, time.Second)
			err = ctx.Err()
		}
		pause(ctx, 2*time.Second)
		return err
	})
}

// pauseWarning returns the text of the first instance's warning that max_job pauses, or "".
func (j *jobPlay) pauseWarning() string {
	for _, w := range j.first.hosts[0].api.Load().Status().Warnings {
		if w.Code == catalog.MaxJobPaused {
			return w.Text
		}
	}
	return ""
}

func TestMaxJob_PausesAndPagesForABlockedReaderThatReconnects(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{load: 0.05}, maxWait/10, func(j *jobPlay) {
		j.setReaders(&behavior{name: "is blocked", lingers: true, run: j.reconnectBlocked}, j.first)
		j.wait(20 * maxWait)
		j.want("after twenty times max_wait", 6, 0)
		j.ledger.mu.Lock()
		pages := j.ledger.alerts.Pages
		j.ledger.mu.Unlock()
		warning := j.pauseWarning()
		stated := regexp.MustCompile(` until (.* UTC)`).FindStringSubmatch(warning)
		if pages == 0 || stated == nil {
			j.t.Fatalf("%d pages, and the warning %q", pages, warning)
		}
		until, err := time.Parse("2006-01-02 15:04 MST", stated[1])
		j.check(err)
		j.wait(time.Until(until) - 2*time.Minute)
		j.want("before the stated time", 6, 0)
		j.wait(2*time.Minute + 5*time.Second)
		if j.stops() == 6 || j.pauseWarning() != "" {
			j.t.Errorf("after the stated time: %d stops, and the warning %q", j.stops(), j.pauseWarning())
		}
		j.setReaders(steady, j.first)
		j.wait(3 * maxWait)
		j.wantRestored()
	})
}

func TestMaxJob_OutlastsTenThreadsThatBlockInTurn(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{threads: []int{10}, load: 0.005}, time.Second, func(j *jobPlay) {
		for n := range 10 {
			j.putOdd(1)
			j.wait(3 * time.Second)
			j.want("after an overrun", n+1, int64(n+1))
			j.wait(90 * time.Second)
		}
		if warning := j.pauseWarning(); warning != "" {
			j.t.Error(warning)
		}
	})
}

func TestMaxJob_PausesForAWorkingReaderWithLongJobs(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{threads: []int{4}, load: 0.05}, 3*time.Second, func(j *jobPlay) {
		j.oddJob.Store(int64(8 * time.Second))
		for range 8 {
			j.putOdd(0)
			j.wait(2 * maxWait)
		}
		j.want("after eight long jobs", 6, 8)
	})
}

func TestMaxJob_AllReadersStall(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{threads: []int{10}, load: 0.005}, time.Second, func(j *jobPlay) {
		j.setReaders(stalled, j.instances...)
		j.wait(20 * time.Second) // some threads of each instance are still idle
		j.setReaders(steady, j.instances...)
		j.wait(5 * maxWait)
		if n := j.stops(); n > 1 {
			j.t.Errorf("%d readers were disconnected", n)
		}
		j.wantRestored()
	})
}

func TestMaxJob_Guards(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for name, guard := range map[string]func(*jobPlay){
		"a hold":                  func(j *jobPlay) { j.hold(j.first, time.Hour, false) },
		"a hold that allows less": func(j *jobPlay) { j.hold(j.first, time.Hour, true) },
		"a hold after a lowering": func(j *jobPlay) {
			j.batch(j.first, 1)
			j.wait(12 * time.Second)
			j.expectRouting(j.first, "0 NOTFIXED")
			j.hold(j.first, time.Hour, true)
		},
		"an observing rule":   func(j *jobPlay) { j.check(j.runProtect(setup.Options{Observe: new(true)})) },
		"no limit":            func(j *jobPlay) { j.check(j.runProtect(setup.Options{MaxJob: "0"})) },
		"a higher limit":      func(j *jobPlay) { j.check(j.runProtect(setup.Options{MaxJob: "1h"})) },
		"no other reader":     func(j *jobPlay) { j.setReaders(ended, j.instances[1]) },
		"a silent peer":       func(j *jobPlay) { j.stopDaemons(j.instances[1]) },
		"a drain of the peer": func(j *jobPlay) { j.beginDrain(j.instances[1]) },
	} {
		t.Run(name, func(t *testing.T) {
			playJobs(t, site{load: 0.02}, 20*time.Second, func(j *jobPlay) {
				j.putOdd(1)
				guard(j)
				j.wait(2 * maxWait)
				j.want("with "+name, 0, 0)
			})
		})
	}
}

func TestMaxJob_FreesTheMessageDuringADrain(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{load: 0.02}, 20*time.Second, func(j *jobPlay) {
		j.putOdd(1)
		j.beginDrain(j.first)
		j.wait(22 * time.Second)
		j.want("after the limit", 1, 1)
	})
}

func TestMaxJob_OutlastsARestartOfTheDaemon(t *testing.T) {
	slowtest.Mark(t)
	playJobs(t, site{load: 0.02}, 90*time.Second, func(j *jobPlay) {
		j.putOdd(1)
		j.wait(20 * time.Second)
		j.upgrade(j.first)
		j.wait(75 * time.Second)
		j.want("after the limit", 1, 1)
	})
}
