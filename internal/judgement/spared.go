package judgement

import "github.com/situationd/situationd/situations"

// IsBehind reports whether the readers of the item's instance get messages, but too slowly.
func (it *Item) IsBehind() bool { return it.Service.State == situations.StateBehind }

// isSpared reports whether the item is open, and its rule leaves the instance in the balancing.
func (it *Item) isSpared() bool { return it.Service.Spared != "" && !it.observes() }

// hasNoBetterInstance reports whether the instance is spared because lowering it would not help. Such an item
// needs a person.
func (it *Item) hasNoBetterInstance() bool { return it.isSpared() && !it.Service.OnTrial }

// describeSparing explains why the daemon does not lower the instance of an open item.
func describeSparing(it *Item, stillLowered bool) Text {
	if it.Service.OnTrial {
		return Text{Plain("Restored the instance "), Strong("on trial"), Plain(": it gets messages again, to show whether a reader takes them.")}
	}
	if stillLowered {
		return Text{Plain("It had lowered the instance, and puts it back into the balancing: "), Strong(it.Service.Spared), Plain(".")}
	}
	return Text{Plain("It leaves the instance in the balancing: "), Strong(it.Service.Spared), Plain(".")}
}

// sparingAdvice returns the advice for a spared instance.
func sparingAdvice(it *Item) Text {
	out, other := Text{Plain(readerRemedy(it))}, Link("another instance", QueuePath(it.Key.Queue))
	switch {
	case it.Service.OnTrial:
		return append(out, Plain(". The trial ends when a message is got; if new messages wait, situationd lowers the instance again."))
	case it.IsBehind():
		out = append(out, Plain(", or add readers here or on "), other, Plain("."))
		if it.Row != nil && it.Row.InstanceCount() > 1 && !hasPeerReport(it.Row) {
			out = append(out, Plain(" No peer reports on the other instances, so situationd cannot know that one keeps up."))
		}
		return out
	}
	return append(out, Plain(", or repair the reader of "), other, Plain("."))
}

func hasPeerReport(row *situations.Row) bool {
	for in := range row.OtherInstances() {
		if in.HasReport() {
			return true
		}
	}
	return false
}
