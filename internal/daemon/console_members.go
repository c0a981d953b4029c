package daemon

import (
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/peers/estate"
)

// Members lists all members and peers.
func (s consoleSource) Members() []estate.Member {
	return estateOf(s.daemon.peers.Members(), s.daemon.peers.URLs())
}

// OwnReply returns this daemon's reply for the table of members, or nil if a members file names its port.
func (s consoleSource) OwnReply() *estate.Reply[estate.Facts] {
	d := s.daemon
	if slices.ContainsFunc(d.peers.Members(), func(m peers.Member) bool { return m.QMgr == d.qmgr }) {
		return nil
	}
	status := d.StatusOf(apitype.StatusFilter{Queue: " "}) // no queue has this name
	facts := estate.Facts{Attention: status.Attention, Lowered: d.server.api.Lowered().Lowered}
	return &estate.Reply[estate.Facts]{Daemon: estate.Daemon{Status: &status}, Value: facts}
}

// estateOf groups the daemons of the members files and the urls by queue manager.
func estateOf(listed []peers.Member, urls []peers.URLPeer) []estate.Member {
	var out []estate.Member
	byName, seen := map[string]int{}, map[string]bool{}
	add := func(qmgr string, labels map[string]string, e estate.Endpoint) {
		if seen[e.URL] {
			return
		}
		i, known := byName[qmgr]
		if !known || qmgr == "" {
			i = len(out)
			out = append(out, estate.Member{QMgr: qmgr, Labels: labels})
		}
		byName[qmgr] = i
		seen[e.URL] = true
		out[i].Endpoints = append(out[i].Endpoints, e)
	}
	for _, m := range listed {
		for _, url := range m.URLs(m.Scheme) {
			add(m.QMgr, m.Labels, estate.Endpoint{URL: url, HTTP: m.Client})
		}
	}
	for _, p := range urls {
		add(p.QMgr, nil, estate.Endpoint{URL: p.URL, HTTP: p.Client})
	}
	return out
}
