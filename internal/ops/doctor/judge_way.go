package doctor

import (
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
)

// watchesTheWay reports whether the rules make the daemon watch the cluster transmission queues.
func (f *Facts) watchesTheWay() bool { return len(triage.TimedRules(f.Rules, f.Sample.QMgr)) > 0 }

// wayGrants adds the authorities for that watch. Without BROWSE the daemon still warns, so its lack is no error.
func (f *Facts) wayGrants(l *grantList) {
	if !f.watchesTheWay() {
		return
	}
	l.state = apitype.CheckWarning
	rights, purpose := "DSP,INQ", "see messages that wait for a channel"
	if f.Config.QueueManager.Features().Messages {
		rights, purpose = "DSP,INQ,BROWSE", "raise a critical alert for late messages that wait for a channel"
	}
	l.transmissionQueues(rights, purpose)
	for _, name := range f.OwnTransmissionQueues {
		l.exact("QUEUE", name, rights, purpose)
	}
}

// way reports a connection that cannot read the headers on transmission queues.
func (j *judge) way() {
	if j.watchesTheWay() && !j.Config.QueueManager.Features().Messages {
		j.Add(apitype.CheckNote, "transmission queues", "", "late messages that wait for a channel cause only a warning: reading their headers needs connect: mqi")
	}
}
