package doctor

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Facts are the answers of the queue manager.
type Facts struct {
	protection.Facts
	// Running is the protection that the running daemon reports; nil if none answers.
	Running []apitype.Protection
	// Instances are those in its status.
	Instances []apitype.Queue
	// Status is the answer to DISPLAY QMSTATUS.
	Status map[string]string
	// ReplyDepth is MAXDEPTH of the model of the reply queue, 0 if unknown or not needed.
	ReplyDepth int
	// Unreadable has one line for each part of the sample that could not be read.
	Unreadable []string
	// Refused lists the inquiries behind Unreadable that IBM MQ refused.
	Refused []ibmmq.Refusal
	// Elsewhere marks the queues that a rule names and that exist only on other members.
	Elsewhere map[string]bool
	// RulesElsewhere marks the rules that match no queue here, but match one on another member.
	RulesElsewhere map[string]bool
	// LacksAnswers is set if a member could not be asked for those queues, so it may have the others.
	LacksAnswers bool
	// PartlySurveyed is set if a rule observes all queues, and the user may not display some of them.
	PartlySurveyed bool
	// Pulse is the result of one pulse; nil if the connection has none, or no queue needs one.
	Pulse *sampler.PulseStatus
	// IdleObstacles has an entry for each queue with `to_idle`, and IdlePeers the answers of the peers about them.
	IdleObstacles map[string]string
	IdlePeers     sampler.IdleReports
	// NoLockQueue is set if the queue that the acting daemon keeps open does not exist.
	NoLockQueue bool
	// OwnTransmissionQueues lists the user-defined cluster transmission queues.
	OwnTransmissionQueues []string
	// User is the user id under which the queue manager runs the daemon's commands, or "" if unknown.
	User string
	// InMQM is set if User is a user of this host, and in its group mqm.
	InMQM bool
	// Rights holds the authorities of User. An object has no entry if its authorities could not be queried.
	Rights map[Object][]string
}

// Judge compares the queue manager with the needs of the rules.
func Judge(r *Report, f *Facts) {
	j := &judge{Report: r, Facts: f}
	j.platform()
	j.commandServer()
	j.replies()
	j.watched()
	j.patterns()
	j.authorities()
	j.ldap()
	j.monitoring()
	j.protection()
	j.earlyMoves()
	j.pulse()
	j.toIdle()
	j.way()
	j.commandEvents()
	j.configEvents()
	j.automation()
}

type judge struct {
	*Report
	*Facts
}

// running returns the situations that run on the queue manager.
func (f *Facts) running() []*rule.Situation {
	return slices.DeleteFunc(slices.Clone(f.Rules.Situations), func(s *rule.Situation) bool { return !s.Runs(f.Sample.QMgr) })
}

// rowsOf returns the items of the sample that a situation watches.
func (f *Facts) rowsOf(s *rule.Situation) []*sample.Row {
	var out []*sample.Row
	for _, rows := range [][]sample.Row{f.Sample.Rows, f.Sample.Others} {
		for i := range rows {
			if s.Watch.Match(&rows[i]) {
				out = append(out, &rows[i])
			}
		}
	}
	return out
}

// uses reports whether a situation has an action with one of the verbs.
func uses(s *rule.Situation, verbs ...sample.Verb) bool {
	return slices.ContainsFunc(slices.Concat(s.Actions, s.OnClear), func(a rule.Action) bool { return slices.Contains(verbs, a.Verb) })
}

func (j *judge) platform() {
	if j.Unproven != "" {
		j.Add(apitype.CheckMissing, "platform", cmdline.Own("accept", "--config", j.Config.Path), "changes on %s were never tested, so the daemon only watches there", j.Unproven)
	}
}

// commandServer checks that the command server runs. runmqsc on the queue manager's own host does not need
// it.
func (j *judge) commandServer() {
	connect, state := j.Config.QueueManager.Connect, j.Status["CMDSERV"]
	switch {
	case connect != config.MQI && connect != config.MQWeb:
	case state == "RUNNING":
		j.Add(apitype.CheckOK, "command server", "", "runs")
	case state == "":
		j.Add(apitype.CheckUnknown, "command server", "", "the queue manager does not report whether it runs")
	default:
		j.Add(apitype.CheckMissing, "command server", "strmqcsv "+j.Sample.QMgr, "is %s, so no command of the daemon gets an answer", state)
	}
}

