package sampler

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

// partialRepository fakes a queue manager that knows no other instance of its queues. An acting rule watches
// the queue ACTS. Only an observing rule watches OTHER; these tests call the inquiry of such queues the
// survey.
type partialRepository struct {
	subscribed []string
	asked      []string // noun and name of each command
	surveys    int
	hangs      bool          // the survey never gets a reply
	takes      time.Duration // the duration of the survey
}

func (*partialRepository) Close(context.Context) error { return nil }

func (p *partialRepository) Subscribe(_ context.Context, queue string) error {
	p.subscribed = append(p.subscribed, queue)
	return nil
}

func (p *partialRepository) Abilities() ibmmq.Abilities { return ibmmq.Abilities{Subscriber: p} }

func (p *partialRepository) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	results := make([]mqsc.Result, len(cmds))
	for i, cmd := range cmds {
		text := ""
		p.asked = append(p.asked, cmd.Noun+" "+cmd.Name)
		if cmd.Noun == "QMGR" {
			text = "AMQ8408I: Display Queue Manager details.\n   QMNAME(QM2) QMID(QM2_1) PLATFORM(UNIX) CMDLEVEL(930)\n"
		}
		if cmd.Noun == "QLOCAL" && cmd.Name == "OTHER" {
			if p.surveys++; p.hangs {
				<-ctx.Done()
				return nil, errors.New("no reply")
			}
			time.Sleep(p.takes)
		}
		for _, q := range [][2]string{{"ACTS", "C1"}, {"OTHER", "C1"}, {"PLAIN", " "}, {"SYSTEM.X", "C1"}} {
			listed := cmd.Where != nil && cmd.Where.Keyword == "CLUSTER" && q[1] != " "
			if (cmd.Noun == "QLOCAL" || listed) && ibmmq.Covers(cmd.Name, q[0]) {
				text += "AMQ8409I: Display Queue details.\n   QUEUE(" + q[0] + ") TYPE(QLOCAL) CLUSTER(" + q[1] + ") CLUSNL( ) CURDEPTH(0) IPPROCS(0) OPPROCS(0)\n" +
					"   PUT(ENABLED) CLWLRANK(0) CLWLPRTY(5) CLWLUSEQ(QMGR) DEFTYPE(PREDEFINED) USAGE(NORMAL) NOTRIGGER TRIGTYPE(FIRST) INITQ( ) GET(ENABLED)\n"
			}
		}
		results[i].Responses = mqsc.ParseResponses(text)
	}
	return results, nil
}

func sourceObservingAll(t *testing.T, qm ibmmq.Runner) *Source {
	t.Helper()
	return sourceObserving(t, qm, `queue: "*", cluster: "*"`)
}

func sourceObserving(t *testing.T, qm ibmmq.Runner, selection string) *Source {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(`version: 3
situations:
  - availability: {name: survey, ` + selection + `, by: priority, observe: true}
  - availability: {queue: ACTS, by: priority}
`)})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	link := backend.NewLink(backend.LinkOptions{
		Dial: func(ctx context.Context) (backend.Conn, error) {
			return ibmmq.Open(ctx, qm, ibmmq.Options{QMgr: "QM2"})
		},
		Retry: func() time.Duration { return time.Second }, Logger: hclog.NewNullLogger(), Up: func() {},
	})
	go link.Run(t.Context())
	<-link.Tried()
	return NewSource(link, SourceOptions{QMgr: "QM2", Wants: Wants{
		Observe: rules.Observing().Selector("QM2"), Needs: func() rule.Needs { return rules.Needs("QM2") },
	}})
}

