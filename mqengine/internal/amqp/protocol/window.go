package protocol

import "time"

const (
	// widestWindow limits the unanswered deliveries of a link.
	widestWindow = 1000
	// closingTime is the time within which a program that stops closes its link after its last acknowledgement.
	closingTime = time.Second
)

// window limits the deliveries that a reader has not answered. A delivery is answered once the client settles it, or
// enlists it in a transaction. Counting until the commit would stall a reader that commits every tenth message.
type window struct {
	size, normal int
	unanswered   int
	isTransacted bool      // the client has enlisted a delivery
	lastAccepted time.Time // of a delivery outside a transaction
}

func newWindow(readsAhead bool) window {
	if readsAhead {
		return window{size: widestWindow, normal: widestWindow}
	}
	return window{size: 1, normal: 1}
}

func (w *window) room() int { return max(w.size-w.unanswered, 0) }

// drained notes that the client has seen every delivery, and has waited for another in vain. With a full window, it
// acknowledges in batches. A transacted reader needs no such help, and Spring drains whenever it has been idle.
func (w *window) drained() {
	if w.room() == 0 && !w.isTransacted {
		w.size = min(2*w.size, widestWindow)
	}
}

func (w *window) enlisted() {
	w.unanswered--
	w.isTransacted = true
	w.size = w.normal
}

func (w *window) accepted(now time.Time) {
	w.unanswered--
	w.lastAccepted = now
}

// returned narrows the window again, because clients also drain before they give messages back.
func (w *window) returned() {
	w.unanswered--
	w.size = w.normal
}

// onlyPrefetched reports whether a reader that closes in good order has not begun its unanswered deliveries.
// If they counted as backed out, each deployment would leave a message that the watchdog does not move.
func (w *window) onlyPrefetched(now time.Time) bool {
	return w.isTransacted || now.Sub(w.lastAccepted) < closingTime
}
