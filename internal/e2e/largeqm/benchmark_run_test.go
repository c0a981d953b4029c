package largeqm

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// settlingTime covers a first long command, and the 30 s after which a reader is steady.
	settlingTime = 75 * time.Second
	countingTime = time.Minute
	// shortestRun keeps the daemon's start from dominating its share of the command server.
	shortestRun = 4 * time.Minute
	longCommand = 2 * time.Second

	// A run gives up after these times.
	rescueLimit = 130 * time.Second
	alertLimit  = 12 * time.Minute
)

// measure plays the row. Its pauses are inputs: they place the deaths.
func (s *site) measure() (f figures) {
	began := time.Now()
	if s.row.deaths != inLongCommand {
		s.startMonitoring()
	}
	<-time.After(settlingTime)
	if s.row.putRule || s.row.mingled > 0 { // their pulses are rarer, so readers become steady later
		<-time.After(settlingTime)
	}
	if s.row.asRelease {
		f.series, f.samples = s.countSeriesAndSamples()
	}
	var alerts sync.WaitGroup
	if s.row.alerts {
		alerts.Go(func() { f.queueFull = s.fillQueues() })
	}
	if s.row.mingled > 0 {
		f.protected = s.countProtected()
	}
	f.rescues = s.killReaders()
	alerts.Wait()
	<-time.After(shortestRun - time.Since(began))
	f.busyShare = s.large.BusyShare(began)
	f.peakMiB = s.peakMiB()
	f.blindAlerts = s.count("alert Blind ")
	s.t.Logf("rescues: %v s; QueueFull: %v s; the run took %.0f s", f.rescues, f.queueFull, time.Since(began).Seconds())
	s.writeLog()
	return f
}

// killReaders ends each reader on the large queue manager, and returns the times until the rescues.
func (s *site) killReaders() delays {
	random := rand.New(rand.NewPCG(s.seed, 1))
	var long Command
	if s.row.deaths == inLongCommand {
		s.startMonitoring() // the first scrape causes the long command, whose repetition may be far off
		if timeUntil(rescueLimit, func() (runs bool) { long, runs = s.longCommand(); return runs }).gaveUp {
			s.t.Errorf("no long inquiry about channels began within %v of the first scrape", rescueLimit)
			return nil
		}
	}
	var rescues sync.WaitGroup
	dying := s.queues
	if s.row.deaths != allAtOnce {
		dying = dying[:deathsInTurn]
	}
	out := make(delays, len(dying))
	for i, queue := range dying {
		switch s.row.deaths {
		case inTurn:
			<-time.After(10*time.Second + time.Duration(random.Int64N(int64(20*time.Second))))
			timeUntil(30*time.Second, func() bool { _, runs := s.longCommand(); return !runs })
		case inLongCommand:
			<-time.After(time.Until(long.Began.Add(time.Duration(i) * long.Took / 2)))
		case allAtOnce:
		}
		s.killReader[i]()
		diedAt := time.Now()
		s.record("death " + queue)
		s.put(s.large, queue, stranded)
		rescues.Go(func() {
			out[i] = timeUntil(rescueLimit, func() bool { return s.happened("rescue " + queue) })
			if s.row.mingled > 0 && !out[i].gaveUp {
				out[i] = s.timeUntilLowered(queue, diedAt)
			}
		})
	}
	rescues.Wait()
	return out
}

func (s *site) timeUntilLowered(queue string, diedAt time.Time) delay {
	for _, c := range s.large.Log(diedAt) {
		if strings.HasPrefix(c.Text, "ALTER QLOCAL("+queue+") CLWLPRTY(0)") {
			return delay{took: c.Began.Sub(diedAt) + c.Took}
		}
	}
	return delay{took: rescueLimit, gaveUp: true}
}

// longCommand returns the running command if it is a long inquiry about channels.
func (s *site) longCommand() (c Command, runs bool) {
	log := s.large.Log(time.Now().Add(-time.Minute))
	if len(log) == 0 {
		return c, false
	}
	c = log[len(log)-1]
	return c, strings.HasPrefix(c.Text, "DISPLAY CH") && c.Took > longCommand && time.Since(c.Began) < c.Took
}

// fillQueues returns the delays of QueueFull. The queues are far apart, so a round of inquiries reaches one of them late.
func (s *site) fillQueues() delays {
	names := make([]string, s.row.shape.Queues)
	for i := range names {
		names[i] = Queue(i)
	}
	slices.Sort(names)
	var alerts sync.WaitGroup
	out := make(delays, 5)
	for i := range out {
		queue := names[i*len(names)/len(out)]
		for range MaxDepth {
			s.put(s.large, queue, "unread")
		}
		s.record("filled " + queue)
		alerts.Go(func() {
			out[i] = timeUntil(alertLimit, func() bool { return s.happened("alert QueueFull " + queue) })
		})
	}
	alerts.Wait()
	return out
}

func timeUntil(limit time.Duration, holds func() bool) delay {
	for began := time.Now(); time.Since(began) < limit; <-time.After(100 * time.Millisecond) {
		if holds() {
			return delay{took: time.Since(began)}
		}
	}
	return delay{took: limit, gaveUp: true}
}

func (s *site) countSeriesAndSamples() (series map[string]int, samples int) {
	const counter = `situationd_samples_total{result="ok"}`
	before := s.numberAfter(s.get("/metrics"), counter)
	<-time.After(countingTime)
	text := s.get("/metrics")
	samples = s.numberAfter(text, counter) - before
	series, total := map[string]int{}, 0
	for line := range strings.Lines(text) {
		if end := strings.IndexAny(line, "{ "); end > 0 && line[0] != '#' {
			series[line[:end]]++
			total++
		}
	}
	s.t.Logf("%d series; %d samples in %v", total, samples, countingTime)
	return series, samples
}

func (s *site) countProtected() (n int) {
	var status struct{ Protection []struct{ State string } }
	_ = json.Unmarshal([]byte(s.get("/api/v1/status")), &status) // a daemon without a status protects nothing
	for _, p := range status.Protection {
		if p.State == "protected" {
			n++
		}
	}
	return n
}

func (s *site) peakMiB() int {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.daemon.PID()))
	must(s.t, err)
	return s.numberAfter(string(status), "VmHWM:") >> 10
}

func (s *site) numberAfter(text, key string) (n int) {
	_, rest, _ := strings.Cut(text, key)
	if _, err := fmt.Sscan(rest, &n); err != nil {
		s.t.Fatalf("read %s of the daemon: %v", key, err)
	}
	return n
}

// writeLog writes the commands and the events in the order of their times.
func (s *site) writeLog() {
	if *logFolder == "" {
		return
	}
	var lines []string
	for _, c := range s.large.Log(time.Time{}) {
		lines = append(lines, c.String()+"\n")
	}
	for event, at := range s.events.Range {
		lines = append(lines, fmt.Sprintln(at, "#", event))
	}
	slices.Sort(lines)
	must(s.t, os.MkdirAll(*logFolder, 0o700))
	must(s.t, os.WriteFile(filepath.Join(*logFolder, s.row.name+"."+s.build.name+".log"), []byte(strings.Join(lines, "")), 0o600))
}

// record stores the first time of an event.
func (s *site) record(event string) { s.events.LoadOrStore(event, time.Now().Format(logTime)) }

func (s *site) happened(event string) bool {
	_, found := s.events.Load(event)
	return found
}

func (s *site) count(prefix string) (n int) {
	for event := range s.events.Range {
		if strings.HasPrefix(fmt.Sprint(event), prefix) {
			n++
		}
	}
	return n
}
