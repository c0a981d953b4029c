package triage

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	maxNamedQueues  = 3  // in one sentence
	maxStallNotices = 10 // a lost network stalls the channels to a whole site
)

// place names the channel with its destination and state, or else the transmission queue.
func (s *Stall) place() string {
	if s.Channel == "" {
		return "on " + s.XmitQ
	}
	text := "for channel " + s.Channel
	if s.Member != "" {
		text += " to " + s.Member
	}
	if s.State != "" {
		text += ", which is " + s.State
	}
	return text
}

// describe returns the sentence about the waiting messages of some protected queues. The first has the longest wait.
func (s *Stall) describe(queues []StalledQueue) string {
	var names []string
	messages := 0
	for _, q := range queues {
		names = append(names, q.Row.Queue)
		messages += q.Messages
	}
	return s.countOf(messages) + " for " + wording.List(names, maxNamedQueues) + wording.Agree(messages, " waits ", " wait ") + s.place() +
		". " + describeWait(queues[0].Wait, queues[0].Rule.MaxWait) + "."
}

func (s *Stall) countOf(messages int) string {
	if s.Gap == xmitq.NoGap {
		return wording.NumberOf(messages, "message")
	}
	return "At least " + wording.NumberOf(messages, "message")
}

// problem describes the worst finding, and its cause.
func (s *Stall) problem() string { return s.worstFinding() + s.cause() }

func (s *Stall) worstFinding() string {
	if late := s.lateQueues(); len(late) > 0 {
		return s.describe(late)
	}
	if s.HasOldGap {
		return "Messages may have waited " + wording.Duration(s.at.Sub(s.GapSince)) + " " + s.place() +
			". It is unknown whether any of them are for a protected queue: " + gapReason(s.Gap) + "."
	}
	if len(s.Others) == 0 {
		return "Messages wait " + s.place() + "."
	}
	var names []string
	for i := range s.Others {
		names = append(names, s.Others[i].Queue)
	}
	n := s.otherMessages()
	return s.countOf(n) + " for " + wording.List(names, maxNamedQueues) + wording.Agree(n, " waits ", " wait ") + s.place() +
		". No availability rule protects " + wording.Agree(len(names), "that queue.", "these queues.")
}

func gapReason(gap xmitq.Gap) string {
	switch gap {
	case xmitq.TooMany, xmitq.OutOfTime:
		return "there are too many to read all headers"
	case xmitq.BadHeader:
		return "some have no valid transmission header"
	case xmitq.Unconfirmed:
		return "the partner has not confirmed a batch, and a browse does not show its messages"
	case xmitq.CannotBrowse:
		return "reading their headers needs connect: mqi"
	case xmitq.NotAuthorized:
		return "the daemon may not browse the transmission queue"
	case xmitq.GetDisabled:
		return "the transmission queue has GET(DISABLED)"
	case xmitq.NoGap, xmitq.BrowseFailed:
	}
	return "the browse of the transmission queue has failed"
}

// remedy returns the next step.
func (s *Stall) remedy(f *Facts) Text {
	text := s.doubtRemedy(f.QMgr, s.channelRemedy(f.QMgr, f.OnIBM))
	if s.Gap == xmitq.NotAuthorized || s.Gap == xmitq.CannotBrowse {
		doctor := cmdline.Own("doctor", "--config", cmp.Or(f.ConfigFile, "FILE"))
		text = append(text, Plain(" "), Code(doctor), Plain(cmdline.OnHostOf(f.QMgr)+" shows how the daemon can read the headers."))
	}
	var members []xmitq.Suspended
	for _, q := range s.lateQueues() {
		members = slices.Concat(members, q.suspended, suspendedMembers(f, q.Row.Queue, nil))
	}
	return append(text, resumeAdvice(members)...)
}

func (s *Stall) channelRemedy(qmgr string, onIBM bool) Text {
	on := Plain(" on " + qmgr + ".")
	member := cmp.Or(s.Member, "the partner")
	status := Code("DISPLAY CHSTATUS(" + cmdline.MQSC(s.Channel) + ") ALL")
	start := Code("START CHANNEL(" + cmdline.MQSC(s.Channel) + ")")
	cause := s.causeRemedy(qmgr)
	switch {
	case s.Gap == xmitq.GetDisabled:
		return Text{Plain("Run "), Code("ALTER QLOCAL(" + cmdline.MQSC(s.XmitQ) + ") GET(ENABLED)"), on}
	case s.Channel == "" && s.Gap == xmitq.BadHeader:
		return Text{Plain("Find the application that puts directly to " + s.XmitQ + ", and remove its messages. No channel sends them.")}
	case s.Channel == "":
		return Text{Plain("Find the channel with "), Code("DISPLAY CHSTATUS(*) XQMSGSA"), on}
	case s.LastError.ID == errorSilent:
		return Text{Plain("Check the disk of " + member + ", its host and the network. The channel goes on by itself when " + member + " answers.")}
	case s.LastError.ID == errorNotPut && s.LastError.Reason == mqi.MQRC_Q_SPACE_NOT_AVAILABLE:
		return Text{Plain("Free space on the disk of " + member + ". The channel then goes on by itself.")}
	case s.awaitsResolve(): // RESOLVE makes the channel try again
		return cause
	case cause != nil:
		return append(cause, Plain(" Then run "), start, on)
	case s.State == "STOPPED", s.State == "INACTIVE":
		return Text{Plain("Unless the channel must stay down, run "), start, on}
	case s.State == "RUNNING" && onIBM: // the channel notices a lost host only when its heartbeat fails
		stop := Code("STOP CHANNEL(" + cmdline.MQSC(s.Channel) + ") MODE(FORCE)")
		return Text{
			Plain("If the host of " + member + " is lost, run "), stop, Plain(" and then "), start,
			Plain(" on " + qmgr + ". That frees the waiting messages, except those that are bound or in doubt."),
			Plain(" Otherwise check the network, and whether a queue on " + member + " is full."),
		}
	case s.State == "RUNNING":
		return Text{Plain("Check the disk of " + member + ", its host, the network, and whether a queue there is full. See "), status, on}
	}
	return Text{Plain("Check that " + member + " and its listener run and can be reached; the error log has the cause. Then run "), start, on}
}

// checkStalls adds a finding for each of the worst stalls. stallAlerts has the alerts of all stalls.
func (f *finder) checkStalls() {
	for _, s := range f.Stalls[:min(len(f.Stalls), maxStallNotices)] {
		code := catalog.Stalled
		if s.Level == apitype.StallLate {
			code = catalog.LateOnTheWay
		}
		found := f.add(code, Name(s.problem()))
		found.next = s.remedy(&f.Facts)
	}
}

// describeStalls returns the headline for stalls without late messages.
func describeStalls(stalls []*Stall) string {
	var names []string
	for _, s := range stalls {
		names = append(names, cmp.Or(s.Member, s.Channel, s.XmitQ))
	}
	if len(stalls) == 1 && stalls[0].Channel == "" {
		return "Messages wait on " + names[0]
	}
	return "Messages wait on their way to " + wording.List(names, maxNamedQueues)
}
