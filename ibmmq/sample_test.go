package ibmmq

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// script is a fake Runner with canned responses in runmqsc's format. The longest key that is a prefix of the
// command selects the response. A command that matches no key gets "object not found".
type script struct {
	answers map[string]string
	err     error
	asked   [][]string
}

func (*script) Abilities() Abilities { return Abilities{} }

func (s *script) Run(_ context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	if s.err != nil {
		return nil, s.err
	}
	var texts []string
	var out []mqsc.Result
	for _, cmd := range cmds {
		texts = append(texts, cmd.Text)
		best, text := "", "AMQ8147E: IBM MQ object "+cmd.Name+" not found."
		for key, answer := range s.answers {
			if strings.HasPrefix(cmd.Text, key) && len(key) > len(best) {
				best, text = key, answer
			}
		}
		r := mqsc.Result{Responses: mqsc.ParseResponses(text)}
		r.Failed = !slices.ContainsFunc(r.Responses, func(r mqsc.Response) bool { return len(r.Fields) > 0 })
		out = append(out, r)
	}
	s.asked = append(s.asked, texts)
	return out, nil
}

func (s *script) Close(context.Context) error { return nil }

const aboutQM2 = `AMQ8408I: Display Queue Manager details.
   QMNAME(QM2)                             QMID(QM2_2026-01-02_10.11.12)
   CMDLEVEL(930)                           PLATFORM(UNIX)`

