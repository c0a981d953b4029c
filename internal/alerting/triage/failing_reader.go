package triage

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/wording"
)

// hasFailingReader reports whether the reader of an item is proven to pass much of what it gets to the backout queue.
func (it *Item) hasFailingReader() bool { return it.Service.Failure.Proven && !it.observes() }

func describeFailingReader(it *Item) hiddenFault {
	failure := it.Service.Failure
	growth := Text{
		Plain(" Its backout queue "), Name(failure.Queue),
		Plain(" has gained " + wording.NumberOf(failure.Rejects, "message") + ", while that of another instance has not."),
	}
	d := hiddenFault{
		note:     "the reader rejects its messages",
		summary:  "The reader of " + notify.Place(it.Key) + " rejects its messages",
		problem:  append(Text{Plain("The reader on " + it.Key.QMgr + " rejects its messages.")}, growth...),
		response: incident.Avoided,
		remedy: Text{
			Plain("Read the log of the reader on " + it.Key.QMgr + ", and repair or stop it. Then put back the messages on "),
			Name(failure.Queue), Plain("."),
		},
	}
	if failure.Shared {
		d.note = "the backout queue grows"
		d.summary = "The backout queue of " + notify.Place(it.Key) + " keeps growing"
		d.problem = append(Text{Plain("The reader on " + it.Key.QMgr + " may be rejecting its messages.")}, growth...)
		d.response = incident.SharedBackout
		d.remedy = Text{Plain("Find out which reader puts the messages to "), Name(failure.Queue), Plain(", and give each queue a BOQNAME of its own.")}
	}
	return d
}
