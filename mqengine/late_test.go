package mqengine

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// traffic is 28 messages a second for 15 seconds. Each reader can take 20 a second, so neither can take all.
type traffic struct {
	prepare []string // MQSC for QM2
	bytes   int
	disturb func(*cabledSite) // runs beside the traffic
}

const trafficMessages = 15 * 28

// delivery is the result of traffic.
type delivery struct {
	mu    sync.Mutex
	waits []time.Duration
	read  [4]int // by member
}

func (d *delivery) longest() time.Duration { return slices.Max(d.waits) }

func (d *delivery) count() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.waits)
}

func (d *delivery) String() string {
	return fmt.Sprintf("QM2 got %d of %d messages, and they waited up to %v", d.read[2], len(d.waits), d.longest())
}

func (tr traffic) play(t *testing.T, attributes string) *delivery {
	d := &delivery{}
	runCabledSite(t, attributes, func(s *cabledSite) {
		for _, command := range tr.prepare {
			run(s.t, s.conns[2], command)
		}
		time.Sleep(5 * time.Second)
		ctx, cancel := context.WithCancel(s.t.Context())
		var group sync.WaitGroup
		group.Go(func() { tr.read(ctx, s, 2, d) })
		group.Go(func() { tr.read(ctx, s, 3, d) })
		group.Go(func() { tr.disturb(s) })
		for range trafficMessages {
			group.Go(func() { tr.put(ctx, s) })
			time.Sleep(time.Second / 28)
		}
		for end := time.Now().Add(time.Hour); d.count() < trafficMessages && time.Now().Before(end); {
			time.Sleep(time.Second)
		}
		s.setSyncTime(0, 1, 2, 3)
		time.Sleep(10 * time.Second)
		cancel()
		group.Wait()
	})
	if d.count() != trafficMessages {
		t.Fatalf("%d of %d messages were read", d.count(), trafficMessages)
	}
	return d
}

// put uses a connection of its own, so that a slow disk does not lower the rate.
func (tr traffic) put(ctx context.Context, s *cabledSite) {
	body := make([]byte, max(tr.bytes, 8))
	binary.BigEndian.PutUint64(body, uint64(time.Now().UnixNano()))
	conn, err := s.members[1].Connect(ctx, api.Appl{Tag: "producer"})
	s.check(err)
	defer conn.Disconnect(context.Background())
	out, _, err := conn.Open(ctx, mqi.OD{ObjectName: "ORDERS"}, mqi.MQOO_OUTPUT)
	s.check(err)
	_, err = conn.Put(ctx, out, &local.Message{MD: mqi.NewMD(), Body: body}, mqi.PMO{})
	s.check(err)
}

func (tr traffic) read(ctx context.Context, s *cabledSite, n int, d *delivery) {
	conn, err := s.members[n].Connect(ctx, api.Appl{Tag: "reader"})
	s.check(err)
	defer conn.Disconnect(context.Background())
	in := open(s.t, conn, "ORDERS", mqi.MQOO_INPUT_SHARED)
	gmo := mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}
	for {
		m, err := conn.Get(ctx, in, mqi.NewMD(), gmo)
		if err != nil {
			return // play counts the messages
		}
		d.mu.Lock()
		d.waits = append(d.waits, time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(m.Body)))))
		d.read[n]++
		d.mu.Unlock()
		time.Sleep(50 * time.Millisecond)
	}
}

func (s *cabledSite) setSyncTime(d time.Duration, members ...int) {
	for _, n := range members {
		s.syncTimes[n].Store(int64(d))
	}
}

func syncsTake(d time.Duration, members ...int) func(*cabledSite) {
	return func(s *cabledSite) { s.setSyncTime(d, members...) }
}

// stallAfter returns a disturbance in which the link to QM2 has a round trip, and later stands still once.
func stallAfter(roundTrip, stall time.Duration) func(*cabledSite) {
	return func(s *cabledSite) {
		time.Sleep(time.Second)
		s.cables[2].delay.Store(int64(roundTrip / 2))
		time.Sleep(3 * time.Second)
		s.cables[2].isSilent.Store(true)
		time.Sleep(stall)
		s.cables[2].isSilent.Store(false)
	}
}

func linkRates(toQM2, toQM3 int64) func(*cabledSite) {
	return func(s *cabledSite) {
		s.cables[2].rate.Store(toQM2)
		s.cables[3].rate.Store(toQM3)
	}
}

