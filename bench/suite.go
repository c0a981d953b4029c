package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// suite holds the settings and outputs of one benchmark run.
type suite struct {
	situationd, nats string
	dir              string
	rounds           int
	warm             time.Duration
	run, counted     time.Duration
	messages, queues int
	peers            []string
	out              io.Writer // result tables
	progress         io.Writer // progress messages
}

// part is one measurement of the suite. The flag -only selects parts by name.
type part struct {
	name string
	run  func(*suite, context.Context) error
}

func parts() []part {
	list := []part{}
	for _, load := range workloads() {
		list = append(list, part{load.name, func(s *suite, ctx context.Context) error { return s.compare(ctx, load) }})
	}
	return append(list,
		part{"sample", (*suite).sampling},
		part{"restart", (*suite).restarts},
		part{"memory", (*suite).memory},
		part{"growth", (*suite).growth})
}

func suiteMain(args []string) error {
	s := &suite{out: os.Stdout, progress: os.Stderr}
	flags := flag.NewFlagSet("bench suite", flag.ContinueOnError)
	flags.StringVar(&s.situationd, "situationd", "situationd", "the binary to measure")
	flags.StringVar(&s.nats, "nats", "nats-server", "NATS' server")
	flags.StringVar(&s.dir, "dir", os.TempDir(), "folder on the disk to measure")
	flags.IntVar(&s.rounds, "rounds", 5, "interleaved rounds of each comparison, restarts of the recovery")
	flags.DurationVar(&s.run, "for", 2*time.Second, "how long each is measured in a round")
	flags.DurationVar(&s.warm, "warm-up", 2*time.Second, "how long 16 clients put before")
	flags.DurationVar(&s.counted, "count-for", 500*time.Millisecond, "how long its syncs are counted then; 0 does not count")
	flags.IntVar(&s.messages, "messages", 1_000_000, "messages of the recovery")
	flags.IntVar(&s.queues, "queues", 50_000, "queues of the sample")
	names := partNames()
	only := flags.String("only", strings.Join(names, ","), "what to measure")
	peers := flags.String("peers", "", "contenders by name; blank for all")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if s.rounds < 1 || s.run <= 0 || s.warm <= 0 || s.messages < 1 || s.queues < 1 {
		return errors.New("suite: -rounds, -for, -warm-up, -messages and -queues must be positive")
	}
	if *peers != "" {
		s.peers = strings.Split(*peers, ",")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	if s.dir, err = os.MkdirTemp(s.dir, "bench"); err != nil {
		return err
	}
	err = s.all(ctx, strings.Split(*only, ","))
	return errors.Join(err, os.RemoveAll(s.dir))
}

func partNames() (names []string) {
	for _, p := range parts() {
		names = append(names, p.name)
	}
	return names
}

func (s *suite) all(ctx context.Context, only []string) error {
	for _, name := range only {
		if !slices.Contains(partNames(), name) {
			return fmt.Errorf("suite: -only %s: want some of %s", name, strings.Join(partNames(), ","))
		}
	}
	fmt.Fprintf(s.out, "%s, %d cores, %s/%s; %s\n", time.Now().UTC().Format("2006-01-02 15:04 UTC"), runtime.NumCPU(), runtime.GOOS, runtime.GOARCH, s.versions())
	var errs []error
	for _, p := range parts() {
		if !slices.Contains(only, p.name) {
			continue
		}
		if err := p.run(s, ctx); err != nil { // continue: the other parts may still succeed
			errs = append(errs, fmt.Errorf("%s: %w", p.name, err))
		}
		if ctx.Err() != nil {
			break
		}
	}
	return errors.Join(errs...)
}

// versions returns the version of every installed broker.
func (s *suite) versions() string {
	var list []string
	for _, cmd := range [][]string{{s.situationd, "version"}, {s.nats, "--version"}, {"redis-server", "--version"},
		{"dpkg-query", "-W", "-f", "rabbitmq-server ${Version}", "rabbitmq-server"}} {
		text, err := exec.Command(cmd[0], cmd[1:]...).Output()
		if err == nil {
			line, _, _ := strings.Cut(string(text), "\n")
			list = append(list, line)
		}
	}
	return strings.Join(list, "; ")
}

// tempDir creates an empty data folder for a server.
func (s *suite) tempDir() (string, error) { return os.MkdirTemp(s.dir, "") }

// workload describes the clients of a comparison and situationd's goals in it.
type workload struct {
	name, title     string
	clients, window int
	flow            bool
	goals           map[string]goal
}

func workloads() []workload {
	return []workload{
		{"G1", "G1: durable puts of 1 KiB, 16 clients with one outstanding", 16, 1, false,
			map[string]goal{"rabbitmq-quorum": {2.3, 3}, "nats": {4, 5}, "redis": {1.1, 1.3}}},
		{"G2a", "G2: durable puts of 1 KiB, one client with one outstanding", 1, 1, false,
			map[string]goal{"rabbitmq-quorum": {1.9, 2.2}, "rabbitmq-classic": {1.5, 2}, "nats": {1.3, 1.5}, "redis": {0.85, 1}}},
		{"G2b", "G2: durable puts of 1 KiB, 16 clients with 64 outstanding each", 16, 64, false,
			map[string]goal{"rabbitmq-quorum": {2.4, 3}, "redis": {1, 1.2}}},
		{"G3", "G3: got a second while 16 clients put, one outstanding", 16, 1, true,
			map[string]goal{"rabbitmq-quorum": {4, 4.5}, "redis": {1, 1.2}}},
	}
}

// compare runs the rounds of a workload. Every second round reverses the order of the contenders, so that
// drift affects them equally.
func (s *suite) compare(ctx context.Context, load workload) error {
	list := s.participants(load)
	columns := make([]column, len(list))
	for i, c := range list {
		columns[i].name = c.name
		columns[i].err = c.available(s)
	}
	if columns[0].err != nil {
		return columns[0].err
	}
	for n := range s.rounds {
		for i := range list {
			if n%2 == 1 {
				i = len(list) - 1 - i
			}
			if columns[i].err != nil || (list[i].name == lazyName && n > 0) {
				continue
			}
			r, err := s.round(ctx, load, list[i])
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err != nil {
				columns[i].err = err
				fmt.Fprintf(s.progress, "%s %s: %v\n", load.name, list[i].name, err)
				continue
			}
			columns[i].rounds = append(columns[i].rounds, r)
			fmt.Fprintf(s.progress, "%s round %d %s: %.0f a second, p50 %.2f ms, p99 %.2f ms, %d syncs for %d answers, at least %d needed%s\n",
				load.name, n+1, list[i].name, r.perSecond, r.p50/1000, r.p99/1000, r.syncs, r.answers, r.needed, roundRemarks(r))
		}
	}
	printColumns(s.out, load.title, columns, load.goals)
	return errors.Join(columns[0].err, checkSyncCounts(columns, s.counted > 0))
}

func roundRemarks(r round) string {
	text := ""
	if r.void() {
		text += ", void"
	}
	if r.busy {
		text += ", others were busy"
	}
	return text
}

// checkSyncCounts returns an error if situationd has a void round or the lazy contender has a valid one.
func checkSyncCounts(columns []column, counting bool) error {
	if !counting {
		return nil
	}
	if v := columns[0].valid(); len(v) < len(columns[0].rounds) {
		return fmt.Errorf("%s answered before its sync", columns[0].name)
	}
	for _, c := range columns {
		if c.name == lazyName && len(c.valid()) > 0 {
			return fmt.Errorf("%s must be void in every round: the count of syncs finds nothing", c.name)
		}
	}
	return nil
}

// participants returns the contenders for a workload. It omits the lazy contender if the window is large:
// few syncs are needed then, and it could reach that number by chance.
func (s *suite) participants(load workload) []contender {
	return slices.DeleteFunc(contenders(), func(c contender) bool {
		isPointless := c.name == lazyName && load.window > 1
		isLeftOut := s.peers != nil && c.name != "situationd" && !slices.Contains(s.peers, c.name)
		return isPointless || isLeftOut
	})
}

// round measures one contender with a fresh server, and then counts its syncs.
func (s *suite) round(ctx context.Context, load workload, c contender) (r round, err error) {
	dir, err := s.tempDir()
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	server, err := c.start(ctx, s, dir)
	if err != nil {
		return r, err
	}
	defer server.stop()
	if r.busy, err = machineBusy(ctx); err != nil {
		return r, err
	}
	warm := workload{clients: 16, window: 1}
	if _, err := s.client(ctx, warm, c, server, s.warm); err != nil {
		return r, fmt.Errorf("warm up: %w", err)
	}
	fields, err := s.client(ctx, load, c, server, s.run)
	if err != nil {
		return r, err
	}
	r.perSecond = number(fields, "per_second")
	r.p50 = number(fields, "p50_us")
	r.p99 = number(fields, "p99_us")
	if s.counted <= 0 {
		return r, nil
	}
	r.syncs, err = countSyncs(ctx, server, dir, func() error {
		fields, err = s.client(ctx, load, c, server, s.counted)
		return err
	})
	if err != nil {
		return r, fmt.Errorf("count syncs: %w", err)
	}
	puts, gets := int(number(fields, "puts")), int(number(fields, "gets"))
	r.counted = true
	r.answers = puts
	r.needed = syncsNeeded(puts, load.clients*load.window)
	if c.syncedGets {
		r.answers, r.needed = puts+gets, max(r.needed, syncsNeeded(gets, c.gets))
	}
	return r, nil
}

func (s *suite) client(ctx context.Context, load workload, c contender, server *server, run time.Duration) (map[string]string, error) {
	args := append([]string{"-clients", strconv.Itoa(load.clients), "-window", strconv.Itoa(load.window), "-for", run.String()}, server.args...)
	if load.flow {
		args = append(args, "-takers", "1")
		if c.name == "situationd" {
			args = append(args, "-gets", strconv.Itoa(c.gets))
		}
	}
	return runClient(ctx, run+flowWarmUp+2*setUpMax+drainMax, append(args, server.mode)...)
}

// busyShare is the CPU utilization above which other processes are considered to disturb a round.
const busyShare = 0.2

// machineBusy briefly measures CPU utilization while the server is idle, and reports whether it exceeds
// busyShare.
func machineBusy(ctx context.Context) (bool, error) {
	share, err := busyShareFor(ctx, 250*time.Millisecond)
	return share > busyShare, err
}

// busyShareFor measures the machine's CPU utilization, from 0 to 1, for that long.
func busyShareFor(ctx context.Context, d time.Duration) (float64, error) {
	used, all, err := cpuTimes()
	if err != nil {
		return 0, err
	}
	if err := pause(ctx, d); err != nil {
		return 0, err
	}
	used2, all2, err := cpuTimes()
	if err != nil || all2 == all {
		return 0, err
	}
	return float64(used2-used) / float64(all2-all), nil
}

// cpuTimes returns the machine's busy and total CPU ticks.
func cpuTimes() (used, all int64, err error) {
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, 0, err
	}
	line, _, _ := strings.Cut(string(text), "\n")
	for i, word := range strings.Fields(line) {
		n, err := strconv.ParseInt(word, 10, 64)
		switch {
		case i == 0: // "cpu"
		case err != nil:
			return 0, 0, fmt.Errorf("/proc/stat: %q", line)
		case i > 8: // guest time is already included in user time
		default:
			all += n
			if i != 4 && i != 5 { // idle and iowait
				used += n
			}
		}
	}
	return used, all, nil
}

// diskUsed returns the disk space in bytes that the files under dir occupy.
func diskUsed(dir string) (total int64, err error) {
	err = filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if errors.Is(err, os.ErrNotExist) {
			return nil // deleted meanwhile
		}
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err == nil && info.Mode().IsRegular() {
			total += info.Sys().(*syscall.Stat_t).Blocks * 512
		}
		if errors.Is(err, os.ErrNotExist) {
			err = nil
		}
		return err
	})
	return total, err
}
