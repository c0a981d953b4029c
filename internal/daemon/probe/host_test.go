package probe

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/situations/rule"
)

// With hidepid=invisible the folder of process 1 is missing; with noaccess its files cannot be read.
func TestProcesses_HiddenOnesAreUnknown(t *testing.T) {
	t.Parallel()
	for mode, folder := range map[string]string{"invisible": "2", "noaccess": "1"} {
		var log strings.Builder
		m := New(Options{QMgr: "QM1", Logger: hclog.New(&hclog.LoggerOptions{Output: &log})})
		m.host.procRoot = t.TempDir()
		if err := os.Mkdir(filepath.Join(m.host.procRoot, folder), 0o755); err != nil {
			t.Fatal(err)
		}
		m.Want(rule.Needs{Processes: true, Watched: []string{"reader"}}, nil)
		for range 2 {
			if s, _ := m.Measure(time.Now()); s.Processes != nil {
				t.Errorf("%s: the processes are %v, want unknown", mode, s.Processes)
			}
		}
		if n := strings.Count(log.String(), "ProtectProc"); n != 1 {
			t.Errorf("%s: the log has %d warnings, want one:\n%s", mode, n, &log)
		}
	}
}
