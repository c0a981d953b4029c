package triage

import (
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// hasHeldGets reports whether readers have held messages for max_wait, as those of a dead client host do.
func (it *Item) hasHeldGets() bool { return it.Service.Held.IsOn() && !it.observes() }

func describeHeldGets(it *Item) hiddenFault {
	held := it.Service.Held
	holders := wording.NumberOf(held.Connections, "connection") + wording.Agree(held.Connections, " has", " have")
	cause, remedy := explainHeldGets(it)
	return hiddenFault{
		note:    "readers have uncommitted messages",
		summary: "Readers of " + notify.Place(it.Key) + " have uncommitted messages",
		problem: Text{Plain(
			holders + " had uncommitted messages for up to " + yamlfile.FormatDuration(held.For.Round(time.Second)) + ". " + cause,
		)},
		response: incident.InHand,
		remedy:   remedy,
	}
}

// explainHeldGets suspects a client's host only for an IBM MQ client, and only if the other instances have not stalled too.
func explainHeldGets(it *Item) (cause string, remedy Text) {
	held := it.Service.Held
	stop := Text{Code(cmdline.For(it.Key.QMgr, "stop-connection", it.Key.Queue)), Plain(cmdline.OnHostOf(it.Key.QMgr) + " lists the reader's connections. Add --yes to end them, which frees the messages.")}
	switch {
	case surveyOthers(it.Row).areAllStalled():
		return "The readers of the other instances have stalled too.", Text{Plain(incident.SharedCauseStep)}
	case it.followsPause:
		return "A commit waits while the queue manager pauses.", pauseStep(it.Key.QMgr)
	case held.Host == "":
		return "The reader is connected locally.", append(Text{Plain("Find out what the reader on " + it.Key.QMgr + " waits for. ")}, stop...)
	case !it.onIBM: // an AMQP client has no channel, and the idle timeout ends the connection of a dead host
		check := Text{Plain("Find out what the application on "), Name(held.Host), Plain(" waits for, or restart it. ")}
		return "The application hangs, or has a long job.", append(check, stop...)
	}
	cause = "The reader has a long job, or the client's host is dead."
	if held.AreLate() {
		cause = "No reader has committed since, and this queue's jobs are far shorter, so the client's host may be dead."
	}
	check := Text{Plain("Check the client's host first: "), Name(held.Host), Plain(". If it is up, find out what the application waits for. If it is dead, ")}
	return cause, slices.Concat(check, stop, Text{Plain(" With a lower HBINT on the client's channel, MQ ends such connections sooner.")})
}
