package mqengine

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// cabledSite has a producer on QM1, and the queue ORDERS on QM2 and QM3. It runs on virtual time.
type cabledSite struct {
	t         *testing.T
	conns     [4]local.Conn // by the number in the name
	members   [4]*QueueManager
	cables    [4]*cable
	syncTimes [4]atomic.Int64
	out       local.Handle
	sent      int
	// wasAvoided is set if QM1 has ranked its channel to QM2 as retrying during send.
	wasAvoided bool
}

type slowStore struct {
	store.Store
	syncTime *atomic.Int64
}

func (s slowStore) Apply(u *store.Unit) error {
	if u.Sync {
		time.Sleep(time.Duration(s.syncTime.Load()))
	}
	return s.Store.Apply(u)
}

func playCabledSite(t *testing.T, attributes string, play func(*cabledSite)) {
	t.Parallel()
	runCabledSite(t, attributes, play)
}

func runCabledSite(t *testing.T, attributes string, play func(*cabledSite)) {
	synctest.Test(t, func(t *testing.T) {
		s, network := &cabledSite{t: t}, &cables{}
		for n := 1; n <= 3; n++ {
			name, disk := fmt.Sprint("QM", n), store.NewMemory()
			s.check(initStore(disk, name))
			q, err := Start(t.Context(), Options{Name: name, Store: slowStore{disk.Reopen(), &s.syncTimes[n]}, Network: network, Listen: name + ":1414"})
			s.check(err)
			defer q.Stop(context.Background())
			s.members[n] = q
			s.cables[n] = network.to(name + ":1414")
			s.conns[n], err = q.Connect(t.Context(), api.Appl{Tag: "test"})
			s.check(err)
			defer s.conns[n].Disconnect(context.Background())
			run(t, s.conns[n], fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME(%[1]s) %s", name, attributes))
			if n == 1 {
				run(t, s.conns[n], "ALTER QMGR REPOS(C1)")
				continue
			}
			run(t, s.conns[n], "DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CLUSTER(C1) CONNAME(QM1)")
			run(t, s.conns[n], "DEFINE QLOCAL(ORDERS) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES)")
		}
		time.Sleep(10 * time.Second)
		s.out = open(t, s.conns[1], "ORDERS", mqi.MQOO_OUTPUT)
		play(s)
	})
}

func (s *cabledSite) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *cabledSite) put(body []byte, options int32) {
	s.t.Helper()
	_, err := s.conns[1].Put(s.t.Context(), s.out, &local.Message{MD: mqi.NewMD(), Body: body}, mqi.PMO{Options: options})
	s.check(err)
	s.sent++
}

// send puts ten messages a second.
func (s *cabledSite) send(d time.Duration) {
	s.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		s.put([]byte("order"), 0)
		s.wasAvoided = s.wasAvoided || s.isAvoided()
	}
}

func (s *cabledSite) isAvoided() bool {
	return value(s.t, s.conns[1], "DISPLAY CLUSQMGR(QM2) STATUS", "STATUS") == "RETRYING"
}

func (s *cabledSite) depth(n int) int {
	depth, _ := strconv.Atoi(value(s.t, s.conns[n], "DISPLAY QLOCAL(ORDERS) CURDEPTH", "CURDEPTH"))
	return depth
}

func (s *cabledSite) wantMissing(want int) {
	s.t.Helper()
	synctest.Wait()
	if missing := s.sent - s.depth(2) - s.depth(3); missing != want {
		s.t.Fatalf("%d of %d messages have not arrived, want %d", missing, s.sent, want)
	}
}

// wantShare checks that QM2 gets half of the messages of the next second.
func (s *cabledSite) wantShare() {
	s.t.Helper()
	before := s.depth(2)
	s.send(time.Second)
	if got := s.depth(2) - before; got != 5 {
		s.t.Fatalf("QM2 has got %d of 10 messages", got)
	}
}

func TestSilentHost_OnlyMessagesInDoubtWait(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(4500 * time.Millisecond)
		s.wantMissing(4)
		s.send(20 * time.Second)
		s.wantMissing(4)
		if got := value(s.t, s.conns[1], "DISPLAY CHSTATUS(TO.QM2) ALL", "STATUS"); got != "RUNNING" {
			s.t.Errorf("the channel is %s", got)
		}
		if got := value(s.t, s.conns[1], "DISPLAY CHSTATUS(TO.QM2) ALL", "CURDEST"); got != "ORDERS::4:24" {
			s.t.Errorf("CURDEST is %q", got)
		}
		s.cables[2].isSilent.Store(false)
		time.Sleep(time.Second)
		s.wantMissing(0)
		s.wantShare()
	})
}

// The silence outlasts the link and the short retries.
func TestSilentHost_ReturnsAfterHalfAnHour(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(time.Second)
		time.Sleep(30 * time.Minute)
		s.cables[2].isSilent.Store(false)
		time.Sleep(3 * time.Second)
		s.wantMissing(0)
		s.wantShare()
	})
}

func TestSilentHost_WithoutKAInt_WaitsForTheHeartbeat(t *testing.T) {
	playCabledSite(t, "", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(10 * time.Second)
		s.wantMissing(50)
	})
}

func TestSilentHost_InactiveChannel_IsAvoidedAsSoon(t *testing.T) {
	playCabledSite(t, "KAINT(2) DISCINT(1)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(time.Second)
		s.wantMissing(1)
		time.Sleep(3500 * time.Millisecond)
		s.wantMissing(0)
	})
}

