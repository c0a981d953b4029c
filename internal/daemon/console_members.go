package daemon

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/peers/estate"
)

// Limits on the requests for the console's table of members. They are lower than those of the command line,
// because a page is waiting for the result.
const (
	memberTimeout   = 2 * time.Second
	parallelMembers = 128
	maxMemberBytes  = 4 << 20
)

// Members asks all members and peers for their state. It returns nil if the daemon has neither.
func (s consoleSource) Members(ctx context.Context) *estate.Table {
	d := s.daemon
	members := estateOf(d.peers.Members(), d.peers.URLs())
	if len(members) == 0 {
		return nil
	}
	answers := estate.Ask(ctx, members, estate.Options{Timeout: memberTimeout, Parallel: parallelMembers, MaxBytes: maxMemberBytes}, estate.ReadFacts)
	for i := range answers {
		if a := &answers[i]; a.QMgr == "" { // a peer URL that has never answered a poll
			if a.QMgr = a.Replies[0].Address(); a.BestInformed() != nil {
				a.QMgr = a.BestInformed().Status.QMgr
			}
		}
	}
	if !slices.ContainsFunc(d.peers.Members(), func(m peers.Member) bool { return m.QMgr == d.qmgr }) {
		answers = s.withOwnReply(answers)
	}
	return estate.NewTable(answers)
}

// withOwnReply adds this daemon, whose port no members file names.
func (s consoleSource) withOwnReply(answers []estate.Answer[estate.Facts]) []estate.Answer[estate.Facts] {
	d := s.daemon
	status := d.StatusOf(httpapi.StatusFilter{Queue: " "}) // no queue has this name
	own := estate.Reply[estate.Facts]{
		Daemon: estate.Daemon{Status: &status}, Value: estate.Facts{Attention: status.Attention, Lowered: d.server.api.Lowered().Lowered},
	}
	if i := slices.IndexFunc(answers, func(a estate.Answer[estate.Facts]) bool { return a.QMgr == d.qmgr }); i >= 0 {
		answers[i].Replies = append(answers[i].Replies, own)
		return answers
	}
	return append(answers, estate.Answer[estate.Facts]{QMgr: d.qmgr, Replies: []estate.Reply[estate.Facts]{own}})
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
			i, out = len(out), append(out, estate.Member{QMgr: qmgr, Labels: labels})
		}
		byName[qmgr], seen[e.URL], out[i].Endpoints = i, true, append(out[i].Endpoints, e)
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
