package daemon

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
)

// Codes of the warnings about peers.
const (
	warnMarooned  = httpapi.Marooned // messages wait on an unreachable queue manager
	warnWrongPeer = "wrong-peer"     // a member's target is the daemon of another queue manager
)

// maxWrongPeers bounds the warnings about wrong names: a shifted list makes every member wrong.
const maxWrongPeers = 20

// memberWarnings calls add for each member that answers under another name.
func memberWarnings(client *peers.Client, add addWarning) {
	wrong := 0
	for _, s := range client.States() {
		if !s.WrongName {
			continue
		}
		if wrong++; wrong <= maxWrongPeers {
			add(warnWrongPeer, "", "%s, so it is no witness; correct the members file", s.Err)
		}
	}
	if wrong > maxWrongPeers {
		add(warnWrongPeer, "", "%d more members answer under another name", wrong-maxWrongPeers)
	}
}

// Reload reads the rule files, the members files and the web configuration again. Each kind is activated
// unless one of its own files has errors. The text lists the changes, or the errors of the rules.
func (d *Daemon) Reload(ctx context.Context, by string) (string, error) {
	text, err := d.reloadRules(ctx, by)
	change, membersErr := d.peers.Reload()
	text = addMembersChange(text, change)
	if membersErr != nil {
		err = errors.Join(err, fmt.Errorf("%w: the previous members stay in force: %w", ErrBadFiles, membersErr))
	}
	for _, webErr := range d.web.errors() {
		err = errors.Join(err, fmt.Errorf("%w: %w", ErrBadFiles, webErr))
	}
	for _, note := range d.web.restartNotes() {
		text += note + "\n"
	}
	d.warnings.requestUpdate()
	return text, err
}

// addMembersChange adds a change of the members to the text about the rules.
func addMembersChange(text, change string) string {
	if change == "" {
		return text
	}
	return strings.Replace(text, "nothing changed\n", "the rules are unchanged\n", 1) + change + "\n"
}

// silentPeers lists the peers whose last poll failed, except those that a warning names.
func silentPeers(client *peers.Client) []httpapi.SilentPeer {
	var out []httpapi.SilentPeer
	for _, s := range client.States() {
		if s.Err != "" && !s.WrongName {
			out = append(out, httpapi.SilentPeer{QMgr: s.QMgr, Address: s.Address, Error: s.Err})
		}
	}
	return out
}

// peerFamily returns the metric of the peers that the daemon polls.
func peerFamily(client *peers.Client) httpapi.Family {
	up := httpapi.Family{Name: "situationd_peer_up", Help: "1 if the peer answered its last poll under the right name.", Labels: []string{"peer", "peer_qmgr"}}
	for _, s := range client.States() {
		up.Add(httpapi.Truth(s.Err == ""), s.Address, s.QMgr)
	}
	return up
}