func TestSurvey_OpensNoQueueAndCannotFailTheSample(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		qm := &partialRepository{}
		source := sourceObservingAll(t, qm)
		sample := func(after time.Duration, otherKnown bool, surveys int) {
			t.Helper()
			time.Sleep(after)
			obs, err := source.Sample(t.Context())
			if err != nil || len(obs.Rows) != 2 || obs.Rows[1].Queue != "OTHER" || !obs.Complete || time.Since(obs.At) > 0 {
				t.Fatalf("sample %+v, %v", obs, err)
			}
			known := func(i int) bool { return !slices.Contains(obs.Rows[i].Missing, "IPPROCS") }
			if !known(0) || known(1) != otherKnown || qm.surveys != surveys || (len(source.Latest().Problems) == 0) != otherKnown {
				t.Fatalf("after %d surveys: rows %+v, problems %q", qm.surveys, obs.Rows, source.Latest().Problems)
			}
		}
		sample(0, true, 1)
		sample(time.Second, true, 1) // the sample of a faster rule reuses the survey
		qm.hangs = true
		sample(10*time.Second, false, 2)
		sample(10*time.Second, false, 2) // no new survey soon after a timeout
		qm.hangs = false
		sample(observedShare*observedTimeout, true, 3)
		if !slices.Equal(qm.subscribed, []string{"ACTS"}) {
			t.Errorf("subscribed to %q", qm.subscribed)
		}
	})
}

func TestSurvey_SlowInquiryRarelyDelaysActingRules(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		qm := &partialRepository{takes: 12 * time.Second}
		source := sourceObservingAll(t, qm)
		var (
			waited time.Duration
			readAt time.Time
		)
		for begin := time.Now(); time.Since(begin) < 10*time.Minute; time.Sleep(2 * time.Second) {
			surveys, asked := qm.surveys, time.Now()
			obs, err := source.Sample(t.Context())
			if err != nil || len(obs.Rows) != 2 {
				t.Fatalf("sample %+v, %v", obs, err)
			}
			waited += time.Since(asked)
			if qm.surveys > surveys {
				readAt = asked
			}
			known, age := !slices.Contains(obs.Rows[1].Missing, "IPPROCS"), time.Since(readAt)
			if known != (age <= maxStretch) || known && !source.Latest().ReadAt["OTHER"].Equal(readAt) {
				t.Fatalf("%v after the last survey: queue known: %v, read at %v", age, known, source.Latest().ReadAt)
			}
		}
		if problems := source.Latest().Problems; waited > 36*time.Second || len(problems) != 1 {
			t.Errorf("the samples waited %v of 10 minutes; problems %q", waited, problems)
		}
		qm.takes = 0
		time.Sleep(4 * time.Minute)
		if _, err := source.Sample(t.Context()); err != nil || len(source.Latest().Problems) > 0 {
			t.Errorf("after a fast inquiry: %v, problems %q", err, source.Latest().Problems)
		}
	})
}

func TestSurvey_ListsRarelyAndAsksOnlyForClusterQueues(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		qm := &partialRepository{}
		source := sourceObservingAll(t, qm)
		for range 60 {
			if _, err := source.Sample(t.Context()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
		}
		count := map[string]int{}
		for _, command := range qm.asked {
			count[command]++
		}
		if count["QUEUE *"] != 4 || count["QLOCAL OTHER"] != 60 || count["QLOCAL SYSTEM.X"] != 2 || count["QLOCAL *"]+count["QSTATUS *"]+count["QLOCAL PLAIN"] > 0 {
			t.Errorf("commands in ten minutes: %v", count)
		}
	})
}

// slowServer has many queues, and takes replyTime for each reply.
type slowServer struct {
	partialRepository
	names     []string // sorted
	clustered func(name string) bool
	busy      time.Duration
	namesErr  error
}

const replyTime = 4 * time.Millisecond

func newSlowServer(queues int, clustered func(string) bool) *slowServer {
	s := &slowServer{clustered: clustered}
	for i := range queues {
		s.names = append(s.names, fmt.Sprint("APP.", i))
	}
	slices.Sort(s.names)
	return s
}

func (s *slowServer) reply(n int) {
	s.busy += time.Duration(n) * replyTime
	time.Sleep(time.Duration(n) * replyTime)
}

func (s *slowServer) covered(generic string) []string {
	from, _ := slices.BinarySearch(s.names, strings.TrimSuffix(generic, "*"))
	to := from
	for to < len(s.names) && ibmmq.Covers(generic, s.names[to]) {
		to++
	}
	return s.names[from:to]
}

