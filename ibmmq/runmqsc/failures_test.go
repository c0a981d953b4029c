package runmqsc

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// An unanswered change returns an error and no result, because it may or may not have been applied.
func TestRun_ChangeWithoutAnswer_IsAnError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, script string
		reason       mqi.Reason
	}{
		{"no output", "exit 0", mqi.MQRC_CONNECTION_BROKEN},
		{"no marker", "echo 'AMQ8008I: IBM MQ queue changed.'", mqi.MQRC_CONNECTION_BROKEN},
		{"only the marker", "begin", mqi.MQRC_CONNECTION_BROKEN},
		{"not run", "begin; echo 'AMQ8008I: IBM MQ queue changed.'; exit 20", mqi.MQRC_CONNECTION_BROKEN},
		{"stopped meanwhile", "begin; echo 'AMQ8146E: IBM MQ queue manager not available.'; exit 10", mqi.MQRC_Q_MGR_NOT_AVAILABLE},
	} {
		r := New(Options{Command: program(t, beginFunc+c.script), QMgr: "QM2"})
		got, err := r.Run(t.Context(), []*mqsc.Command{{Verb: "ALTER", Text: "ALTER QLOCAL(Q) PUT(DISABLED)"}})
		if len(got) > 0 || mqi.ReasonOf(err) != c.reason {
			t.Errorf("%s: %+v, %v; want %v", c.name, got, err, c.reason)
		}
	}
}

func TestRun_NoProcess_IsAnError(t *testing.T) {
	t.Parallel()
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, verb := range []string{"DISPLAY", "ALTER"} {
		good, cmds := New(Options{Command: program(t, answerScript), QMgr: "QM2"}), []*mqsc.Command{{Verb: verb, Text: "A"}}
		if got, err := good.Run(cancelled, cmds); len(got) > 0 || !errors.Is(err, context.Canceled) {
			t.Errorf("%s, cancelled: %+v, %v", verb, got, err)
		}
		if got, err := good.Run(t.Context(), []*mqsc.Command{{Verb: verb, Text: "A\nB"}}); len(got) > 0 || err == nil || mqi.ReasonOf(err) == mqi.MQRC_CONNECTION_BROKEN {
			t.Errorf("%s with two lines: %+v, %v", verb, got, err)
		}
		unrunnable := New(Options{Command: program(t, "")[1:], QMgr: "QM2"}) // the script without its shell
		if got, err := unrunnable.Run(t.Context(), cmds); len(got) > 0 || mqi.ReasonOf(err) != mqi.MQRC_MODULE_NOT_FOUND || !strings.Contains(err.Error(), "permission denied") {
			t.Errorf("%s, not executable: %+v, %v", verb, got, err)
		}
	}
}
