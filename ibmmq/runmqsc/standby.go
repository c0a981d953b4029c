package runmqsc

import (
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// State is the status that dspmq shows for a queue manager on its host, in capitals. It is "" if dspmq shows none.
type State string

// Standby reports whether the queue manager is active on another host: as a multi-instance queue manager, with RDQM,
// or with Native HA.
func (s State) Standby() bool {
	return slices.Contains([]State{"RUNNING AS STANDBY", "RUNNING ELSEWHERE", "REPLICA", "RECOVERY GROUP LEADER"}, s)
}

// Running reports whether the active instance is on this host.
func (s State) Running() bool { return s == "RUNNING" }

// StandbyError returns the error of a connection on a host with this state.
func (s State) StandbyError(qmgr string) error {
	return mqi.Errorf("dspmq", qmgr, mqi.MQRC_STANDBY_Q_MGR, "it is active on another host; dspmq shows %s here", s)
}

// dspmqTimeout is the time limit for running dspmq.
const dspmqTimeout = 10 * time.Second

var statusField = regexp.MustCompile(`\bSTATUS\(([^)]*)\)`)

// ReadState asks dspmq, which is the given command line, for the state of a queue manager.
func ReadState(ctx context.Context, dspmq []string, qmgr string) State {
	output, err := New(Options{QMgr: qmgr, Timeout: dspmqTimeout}).execute(ctx, slices.Concat(dspmq, []string{"-n", "-m", qmgr}), "")
	status := statusField.FindStringSubmatch(output.stdout)
	if err != nil || status == nil {
		return ""
	}
	return State(strings.ToUpper(status[1]))
}

// Listed is one line of dspmq.
type Listed struct {
	QMgr  string
	State State
	// Installation is the folder of the queue manager's installation of IBM MQ, or "" if dspmq shows none.
	Installation string
}

var (
	nameField         = regexp.MustCompile(`\bQMNAME\(([^)]*)\)`)
	installationField = regexp.MustCompile(`\bINSTPATH\(([^)]*)\)`)
)

// List asks dspmq, which is the given command line, for the queue managers of its host.
func List(ctx context.Context, dspmq []string) ([]Listed, error) {
	output, err := New(Options{Timeout: dspmqTimeout}).execute(ctx, slices.Concat(dspmq, []string{"-n", "-o", "all"}), "")
	if err != nil {
		return nil, err
	}
	var list []Listed
	for line := range strings.Lines(output.stdout) {
		value := func(field *regexp.Regexp) string {
			if m := field.FindStringSubmatch(line); m != nil {
				return m[1]
			}
			return ""
		}
		if name := value(nameField); name != "" {
			list = append(list, Listed{name, State(strings.ToUpper(value(statusField))), value(installationField)})
		}
	}
	return list, nil
}

// detectStandby changes a "not available" error to MQRC_STANDBY_Q_MGR if dspmq shows that the queue
// manager is active on another host. runmqsc recognizes only some kinds of standby.
func (r *Runner) detectStandby(ctx context.Context, err error) error {
	programIndex := slices.IndexFunc(r.args, func(arg string) bool { return filepath.Base(arg) == "runmqsc" })
	if reason := mqi.ReasonOf(err); r.forwarded || programIndex < 0 || reason != mqi.MQRC_Q_MGR_NOT_AVAILABLE {
		return err
	}
	dspmq := "dspmq"
	if dir := filepath.Dir(r.args[programIndex]); r.args[programIndex] != "runmqsc" {
		dspmq = filepath.Join(dir, dspmq)
	}
	if state := ReadState(ctx, append(slices.Clone(r.args[:programIndex]), dspmq), r.qmgr); state.Standby() {
		return state.StandbyError(r.qmgr)
	}
	return err
}