// replies checks that one answer about all queues fits the reply queue. The command server sends
// a message for each queue, and drops those that do not fit.
func (j *judge) replies() {
	switch queues := len(j.Sample.Rows); {
	case j.ReplyDepth == 0:
	case j.ReplyDepth <= queues:
		j.Add(apitype.CheckMissing, "reply queue", fmt.Sprintf("ALTER QMODEL(%s) MAXDEPTH(%d)", mqsc.Quote(replyModel(&j.Config.QueueManager)), 2*queues),
			"it has room for %s, which is too few for the replies about %s", wording.Count(j.ReplyDepth, "message"), wording.Count(queues, "queue"))
	default:
		j.Add(apitype.CheckOK, "reply queue", "", "has room for %s", wording.Count(j.ReplyDepth, "message"))
	}
}

// pulse reports whether a daemon that acts finds a dead reader between its samples.
func (j *judge) pulse() {
	isQuick := func(s *rule.Situation) bool { return s.Quick && !s.Observe }
	q := &j.Config.QueueManager
	switch {
	case !q.Features().Pulse && slices.ContainsFunc(j.running(), isQuick):
		j.Add(apitype.CheckNote, "pulse", "", "a dead reader is found only at the next sample: the quick check needs connect: mqi")
	case j.Pulse == nil:
	case j.Pulse.Obstacle != nil:
		j.Add(apitype.CheckWarning, "pulse", j.Pulse.Obstacle.Fix, "%s", j.Pulse.Obstacle.Finding())
	default:
		j.Add(apitype.CheckOK, "pulse", "", "the quick check inquires about the readers of %s, with %s a second", wording.Count(j.Pulse.Queues, "queue"), wording.Count(len(j.Pulse.Names), "command"))
	}
}

// commandEvents warns if every inquiry makes an event message.
func (j *judge) commandEvents() {
	if !j.Config.QueueManager.Features().Careful || j.Facts.QMgr["CMDEV"] != "ENABLED" {
		return
	}
	perDay := 0
	for _, s := range j.running() {
		if every := s.Schedule.Interval(j.Sample.At); every > 0 {
			perDay = max(perDay, int(24*60*60/max(1, every.Seconds())))
		}
	}
	j.Add(apitype.CheckWarning, "command events", "ALTER QMGR CMDEV(NODISPLAY)",
		"CMDEV(ENABLED) makes an event message of every successful inquiry, and the rules sample %s a day", wording.Count(perDay, "time"))
}

// configEvents warns if every renewal of the lease makes event messages.
func (j *judge) configEvents() {
	features := j.Config.QueueManager.Features()
	if features.Lease && !features.Lock && j.Facts.QMgr["CONFIGEV"] == "ENABLED" {
		j.Add(apitype.CheckWarning, "configuration events", "use connect: mqi, or let a program read SYSTEM.ADMIN.CONFIG.EVENT",
			"with connect: %s the acting daemon rewrites NAMELIST(SITD.DAEMON) at every third sample, and CONFIGEV(ENABLED) makes two event messages each time",
			j.Config.QueueManager.Connect)
	}
}

// automation checks that the daemon can learn which user changed a queue.
func (j *judge) automation() {
	const effect = "does not report who changes a queue, so the daemon treats changes by your deployment tools as changes by a person"
	switch q := &j.Config.QueueManager; {
	case len(j.Config.Automation) == 0:
	case q.Connect != config.MQI:
		j.Add(apitype.CheckMissing, "automation", "use connect: mqi", "connect: %s "+effect, q.Connect)
	case j.Facts.QMgr["CONFIGEV"] != "ENABLED":
		j.Add(apitype.CheckMissing, "automation", "ALTER QMGR CONFIGEV(ENABLED)", "the queue manager "+effect)
	default:
		j.Add(apitype.CheckOK, "automation", "", "configuration events name the user who changes a queue")
	}
}