func open(t *testing.T, s *script, o Options) *Conn {
	t.Helper()
	if s.answers["DISPLAY QMGR"] == "" {
		s.answers["DISPLAY QMGR"] = aboutQM2
	}
	o.QMgr = "QM2"
	c, err := Open(context.Background(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	s.asked = nil
	return c
}

func takeSample(t *testing.T, c *Conn, need Need) *Sample {
	t.Helper()
	s, err := c.Sample(context.Background(), need)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func names(s *Sample) string {
	list := make([]string, len(s.Queues))
	for i := range s.Queues {
		list[i] = s.Queues[i].Name
		if s.Queues[i].Unknown != "" {
			list[i] += "?"
		}
	}
	return strings.Join(list, " ")
}

const ordersQueue = `AMQ8409I: Display Queue details.
   QUEUE(APP.ORDERS)                       TYPE(QLOCAL)
   CLUSTER(C1)                             CLUSNL( )
   CLWLPRTY(0)                             CLWLRANK(3)
   CLWLUSEQ(QMGR)                          CURDEPTH(17)
   DEFTYPE(PREDEFINED)                     IPPROCS(2)
   OPPROCS(1)                              PUT(ENABLED)
   NOTRIGGER                               USAGE(NORMAL)
`

// A reader connects and gets a message between the inquiries for the definition and for the status.
func TestSample_DepthAndReadersAreAsNewAsTheStatus(t *testing.T) {
	t.Parallel()
	for status, want := range map[string][2]int{"CURDEPTH(16)  IPPROCS(3)": {16, 3}, "CURDEPTH( )  IPPROCS(-1)": {17, 2}} {
		run := &script{answers: map[string]string{
			"DISPLAY QLOCAL":  ordersQueue,
			"DISPLAY QSTATUS": "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)  UNCOM(1)\n   " + status,
		}}
		q := takeSample(t, open(t, run, Options{}), Need{Queues: []string{"APP.*"}, Status: true}).Queues[0]
		if got := [2]int{q.CurDepth, len(q.Readers)}; got != want {
			t.Errorf("%s: depth and readers are %v, want %v", status, got, want)
		}
		if !slices.ContainsFunc(run.asked[0], func(cmd string) bool {
			return strings.HasPrefix(cmd, "DISPLAY QSTATUS") && strings.Contains(cmd, "CURDEPTH IPPROCS")
		}) {
			t.Errorf("no status inquiry has the depth and the readers: %q", run.asked)
		}
	}
}

func TestSample_NeedsOnlyOneCall(t *testing.T) {
	t.Parallel()
	run := &script{answers: map[string]string{
		"DISPLAY QMSTATUS": "AMQ8705I: Display Queue Manager Status Details.\n   QMNAME(QM2)                             STATUS(RUNNING)\n   STARTDA(2026-03-14)                     STARTTI(08.37.50)\n",
		"DISPLAY QLOCAL":   ordersQueue,
		"DISPLAY QSTATUS(APP.*) UNCOM": "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)                       TYPE(QUEUE)\n" +
			"   LGETDATE( )                             LGETTIME( )\n   LPUTDATE(2026-03-14)                    LPUTTIME(15.24.19)\n   MSGAGE(462)                             UNCOM(YES)\n",
		"DISPLAY QSTATUS(APP.*) TYPE(HANDLE)": "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)                       TYPE(HANDLE)\n   APPLTAG(billing)                        INPUT(SHARED)\n   OUTPUT(NO)                           \n" +
			"AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)                       TYPE(HANDLE)\n   APPLTAG(situationd-0a1b2c3d)            INPUT(SHARED)\n   OUTPUT(YES)                          \n",
	}}
	c := open(t, run, Options{Here: true, Owner: "token", Tag: "situationd-0a1b2c3d"})
	s := takeSample(t, c, Need{Queues: []string{"APP.*"}, Status: true, Handles: true})
	if len(run.asked) != 1 {
		t.Errorf("%d calls: %v", len(run.asked), run.asked)
	}
	if names(s) != "APP.ORDERS" || !s.Complete || s.Started == 0 {
		t.Fatalf("%+v", s)
	}
	q := s.Queues[0]
	a := q.Attributes
	if q.CurDepth != 17 || q.OpProcs != 1 || q.Uncom != 1 || !a.Put || a.Trigger || a.ClwlRank != 3 || a.ClwlUseQ != "QMGR" || a.Clusters[0] != "C1" {
		t.Errorf("%+v %+v", q, a)
	}
	if len(q.Readers) != 2 || q.Readers[0].Owner != "token" || q.Readers[1].Tag != "billing" || len(q.OwnOut) != 1 {
		t.Errorf("readers %+v, own output %+v", q.Readers, q.OwnOut)
	}
	put := time.UnixMilli(q.LPut).In(time.Local).Format("2006-01-02 15.04.05")
	if !q.MonQ || put != "2026-03-14 15.24.19" || q.LGet != 0 || time.Since(time.UnixMilli(q.Oldest)).Round(time.Minute) != 8*time.Minute {
		t.Errorf("times: put %s, get %d, oldest %d", put, q.LGet, q.Oldest)
	}
	if slices.Contains(q.Missing, "UNCOM") || !slices.Contains(q.Missing, "MAXDEPTH") {
		t.Errorf("missing %v", q.Missing)
	}
}

// A damaged or unauthorized queue is marked unknown and does not affect the other queues.
func TestSample_UnreadableQueue_IsUnknownAlone(t *testing.T) {
	t.Parallel()
	other := strings.ReplaceAll(ordersQueue, "APP.ORDERS", "APP.PAYOUT")
	run := &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue + other}}
	c := open(t, run, Options{})
	need := Need{Queues: []string{"APP.*"}}
	if s := takeSample(t, c, need); names(s) != "APP.ORDERS APP.PAYOUT" {
		t.Fatal(names(s))
	}
	run.answers["DISPLAY QLOCAL"] = "AMQ8149S: IBM MQ object damaged.\n" + ordersQueue
	run.answers["DISPLAY QUEUE(APP.PAYOUT)"] = "AMQ8149S: IBM MQ object damaged.\n"
	s := takeSample(t, c, need)
	if names(s) != "APP.ORDERS APP.PAYOUT?" || !s.Complete || len(s.Problems) != 1 {
		t.Errorf("%s, problems %q", names(s), s.Problems)
	}
	delete(run.answers, "DISPLAY QUEUE(APP.PAYOUT)")
	if s := takeSample(t, c, need); names(s) != "APP.ORDERS" || s.Complete || len(s.Refused) != 1 || s.Refused[0].Reason != mqi.MQRC_OBJECT_DAMAGED {
		t.Errorf("a damaged queue of an unknown name: %s, problems %q", names(s), s.Problems)
	}
	run.answers["DISPLAY QLOCAL"] = ordersQueue
	if s := takeSample(t, c, need); names(s) != "APP.ORDERS" || len(s.Problems) != 0 {
		t.Errorf("deleted: %s, problems %q", names(s), s.Problems)
	}
	run.answers["DISPLAY QLOCAL"] = "AMQ8135E: Not authorized.\n"
	if s := takeSample(t, c, need); s.Complete || len(s.Problems) == 0 {
		t.Errorf("a refused pattern is complete: %+v", s)
	}
}

const twoMembers = `AMQ8441I: Display Cluster Queue Manager details.
   CLUSQMGR(QM1)                           CHANNEL(C1.QM1)
   CLUSTER(C1)                             CLWLPRTY(0)
   CLWLRANK(0)                             DEFTYPE(CLUSSDRB)
   QMID(QM1_2026-01-01_10.00.00)           QMTYPE(REPOS)
   STATUS(RUNNING)                         SUSPEND(NO)
AMQ8441I: Display Cluster Queue Manager details.
   CLUSQMGR(QM2)                           CHANNEL(C1.QM2)
   CLUSTER(C1)                             CLWLPRTY(0)
   CLWLRANK(0)                             DEFTYPE(CLUSRCVR)
   QMID(QM2_2026-01-02_10.11.12)           QMTYPE(NORMAL)
   STATUS(RUNNING)                         SUSPEND(NO)
`

func clusterQueue(qmgr, qmid, put string) string {
	return fmt.Sprintf("AMQ8409I: Display Queue details.\n   QUEUE(APP.ORDERS)                       TYPE(QCLUSTER)\n   CLUSQMGR(%s)\n   CLUSQT(QLOCAL)\n   CLUSTER(C1)\n   PUT(%s)\n   QMID(%s)\n", qmgr, put, qmid)
}

func TestSample_Instances(t *testing.T) {
	t.Parallel()
	own, qm3 := clusterQueue("QM2", "QM2_2026-01-02_10.11.12", "ENABLED"), clusterQueue("QM3", "QM3_x", "DISABLED")
	for _, c := range []struct {
		name, own, repository string // responses to DISPLAY QCLUSTER, locally and from the full repository
		broken                bool
		instances             int
		known                 bool
	}{
		{name: "a partial repository that shows no other instance", own: own, instances: 1},
		{name: "a partial repository that shows another", own: own + qm3, instances: 2, known: true},
		{name: "the full repository knows more", own: own, repository: own + qm3, instances: 2, known: true},
		{name: "the full repository doesn't answer", own: own, repository: own + qm3, broken: true, instances: 1},
	} {
		run := &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue, "DISPLAY QCLUSTER": c.own, "DISPLAY CLUSQMGR": twoMembers}}
		o := Options{}
		if c.repository != "" {
			repository := &script{answers: map[string]string{"DISPLAY QCLUSTER": c.repository, "DISPLAY CLUSQMGR": twoMembers}}
			if c.broken {
				repository.err = mqi.MQRC_NO_MSG_AVAILABLE
			}
			o.Repository = repository
		}
		s := takeSample(t, open(t, run, o), Need{Queues: []string{"APP.ORDERS"}, Cluster: true})
		if len(s.Instances) != c.instances || s.Known["APP.ORDERS"] != c.known || !s.Repository || c.broken != (len(s.Problems) > 0) {
			t.Errorf("%s: known %v, instances %+v, problems %q", c.name, s.Known, s.Instances, s.Problems)
		}
	}
}

