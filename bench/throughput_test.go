package main

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/go-amqp"
)

// windowedQueue delivers numbered messages, of which only a window's worth may be unanswered.
type windowedQueue struct {
	numbers  chan uint32
	window   chan struct{}
	accepted atomic.Int64
}

func newWindowedQueue(window int, numbers ...uint32) *windowedQueue {
	q := &windowedQueue{numbers: make(chan uint32, len(numbers)), window: make(chan struct{}, window)}
	for _, n := range numbers {
		q.numbers <- n
	}
	return q
}

func (q *windowedQueue) Receive(ctx context.Context, _ *amqp.ReceiveOptions) (*amqp.Message, error) {
	select {
	case n := <-q.numbers:
		q.window <- struct{}{}
		return amqp.NewMessage(binary.BigEndian.AppendUint32(nil, n)), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (q *windowedQueue) AcceptMessage(context.Context, *amqp.Message) error {
	q.accepted.Add(1)
	<-q.window
	return nil
}

func TestPoolTakesTheSameTimeWithAnyWindow(t *testing.T) {
	var numbers []uint32
	for n := range uint32(poolMessages) {
		numbers = append(numbers, n+1)
	}
	for window, want := range map[int]int{1: 200, poolCredit: 4000} {
		synctest.Test(t, func(t *testing.T) {
			q, end := newWindowedQueue(window, numbers...), time.Now().Add(poolFor)
			done, err := runPool(t.Context(), q, poolMessages, end)
			if err != nil || done < want*95/100 || done > want*105/100 {
				t.Errorf("window %d: %d jobs in time, %v; want about %d", window, done, err, want)
			}
			if late := time.Since(end); late > longestJob || q.accepted.Load() != poolMessages {
				t.Errorf("window %d: %d messages accepted, the last %v after the end", window, q.accepted.Load(), late)
			}
		})
	}
}

func TestPoolWantsEachMessageOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for want, numbers := range map[string][]uint32{
			"message 2 arrived twice":  {2, 1, 2},
			"message 4 was never sent": {4},
			"after 2 of 3 messages":    {3, 1},
		} {
			_, err := runPool(t.Context(), newWindowedQueue(poolCredit, numbers...), 3, time.Now())
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%v: got %v, want %q", numbers, err, want)
			}
		}
		if err := checkEmpty(t.Context(), newWindowedQueue(1)); err != nil {
			t.Errorf("an empty queue: %v", err)
		}
		if checkEmpty(t.Context(), newWindowedQueue(1, 1)) == nil {
			t.Error("a remaining message was not reported")
		}
	})
}

func TestRatesBesideThePeers(t *testing.T) {
	row := jmsRow{name: "send", judged: defaultWindow, goal: level}
	for _, test := range []struct {
		theirs           []float64
		artemis, release string
	}{
		{[]float64{50}, "situationd 2.00 times; goal level: met", "2.00 times: faster"},
		{[]float64{105}, "situationd 0.95 times; goal level: met", "0.95 times: level"},
		{[]float64{125}, "situationd 0.80 times; goal level: MISSED", "0.80 times: SLOWER"},
		{nil, "-", "-"},
	} {
		rates := rateTable{{"send", defaultWindow}: {300, 10, 100}, {"send", artemis}: test.theirs, {"send", lastRelease}: test.theirs}
		if a, r := rates.besideArtemis(row), rates.besideRelease(row); a != test.artemis || r != test.release {
			t.Errorf("beside %v: got %q and %q, want %q and %q", test.theirs, a, r, test.artemis, test.release)
		}
	}
}

func TestReleaseRunsOnlyWithItsBinary(t *testing.T) {
	both := []jmsContender{lastRelease, artemis}
	for release, want := range map[string][]jmsContender{"": {artemis}, "old": both} {
		got := slices.Clone(both)
		if err := dropAbsentRelease(&amqpRun{release: release}, &got); err != nil || !slices.Equal(got, want) {
			t.Errorf("-release %q: got %v, %v; want %v", release, got, err, want)
		}
	}
	if dropAbsentRelease(&amqpRun{hasChosenContenders: true}, &both) == nil {
		t.Error("-contenders release was accepted without -release")
	}
}