// The host accepts the connection, but its queue manager does not answer the hello.
func TestSilentHost_HangingDisk_IsAvoidedAtTheStartOfAChannel(t *testing.T) {
	playCabledSite(t, "KAINT(2) DISCINT(1)", func(s *cabledSite) {
		s.syncTimes[2].Store(int64(8 * time.Second))
		go run(s.t, s.conns[2], "DEFINE QLOCAL(OTHER)")
		synctest.Wait()
		s.send(4500 * time.Millisecond)
		if missing := s.sent - s.depth(3); missing != 0 {
			s.t.Errorf("%d messages wait for QM2", missing)
		}
		s.syncTimes[2].Store(0)
		time.Sleep(4 * time.Second)
	})
}

func TestSilentHost_LateCommit_IsReallocated(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(time.Second)
		for range 10 {
			s.put([]byte("order"), mqi.MQPMO_SYNCPOINT)
		}
		time.Sleep(30 * time.Second)
		s.check(s.conns[1].Commit(s.t.Context()))
		time.Sleep(2 * time.Second)
		s.wantMissing(4)
	})
}

func TestSilentHost_AllInstances_PutsSucceed(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.cables[3].isSilent.Store(true)
		s.send(10 * time.Second)
		s.cables[3].isSilent.Store(false)
		time.Sleep(time.Second)
		s.wantMissing(4)
	})
}

func TestSilentLink_IsReplaced(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].forget()
		s.send(6500 * time.Millisecond)
		s.wantMissing(0)
		s.wantShare()
	})
}

func TestSilentLink_WithFastMessages_IsKept(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		run(s.t, s.conns[2], "ALTER QLOCAL(ORDERS) DEFPSIST(NO)")
		run(s.t, s.conns[3], "ALTER QLOCAL(ORDERS) DEFPSIST(NO)")
		time.Sleep(5 * time.Second)
		s.out = open(s.t, s.conns[1], "ORDERS", mqi.MQOO_OUTPUT)
		s.cables[2].forget()
		s.send(20 * time.Second)
		s.wantMissing(4)
		s.cables[2].forgotten.Store(0) // TCP has only taken long to resend
		time.Sleep(time.Second)
		s.wantMissing(0)
	})
}

func TestHealthyPartner_IsNotAvoided(t *testing.T) {
	t.Parallel()
	for name, disturb := range map[string]func(*cabledSite){
		"a stall of 3 s": func(s *cabledSite) {
			s.cables[2].isSilent.Store(true)
			s.send(3 * time.Second)
			s.cables[2].isSilent.Store(false)
		},
		"its slow syncs": func(s *cabledSite) {
			s.syncTimes[2].Store(int64(1500 * time.Millisecond))
			s.send(10 * time.Second)
			s.syncTimes[2].Store(0)
		},
		"the sender's slow syncs": func(s *cabledSite) {
			s.syncTimes[1].Store(int64(7 * time.Second))
			s.send(time.Minute)
			s.syncTimes[1].Store(0)
		},
		"its full queue": func(s *cabledSite) {
			run(s.t, s.conns[2], "ALTER QLOCAL(ORDERS) MAXDEPTH(1)")
			s.send(9 * time.Second)
			run(s.t, s.conns[2], "ALTER QLOCAL(ORDERS) MAXDEPTH(5000)")
		},
	} {
		t.Run(name, func(t *testing.T) {
			playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
				dials := s.cables[2].dials.Load()
				disturb(s)
				s.send(4 * time.Second)
				s.wantMissing(0)
				if s.wasAvoided || s.cables[2].dials.Load() != dials {
					s.t.Error("QM2 was taken for silent")
				}
			})
		})
	}
}

// The message needs longer than the limits of the heartbeat, of the sender's write and of the receiver's read.
func TestSlowLink_LongMessageArrives(t *testing.T) {
	playCabledSite(t, "KAINT(2) HBINT(10)", func(s *cabledSite) {
		dials := s.cables[2].dials.Load()
		s.cables[2].rate.Store(10_000)
		s.put(make([]byte, 1_000_000), 0)
		s.put(make([]byte, 1_000_000), 0)
		time.Sleep(101 * time.Second)
		s.wantMissing(0)
		if s.cables[2].dials.Load() != dials {
			s.t.Error("QM2 was taken for silent")
		}
	})
}

func TestSilentHost_ResolveNeedsNoStop(t *testing.T) {
	playCabledSite(t, "KAINT(2)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(10 * time.Second)
		s.wantMissing(4)
		run(s.t, s.conns[1], "RESOLVE CHANNEL(TO.QM2) ACTION(BACKOUT)")
		time.Sleep(time.Second)
		s.wantMissing(0)
	})
}

// After the link has timed out, a dial is under way almost all the time.
func TestSilentHost_ResolveDuringADial(t *testing.T) {
	playCabledSite(t, "KAINT(2) HBINT(5)", func(s *cabledSite) {
		s.cables[2].isSilent.Store(true)
		s.send(30 * time.Second)
		for value(s.t, s.conns[1], "DISPLAY CHSTATUS(TO.QM2) SUBSTATE", "SUBSTATE") != "NETCONNECT" && s.sent < 1000 {
			s.send(time.Second)
		}
		s.wantMissing(4)
		run(s.t, s.conns[1], "RESOLVE CHANNEL(TO.QM2) ACTION(BACKOUT)")
		time.Sleep(time.Second)
		s.wantMissing(0)
	})
}