// At 550 ms, a single batch is in time, but four are not.
func TestSlowDisk_IsAvoided(t *testing.T) {
	t.Parallel()
	for _, syncTime := range []time.Duration{550 * time.Millisecond, 3 * time.Second} {
		if d := (traffic{disturb: syncsTake(syncTime, 2)}).play(t, "KAINT(2)"); d.read[2] > trafficMessages/7 {
			t.Errorf("with syncs of %v, %v", syncTime, d)
		}
	}
}

func TestSlowDisk_WithoutKAInt_KeepsItsShare(t *testing.T) {
	t.Parallel()
	if d := (traffic{disturb: syncsTake(3*time.Second, 2)}).play(t, ""); d.read[2] != trafficMessages/2 {
		t.Error(d)
	}
}

func TestAvoidance_IsNoWorseThanNone(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const ms = time.Millisecond
	halfWeight := []string{"ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) CLWLWGHT(25)"}
	for name, test := range map[string]struct {
		traffic
		keepsShare bool
		// slack is the scatter of a wait between two plays. A put on a slow disk may just miss a sync.
		slack time.Duration
	}{
		"one short stall":               {traffic: traffic{disturb: stallAfter(0, 1500*ms)}, keepsShare: true},
		"one long stall":                {traffic: traffic{disturb: stallAfter(0, 3000*ms)}},
		"a distant link":                {traffic: traffic{disturb: stallAfter(800*ms, 0)}, keepsShare: true},
		"a distant link that stalls":    {traffic: traffic{disturb: stallAfter(400*ms, 1200*ms)}, keepsShare: true},
		"equally slow disks":            {traffic: traffic{disturb: syncsTake(1500*ms, 2, 3)}, keepsShare: true},
		"equal disks that are less so":  {traffic: traffic{disturb: syncsTake(550*ms, 2, 3)}, keepsShare: true},
		"a slow sender":                 {traffic: traffic{disturb: syncsTake(1500*ms, 1)}, keepsShare: true, slack: 4500 * ms},
		"a slow sender with weights":    {traffic: traffic{prepare: halfWeight, disturb: syncsTake(700*ms, 1)}, keepsShare: true, slack: 2100 * ms},
		"long messages on narrow links": {traffic: traffic{bytes: 10_000, disturb: linkRates(100_000, 100_000)}, keepsShare: true},
		"long messages on one of them":  {traffic: traffic{bytes: 10_000, disturb: linkRates(100_000, 0)}},
		"a lone instance":               {traffic: traffic{prepare: []string{"ALTER QLOCAL(ORDERS) CLWLRANK(9)"}, disturb: syncsTake(1500*ms, 2)}, keepsShare: true},
		"a slow sender and a distant link": {keepsShare: true, slack: 1200 * ms, traffic: traffic{disturb: func(s *cabledSite) {
			s.setSyncTime(400*ms, 1)
			stallAfter(700*ms, 0)(s)
		}}},
		"a full queue": {traffic: traffic{prepare: []string{"ALTER QLOCAL(ORDERS) MAXDEPTH(1)"}, disturb: stallAfter(0, 500*ms)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			with, without := test.play(t, "KAINT(2)"), test.play(t, "")
			waitsLonger := with.longest() > without.longest()*11/10+test.slack
			shift := max(with.read[2]-without.read[2], without.read[2]-with.read[2])
			if waitsLonger || (test.keepsShare && shift > trafficMessages/20) {
				t.Errorf("%v; without avoidance %v", with, without)
			}
		})
	}
}

// explain returns the step for late members, or nil.
func (s *cabledSite) explain() *workload.Step {
	s.t.Helper()
	x, err := s.conns[1].Explain(s.t.Context(), api.ExplainReq{Queue: "ORDERS"})
	s.check(err)
	if i := slices.IndexFunc(x.Steps, func(step workload.Step) bool { return step.Step == workload.StepConfirmations }); i >= 0 {
		return &x.Steps[i]
	}
	return nil
}

// shareOf returns how many of the next ten messages go to a member.
func (s *cabledSite) shareOf(member string) (n int) {
	s.t.Helper()
	for range 10 {
		res, err := s.conns[1].Put(s.t.Context(), s.out, message("order"), mqi.PMO{})
		s.check(err)
		if res.ResolvedQMgrName == member {
			n++
		}
		time.Sleep(10 * time.Millisecond)
	}
	return n
}

// makeLate stalls the link to QM2, for less time than silence needs.
func (s *cabledSite) makeLate() {
	s.t.Helper()
	s.cables[2].isSilent.Store(true)
	s.send(1500 * time.Millisecond)
}

