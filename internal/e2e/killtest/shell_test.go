package killtest

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
)

// Typical lines from operators' scripts: MQSC through a pipe, with the stray blanks that shell quoting leaves,
// and q with no space between an option and its value.
const (
	enableLine  = `echo 'ALTER QL(' $1 ') PUT(ENABLED)' | runmqsc $2`
	disableLine = `echo 'ALTER QL(' $1' ) PUT(DISABLED)' | runmqsc $2; q -I$1 -m$2 -o$1 -p1`
	depthLine   = `echo 'DIS QL('$1') CURDEPTH' | runmqsc $2`
	routesLine  = `echo 'DIS QC('$1') ALL' | runmqsc $2`
)

// shell runs a line as the script of a situation would, with the queue as $1 and
// the queue manager as $2.
func (c *cluster) shell(t *testing.T, line, queue, qmgr string) string {
	t.Helper()
	cmd := program.Command(t, c.qm[0].Data, "sh", "-c", line, "script", queue, qmgr)
	out := proctest.Do(t, cmd, "")
	if out.Exit != 0 {
		t.Fatalf("%s with %s %s exits %d\n%s%s", line, queue, qmgr, out.Exit, out.Stdout, out.Stderr)
	}
	return out.Stdout
}

// putAttrs returns the PUT attribute of each instance by queue manager, as DISPLAY QCLUSTER on qmgr prints it.
func (c *cluster) putAttrs(t *testing.T, qmgr string) map[string]string {
	t.Helper()
	got := map[string]string{}
	for _, part := range strings.Split(c.shell(t, routesLine, "DCQ1", qmgr), "AMQ8409I")[1:] {
		got[inBrackets(part, "CLUSQMGR(")] = inBrackets(part, " PUT(")
	}
	return got
}

// depth returns CURDEPTH of DCQ1 as DISPLAY QLOCAL prints it, or -1 if it is missing.
func (c *cluster) depth(t *testing.T, qmgr string) int {
	t.Helper()
	n, err := strconv.Atoi(inBrackets(c.shell(t, depthLine, "DCQ1", qmgr), "   CURDEPTH("))
	if err != nil {
		return -1
	}
	return n
}

// inBrackets returns the text between open and the next closing parenthesis.
func inBrackets(text, open string) string {
	_, rest, _ := strings.Cut(text, open)
	value, _, _ := strings.Cut(rest, ")")
	return value
}

func TestShell_CommandsInPipesDoWhatTheyDoInMQ(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	c := newCluster(t, dcq1)
	both := map[string]string{"QM2": "ENABLED", "QM3": "ENABLED"}
	one := map[string]string{"QM2": "DISABLED", "QM3": "ENABLED"}
	same := func(want map[string]string) func() (bool, error) {
		return func() (bool, error) {
			got := c.putAttrs(t, "QM1")
			return len(got) == 2 && got["QM2"] == want["QM2"] && got["QM3"] == want["QM3"], nil
		}
	}
	proctest.WaitFor(t, "both instances enabled as seen on QM1", same(both))
	c.shell(t, `printf '#100\n' | q -o$1 -m$2`, "DCQ1", "QM1")
	// Each instance gets half, unless a channel happens to be retrying. The test needs some on QM2.
	proctest.WaitFor(t, "100 messages on both, some of them on QM2", func() (bool, error) {
		two, three := c.depth(t, "QM2"), c.depth(t, "QM3")
		return two > 0 && two+three == 100, nil
	})
	c.shell(t, disableLine, "DCQ1", "QM2")
	if depth := inBrackets(c.shell(t, depthLine, "DCQ1", "QM2"), "   CURDEPTH("); depth != "0" {
		t.Errorf("%s messages are still on QM2 after the disabling script", depth)
	}
	proctest.WaitFor(t, "QM2 disabled as seen on QM1", same(one))
	proctest.WaitFor(t, "all messages on QM3", func() (bool, error) {
		return inBrackets(c.shell(t, depthLine, "DCQ1", "QM3"), "   CURDEPTH(") == "100", nil
	})
	if out := c.shell(t, `q -I$1 -m$2`, "DCQ1", "QM3"); strings.Count(out, "(4 bytes) #100\n") != 100 {
		t.Errorf("q on QM3 printed\n%s", out)
	}
	c.shell(t, enableLine, "DCQ1", "QM2")
	proctest.WaitFor(t, "QM2 enabled again as seen on QM1", same(both))
	c.runExamples(t, one, both, same)
}

// runExamples runs the scripts of examples/exec.
func (c *cluster) runExamples(t *testing.T, one, both map[string]string, same func(map[string]string) func() (bool, error)) {
	t.Helper()
	for _, x := range []struct {
		script string
		want   map[string]string
	}{{"queueDisable.sh", one}, {"queueEnable.sh", both}} {
		path, err := filepath.Abs(filepath.Join("..", "..", "..", "examples", "exec", x.script))
		if err != nil {
			t.Fatal(err)
		}
		c.shell(t, `"`+path+`" $1 $2`, "DCQ1", "QM2")
		proctest.WaitFor(t, "the effect of "+x.script+" on QM1", same(x.want))
		if out := proctest.Do(t, program.Command(t, c.qm[0].Data, "sh", path, "NOSUCH", "QM2"), ""); out.Exit == 0 {
			t.Errorf("%s succeeded for a queue that does not exist: %s", x.script, out.Stdout)
		}
	}
}

// Commands copied from web pages often have an en dash in place of a hyphen.
func TestShell_EnDashIsRejectedWithAHint(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	out := proctest.Do(t, program.Command(t, testdir.Short(t), "q", "-IQ", "-mQM2", "-oQ", "\u2013p1"), "")
	if out.Exit != 2 || !strings.Contains(out.Stderr, "plain minus sign") || strings.Count(out.Stderr, "\n") != 1 {
		t.Errorf("exit %d: %q", out.Exit, out.Stderr)
	}
}
