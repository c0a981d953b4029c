package availability

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/sample"
)

// See availabilitytest for the notation. In want, an exclamation mark means that messages have expired unread.
func TestAssess_Expiry(t *testing.T) {
	t.Parallel()
	words := map[sample.ServiceState]string{keepsUp: "ok", busy: "busy", behind: "behind", unserved: "unserved"}
	for _, tc := range []struct{ name, samples, want string }{
		{"without an expiry", "1/9/8/7g 1/9/9/8g", "ok ok"},
		{"half the life is the limit", "1/9/4/4g~10/60 1/9/5/4g~10/50", "busy behind"},
		{"a long life keeps the usual limit", "1/9/13/9g~56/430 1/9/27/20g~56/290 1/9/28/20g~56/280", "ok busy behind"},
		{"a second look decides on a new backlog", "1/9/6/5g~10/40 1/9/6/5g~10/40", "busy behind"},
		{"there is no time for a second look", "1/9/8/7g~10/20", "behind"},
		{"a burst clears in time", "1/60/15/9g~40/250 1/10/25/20g~40/150", "busy busy"},
		{"a burst clears too late", "1/60/15/9g~40/250 1/40/25/20g~40/150", "busy behind"},
		{"a reader that was behind gets no second look", "1/9/8/7g~10/20 1/0/0g 1/9/6/5g~10/40", "behind ok behind"},
		{"the limit ends with the expiry", "1/9/8/7g~10/20 1/9/8/7g", "behind ok"},
		{"the reader selects newer messages", "1/9/9/0g~10/1x3", "okx3"},
		{"the reader waits for other messages", "1/9/9w~10/1x2", "ok busy"},

		{"a reader hangs", "1/0/0g 1/9/6h~10/40 1/9/9h~10/10", "ok unserved unserved!"},
		{"the browse empties the queue of a hanging reader", "1/0/0g 1/2/6h~10/40 1/0/0", "ok unserved unserved!"},
		{"discarded messages hide no hang", "1/9/9w~10/10x4", "ok busy busy unserved"},
		{"one message in its last moment may be read", "1/9/9/9g~10/2 1/9/9/9g~10/9", "behind behind"},
		{"two are lost", "1/9/9/9g~10/2x2", "behind behind!"},
		{"the page ends after max_wait", "1/9/9/9g~10/2x2 1/0/0gx6", "behind behind! ok!x5 ok"},
		{"a message expires without a reader", "0/1/4~10/60 0/0/0", "unserved unserved!"},
		{"the mover takes it", "0/1/4~10/60 0/0/0m", "unservedx2"},
		{"it outlives the next sample", "0/1/4~20/160 0/1/14~20/60", "unservedx2"},
		{"it has expired before the first browse", "0/1/9F 0/0/0", "unserved unserved!"},
		{"a browse misses a locked message", "0/1/9F 0/1/19F", "unservedx2"},
		{"a reader gets it before the browse", "1/1/9hF 1/0/0g", "ok ok"},
	} {
		var got []string
		for _, a := range assessAll(tc.samples) {
			word := words[a.State]
			if !a.Backlog.Expiry.Loss.Start().IsZero() {
				word += "!"
			}
			got = append(got, word)
		}
		if got, want := strings.Join(got, " "), strings.Join(availabilitytest.Words(tc.want), " "); got != want {
			t.Errorf("%s: %s, want %s", tc.name, got, want)
		}
	}
}

func TestAssess_Expiry_NamesTheLimit(t *testing.T) {
	t.Parallel()
	const want = "the reader does not keep up: the oldest message has waited 8s; messages expire after about 10s, so they may wait only 5s"
	if got := assessAll("1/9/8/7g~10/20")[0].String(); got != want {
		t.Errorf("got %q", got)
	}
}

func TestExpiry_Recheck(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]time.Duration{
		"1/9/8/7g":                  0,
		"1/9/3/3g~12/90":            0,               // it has not been behind
		"1/9/7/6g~12/50":            2 * time.Second, // the second look
		"1/9/7/6g~12/50x2":          4700 * time.Millisecond,
		"1/9/11/9g~12/10":           2 * time.Second,
		"1/9/11/9g~12/1x2":          4 * time.Second, // it pages already
		"1/9/11/9g~12/10 1/0/0g":    4 * time.Second,
		"1/9/11/9g~12/10 1/0/0gx13": 0,
	} {
		all := assessAll(samples)
		a := &all[len(all)-1]
		if got := a.Backlog.Expiry.recheck(&Sample{Reading: a.Latest, Interval: availabilitytest.Interval}, &minute); got != want {
			t.Errorf("%s: %v, want %v", samples, got, want)
		}
	}
}

func TestSeries_AnExtraSampleShowsALoss(t *testing.T) {
	t.Parallel()
	var series Series
	var sample availabilitytest.Sample
	for i, text := range availabilitytest.Words("1/0/0g 1/9/9/9g~10/2x2") {
		sample = sample.Next(text)
		series.Add(new(read(&sample)), i == 0, &minute)
	}
	if series.Newest.Backlog.Expiry.Loss.After != 10*time.Second {
		t.Errorf("the loss is %+v", series.Newest.Backlog.Expiry.Loss)
	}
}

func TestHasBetterInstance_Expiry_NeedsHalfOfTheInstances(t *testing.T) {
	t.Parallel()
	other := func(qmgr string, state sample.ServiceState) sample.Instance {
		return sample.Instance{QMgr: qmgr, Put: true, Reachable: true, Peer: reporting(state)}
	}
	row := sample.Row{Instances: []sample.Instance{{Local: true, Put: true}, other("A", keepsUp), {}, other("C", busy)}}
	for _, state := range []sample.ServiceState{behind, unserved} {
		local := localInstance{state: state, onlyExpires: true}
		if row.Instances[2] = other("B", busy); local.hasBetterInstance(&row, sample.Lever{}) {
			t.Errorf("%s: one of four instances would get all messages", state)
		}
		if row.Instances[2] = other("B", keepsUp); !local.hasBetterInstance(&row, sample.Lever{}) {
			t.Errorf("%s: two of four instances are not enough", state)
		}
	}
	row.Instances[2].Put, row.Instances[3].Put = false, false
	if !(localInstance{state: behind, onlyExpires: true}).hasBetterInstance(&row, sample.Lever{}) {
		t.Error("instances that get no messages count")
	}
}
