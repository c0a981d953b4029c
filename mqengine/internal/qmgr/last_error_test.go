package qmgr

import (
	"os"
	"strings"
	"testing"
	"time"
)

func (n *netNode) lastError(channel string) string {
	return n.show("DISPLAY CHSTATUS("+channel+") ALL", "LSTERRID", "LSTERRRC")
}

func TestLastError_TooLongForTheChannel(t *testing.T) {
	t.Parallel()
	_, qm1, qm2, _ := shortChannels(t)
	qm1.mustPut(qm1.openNotFixed("DCQ1"), longText(), nil)
	check(t, "error", qm1.lastError("TO.QM2"), "AMQ9544E 2218")
	qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) MAXMSGL(60000)")
	qm1.ok("START CHANNEL(TO.QM2)", "STOP CHANNEL(TO.QM2)")
	check(t, "depth", depths("DCQ1", qm2), "1")
	check(t, "error after a stop by hand", qm1.lastError("TO.QM2"), "")
}

func TestLastError_FullDiskLastsThroughThePause(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm3.step(Space{Low: true, Used: 97})
	check(t, "status", qm3.show("DISPLAY QMSTATUS ALL", "DISKLOW", "QMFSUSE"), "YES 97")
	qm1.putMany(qm1.openNotFixed("DCQ1"), "m", 6)
	w.pass(15 * time.Second)
	for range 30 {
		check(t, "error", qm1.lastError("TO.QM3"), "AMQ9544E 2056")
		w.pass(5 * time.Second)
	}
	qm3.step(Space{})
	w.pass(time.Second)
	check(t, "depths", depths("DCQ1", qm2, qm3), "3 3")
	check(t, "error afterwards", qm1.lastError("TO.QM3"), "")
}

// printedCommands returns the commands in a section of the manual.
func printedCommands(t *testing.T, name, heading string) (commands []string) {
	t.Helper()
	page, err := os.ReadFile("../../../docs/" + name)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "    ") {
			commands = append(commands, strings.TrimSpace(line))
		}
	}
	return commands
}

func TestManual_SetsTheMemoryBudget(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define(printedCommands(t, "engine/cluster.md", "Disk and memory")...)
	check(t, "budget", r.m.catalog.limits.memory, 1<<30)
}

func TestManual_BringsBackARebuiltMember(t *testing.T) {
	t.Parallel()
	for _, isFull := range []bool{false, true} {
		w, qm1, other, lost := threeMembers(t)
		if isFull {
			other, lost = lost, other
		}
		h := qm1.openNotFixed("DCQ1")
		lost.step(Space{Low: true}) // so that it confirms nothing
		qm1.putMany(h, "before", 6)
		lost.crash()
		rebuilt := w.addAs(lost.name, lost.name+"_2026-03-01_12.30.00")
		rebuilt.addr, lost.addr = lost.addr, ""
		w.pass(time.Second)
		rebuilt.joinCluster(qm1, isFull)
		rebuilt.ok("DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES)")
		w.pass(time.Minute)
		check(t, "error", qm1.lastError("TO."+lost.name), "AMQ9507E 0")

		names := strings.NewReplacer("old QMID", lost.m.QMID(), "QM3", lost.name)
		replacing := printedCommands(t, "hosts.md", "Replace a host")
		reset := replacing[len(replacing)-1] // the others are shell commands
		for _, command := range append(printedCommands(t, "hosts.md", "Free the messages in doubt"), reset) {
			qm1.ok(names.Replace(command))
		}
		w.pass(time.Second)
		check(t, "earlier messages", other.takeAll()+rebuilt.takeAll(), 6)
		qm1.putMany(h, "after", 10)
		check(t, "later messages", depths("DCQ1", other, rebuilt), "5 5")
	}
}
