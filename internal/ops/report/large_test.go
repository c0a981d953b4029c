package report

import (
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

var (
	program   = flag.String("report.program", "", "path of situationd, to measure the report of a large week")
	busyShare = flag.Int("report.busy", 20, "percentage of the queues that have traffic at every sample")
	largeData = flag.String("report.data", "", "folder in which the large week stays")
)

const (
	largeQueues = 5000
	largeEvery  = 10 * time.Second // the interval of the survey
)

// The default size of the sample log suffices for a week of 5,000 monitored queues with four instances, and
// the program reads that week in bounded memory.
func TestReport_LargeWeek(t *testing.T) {
	if *program == "" {
		t.Skip("needs -report.program")
	}
	data := *largeData
	if data == "" {
		data = t.TempDir()
	}
	to := time.Now().UTC().Truncate(time.Hour)
	first := recordLargeHour(t, to.Add(-7*24*time.Hour))
	size := 7 * 24 * len(first)
	t.Logf("a week has %d MB", size/1e6)
	if size > 1e9*7/8 { // the log removes up to an eighth at a time
		t.Error("the default size is too small")
	}
	dir := filepath.Join(data, "daemon", "QM1", "samples")
	err := errors.Join(os.MkdirAll(dir, 0o750), os.WriteFile(filepath.Join(data, "rules.yaml"), []byte(surveyRules), 0o600),
		os.WriteFile(filepath.Join(data, "d.yaml"), []byte("queue_manager: {name: QM1, connect: local}\nrules: [rules.yaml]\n"), 0o600))
	for n := 0; n < 7*24 && err == nil; n++ {
		name := to.Add(time.Duration(n-7*24) * time.Hour).Format("20060102T150405.000000000Z.samples")
		err = writeShifted(filepath.Join(dir, name), first, time.Duration(n)*time.Hour)
	}
	if err != nil {
		t.Fatal(err)
	}
	var stdout, stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), *program, "report", "--data", data, "--config", filepath.Join(data, "d.yaml"), "--until", to.Format(time.RFC3339), "--since", to.Add(-7*24*time.Hour).Format(time.RFC3339))
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatal(err, stderr.String())
	}
	peak := cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss >> 10
	t.Logf("the report took %v of CPU time and %d MiB", cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime(), peak)
	if peak >= 200 || !strings.Contains(stderr.String(), "reading the samples: ") {
		t.Errorf("want less than 200 MiB, and progress: %s", stderr.String())
	}
	gaps := regexp.MustCompile(`(?m)^APP\S+ +4 +survey +168 +5m +5,040 +5m +11h +0 .* protect$`).FindAllString(stdout.String(), -1)
	if lines := strings.Count(stdout.String(), "\n"); lines != largeQueues+2 || len(gaps) != largeQueues/50 {
		t.Errorf("%d lines, %d queues with gaps:\n%.600s", lines, len(gaps), stdout.String())
	}
}

// recordLargeHour returns the file of one hour. Every 50th queue has no reader for five minutes.
func recordLargeHour(t *testing.T, from time.Time) []byte {
	t.Helper()
	dir, random := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	q := testQueue{qmgrs: "QM1 QM2 QM3 QM4"}
	synctest.Test(t, func(*testing.T) {
		log, ended := replay.NewLog(replay.Options{Dir: dir, QMgr: "QM1", Keep: 7 * 24 * time.Hour, Size: 1e9, Logger: hclog.NewNullLogger()}), make(chan struct{})
		go log.Run(ended)
		defer close(ended)
		for n := range int(time.Hour / largeEvery) {
			obs := &sample.Observation{At: from.Add(time.Duration(n) * largeEvery), Complete: true}
			for i := range largeQueues {
				row := q.row(fmt.Sprintf("APP%03d.REQUEST.%04d", i/20, i), "QM1", 0, true)
				env := row.Env.(sample.Attributes)
				env.LGETAGE, env.LPUTAGE, env.LastGet, row.Missing = 100+i+10*n, 100+i+10*n, 1, nil
				switch outage := during(n, 100, 30); {
				case i%50 == 0 && outage > 0:
					env.IPPROCS, env.CURDEPTH, env.MSGAGE = 0, outage, 10*outage
				case i%50 != 0 && i*37%100 < *busyShare:
					env.CURDEPTH, env.LGETAGE, env.LPUTAGE = max(random.IntN(12)-8, 0), random.IntN(3), random.IntN(3)
					env.LastGet = int(obs.At.UnixMilli()) - 1000*env.LGETAGE
					for j := range row.Instances[1:] {
						row.Instances[1+j].Peer.CurDepth = max(random.IntN(12)-8, 0)
					}
				}
				row.Env = env
				obs.Rows = append(obs.Rows, row)
			}
			log.Add(&situations.Sampled{Observation: obs, Every: largeEvery})
			time.Sleep(largeEvery)
		}
	})
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	file, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return file
}

var sampleTime = regexp.MustCompile(`"at":(\d{19})`)

// writeShifted writes a copy of a sample log file with its times shifted. Recording every hour would take far longer.
func writeShifted(path string, file []byte, shift time.Duration) error {
	head := bytes.IndexByte(file, '\n') + 1
	in, out := bufio.NewReader(flate.NewReader(bytes.NewReader(file[head:]))), bytes.NewBuffer(slices.Clone(file[:head]))
	packed, err := flate.NewWriter(out, flate.BestSpeed)
	for err == nil {
		var size uint64
		if size, err = binary.ReadUvarint(in); err != nil {
			break
		}
		frame := make([]byte, 4+size)
		if _, err = io.ReadFull(in, frame); err != nil {
			break
		}
		digits := sampleTime.FindSubmatch(frame)[1]
		at, _ := strconv.ParseInt(string(digits), 10, 64) // the pattern matches only digits
		copy(digits, strconv.FormatInt(at+int64(shift), 10))
		binary.LittleEndian.PutUint32(frame, crc32.ChecksumIEEE(frame[4:]))
		_, err = packed.Write(append(binary.AppendUvarint(nil, size), frame...))
	}
	if !errors.Is(err, io.EOF) {
		return err
	}
	return errors.Join(packed.Close(), os.WriteFile(path, out.Bytes(), 0o600))
}
