package console

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// ClusterView is the cluster as the daemon's queue manager sees it. Peers add the state of their own channels.
type ClusterView struct {
	Head
	Clusters   []string `json:"clusters"`
	Repository string   `json:"repository"` // reachable or stale; "" if unknown
	Members    []Member `json:"members"`
	// Channels lists the sending channels of each queue manager, as that queue manager reports them.
	Channels []ChannelsOf  `json:"channels"`
	Advice   []triage.Text `json:"helps"`
	Omitted  int           `json:"left_out"` // the number of members that do not fit on the page
	// Daemons is the state of the daemons of all members and peers. It is left out if there are none.
	Daemons *Daemons `json:"daemons,omitempty"`
	// Unavailable is the reason why the queue manager could not be queried. The lists above are then empty.
	Unavailable string `json:"unavailable,omitempty"`
}

// Member is a queue manager of a cluster.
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
	QMgr    string `json:"qmgr"`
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

func (s *site) cluster(snap *snapshot, q *query) (*ClusterView, error) {
	v := &ClusterView{Head: snap.head(q.user), Clusters: []string{}, Members: []Member{}, Channels: []ChannelsOf{}, Advice: []triage.Text{}}
	if snap.Sample != nil {
		v.Repository = "stale"
		if snap.Sample.Repository {
			v.Repository = "reachable"
		}
	}
	records, err := s.display("CLUSQMGR", "*", false)
	if err != nil {
		return nil, err
	}
	status, err := s.display("CHSTATUS", "*", false)
	if err != nil {
		return nil, err
	}
	waiting := waitingByChannel(status)
	for _, r := range records {
		if !slices.Contains(v.Clusters, r["CLUSTER"]) && r["CLUSTER"] != "" {
			v.Clusters = append(v.Clusters, r["CLUSTER"])
		}
		if q.cluster != "" && r["CLUSTER"] != q.cluster {
			continue
		}
		v.Members = append(v.Members, newMember(r, waiting, snap.QMgr))
	}
	slices.Sort(v.Clusters)
	if q.cluster != "" && !slices.Contains(v.Clusters, q.cluster) {
		return nil, notFound("%s is in no cluster %s", snap.QMgr, q.cluster)
	}
	slices.SortStableFunc(v.Members, func(x, y Member) int { return strings.Compare(x.QMgr+"\x00"+x.Cluster, y.QMgr+"\x00"+y.Cluster) })
	v.Channels = append(v.Channels, ChannelsOf{From: snap.QMgr, Source: "own", To: channelsOf(v.Members)})
	if !q.localOnly {
		s.addPeerChannels(v, snap)
		v.addReports(s.judgeSite(snap, false, commandPatience))
	}
	v.Advice = v.advice()
	if len(v.Members) > maxMembers {
		v.Omitted = len(v.Members) - maxMembers
		v.Members = v.Members[:maxMembers]
	}
	return v, nil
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

func channelsOf(members []Member) []ChannelState {
	out := []ChannelState{}
	for i := range members {
		if m := &members[i]; !m.Local {
			out = append(out, ChannelState{m.QMgr, m.Status, m.Waiting})
		}
	}
	return out
}

// addReports marks the members that answer in the table of the site, and those that do not.
func (v *ClusterView) addReports(whole *siteState) {
	for i := range v.Members {
		m := &v.Members[i]
		switch reason, isAsked := whole.silenceOf(m.QMgr); {
		case m.Local, !isAsked:
		case reason != "":
			m.Daemon, m.Silence = "silent", reason
		default:
			m.Daemon = "answers"
		}
	}
}

// maxMatrixSize limits the table of channels. A larger cluster shows its channels only in the table of members.
const maxMatrixSize = 12

// addPeerChannels adds the channels that the other daemons report.
func (s *site) addPeerChannels(v *ClusterView, snap *snapshot) {
	names := v.names()
	if len(names) > maxMatrixSize {
		names = nil
	}
	for _, p := range peerDocuments[ClusterView](s.Console, "/api/v1/cluster?first_hand=yes", names...) {
		for _, c := range p.Channels {
			c.Source, c.AgeS = "peer", max(0, snap.At.Sub(p.Now).Seconds())
			v.Channels = append(v.Channels, c)
		}
	}
	slices.SortStableFunc(v.Channels, func(x, y ChannelsOf) int { return strings.Compare(x.From, y.From) })
}

// IsBlocked reports whether the channel to the member cannot carry messages.
func (m *Member) IsBlocked() bool { return slices.Contains(blockedChannelStates, m.Status) }

// IsSeen reports whether the member's daemon or a running channel shows that it runs.
func (m *Member) IsSeen() bool {
	return m.Local || m.Daemon == "answers" || (m.Silence == "" && m.Status == "RUNNING")
}

// Troubled lists the members that the local queue manager cannot reach.
func (v *ClusterView) Troubled() []string { return v.namesOf((*Member).IsBlocked) }

// Silent lists the members from which status --site has no answer.
func (v *ClusterView) Silent() []string {
	return v.namesOf(func(m *Member) bool { return m.Silence != "" })
}

// Unseen lists the members without a known daemon whose channel is idle.
func (v *ClusterView) Unseen() []string {
	return v.namesOf(func(m *Member) bool { return !m.IsSeen() && !m.IsBlocked() && m.Silence == "" })
}

func (v *ClusterView) advice() []triage.Text {
	out := []triage.Text{}
	for i := range v.Members {
		m := &v.Members[i]
		if !m.IsBlocked() || len(out) >= 9 {
			continue
		}
		if m.Status == "STOPPED" {
			out = append(out, triage.Text{triage.Plain("Unless the channel to "), triage.Name(m.QMgr), triage.Plain(" was stopped on purpose, start it: "), triage.Code("START CHANNEL(" + mqsc.Quote(m.Channel) + ")"), triage.Plain(" on " + v.QMgr + ".")})
			continue
		}
		out = append(out,
			triage.Text{triage.Plain("Check that "), triage.Name(m.QMgr), triage.Plain(" and its listener run at "), triage.Name(m.Address), triage.Plain(".")},
			triage.Text{triage.Plain("If it runs, read why the channel fails: "), triage.Code("DISPLAY CHSTATUS(" + mqsc.Quote(m.Channel) + ") ALL"), triage.Plain(" on " + v.QMgr + ", and the error log there.")})
	}
	if len(out) > 0 {
		out = append(out, triage.Text{triage.Plain("A retrying channel resumes by itself, and then delivers the waiting messages.")})
	}
	return out
}

// Matrix returns the table of channels. The rows are the senders, and the columns the receivers.
func (v *ClusterView) Matrix() (out []MatrixRow) {
	names := v.names()
	if len(names) > maxMatrixSize {
		return nil
	}
	for _, from := range names {
		row := MatrixRow{From: from, Cells: make([]ChannelState, len(names))}
		for _, c := range v.Channels {
			if c.From != from {
				continue
			}
			row.Source, row.AgeS = c.Source, int(c.AgeS)
			for _, to := range c.To {
				if at := slices.Index(names, to.QMgr); at >= 0 {
					row.Cells[at] = to
				}
			}
		}
		out = append(out, row)
	}
	return out
}

// MatrixRow holds the channels from one queue manager.
type MatrixRow struct {
	From, Source string
	AgeS         int
	Cells        []ChannelState
}

func (v *ClusterView) names() []string { return v.namesOf(func(*Member) bool { return true }) }

func (v *ClusterView) namesOf(match func(*Member) bool) (names []string) {
	for i := range v.Members {
		if match(&v.Members[i]) {
			names = append(names, v.Members[i].QMgr)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Columns returns the headings of the matrix.
func (v *ClusterView) Columns() []string { return v.names() }

// IconClass returns the CSS class of a channel's state, or "" for a healthy channel.
func (c ChannelState) IconClass() string {
	switch {
	case slices.Contains(blockedChannelStates, c.Status):
		return "st open"
	case c.Status == "INACTIVE":
		return "soft"
	}
	return ""
}

// IconClass returns the CSS class of the state of the channel to a member.
func (m *Member) IconClass() string { return ChannelState{Status: m.Status}.IconClass() }

// Queued returns the number of waiting messages, or "" if it is 0 or unknown.
func (c ChannelState) Queued() string {
	if c.Waiting == nil || *c.Waiting == 0 {
		return ""
	}
	return wording.Number(*c.Waiting)
}
