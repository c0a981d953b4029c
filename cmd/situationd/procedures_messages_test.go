package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// readerCommand starts the application of DCQ1 on a member as the process readerN: reader N [QUEUE].
// For another queue the process is readerN.QUEUE. Each reader appends its messages to a file in the folder received.
// Use delivered before you slay a reader, or its last gets may be backed out.
func readerCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 1 || len(args) > 2 {
		ts.Fatalf("usage: reader n [queue]")
	}
	name := "reader" + strings.Join(args, ".")
	qmgr := "QM" + args[0]
	queue := "DCQ1"
	if len(args) == 2 {
		queue = args[1]
	}
	spawn(ts, false, []string{name, "sh", "-c", `exec q -m"$0" -I"$1" -w100000 >>"$2"`, qmgr, queue, "received/" + name})
	procedureOf(ts).readers[name] = queueInstance{queue: queue, qmgr: qmgr}
	waitUpToLimit(ts, `IPPROCS\([1-9]`, "sh", "-c", `echo "DISPLAY QSTATUS('$1') IPPROCS" | runmqsc "$0"`, qmgr, queue)
}

// sendCommand puts the next numbered messages, and adds them to the file sent: send COUNT [FLAG OF Q...].
// The defaults are -mQM1 and -oDCQ1.
func sendCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: send count [flag...]")
	}
	count, err := strconv.Atoi(args[0])
	ts.Check(err)
	p := procedureOf(ts)
	var lines strings.Builder
	for range count {
		p.sent++
		fmt.Fprintf(&lines, "message-%06d\n", p.sent)
	}
	ts.Check(os.WriteFile(ts.MkAbs("sending"), []byte(lines.String()), 0o600))
	flags := append([]string{"-fsending"}, args[1:]...)
	for _, standard := range []string{"-mQM1", "-oDCQ1"} {
		if !slices.ContainsFunc(flags, func(f string) bool { return strings.EqualFold(f[:2], standard[:2]) }) {
			flags = append(flags, standard)
		}
	}
	ts.Check(ts.Exec("q", flags...))
	editCommand(ts, false, []string{"sent", "append", "sending"})
}

// deliveredCommand waits until each numbered message has arrived once, and the running readers have committed.
func deliveredCommand(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: delivered")
	}
	awaitNoFaults(ts, func() []string { return messageFaults(ts) })
	for name, instance := range procedureOf(ts).readers {
		if !processSetOf(ts).procs[name].hasExited() {
			withProcedureLimit(committed)(ts, false, []string{instance.queue, instance.qmgr})
		}
	}
}

// messageFaults compares the file sent with the files in received.
func messageFaults(ts *testscript.TestScript) []string {
	files, err := filepath.Glob(ts.MkAbs("received/*"))
	ts.Check(err)
	type tally struct{ sent, arrived int }
	tallies := map[string]tally{}
	for _, body := range fileLines(ts, []string{"sent"}) {
		tallies[body] = tally{sent: 1}
	}
	for _, body := range fileLines(ts, files) {
		t := tallies[body]
		t.arrived++
		tallies[body] = t
	}
	var faults []string
	for _, body := range slices.Sorted(maps.Keys(tallies)) {
		if t := tallies[body]; t.arrived != t.sent {
			faults = append(faults, fmt.Sprintf("%s arrived %d times, and was sent %d times", body, t.arrived, t.sent))
		}
	}
	return faults
}
