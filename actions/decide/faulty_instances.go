package decide

import (
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// whyFeedsFaulty returns the reason why a lowering would favour an instance with a fault, or "". view has the values
// from before the lowering. The cluster does not know of the fault, so no lever is safe. A faulty instance that gets
// messages already is no obstacle beside a sound one, because the lowered instance's messages would otherwise wait.
func whyFeedsFaulty(view *sample.Row, lever Lever) string {
	hasFault := func(x sample.Instance) bool { return x.Peer.Fault != "" }
	if !slices.ContainsFunc(view.Instances, hasFault) {
		return ""
	}
	row := *view
	row.V6 = row.V6 || lever.V6
	before, after := row.Chosen(nil), row.Chosen(&lever.Lever)
	hasSoundOne := slices.ContainsFunc(after, func(x sample.Instance) bool { return !x.Local && !hasFault(x) })
	for _, x := range after {
		if hasFault(x) && !(hasSoundOne && slices.Contains(before, x)) {
			return "the messages of " + row.Queue + " would go to the instance on " + x.QMgr + ", which " + x.Peer.Fault.Clause()
		}
	}
	return ""
}

// beforeChanges returns a copy of a queue's row with the values that some changes have replaced.
func beforeChanges(row *sample.Row, changes []Change) *sample.Row {
	before := *row
	for _, c := range changes {
		OverlayValues(&before, []Value{{Attr: c.Attr, Value: c.Before}})
	}
	return &before
}

// whyNamesakeFailsPuts returns the reason why a lower rank would fail the puts of a sender in several clusters, or "".
func whyNamesakeFailsPuts(view *sample.Row, lever Lever) string {
	if len(view.Namesakes) == 0 || lever.Verb != sample.VerbRank || lever.V6 {
		return ""
	}
	all := view.WithNamesakes()
	worksToday := len(all.Chosen(nil)) > 0
	if worksToday && len(all.Chosen(&lever.Lever)) == 0 && len(view.Chosen(&lever.Lever)) > 0 {
		return "a put-disabled " + view.Queue + " in another cluster would have the highest rank"
	}
	return ""
}
