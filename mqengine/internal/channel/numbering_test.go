package channel

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/mqi"
	"pgregory.net/rapid"
)

// refreshSender and refreshReceiver are REFRESH CLUSTER at one end.
func (w *pair) refreshSender() { w.stepSender(Renumber{}) }

func (w *pair) refreshReceiver() {
	if w.in.record == nil {
		return
	}
	if w.receiver != nil {
		w.stepReceiver(Renumber{})
		return
	}
	record, err := AllowRenumber(w.in.record)
	if err != nil {
		w.t.Fatal(err)
	}
	w.in.record = record
	w.rdisk.write(w.in, true)
}

// restoreSender and restoreReceiver replace the state of one end with a backup.
func (w *pair) restoreSender(backup outbox) {
	w.now = w.now.Add(time.Minute)
	w.up, w.dialled, w.toR, w.toS = false, false, nil, nil
	w.stepReceiver(LinkDown{Reason: "cut"})
	w.receiver = nil
	w.out = backup
	w.sdisk.write(w.out, true)
	w.startSender()
}

func (w *pair) restoreReceiver(backup inbox) {
	w.now = w.now.Add(time.Minute)
	up := w.up
	w.up, w.receiver, w.toR, w.toS = false, nil, nil, nil
	w.in = backup
	w.rdisk.write(w.in, true)
	if up {
		w.stepSender(LinkDown{Reason: "cut"})
	}
}

// inDoubt leaves the sender with n messages in doubt. The first arrived of them have reached the receiver.
func (w *pair) inDoubt(n, arrived int) {
	w.t.Helper()
	for range n {
		w.putOne()
	}
	for got := len(w.in.got) + arrived; len(w.in.got) < got; {
		w.toS = nil // the confirmations are lost
		w.deliverToReceiver()
	}
	w.toS = nil
	w.cut()
	if got := len(w.sender.InDoubt()); got != n {
		w.t.Fatalf("%d messages are in doubt, want %d", got, n)
	}
}

// One end is restored from a backup while messages are in doubt. The channel waits until REFRESH CLUSTER, and
// then delivers every message that the sender has.
func TestRestored_InDoubt_RunsAfterRefresh(t *testing.T) {
	t.Parallel()
	one := func(p *SenderParams, _ *ReceiverParams) { p.BatchSz = 1 }
	for name, test := range map[string]struct {
		restored func(w *pair)
		refresh  func(w *pair)
		want     []uint64
	}{
		"sender": {
			func(w *pair) {
				w.inDoubt(3, 2)
				backup := w.out
				w.pass(time.Minute)
				w.drain()
				for range 4 {
					w.putOne()
				}
				w.drain()
				w.restoreSender(backup)
			}, (*pair).refreshSender,
			// 3 to 5 were in doubt at the time of the backup, so they arrive twice.
			[]uint64{1, 2, 3, 4, 5, 6, 7, 8, 9, 3, 4, 5, 10},
		},
		"receiver": {
			func(w *pair) {
				backup := w.in
				for range 4 {
					w.putOne()
				}
				w.drain()
				w.inDoubt(3, 2)
				w.restoreReceiver(backup)
			}, (*pair).refreshReceiver,
			// 3 to 6 had arrived after the backup and are lost with the restore.
			[]uint64{1, 2, 7, 8, 9, 10},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newDefaultPair(t, one)
			w.putOne()
			w.putOne()
			w.drain()
			test.restored(w)
			w.putOne()
			w.pass(time.Hour)
			w.settle()
			w.want(mqi.MQCHS_RETRYING)
			got := len(w.in.got)
			if id := strings.Fields(w.retryLog())[0]; id != "AMQ9526E" {
				t.Fatalf("before REFRESH CLUSTER: %s", w.retryLog())
			}
			if test.refresh(w); w.sender.Status() == mqi.MQCHS_RETRYING {
				w.stepSender(Kick{Anew: true}) // as if the restored receiver had published its channel
			}
			w.settle()
			w.want(mqi.MQCHS_RUNNING)
			if !slices.Equal(w.in.got, test.want) {
				t.Fatalf("arrived %v, want %v; %d before REFRESH CLUSTER", w.in.got, test.want, got)
			}
			// The new numbering survives another broken link.
			w.cut()
			w.putOne()
			w.pass(time.Hour)
			w.drain()
			if want := append(test.want, 11); !slices.Equal(w.in.got, want) {
				t.Fatalf("arrived %v, want %v", w.in.got, want)
			}
		})
	}
}

// retryLog lets a retrying sender connect once more, and returns the first line that it logs.
func (w *pair) retryLog() string {
	w.t.Helper()
	w.pass(time.Hour)
	for w.advance() {
		for _, l := range w.sfx.Log {
			return l.ID + " " + l.Text
		}
	}
	w.t.Fatal("the channel does not try again")
	return ""
}

// Either end is restored from a random backup at a random time, followed by REFRESH CLUSTER there. Every
// message that either end still has must reach the receiver, with at most one duplicate per restore.
func TestRestored_NothingVanishes(t *testing.T) {
	testseed.Check(t, func(t *rapid.T) {
		p, rp := defaults()
		p.BatchSz = rapid.IntRange(1, 4).Draw(t, "batchsz")
		w := newPair(t, p, rp)
		sent, arrived := []outbox{{}}, []inbox{{}}
		have := map[uint64]bool{} // messages that must reach the receiver
		restores := 0
		keep := func() {
			clear(have)
			for _, list := range [][]uint64{w.out.messages, w.in.got} {
				for _, id := range list {
					have[id] = true
				}
			}
			restores++
		}
		actions := []struct {
			weight int
			do     func()
		}{
			{8, func() { w.putOne(); have[w.put] = true }},
			{30, func() { w.advance() }},
			{1, w.cut},
			{2, func() { w.pass(time.Minute) }},
			{1, func() { w.crashSender(t) }},
			{1, func() { w.crashReceiver(t) }},
			{2, func() { sent = append(sent, w.sdisk.versions[0]) }},
			{2, func() { arrived = append(arrived, w.rdisk.versions[0]) }},
			{1, func() {
				w.restoreSender(rapid.SampledFrom(sent).Draw(t, "backup"))
				keep()
				w.refreshSender()
			}},
			{1, func() {
				w.restoreReceiver(rapid.SampledFrom(arrived).Draw(t, "backup"))
				keep()
				w.refreshReceiver()
			}},
		}
		var weighted []int
		for i, a := range actions {
			weighted = append(weighted, slices.Repeat([]int{i}, a.weight)...)
		}
		for range rapid.IntRange(1, 250).Draw(t, "steps") {
			actions[rapid.SampledFrom(weighted).Draw(t, "action")].do()
		}
		w.stepSender(Start{})
		w.drain()
		times := map[uint64]int{}
		for _, id := range w.in.got {
			times[id]++
		}
		for id := range have {
			if times[id] == 0 || times[id] > restores+1 {
				t.Fatalf("message %d arrived %d times after %d restores: %v", id, times[id], restores, w.in.got)
			}
		}
	})
}