func TestOpen_AnotherQueueManager_IsNamed(t *testing.T) {
	t.Parallel()
	_, err := Open(context.Background(), &script{answers: map[string]string{"DISPLAY QMGR": aboutQM2}}, Options{QMgr: "QM1"})
	if err == nil || !strings.Contains(err.Error(), "leads to queue manager QM2") || mqi.ReasonOf(err) != mqi.MQRC_Q_MGR_NAME_ERROR {
		t.Errorf("%v", err)
	}
}

func TestGeneric_CoversWithFewNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		patterns []string
		most     int
		want     []string
	}{
		{[]string{"APP.*", "APP.ORDERS", "Z"}, 10, []string{"APP.*", "Z"}},
		{[]string{"APP.?.IN"}, 10, []string{"APP.*"}},
		{[]string{"*.IN", "B"}, 10, []string{"*"}},
		{[]string{"APP.A", "APP.B", "PAY.A"}, 2, []string{"APP.*", "PAY.*"}},
		{nil, 10, nil},
	} {
		if diff := cmp.Diff(c.want, Generic(c.patterns, c.most)); diff != "" {
			t.Errorf("%v: %s", c.patterns, diff)
		}
	}
}

// Times from another host are unknown until a change between two samples reveals its time zone.
func TestClock_LearnsTheZoneFromAChange(t *testing.T) {
	t.Parallel()
	var c clock
	now := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	if _, ok := c.parse(walltime.Key{}, "2026-03-14", "17.30.00"); ok {
		t.Error("a time without a zone is known")
	}
	c.recordSampleTime(now)
	c.learnFromChange("2026-03-14", "17.30.20", now.Add(30*time.Second)) // five and a half hours ahead
	if at, ok := c.parse(walltime.Key{}, "2026-03-14", "17.30.20"); !ok || !at.Equal(now.Add(20*time.Second)) {
		t.Errorf("%v %v", at, ok)
	}
}

