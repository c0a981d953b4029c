package console

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
)

// ClusterView is the cluster as the daemon's queue manager sees it. Peers add the state of their own channels.
type ClusterView struct {
	Head
	Clusters   []string `json:"clusters"`
	Repository string   `json:"repository"` // stale if some cluster has no full repository in reach, else reachable; "" if unknown
	Members    []Member `json:"members"`
	// Channels lists the sending channels of each queue manager, as that queue manager reports them.
	Channels []ChannelsOf `json:"channels"`
	// Sections judges each cluster of this queue manager and of its peers, the worst first.
	Sections []ClusterSection `json:"sections"`
	Advice   []triage.Text    `json:"helps"`
	Omitted  int              `json:"left_out"` // the number of members that do not fit on the page
	// Daemons is the state of the daemons of all members and peers. It is left out if there are none.
	Daemons *Daemons `json:"daemons,omitempty"`
	// Unavailable is the reason why the queue manager could not be queried. The lists above are then empty.
	Unavailable string `json:"unavailable,omitempty"`
}

// Member is a queue manager's record in one cluster. It has one for each of its receiving channels there.
type Member struct {
	QMgr      string `json:"qmgr"`
	Cluster   string `json:"cluster"`
	Full      bool   `json:"full_repository"`
	Suspended bool   `json:"suspended"`
	Local     bool   `json:"local"`
	Address   string `json:"address"`
	Channel   string `json:"channel"` // the channel to the member
	Status    string `json:"status"`  // the status of that channel; "" for the local queue manager
	// Waiting is the number of messages that wait for the channel, or null if unknown.
	Waiting *int `json:"waiting"`
	// Daemon is "own" for this daemon's queue manager, "answers" if the member's daemon reports on it, "silent" if that
	// report is missing, or "" if no daemon is known.
	Daemon string `json:"situationd"`
	// Silence is the reason why the report is missing.
	Silence string `json:"silence,omitempty"`
}

// ChannelsOf lists the channels from one queue manager to the others.
type ChannelsOf struct {
	From   string         `json:"from"`
	Source string         `json:"source"` // own or peer
	AgeS   float64        `json:"age_s"`
	To     []ChannelState `json:"to"`
}

// ChannelState is the state of one channel.
type ChannelState struct {
	QMgr    string `json:"qmgr"` // the receiver
	Channel string `json:"channel"`
	Address string `json:"address"`
	Status  string `json:"status"`
	Waiting *int   `json:"waiting"`
}

// blockedChannelStates lists the channel states in which no messages flow.
var blockedChannelStates = []string{"RETRYING", "STOPPED", "PAUSED"}

const maxMembers = 250

var clusterView = &view{
	name: "cluster", nav: "cluster", queriesLive: true,
	params: map[string]param{
		"first_hand": firstHandParam,
		"cluster":    func(q *query, v string) error { return parseNameParam("cluster", v, &q.cluster) },
	},
	document: clusterDocument,
}

func newClusterView(head Head) *ClusterView {
	return &ClusterView{Head: head, Clusters: []string{}, Members: []Member{}, Channels: []ChannelsOf{}, Sections: []ClusterSection{}, Advice: []triage.Text{}}
}

// ownMembers asks the local queue manager for its records of all clusters.
func (s *site) ownMembers(qmgr string) ([]Member, error) {
	records, err := s.display("CLUSQMGR", "*", false)
	if err != nil {
		return nil, err
	}
	status, err := s.display("CHSTATUS", "*", false)
	if err != nil {
		return nil, err
	}
	waiting, members := waitingByChannel(status), []Member{}
	for _, r := range records {
		members = append(members, newMember(r, waiting, qmgr))
	}
	slices.SortStableFunc(members, func(x, y Member) int { return strings.Compare(x.QMgr+"\x00"+x.Cluster, y.QMgr+"\x00"+y.Cluster) })
	return members, nil
}

func (s *site) cluster(snap *snapshot, q *query) (*ClusterView, error) {
	own, err := s.ownMembers(snap.QMgr)
	if err != nil {
		return nil, err
	}
	v, whole := newClusterView(snap.head(q.user)), &siteState{}
	all := []clusterRecords{{qmgr: snap.QMgr, members: own}}
	v.Clusters = append(v.Clusters, clustersOf(all)...)
	if !q.localOnly {
		whole = s.judgeSite(snap, false, commandPatience)
		addReports(own, whole)
		all = append(all, slices.DeleteFunc(s.peerRecords(own, whole), func(r clusterRecords) bool { return r.qmgr == snap.QMgr })...)
	}
	if snap.Sample != nil {
		v.Repository = "reachable"
		if !snap.Sample.Repository || slices.ContainsFunc(v.Clusters, all[0].lacksRepository) {
			v.Repository = "stale"
		}
	}
	names := clustersOf(all)
	if q.cluster != "" {
		if !slices.Contains(names, q.cluster) {
			return nil, notFound("%s is in no cluster %s", snap.QMgr, q.cluster)
		}
		names = []string{q.cluster}
		for i := range all {
			all[i].members = all[i].in(q.cluster)
		}
	}
	v.addSections(names, all, whole)
	v.addChannels(all, snap.At)
	v.Members, v.Omitted = firstMembers(append(v.Members, all[0].members...))
	return v, nil
}