func (s *slowServer) QueueNames(_ context.Context, generic string) ([]string, error) {
	s.reply(1)
	return s.covered(generic), s.namesErr
}

func (s *slowServer) Abilities() ibmmq.Abilities { return ibmmq.Abilities{Namer: s, Subscriber: s} }

func (s *slowServer) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	results, err := s.partialRepository.Run(ctx, cmds)
	for i, cmd := range cmds {
		if cmd.Name == "ACTS" || cmd.Noun != "QLOCAL" && cmd.Noun != "QUEUE" && cmd.Noun != "QSTATUS" {
			continue
		}
		var text strings.Builder
		for _, name := range s.covered(cmd.Name) {
			cluster := " "
			if s.clustered(name) {
				cluster = "C1"
			}
			if cmd.Where == nil || cmd.Where.Keyword == "CLUSTER" && s.clustered(name) {
				text.WriteString("AMQ8409I: Display Queue details.\n   QUEUE(" + name + ") TYPE(QLOCAL) CLUSTER(" + cluster + ") CURDEPTH(0) IPPROCS(0) PUT(ENABLED)\n")
			}
		}
		results[i].Responses = mqsc.ParseResponses(text.String())
		s.reply(max(len(results[i].Responses), 1))
	}
	return results, err
}

func TestSurvey_ManyQueuesOnASlowServer_AreReadInSlices(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	all := func(string) bool { return true }
	for name, c := range map[string]struct {
		selection string
		clustered func(string) bool
		rows      int
		stretched bool
	}{
		"all in a cluster": {`queue: "*", cluster: "*"`, all, 1200, true},
		"few in a cluster": {`queue: "*", cluster: "*"`, func(name string) bool { return strings.HasSuffix(name, "99") }, 12, false},
		"without cluster":  {`queue: "APP.*"`, all, 1200, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				qm := newSlowServer(1200, c.clustered)
				source, begin := sourceObserving(t, qm, c.selection), time.Now()
				for ; time.Since(begin) < 8*time.Minute; time.Sleep(10 * time.Second) {
					asked := time.Now()
					if obs, err := source.Sample(t.Context()); err != nil || len(obs.Rows) < 2 || time.Since(asked) > 1500*time.Millisecond {
						t.Fatalf("the sample after %v took %v: %v, problems %q", asked.Sub(begin), time.Since(asked), err, source.Latest().Problems)
					}
				}
				if allowed := time.Since(begin)/observedShare + shortTurn; qm.busy > allowed {
					t.Errorf("the command server worked for %v, more than %v", qm.busy, allowed)
				}
				latest := source.Latest()
				if rows := len(latest.Observation.Rows) - 1; rows != c.rows || slices.Contains(latest.Problems, StretchedProblem) != c.stretched {
					t.Errorf("%d observed queues; problems %q", rows, latest.Problems)
				}
			})
		})
	}
}

func TestSurvey_NameListTooLong_FallsBackToOneInquiry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		qm := newSlowServer(3, func(string) bool { return true })
		qm.namesErr = errors.New("too long")
		source := sourceObservingAll(t, qm)
		for _, rows := range []int{1, 4} {
			if obs, err := source.Sample(t.Context()); err != nil || len(obs.Rows) != rows {
				t.Fatalf("sample %+v, %v", obs, err)
			}
			time.Sleep(10 * time.Second)
		}
	})
}

// A rule that changes to observing restores its queue. The survey's earlier result for the lowered queue is
// then out of date.
func TestSurvey_ReadingOlderThanAnActingSample_IsUnknown(t *testing.T) {
	t.Parallel()
	now := time.Now()
	var q ibmmq.Queue
	q.Name = "Q"
	o := observedQueues{names: []string{"*"}, readings: map[string]*observedReading{"Q": {queue: q, at: now}}}
	o.addTo(&ibmmq.Sample{Queues: []ibmmq.Queue{q}}, []string{"Q"}, now)
	var next ibmmq.Sample
	if o.addTo(&next, nil, now.Add(time.Second)); len(next.Queues) != 1 || next.Queues[0].Unknown == "" {
		t.Errorf("the sample has %+v, want Q as unknown", next.Queues)
	}
}