// subscribingRunner is a Runner that records calls of Subscribe.
type subscribingRunner struct {
	script
	opened []string
}

func (o *subscribingRunner) Abilities() Abilities { return Abilities{Subscriber: o} }

func (o *subscribingRunner) Subscribe(_ context.Context, queue string) error {
	o.opened = append(o.opened, queue)
	return nil
}

// If no other instance appears for a while after a subscription, the queue is known to have none.
func TestSample_QueueWithoutOtherInstances_IsKnownAfterAWhile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		run := &subscribingRunner{script: script{answers: map[string]string{
			"DISPLAY QMGR": aboutQM2, "DISPLAY QLOCAL(APP.ORDERS)": ordersQueue,
			"DISPLAY CLUSQMGR": `AMQ8441I: Display Cluster Queue Manager details.
   CLUSQMGR(QM1)                           CLUSTER(C1)
   QMTYPE(REPOS)                           STATUS(RUNNING)
   QMID(QM1_1)                             DEFTYPE(CLUSSDRB)`,
		}}}
		c, err := Open(context.Background(), run, Options{QMgr: "QM2"})
		if err != nil {
			t.Fatal(err)
		}
		need := Need{Queues: []string{"APP.ORDERS"}, Cluster: true}
		for i, want := range []bool{false, false, true} {
			if got := takeSample(t, c, need).Known["APP.ORDERS"]; got != want {
				t.Errorf("sample %d: known is %v", i, got)
			}
			time.Sleep(11 * time.Second)
		}
		if len(run.opened) != 1 {
			t.Errorf("opened: %v", run.opened)
		}
	})
}

// hanging is a Runner that never answers, as if its queue manager were down.
type hanging struct{ asked int }

func (*hanging) Abilities() Abilities { return Abilities{} }

func (h *hanging) Run(ctx context.Context, _ []*mqsc.Command) ([]mqsc.Result, error) {
	h.asked++
	<-ctx.Done()
	return nil, ctx.Err()
}

func (h *hanging) Close(context.Context) error { return nil }

