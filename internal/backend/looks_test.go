package backend

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/mqsc"
)

func TestLooker_OnlyAGetBetweenRecentLooksCounts(t *testing.T) {
	t.Parallel()
	l, began := NewLooker(nil), time.Now()
	for _, look := range []struct {
		second time.Duration
		shown  string
		want   bool
	}{{0, "10.00.00", false}, {1, "10.00.00", false}, {2, "10.00.02", true}, {5, "10.00.02", true}, {6, "10.00.02", false}, {20, "10.00.07", false}, {21, " ", false}} {
		if got := l.recordGet("Q", look.shown, began.Add(look.second*time.Second)); got != look.want {
			t.Errorf("at second %d: %t", look.second, got)
		}
	}
}

// countingServer is the command server of a queue manager without queues.
type countingServer struct {
	commands  int
	inquiries []string // the name in each DISPLAY QSTATUS
}

func (s *countingServer) Command(_ context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	s.commands++
	if cmd.Noun == "QSTATUS" {
		s.inquiries = append(s.inquiries, cmd.Name)
	}
	return mqsc.Result{Failed: true, Responses: mqsc.ParseResponses("AMQ8147E: IBM MQ object not found.")}, nil
}

func (*countingServer) QMgr() (name, qmid string)        { return "QM2", "QM2_1" }
func (*countingServer) Disconnect(context.Context) error { return nil }

func newCountedLooker() (*Looker, *countingServer) {
	server := &countingServer{}
	return NewLooker(&Link{conn: server, logger: hclog.NewNullLogger()}), server
}

// However often they are asked for, a few queues share ten inquiries about the status each second.
func TestLooker_FewQueuesTakeTurns(t *testing.T) {
	t.Parallel()
	for queues := 1; queues <= maxSingleLooks; queues++ {
		synctest.Test(t, func(t *testing.T) {
			const seconds = 6
			looker, server := newCountedLooker()
			for range seconds * 100 {
				for i := range queues {
					looker.Look(t.Context(), fmt.Sprint("PAY.", i), nil)
				}
				time.Sleep(10 * time.Millisecond)
			}
			if status := len(server.inquiries); status < 10*seconds || status > 10*seconds+queues || server.commands-status > queues*seconds {
				t.Errorf("%d queues: %d commands, %d of them about the status", queues, server.commands, status)
			}
		})
	}
}

func TestLooker_AsksForFewQueuesByName_AndNeverForAllQueues(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		looker, server := newCountedLooker()
		for _, queue := range []string{"ORD.1", "PAY.1", "PAY.2", "PAY.3", "PAY.4", "PAY.2"} {
			looker.Look(t.Context(), queue, nil)
		}
		time.Sleep(demandTTL + time.Second)
		if _, ok := looker.Look(t.Context(), "PAY.4", nil); ok {
			t.Error("Look succeeded for a queue that does not exist")
		}
		if want := []string{"ORD.1", "PAY.1", "PAY.2", "PAY.3", "PAY.*", "PAY.4"}; !slices.Equal(server.inquiries, want) {
			t.Errorf("inquiries: %v", server.inquiries)
		}
	})
}
