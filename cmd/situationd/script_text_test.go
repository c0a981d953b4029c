package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// placeholder matches the text that expand replaces.
var placeholder = regexp.MustCompile(`@[A-Z][A-Z0-9_]*@`)

// expand replaces each @NAME@ in files with the value of the variable NAME: expand FILE...
func expand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: expand file...")
	}
	for _, name := range args {
		text := placeholder.ReplaceAllStringFunc(ts.ReadFile(name), func(s string) string {
			value := ts.Getenv(strings.Trim(s, "@"))
			if value == "" {
				ts.Fatalf("%s: there is no value for %s", name, s)
			}
			return value
		})
		rewrite(ts, name, text)
	}
}

// capture sets the variable NAME to the text that the regular expression's group matches in the last stdout:
// capture NAME REGEXP.
func capture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: capture name regexp")
	}
	want, err := regexp.Compile("(?m)" + args[1])
	ts.Check(err)
	found := want.FindStringSubmatch(ts.ReadFile("stdout"))
	if len(found) != 2 {
		ts.Fatalf("%s finds nothing in\n%s", args[1], ts.ReadFile("stdout"))
	}
	ts.Setenv(args[0], found[1])
}

// replace replaces a text that must be in a file: replace OLD NEW FILE.
func replace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: replace old new file")
	}
	text := ts.ReadFile(args[2])
	if !strings.Contains(text, args[0]) {
		ts.Fatalf("%s does not contain %q", args[2], args[0])
	}
	rewrite(ts, args[2], strings.ReplaceAll(text, args[0], args[1]))
}

func rewrite(ts *testscript.TestScript, name, text string) {
	path := ts.MkAbs(name)
	info, err := os.Stat(path)
	ts.Check(err)
	ts.Check(os.WriteFile(path, []byte(text), info.Mode()))
}

// bodies writes COUNT distinct lines to use as message bodies: bodies FILE COUNT PREFIX.
func bodies(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: bodies file count prefix")
	}
	n, err := strconv.Atoi(args[1])
	ts.Check(err)
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "%s-%06d\n", args[2], i+1)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(b.String()), 0o600))
}

// fileLines returns the lines of all named files.
func fileLines(ts *testscript.TestScript, names []string) []string {
	var all []string
	for _, name := range names {
		for line := range strings.Lines(ts.ReadFile(name)) {
			all = append(all, strings.TrimSuffix(line, "\n"))
		}
	}
	return all
}

// waitLines polls until the files have COUNT lines in total, and fails if they have more: waitlines COUNT FILE...
func waitLines(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: waitlines count file...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	n := 0
	until(ts, fmt.Sprintf("%d lines in %v", want, args[1:]), func() bool {
		n = 0
		for _, name := range args[1:] {
			text, err := os.ReadFile(ts.MkAbs(name))
			if err != nil && !errors.Is(err, os.ErrNotExist) { // the writer may not have created it yet
				ts.Check(err)
			}
			n += bytes.Count(text, []byte("\n"))
		}
		return n >= want
	})
	if n != want {
		ts.Fatalf("%d lines in %v, want %d", n, args[1:], want)
	}
}

// sameSet checks that two groups of files have the same lines, equally often and in any order:
// sameset WANT... = GOT...
func sameSet(ts *testscript.TestScript, neg bool, args []string) {
	i := slices.Index(args, "=")
	if neg || i < 1 || i == len(args)-1 {
		ts.Fatalf("usage: sameset want... = got...")
	}
	count := map[string]int{}
	for _, line := range fileLines(ts, args[:i]) {
		count[line]++
	}
	for _, line := range fileLines(ts, args[i+1:]) {
		count[line]--
	}
	var wrong []string
	for line, n := range count {
		switch {
		case n > 0:
			wrong = append(wrong, fmt.Sprintf("%d x %q missing", n, line))
		case n < 0:
			wrong = append(wrong, fmt.Sprintf("%d x %q extra", -n, line))
		}
	}
	slices.Sort(wrong)
	if len(wrong) > 0 {
		ts.Fatalf("%d lines are not as they should be:\n%s", len(wrong), strings.Join(wrong[:min(len(wrong), 20)], "\n"))
	}
}

