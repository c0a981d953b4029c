package notify

import (
	"testing"
	"time"
)

func TestHandOver_ResolvesOnlyAlertsThatTheOtherDaemonLacks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, item            string
		needsNoSample, isSent bool
	}{
		{name: AlertBlind, isSent: true},
		{name: AlertCannotAct, isSent: true},
		{name: "Stopped", needsNoSample: true, isSent: true},
		{name: "HostIsBusy", item: "host", needsNoSample: true, isSent: true},
		{name: "NoProcess", item: "process", needsNoSample: true},
		{name: "NoDatabase", item: "probe", needsNoSample: true},
		{name: AlertLate, item: "queue"},
		{name: AlertOldDrain},
	} {
		now := time.Now()
		table := newAlertTable([]SentAlert{{Labels: map[string]string{nameLabel: c.name, c.item: "X"}, StartsAt: now}})
		table.alwaysKnown = func(map[string]string) bool { return c.needsNoSample }
		send, changed := table.handOver(now)
		isSent := len(send) == 1 && send[0].resolved
		if !changed || isSent != c.isSent {
			t.Errorf("%s: sent %+v, changed %t", c.name, send, changed)
		}
		if send, changed := table.handOver(now); changed || len(send) > 0 {
			t.Errorf("%s: sent %+v again", c.name, send)
		}
	}
}
