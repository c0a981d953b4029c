package decide

import "github.com/situationd/situationd/situations"

// ReleasesBackedOut reports whether `backed_out: once` applies now. The daemon of every other instance must answer,
// because it alone knows which messages it has moved. No other instance may be unserved, so that a poison message
// does not end the last reader of three.
func ReleasesBackedOut(a *situations.Action, row *situations.Row) bool {
	if !a.BackedOutOnce || !row.InstancesKnown {
		return false
	}
	for in := range row.OtherInstances() {
		if !in.Peer.Known || in.ServiceState() == situations.StateUnserved {
			return false
		}
	}
	return true
}
