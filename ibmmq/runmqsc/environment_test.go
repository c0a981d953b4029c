package runmqsc

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

func TestRun_Standby_IsRecognized(t *testing.T) {
	t.Parallel()
	const unavailable = "AMQ8146E: IBM MQ queue manager not available."
	for _, c := range []struct {
		runmqsc, dspmq string
		want           mqi.Reason
	}{
		{"AMQ8478E: Standby queue manager.", "", mqi.MQRC_STANDBY_Q_MGR},
		{unavailable, "STATUS(RUNNING ELSEWHERE)", mqi.MQRC_STANDBY_Q_MGR},
		{unavailable, "STATUS(RECOVERY GROUP LEADER)", mqi.MQRC_STANDBY_Q_MGR},
		{"AMQ9202E: Remote host not available, retry later.", "STATUS(REPLICA)", mqi.MQRC_STANDBY_Q_MGR},
		{unavailable, "STATUS(ENDED NORMALLY)", mqi.MQRC_Q_MGR_NOT_AVAILABLE},
	} {
		command := program(t, "echo '"+c.runmqsc+"'; exit 20")
		if err := os.WriteFile(filepath.Join(filepath.Dir(command[1]), "dspmq"), []byte("echo '"+c.dspmq+"'"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := New(Options{Command: command, QMgr: "QM2"}).Run(t.Context(), displayCommands("A")); mqi.ReasonOf(err) != c.want {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// Hanging changes use a limited number of processes, and do not block a sample.
func TestRun_ManyChanges_AreBounded(t *testing.T) {
	t.Parallel()
	running := t.TempDir()
	r := New(Options{QMgr: "QM2", Command: program(t, `script=$(cat)
case $script in *ALTER*) : >`+running+`/$$; exec sleep 600 ;; esac
echo "$script" | {`+answerScript+`}`)})
	ctx, cancel := context.WithCancel(t.Context())
	var changes sync.WaitGroup
	defer changes.Wait()
	defer cancel()
	for range 5 * maxCommands {
		changes.Go(func() { _, _ = r.Run(ctx, []*mqsc.Command{{Verb: "ALTER", Text: "ALTER QLOCAL(Q) PUT(ENABLED)"}}) })
	}
	count := func() int {
		files, _ := os.ReadDir(running)
		return len(files)
	}
	for begin := time.Now(); count() < maxCommands; <-time.After(time.Millisecond) {
		if time.Since(begin) > time.Minute {
			t.Fatalf("only %d changes have begun", count())
		}
	}
	if results, err := r.Run(t.Context(), displayCommands("A", "B")); err != nil || len(results) != 2 {
		t.Errorf("the sample returned %v, %v", results, err)
	}
	if n := count(); n != maxCommands {
		t.Errorf("%d changes run at one time", n)
	}
}
