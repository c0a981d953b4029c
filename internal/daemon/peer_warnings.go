package daemon

import (
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
)

// maxWrongPeers limits the warnings about wrong names. If the names in a members file are off by one line,
// every member is wrong.
const maxWrongPeers = 20

// memberWarnings calls add for each member that answers under another name.
func memberWarnings(client *peers.Client, add addWarning) {
	wrong := 0
	for _, s := range client.States() {
		if !s.WrongName {
			continue
		}
		wrong++
		if wrong <= maxWrongPeers {
			add(catalog.WrongPeer, "", "%s, so that daemon cannot confirm actions; correct the members file", s.Err)
		}
	}
	if wrong > maxWrongPeers {
		add(catalog.WrongPeer, "", "%d more members answer under another name", wrong-maxWrongPeers)
	}
}

// silentPeers lists the peers whose last poll failed, except drained ones and those that a warning names.
func silentPeers(client *peers.Client) []apitype.SilentPeer {
	var out []apitype.SilentPeer
	for _, s := range client.States() {
		if s.Err != "" && !s.WrongName && !s.Drained {
			out = append(out, apitype.SilentPeer{QMgr: s.QMgr, Address: s.Address, Error: s.Err})
		}
	}
	return out
}

// peerFamily returns the metric of the peers that the daemon polls.
func peerFamily(client *peers.Client) httpapi.Family {
	up := httpapi.Family{Name: "situationd_peer_up", Help: "1 if the daemon at the address peer answered the last poll as the queue manager peer_qmgr, else 0.", Labels: []string{"peer", "peer_qmgr"}}
	for _, s := range client.States() {
		up.Add(httpapi.Truth(s.Err == ""), s.Address, s.QMgr)
	}
	return up
}
