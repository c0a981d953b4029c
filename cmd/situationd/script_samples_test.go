package main

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/e2e/proctest"
)

// samples waits until every running daemon has taken COUNT more samples: samples [-failed] COUNT.
// Use it before checking that nothing happened, because on a busy machine seconds can pass without a sample.
func samples(ts *testscript.TestScript, neg bool, args []string) {
	result := "ok"
	if len(args) > 0 && args[0] == "-failed" {
		result, args = "failed", args[1:]
	}
	if neg || len(args) != 1 {
		ts.Fatalf("usage: samples [-failed] count")
	}
	duringSamples(ts, result, args[0], func() {})
}

// lasting checks that the output of a command matches throughout the next COUNT samples:
// lasting COUNT REGEXP COMMAND ARG... With ! the output must never match.
func lasting(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 3 {
		ts.Fatalf("usage: lasting count regexp command args...")
	}
	want, err := regexp.Compile("(?m)" + args[1])
	ts.Check(err)
	duringSamples(ts, "ok", args[0], func() {
		if out := observe(ts, args[2:]); want.Match(out) == neg {
			ts.Fatalf("the output of %v is\n%s", args[2:], out)
		}
	})
}

// duringSamples calls check until every running daemon has count more samples with the result.
func duringSamples(ts *testscript.TestScript, result, count string, check func()) {
	more, err := strconv.Atoi(count)
	ts.Check(err)
	sockets, err := filepath.Glob(datadir.SocketPath(filepath.Join(ts.Getenv("SITUATIOND_DATA"), "daemon", "*")))
	ts.Check(err)
	goals := map[string]int{}
	for _, socket := range sockets {
		if n, err := sampleCount(socket, result); err == nil { // a killed daemon leaves its socket behind
			goals[socket] = n + more
		}
	}
	if len(goals) == 0 {
		ts.Fatalf("no daemon runs whose samples could be counted")
	}
	begin := time.Now()
	for socket, goal := range goals {
		for n := 0; n < goal; proctest.Backoff(begin) {
			if time.Since(begin) > waitLimit {
				ts.Fatalf("after %v the daemon at %s has %d samples, want %d", waitLimit, socket, n, goal)
			}
			n, err = sampleCount(socket, result)
			ts.Check(err)
			check()
		}
	}
}

var samplesTotal = regexp.MustCompile(`(?m)^situationd_samples_total\{result="(\w+)"\} (\d+)$`)

func sampleCount(socket, result string) (int, error) {
	client := http.Client{Timeout: waitLimit, Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		},
	}}
	page, err := fetch(&client, "http://localhost/metrics")
	for _, m := range samplesTotal.FindAllSubmatch(page, -1) {
		if string(m[1]) == result {
			return strconv.Atoi(string(m[2]))
		}
	}
	return 0, err
}
