package ibmmq

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/util/walltime"
)

// otherZone returns a zone whose offset differs from the local zone's by the given duration, in either
// direction.
func otherZone(by time.Duration) *time.Location {
	_, own := time.Now().Zone()
	if own != 0 && (own > 0) == (by > 0) {
		by = -by
	}
	return time.FixedZone("", own+int(by/time.Second))
}

// statusAt returns a queue status whose last put and get were both at the given time. Zero means never.
func statusAt(at time.Time, age time.Duration) string {
	date, clock, _ := strings.Cut(at.Format(stampLayout), " ")
	if at.IsZero() {
		date, clock = " ", " "
	}
	return fmt.Sprintf("AMQ8450I: Display queue status details.\n   QUEUE(APP.ORDERS)\n   UNCOM(NO)\n   MSGAGE(%d)\n"+
		"   LPUTDATE(%s)\n   LPUTTIME(%s)\n   LGETDATE(%[2]s)\n   LGETTIME(%[3]s)\n", age/time.Second, date, clock)
}

var needAges = Need{Queues: []string{"APP.ORDERS"}, Status: true, Attributes: []string{"LGETAGE"}}

// The first sample of an idle queue either has the correct time of the last get, or reports it as unknown
// with a warning.
func TestSample_IdleQueueInAnotherZone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		east, west := otherZone(5*time.Hour+45*time.Minute), otherZone(-8*time.Hour)
		for name, c := range map[string]struct {
			zone  *time.Location
			ago   time.Duration
			o     Options
			known bool
		}{
			"a young message":              {east, time.Minute, Options{}, true},
			"a young message on this host": {west, time.Minute, Options{Here: true}, true},
			"an old message":               {east, time.Hour, Options{}, false},
			"this host, but east":          {east, time.Hour, Options{Here: true}, false},
			"this host, but west":          {west, time.Hour, Options{Here: true}, false},
			"this host and its zone":       {time.Local, time.Hour, Options{Here: true}, true},
			"the zone is configured":       {west, time.Hour, Options{Here: true, Zone: west}, true},
		} {
			at := time.Now().Add(-c.ago)
			run := &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue, "DISPLAY QSTATUS": statusAt(at.In(c.zone), c.ago)}}
			s, want := takeSample(t, open(t, run, c.o), needAges), int64(0)
			if c.known {
				want = at.UnixMilli()
			}
			if s.Queues[0].LGet != want || c.known == strings.Contains(strings.Join(s.Problems, ""), "time_zone") {
				t.Errorf("%s: last get at %d, want %d; problems %q", name, s.Queues[0].LGet, want, s.Problems)
			}
		}
	})
}

// Any changed timestamp reveals the zone, such as a queue's first get or a renewal of the lease.
func TestSample_ChangedTime_RevealsTheZone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		zone := otherZone(-3 * time.Hour)
		lease := func(at time.Time) string {
			return at.In(zone).Format("\n   ALTDATE(2006-01-02)\n   ALTTIME(15.04.05)\n")
		}
		const namelist = "AMQ8550I: Display namelist details.\n   NAMELIST(SITD.DAEMON)"
		for _, command := range []string{"DISPLAY QSTATUS", "DISPLAY NAMELIST"} {
			run := &script{answers: map[string]string{
				"DISPLAY QLOCAL": ordersQueue, "DISPLAY QSTATUS": statusAt(time.Time{}, time.Hour), "DISPLAY NAMELIST": namelist + lease(time.Now()),
			}}
			c, need := open(t, run, Options{}), needAges
			need.Displays = []Display{Records}
			takeSample(t, c, need)
			time.Sleep(10 * time.Second)
			run.answers[command] = map[string]string{
				"DISPLAY QSTATUS": statusAt(time.Now().In(zone), time.Hour), "DISPLAY NAMELIST": namelist + lease(time.Now()),
			}[command]
			takeSample(t, c, need)
			date, clock, _ := strings.Cut(time.Now().In(zone).Format(stampLayout), " ")
			if at, ok := c.clock.parse(walltime.Key{}, date, clock); !ok || !at.Equal(time.Now()) {
				t.Errorf("%s has changed: now is %v", command, at)
			}
		}
	})
}

// Puts go on all night, and the reader stops half an hour before the clocks go back.
func TestSample_SummerTimeEnds_AgesStayRight(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"America/New_York", "Europe/Berlin"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		_, change := time.Date(2000, 7, 1, 0, 0, 0, 0, zone).ZoneBounds()
		for _, configured := range []*time.Location{zone, nil} {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(change.Add(-90 * time.Minute)))
				run := &script{answers: map[string]string{"DISPLAY QLOCAL": ordersQueue}}
				c := open(t, run, Options{Zone: configured})
				var got time.Time
				for ; time.Since(change) < 2*time.Hour; time.Sleep(time.Minute) {
					put := time.Now().Add(-time.Second).In(zone)
					if time.Until(change) >= 30*time.Minute {
						got = put
					}
					run.answers["DISPLAY QSTATUS"] = "AMQ8450I: Details.\n   QUEUE(APP.ORDERS)\n   UNCOM(NO)\n   MSGAGE(1)\n" +
						put.Format("   LPUTDATE(2006-01-02)\n   LPUTTIME(15.04.05)\n") + got.Format("   LGETDATE(2006-01-02)\n   LGETTIME(15.04.05)\n")
					if q := takeSample(t, c, needAges).Queues[0]; q.LPut != put.UnixMilli() || q.LGet != got.UnixMilli() {
						t.Fatalf("at %v, with the zone %v: the put is off by %d ms, the get by %d", put, configured, q.LPut-put.UnixMilli(), q.LGet-got.UnixMilli())
					}
				}
			})
		}
	}
}
