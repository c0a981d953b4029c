package actions

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations"
)

// describeRunning describes a running action, to complete the phrase "the daemon ended while".
func describeRunning(v situations.Verb) string {
	switch v {
	case situations.VerbMQSC:
		return "the command ran"
	case situations.VerbWebhook:
		return "the webhook was called"
	case situations.VerbStopConnection:
		return "connections were ended"
	default:
		return "the program ran"
	}
}

// runCommand runs one MQSC command. As with a program, the command's changes count as the daemon's own.
func (e *executor) runCommand(s *step) {
	e.runExternal(s, unsupportedReason(s, e.opt.Commands != nil), func(args []string) attemptResult {
		ctx, cancel := e.attemptContext(s.action(), callTimeout)
		defer cancel()
		return attemptResult{err: e.opt.Commands.Command(ctx, args[0])}
	})
}

// callWebhook posts a notice. The notice has an id, so that a receiver can detect a repeat.
func (e *executor) callWebhook(s *step) {
	e.runExternal(s, unsupportedReason(s, e.opt.Hooks != nil), func(args []string) attemptResult {
		ctx, cancel := e.attemptContext(s.action(), callTimeout)
		defer cancel()
		body, err := json.Marshal(noticeOf(s))
		if err == nil {
			err = e.opt.Hooks.Post(ctx, args[0], s.entry.id(s.index), body)
		}
		return attemptResult{err: err}
	})
}

const callTimeout = 30 * time.Second

// unsupportedReason returns the reason why this engine cannot run an action, or "" if it can.
func unsupportedReason(s *step, supported bool) string {
	if supported {
		return ""
	}
	return string(s.action().Verb) + " is not possible here"
}

// runExternal runs a program, a command or a webhook. Samples do not show the result of these actions, so
// an attempt that a stop of the daemon interrupts stays in doubt.
func (e *executor) runExternal(s *step, refusal string, act func(args []string) attemptResult) {
	if refusal != "" {
		e.recordFailure(s, errors.New(refusal))
		return
	}
	args, err := decide.ExpandArguments(s.action(), &s.row)
	if err != nil {
		e.recordFailure(s, err)
		return
	}
	if !e.acquireProgramSlot(s) {
		return
	}
	defer e.slots.release(s.slotKey)
	if err := e.beginAttempt(s, flightOf(s), nil); err != nil || e.withdrawIfOverruled(s) {
		return
	}
	out := act(args)
	source := strings.Join(args, " ") // errors and output often repeat an address
	out.err, out.reason = redact.Error(out.err, source), redact.Echo(out.reason, source)
	e.mu.Lock()
	s.recordExternalRun()
	e.mu.Unlock()
	e.finishAttempt(s, out)
}

// recordExternalRun records that a program or command may have changed the queue. Only the next sample
// can show the change. The lock is held.
func (s *step) recordExternalRun() {
	now := time.Now()
	s.target.programEndedAt = now
	s.target.lastExternal = &Out{Situation: s.entry.intent.Key.Situation, Action: decide.DescribeAction(s.action(), &s.row), ID: s.entry.id(s.index), At: now.UTC()}
}

// notice is the JSON body of a webhook. Unknown values are null.
type notice struct {
	ID        string          `json:"id"`
	Attempt   int             `json:"attempt"`
	Time      time.Time       `json:"time"`
	Situation string          `json:"situation"`
	QMgr      string          `json:"qmgr"`
	Queue     string          `json:"queue"`
	Channel   string          `json:"channel,omitempty"`
	Item      string          `json:"item,omitempty"`
	Cluster   string          `json:"cluster"`
	Edge      situations.Edge `json:"edge"`
	Since     time.Time       `json:"since"`
	Values    map[string]any  `json:"values"`
}

func noticeOf(s *step) notice {
	n := notice{
		ID: s.entry.id(s.index), Attempt: s.entry.progress.Attempt, Time: time.Now().UTC(), Situation: s.entry.key().Situation,
		QMgr: s.target.QMgr, Queue: s.target.Item().Queue(), Channel: s.target.Item().Channel(), Item: s.target.Item().Other(),
		Edge: s.entry.intent.Edge, Since: s.entry.intent.At.UTC(),
	}
	switch env := s.row.Env.(type) {
	case situations.Attributes:
		n.Cluster, n.Values = env.CLUSTER, situations.ValuesOf(&s.row, "IPPROCS", "OPPROCS", "CURDEPTH", situations.AttrPut, situations.AttrRank, situations.AttrPriority)
	case situations.ChannelAttributes:
		n.Cluster, n.Values = env.CLUSTER, situations.ValuesOf(&s.row, situations.AttrStatus, "SUBSTATE", "INDOUBT", "XQMSGSA", "RQMNAME", situations.AttrWeight)
	case situations.QMgrAttributes:
		n.Cluster, n.Values = env.CLUSTER, situations.ValuesOf(&s.row, situations.AttrStatus, situations.AttrSuspend, "CHINIT", "CMDSERV", "REPOSITORY")
	case situations.Values:
		n.Values = env.Map(&s.row)
	}
	return n
}
