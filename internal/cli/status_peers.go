package cli

import (
	"fmt"

	"github.com/situationd/situationd/internal/apitype"
)

// maxSilentPeers limits the lines about unreachable peers, because a network outage can affect a whole site at once.
const maxSilentPeers = 5

func silentPeerLines(peers []apitype.SilentPeer) []string {
	var lines []string
	for i, p := range peers {
		switch {
		case i == maxSilentPeers:
			return append(lines, fmt.Sprintf("silent peers: %d more; -o json has all", len(peers)-i))
		case p.QMgr == "":
			lines = append(lines, "silent peer: "+p.Error)
		default:
			lines = append(lines, fmt.Sprintf("silent peer: %s at %s", p.QMgr, p.Error))
		}
	}
	return lines
}