// beyond checks that the file NEW starts with the content of OLD, and writes the rest to OUT: beyond OLD NEW OUT.
func beyond(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: beyond old new out")
	}
	more, ok := strings.CutPrefix(ts.ReadFile(args[1]), ts.ReadFile(args[0]))
	if !ok {
		ts.Fatalf("%s does not begin with %s", args[1], args[0])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), []byte(more), 0o600))
}

// ports sets each variable to a free port: ports NAME...
func ports(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: ports name...")
	}
	for _, name := range args {
		port, err := freePort()
		ts.Check(err)
		ts.Setenv(name, strconv.Itoa(port))
	}
}

// portCursor is the last port given to a script. Ports are handed out in sequence, because a queue manager's port
// must be known before it is created, and must stay reserved while it is down.
var portCursor = struct {
	sync.Mutex
	next   int
	claims []net.PacketConn // open until the process ends
}{next: portLeast + rand.IntN(portMost-portLeast)}

// This range is below the system's ephemeral ports.
const portLeast, portMost = 12000, 32000

func freePort() (int, error) {
	portCursor.Lock()
	defer portCursor.Unlock()
	for range portMost - portLeast {
		if portCursor.next++; portCursor.next >= portMost {
			portCursor.next = portLeast
		}
		// A UDP port above the range tells other test processes that this one is taken. The one of the same
		// number must stay free for Alertmanager's gossip.
		claim, err := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", portCursor.next+portMost-portLeast))
		if err != nil {
			continue
		}
		portCursor.claims = append(portCursor.claims, claim)
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", portCursor.next)); err == nil {
			return portCursor.next, l.Close()
		}
	}
	return 0, fmt.Errorf("no port between %d and %d is free", portLeast, portMost)
}

func TestFreePort_SameCursor_AnotherPort(t *testing.T) {
	first, err := freePort()
	if err != nil {
		t.Fatal(err)
	}
	portCursor.Lock()
	portCursor.next = first - 1 // as in a second test process
	portCursor.Unlock()
	if second, err := freePort(); err != nil || second == first {
		t.Errorf("after port %d came %d, %v", first, second, err)
	}
}

// slowness returns the factor by which to stretch a script's durations. A script that starts processes between two
// samples needs a longer sample interval on a machine where starting a process is slow.
func slowness(ts *testscript.TestScript) int {
	const starts, usual, most = 3, 100 * time.Millisecond, 4
	begin := time.Now()
	for range starts {
		ts.Check(ts.Exec("situationd", "version"))
	}
	return max(scriptPace, min(most, 1+int(time.Since(begin)/starts/usual)))
}

// pace sets variables to durations, stretched on a slow machine: pace NAME=DURATION...
func pace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: pace name=duration...")
	}
	times := slowness(ts)
	for _, arg := range args {
		name, text, _ := strings.Cut(arg, "=")
		d, err := time.ParseDuration(text)
		ts.Check(err)
		ts.Setenv(name, (d * time.Duration(times)).String())
	}
}

// settled waits until every attempt in the journal has ended: settled [OPTION...]. It passes the options to
// `situationd actions`. Scripts need it because an action takes effect shortly before its end line is written.
func settled(ts *testscript.TestScript, neg bool, args []string) {
	if neg {
		ts.Fatalf("usage: settled [option...]")
	}
	until(ts, "every attempt ended", func() bool {
		last := map[string]string{}
		for line := range bytes.Lines(observe(ts, append([]string{"situationd", "actions", "-o", "jsonl"}, args...))) {
			var e struct{ ID, Result string }
			ts.Check(json.Unmarshal(line, &e))
			last[e.ID] = e.Result
		}
		return len(last) > 0 && !slices.Contains(slices.Collect(maps.Values(last)), "started")
	})
}