// A full repository that is down must not prevent the daemon from sampling its own queue manager.
func TestSample_RepositoryHangs_QueuesAreSeen(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		repository := &hanging{}
		c := open(t, &script{answers: map[string]string{"DISPLAY QLOCAL(APP.ORDERS)": ordersQueue}}, Options{Repository: repository})
		need := Need{Queues: []string{"APP.ORDERS"}, Cluster: true}
		begin := time.Now()
		for range 20 {
			s := takeSample(t, c, need)
			if names(s) != "APP.ORDERS" || s.Known["APP.ORDERS"] || len(s.Problems) != 1 || !strings.Contains(s.Problems[0], "no answer within 10s") {
				t.Fatalf("%+v", s)
			}
			time.Sleep(2 * time.Second)
		}
		if took := time.Since(begin); took > time.Minute || repository.asked != 1 {
			t.Errorf("20 samples took %v and asked the repository %d times", took, repository.asked)
		}
	})
}

// A program that the daemon started is recognized by its PID and marked as ours, whatever its APPLTAG.
func TestSample_ProgramWithAnotherName_IsOurs(t *testing.T) {
	t.Parallel()
	handle := func(pid string) string {
		return "AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)                       TYPE(HANDLE)\n" +
			"   APPLTAG(drain)                          INPUT(SHARED)\n   OUTPUT(NO)                              PID(" + pid + ")\n"
	}
	s := &script{answers: map[string]string{
		"DISPLAY QLOCAL(APP.ORDERS)": ordersQueue, "DISPLAY QSTATUS(APP.ORDERS) TYPE(HANDLE) APPLTAG INPUT OUTPUT USERID CONNAME PID": handle("17") + handle("18"),
	}}
	c := open(t, s, Options{Owner: "owner", Tag: "situationd-0a1b2c3d", Here: true, Ours: func(pid int) bool { return pid == 18 }})
	readers := takeSample(t, c, Need{Queues: []string{"APP.ORDERS"}, Handles: true}).Queues[0].Readers
	if diff := cmp.Diff([]api.Reader{{Tag: "drain", Owner: "owner"}, {Tag: "drain"}}, readers); diff != "" {
		t.Error(diff)
	}
}

// slowForAll is a repository that hangs on inquiries about all queues and answers the others.
type slowForAll struct {
	script
	hang hanging
}

func (r *slowForAll) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	if cmds[0].Name == "*" {
		return r.hang.Run(ctx, cmds)
	}
	return r.script.Run(ctx, cmds)
}

func TestSurvey_RepositoryTooSlow_SamplesStillAskIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		repository := &slowForAll{}
		c := open(t, &script{answers: map[string]string{"DISPLAY QLOCAL(APP.ORDERS)": ordersQueue}}, Options{Repository: repository})
		for range 30 {
			if _, err := c.Survey(t.Context(), Need{Queues: []string{"*"}, Cluster: true}); err != nil {
				t.Fatal(err)
			}
			if s := takeSample(t, c, Need{Queues: []string{"APP.ORDERS"}, Cluster: true}); len(s.Problems) > 0 {
				t.Fatalf("the sample has problems: %q", s.Problems)
			}
			time.Sleep(10 * time.Second)
		}
		if repository.hang.asked != 1 {
			t.Errorf("the samples waited for %d inquiries about all queues", repository.hang.asked)
		}
	})
}

func TestSurvey_RepositoryIsDown_OnlySamplesWaitForIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		repository := &hanging{}
		c := open(t, &script{answers: map[string]string{"DISPLAY QLOCAL(APP.ORDERS)": ordersQueue}}, Options{Repository: repository})
		takeSample(t, c, Need{Queues: []string{"APP.ORDERS"}, Cluster: true})
		time.Sleep(2 * repositoryPause)
		if _, err := c.Survey(t.Context(), Need{Queues: []string{"*"}, Cluster: true}); err != nil || repository.asked != 1 {
			t.Errorf("the repository was asked %d times; %v", repository.asked, err)
		}
	})
}