func TestLateMember_IsExplained_AndOnePromptConfirmationRestoresItsShare(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.makeLate()
		step := s.explain()
		if step == nil || step.Candidates[0].Kept || step.Candidates[0].Value != "LATE" || !step.Candidates[1].Kept {
			s.t.Fatalf("the step is %+v", step)
		}
		if n := s.shareOf("QM2"); n != 0 {
			s.t.Errorf("the late member gets %d of 10 messages", n)
		}
		s.cables[2].isSilent.Store(false)
		time.Sleep(200 * time.Millisecond)
		if n := s.shareOf("QM2"); n < 5 || n > 6 { // it must not catch up
			s.t.Errorf("after its return it gets %d of 10 messages", n)
		}
		if step := s.explain(); step != nil {
			s.t.Errorf("the step stays: %+v", step)
		}
	})
}

func TestLateMember_BeatsALowerPriority(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		run(s.t, s.conns[2], "ALTER QLOCAL(ORDERS) CLWLPRTY(5)") // QM3 has 0, as after the death of its reader
		time.Sleep(5 * time.Second)
		s.makeLate()
		if n := s.shareOf("QM2"); n != 10 || s.explain() == nil {
			s.t.Errorf("the late member gets %d of 10 messages, and the step is %+v", n, s.explain())
		}
	})
}

// A confirmation may need two syncs, which is longer than silence needs.
func TestSlowDisk_BeatsALowerPriority_UntilItFallsSilent(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		run(s.t, s.conns[2], "ALTER QLOCAL(ORDERS) CLWLPRTY(5)")
		time.Sleep(5 * time.Second)
		s.setSyncTime(5*time.Second, 2)
		s.send(15 * time.Second)
		before := s.depth(3)
		s.send(30 * time.Second)
		if got := s.depth(3) - before; got > 0 {
			s.t.Errorf("the instance with the lower priority has got %d messages", got)
		}
		s.cables[2].isSilent.Store(true)
		s.setSyncTime(0, 2)
		s.send(13 * time.Second)
		if !s.isAvoided() {
			s.t.Error("its silence is not noticed")
		}
	})
}

func TestLateMember_IsAvoidedBesideTheLocalInstance(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		run(s.t, s.conns[1], "DEFINE QLOCAL(ORDERS) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES) CLWLUSEQ(ANY)")
		run(s.t, s.conns[3], "ALTER QLOCAL(ORDERS) PUT(DISABLED)")
		time.Sleep(5 * time.Second)
		s.out = open(s.t, s.conns[1], "ORDERS", mqi.MQOO_OUTPUT)
		s.makeLate()
		if n := s.shareOf("QM1"); n != 10 {
			s.t.Errorf("the local instance gets %d of 10 messages", n)
		}
	})
}

// With a wrong MTU, each new link works until the first batch. The member is then no longer silent, but still late.
func TestLateMember_StaysLateOnANewLink(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].mtu.Store(1400)
		send := func(seconds int) {
			for range 10 * seconds {
				s.put(make([]byte, 3000), 0)
				time.Sleep(100 * time.Millisecond)
			}
		}
		send(5)
		synctest.Wait() // the depths must not change while they are read
		trapped, dials := s.sent-s.depth(2)-s.depth(3), s.cables[2].dials.Load()
		send(20)
		s.wantMissing(trapped)
		if s.cables[2].dials.Load() == dials {
			s.t.Error("the link was never replaced")
		}
	})
}

func TestSyncTime_ShowsASlowDiskButNoStall(t *testing.T) {
	playCabledSite(t, "", func(s *cabledSite) {
		want := func(after, milliseconds string) {
			s.t.Helper()
			if got := value(s.t, s.conns[1], "DISPLAY QMSTATUS SYNCTIME", "SYNCTIME"); got != milliseconds {
				s.t.Errorf("after %s, SYNCTIME is %q, want %s", after, got, milliseconds)
			}
		}
		run(s.t, s.conns[1], "DEFINE QLOCAL(OWN) DEFPSIST(YES)")
		s.out = open(s.t, s.conns[1], "OWN", mqi.MQOO_OUTPUT)
		s.setSyncTime(300*time.Millisecond, 1)
		for range 3 {
			s.put(make([]byte, 2<<20), 0)
		}
		want("large writes", "0")
		s.put(nil, 0)
		s.put(nil, 0)
		want("two slow syncs", "0")
		s.put(nil, 0)
		want("three slow syncs", "300")
		time.Sleep(61 * time.Second)
		want("a minute without a sync", "0")
	})
}
