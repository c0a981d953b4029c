package judgement

import (
	"time"

	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/yamlfile"
)

// hasHeldGets reports whether readers have held messages for max_wait, as those of a dead client host do.
func (it *Item) hasHeldGets() bool { return it.Service.Held.IsOn() && !it.observes() }

func describeHeldGets(it *Item) diagnosis {
	held := it.Service.Held
	holders := wording.NumberOf(held.Connections, "connection") + wording.Agree(held.Connections, " holds", " hold")
	cause := "A long job looks the same as a dead client host."
	if held.AreLate() {
		cause = "No reader has committed since, and this queue's jobs are far shorter, so the client's host may be dead."
	}
	remedy := Text{Plain("Check the client's host first")}
	if held.Host != "" {
		remedy = append(remedy, Plain(": "), Name(held.Host))
	}
	return diagnosis{
		note:    "readers hold messages",
		summary: "Readers of " + notify.Place(it.Key) + " hold messages without a commit",
		problem: Text{Plain(
			holders + " messages without a commit, the oldest for " + yamlfile.FormatDuration(held.For.Round(time.Second)) + ". " + cause,
		)},
		response: Text{Plain("Nothing. It cannot move a message that a reader holds.")},
		remedy: append(remedy,
			Plain(". If it is dead, "), Code(cmdline.For(it.Key.QMgr, "stop-connection", it.Key.Queue)),
			Plain(" lists its connections and can end them, which frees the messages. A lower HBINT on the client's channel ends them sooner next time."),
		),
	}
}
