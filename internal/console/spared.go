package console

import "github.com/situationd/situationd/situations"

// isBehind reports whether the readers of the item's instance get messages, but too slowly.
func (it *judgedItem) isBehind() bool { return it.Service.State == situations.StateBehind }

// isSpared reports whether the item is open, and its rule leaves the instance in the balancing.
func (it *judgedItem) isSpared() bool { return it.Service.Spared != "" && !it.observes() }

// hasNoBetterInstance reports whether the instance is spared because lowering would not help. Only a person can.
func (it *judgedItem) hasNoBetterInstance() bool { return it.isSpared() && !it.Service.OnTrial }

// describeSparing explains why the daemon does not lower the instance of an open item.
func describeSparing(it *judgedItem) Text {
	if it.Service.OnTrial {
		return Text{plain("Restored the instance "), strong("on trial"), plain(": it gets messages again, to show whether a reader takes them.")}
	}
	return Text{plain("It leaves the instance in the balancing: "), strong(it.Service.Spared), plain(".")}
}

// sparingAdvice returns the advice for a spared instance.
func sparingAdvice(it *judgedItem) Text {
	out, other := Text{plain(readerRemedy(it))}, link("another instance", queuePath(it.Key.Queue))
	switch {
	case it.Service.OnTrial:
		return append(out, plain(". The trial ends when a message is got; if new messages wait, situationd lowers the instance again."))
	case it.isBehind():
		out = append(out, plain(", or add readers here or on "), other, plain("."))
		if it.row != nil && it.row.InstanceCount() > 1 && !hasPeerReport(it.row) {
			out = append(out, plain(" No peer reports on the other instances, so situationd cannot know that one keeps up."))
		}
		return out
	}
	return append(out, plain(", or repair the reader of "), other, plain("."))
}

func hasPeerReport(row *situations.Row) bool {
	for in := range row.OtherInstances() {
		if in.Peer.Known {
			return true
		}
	}
	return false
}
