package replay

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// BenchmarkWeek records 1,000 queues, a tenth of which change with every sample, and replays one availability rule
// on them. It scales the results to a week with one sample per second.
func BenchmarkWeek(b *testing.B) {
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(
		"version: 3\ndefaults: {sample: 1s, for: 1 sample}\nsituations:\n  - availability: {queue: \"Q*\", by: put}\n")})
	if rules == nil {
		b.Fatal(problems)
	}
	dir, random := b.TempDir(), rand.New(rand.NewPCG(1, 2))
	l := NewLog(Options{Dir: dir, QMgr: "QM1", Keep: time.Hour, Size: 1e9, Logger: hclog.NewNullLogger()})
	rows := make([]sample.Row, 1000)
	for i := range rows {
		rows[i] = queueRow(fmt.Sprintf("Q%04d", i), 0, 0)
	}
	begun := time.Unix(1_700_000_000, 0)
	const samples = 2000
	start := time.Now()
	for n := range samples {
		rows = slices.Clone(rows)
		for range 100 {
			row := &rows[random.IntN(len(rows))]
			env := row.Env.(sample.Attributes)
			env.CURDEPTH, env.IPPROCS = random.IntN(200), 1
			env.GETS, env.PUTS = env.GETS+random.IntN(100), env.PUTS+random.IntN(100)
			row.Env = env
		}
		at := begun.Add(time.Duration(n) * time.Second)
		obs := &sample.Observation{QMgr: "QM1", At: at, Complete: true, Rows: rows}
		if err := l.write(&situations.Sampled{Observation: obs, Now: at, Due: at, Anchor: begun, Every: time.Second}); err != nil {
			b.Fatal(err)
		}
	}
	written, size := time.Since(start), l.file.size.n
	l.finish()
	read, used := 0, processorTime(b)
	for b.Loop() {
		r := situations.NewReplay("QM1", rules)
		err := Read(dir, "QM1", time.Time{}, time.Now(), func(record *Record) error {
			read++
			_, err := r.Step(&record.Sampled)
			return err
		})
		if err != nil {
			b.Fatal(err)
		}
	}
	const week = 7 * 24 * 3600
	b.ReportMetric(float64(written.Microseconds())/samples, "us/written")
	b.ReportMetric(float64(size)/samples*week/1e6, "MB/week")
	b.ReportMetric(b.Elapsed().Seconds()/float64(read)*week, "s/week")
	b.ReportMetric((processorTime(b)-used).Seconds()/float64(read)*week, "cpu-s/week")
}

// processorTime returns the CPU time of the process, which depends less on the machine's load than elapsed time.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var u unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
