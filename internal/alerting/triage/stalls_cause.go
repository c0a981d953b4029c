package triage

import (
	"cmp"

	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The last errors of a channel that are not about one message.
const (
	errorInDoubt  = "AMQ9507E"
	errorSequence = "AMQ9526E"
	errorSilent   = "AMQ9259E"

	errorCertificate = "AMQ9633E"
	errorHandshake   = "AMQ9638E"
	errorNeedsTLS    = "AMQ9639E"
)

// errorNotPut has a reason code. With 2056, the channel is paused until the partner's disk has room.
const errorNotPut = "AMQ9544E"

const inDoubtSection = manual + "engine/cluster.md#messages-in-doubt"

// cause returns the sentences on the messages in doubt and on the last error, each with a leading blank.
func (s *Stall) cause() (text string) {
	if s.mayHaveLostPartner() {
		text = " " + wording.NumberOf(s.InDoubt, "message") + wording.Agree(s.InDoubt, " is", " are") + " in doubt."
	}
	if s.LastError.ID != "" {
		text += " The channel's last error is " + s.LastError.ID + ": " + s.LastError.Text + "."
	}
	return text
}

// awaitsResolve reports whether a rebuilt partner answers. The channel then sends nothing until a person decides, not
// even the cluster's definitions that the partner needs.
func (s *Stall) awaitsResolve() bool { return s.LastError.ID == errorInDoubt }

// mayHaveLostPartner reports whether messages are in doubt, and nothing shows that the partner still exists.
func (s *Stall) mayHaveLostPartner() bool {
	return s.InDoubt > 0 && s.IsBlocked() && s.causeRemedy("") == nil
}

// doubtRemedy adds the cure for a partner that never returns to the usual step. Only a person can know that.
func (s *Stall) doubtRemedy(qmgr string, usual Text) Text {
	switch {
	case !s.mayHaveLostPartner():
		return usual
	case s.State == "":
		return Text{Plain("The cluster no longer lists the partner. If it is gone for good, " + s.resolveStep(qmgr))}
	}
	return append(usual, Plain(" If "+cmp.Or(s.Member, "the partner")+" is gone for good, "+s.resolveStep(qmgr)))
}

// resolveStep is plain text, because a ready command would invite the wrong ACTION.
func (s *Stall) resolveStep(qmgr string) string {
	return "run RESOLVE CHANNEL(" + cmdline.MQSC(s.Channel) + ") on " + qmgr + ". ACTION(BACKOUT) sends the messages in doubt again, so some may be processed twice. " +
		"ACTION(COMMIT) deletes them, so some may be lost. See " + inDoubtSection
}

// causeRemedy returns the step that must come before START CHANNEL, or nil if the last error needs none of its own.
func (s *Stall) causeRemedy(qmgr string) Text {
	member := cmp.Or(s.Member, "the partner")
	switch e := s.LastError; {
	case s.awaitsResolve():
		return Text{Plain("Check the channel's address. If " + member + " was rebuilt, " + s.resolveStep(qmgr))}
	case e.ID == errorSequence:
		return Text{Plain("Run REFRESH CLUSTER on the queue manager that was restored from a backup, " + member + " or " + qmgr +
			". If a copy of either queue manager was started, end the copy, and run REFRESH CLUSTER on the original.")}
	case e.ID == errorCertificate, e.ID == errorHandshake, e.ID == errorNeedsTLS:
		return Text{Plain("Run "), Code(cmdline.Own("doctor")), Plain(" on the hosts of " + qmgr + " and " + member + ", and correct what it reports about TLS.")}
	case e.Reason == mqi.MQRC_MSG_TOO_BIG_FOR_CHANNEL:
		raise := Code("ALTER CHANNEL(" + cmdline.MQSC(s.Channel) + ") CHLTYPE(CLUSRCVR) MAXMSGL(104857600)")
		return Text{Plain("Run "), raise, Plain(" on " + member + ".")}
	case e.Reason == mqi.MQRC_MSG_TOO_BIG_FOR_Q:
		return Text{Plain("Raise MAXMSGL of the destination queue on " + member + ".")}
	case e.Reason == mqi.MQRC_Q_SPACE_NOT_AVAILABLE:
		return Text{Plain("Free space on the disk of " + member + ". If the disk has room, raise MAXFSIZE of the destination queue.")}
	case e.Reason == mqi.MQRC_Q_FULL:
		return Text{Plain("Start or add readers for the full queue on " + member + ", or raise its MAXDEPTH. Afterwards, retry any dead letters there.")}
	case e.Reason != mqi.MQRC_NONE:
		return Text{Plain("Correct the destination queue on " + member + ", or define a dead-letter queue there.")}
	}
	return nil
}

// repositoryCause returns the last error of a channel to a full repository, as a sentence with a leading blank. It prefers an
// error that has a remedy of its own.
func (f *Facts) repositoryCause() (cause string, remedy Text) {
	for _, sender := range f.RepositoryErrors {
		cause = " The last error of channel " + sender.Channel + " is " + sender.LastError.ID + ": " + sender.LastError.Text + "."
		stall := Stall{Backlog: &xmitq.Backlog{Sender: sender}}
		remedy = stall.causeRemedy(f.QMgr)
		if remedy != nil {
			break
		}
	}
	return cause, remedy
}