// firstMembers returns the rows that fit on the page, and the number of the others.
func firstMembers[T any](rows []T) (shown []T, omitted int) {
	n := min(len(rows), maxMembers)
	return rows[:n], len(rows) - n
}

func newMember(r map[string]string, waiting map[string]*int, localQMgr string) Member {
	m := Member{
		QMgr: r["CLUSQMGR"], Cluster: r["CLUSTER"], Full: r["QMTYPE"] == "REPOS", Suspended: r["SUSPEND"] == "YES",
		Address: r["CONNAME"], Channel: r["CHANNEL"], Status: r["STATUS"], Local: r["CLUSQMGR"] == localQMgr && r["DEFTYPE"] == "CLUSRCVR",
	}
	if m.Local {
		m.Status, m.Daemon = "", "own"
		return m
	}
	m.Waiting = waiting[m.Channel+"\x00"+m.QMgr]
	if m.Waiting == nil {
		m.Waiting = waiting[m.Channel+"\x00"]
	}
	return m
}

// waitingByChannel returns the number of waiting messages by channel and queue manager. A disconnected
// channel does not report its partner, so that part of its key is empty.
func waitingByChannel(status []map[string]string) map[string]*int {
	out := map[string]*int{}
	for _, r := range status {
		n, err := strconv.Atoi(r["XQMSGSA"])
		if err != nil || r["CHLTYPE"] == "CLUSRCVR" || r["CHLTYPE"] == "RCVR" {
			continue
		}
		out[r["CHANNEL"]+"\x00"+r["RQMNAME"]] = &n
	}
	return out
}

// addChannels lists the sending channels of each queue manager. The local one's records come first in all.
func (v *ClusterView) addChannels(all []clusterRecords, now time.Time) {
	for i, r := range all {
		list := ChannelsOf{From: r.qmgr, Source: "own", To: []ChannelState{}}
		if i > 0 {
			list.Source, list.AgeS = "peer", max(0, now.Sub(r.at).Seconds())
		}
		for j := range r.members {
			if m := &r.members[j]; !m.Local {
				list.To = append(list.To, m.channel())
			}
		}
		v.Channels = append(v.Channels, list)
	}
	slices.SortStableFunc(v.Channels, func(x, y ChannelsOf) int { return strings.Compare(x.From, y.From) })
}

func (m *Member) channel() ChannelState {
	return ChannelState{QMgr: m.QMgr, Channel: m.Channel, Address: m.Address, Status: m.Status, Waiting: m.Waiting}
}

// isBlocked reports whether the channel to the member cannot carry messages.
func (m *Member) isBlocked() bool { return slices.Contains(blockedChannelStates, m.Status) }

// addReports marks the members that answer in the table of the site, and those that do not.
func addReports(members []Member, whole *siteState) {
	for i := range members {
		m := &members[i]
		switch reason, isAsked := whole.silenceOf(m.QMgr); {
		case m.Local, !isAsked:
		case reason != "":
			m.Daemon, m.Silence = "silent", reason
		default:
			m.Daemon = "answers"
		}
	}
}

// maxAskedMembers limits the members that are asked for their channels, beyond those that share a queue.
const maxAskedMembers = 12

// peerRecords returns the other members' records of their clusters. In a large site, it prefers the members that have
// reported trouble with a channel.
func (s *site) peerRecords(own []Member, whole *siteState) []clusterRecords {
	var names []string
	for i := range own {
		names = append(names, own[i].QMgr)
	}
	names = append(names, slices.Collect(maps.Keys(whole.senders))...)
	if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) > maxAskedMembers {
		names = slices.DeleteFunc(names, func(qmgr string) bool {
			isStalled := slices.ContainsFunc(whole.Stalled, func(c triage.SiteChannel) bool { return c.QMgr == qmgr })
			return !isStalled && whole.senders[qmgr].Down == 0
		})
	}
	var out []clusterRecords
	for _, p := range peerDocuments[ClusterView](s.Console, "/api/v1/cluster?first_hand=yes", names[:min(len(names), maxAskedMembers)]...) {
		if p.QMgr != "" {
			out = append(out, clusterRecords{qmgr: p.QMgr, at: p.Now, members: p.Members})
		}
	}
	slices.SortStableFunc(out, func(x, y clusterRecords) int { return strings.Compare(x.qmgr, y.qmgr) })
	return slices.CompactFunc(out, func(x, y clusterRecords) bool { return x.qmgr == y.qmgr })
}
