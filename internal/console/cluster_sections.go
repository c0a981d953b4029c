package console

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
)

// clusterRecords are the members of all clusters as one queue manager knows them.
type clusterRecords struct {
	qmgr    string
	at      time.Time // of a peer's answer
	members []Member
}

func (r *clusterRecords) in(cluster string) []Member {
	return slices.DeleteFunc(slices.Clone(r.members), func(m Member) bool { return m.Cluster != cluster })
}

// lacksRepository reports whether the queue manager is in a cluster, and reaches none of its full repositories.
func (r *clusterRecords) lacksRepository(cluster string) bool {
	members := r.in(cluster)
	return len(members) > 0 && !slices.ContainsFunc(members, func(m Member) bool {
		_, isUnmet := ibmmq.UnmetAddress(m.QMgr)
		return m.Full && !m.isBlocked() && !isUnmet
	})
}

func clustersOf(all []clusterRecords) []string {
	names := map[string]bool{}
	for _, r := range all {
		for i := range r.members {
			names[r.members[i].Cluster] = true
		}
	}
	delete(names, "")
	return slices.Sorted(maps.Keys(names))
}

// ClusterSection is the state of one cluster, from the records of all members that answer.
type ClusterSection struct {
	Cluster string `json:"cluster"`
	// Status is critical if messages wait for a channel that does not run, or if a member reaches no full repository. It is
	// warning for another such channel, unknown if nothing shows that some member runs, and otherwise ok.
	Status string `json:"status"`
	// Reasons has a sentence for each cause of the status, the worst first.
	Reasons []string        `json:"reasons"`
	Members []ClusterMember `json:"members"`
	Omitted int             `json:"left_out"` // the number of members that do not fit on the page
	Advice  []triage.Text   `json:"-"`
}

// ClusterMember is one queue manager in a cluster.
type ClusterMember struct {
	QMgr      string `json:"qmgr"`
	Full      bool   `json:"full_repository"`
	Suspended bool   `json:"suspended"`
	// Daemon is as for Member.
	Daemon string `json:"situationd"`
	// Blocked lists its sending channels that are retrying, stopped or paused. It is null if its channels are unknown.
	Blocked []ChannelState `json:"blocked_channels"`

	hasRunningChannel bool     // to it
	cutOff            []string // the members that have no usable channel to it
}

// isSeen reports whether the member's daemon or a running channel shows that it runs.
func (m *ClusterMember) isSeen() bool {
	return m.Daemon != "silent" && (m.Daemon != "" || m.hasRunningChannel)
}

// HasReported reports whether the member's channels are known.
func (m *ClusterMember) HasReported() bool { return m.Blocked != nil }

// Reach states whether the members reach a full repository.
func (m *ClusterMember) Reach() string {
	switch {
	case len(m.cutOff) > 0:
		return "not reached from " + wording.List(m.cutOff, maxSiteNotes)
	case m.isSeen():
		return "reached"
	}
	return "unknown whether it runs"
}

// clusterStatuses lists the statuses, the worst first.
var clusterStatuses = []string{"critical", "warning", "unknown", "ok"}

// Limits of the page.
const (
	maxSections        = 50
	maxChannelsInWords = 3 // in one section
)

// addSections judges the clusters. The local queue manager's records come first in all.
func (v *ClusterView) addSections(names []string, all []clusterRecords, whole *siteState) {
	for _, name := range names {
		section := ClusterSection{Cluster: name, Status: "ok", Reasons: []string{}, Members: mergeMembers(name, all, whole)}
		section.judge(all)
		section.Members, section.Omitted = firstMembers(section.Members)
		v.Sections = append(v.Sections, section)
	}
	slices.SortStableFunc(v.Sections, func(x, y ClusterSection) int {
		return cmp.Compare(slices.Index(clusterStatuses, x.Status), slices.Index(clusterStatuses, y.Status))
	})
	v.Sections = v.Sections[:min(len(v.Sections), maxSections)]
	for i := range v.Sections {
		v.Advice = append(v.Advice, v.Sections[i].Advice...)
	}
}

// mergeMembers returns one row for each member of a cluster. A member's own record wins, because the others may be old.
func mergeMembers(cluster string, all []clusterRecords, whole *siteState) []ClusterMember {
	rows := map[string]*ClusterMember{}
	rowOf := func(qmgr string) *ClusterMember {
		rows[qmgr] = cmp.Or(rows[qmgr], &ClusterMember{QMgr: qmgr})
		return rows[qmgr]
	}
	for _, r := range all {
		records := r.in(cluster)
		if len(records) == 0 {
			continue
		}
		blocked, isReached := []ChannelState{}, map[string]bool{}
		for i := range records {
			m := &records[i]
			if m.isBlocked() {
				blocked = append(blocked, m.channel())
			}
			if _, isUnmet := ibmmq.UnmetAddress(m.QMgr); isUnmet { // a placeholder for a repository that has never answered
				continue
			}
			isNew := rows[m.QMgr] == nil
			row := rowOf(m.QMgr)
			if isNew || m.Local {
				row.Full, row.Suspended = m.Full, m.Suspended
			}
			row.hasRunningChannel = row.hasRunningChannel || m.Status == "RUNNING"
			isReached[m.QMgr] = isReached[m.QMgr] || !m.isBlocked()
		}
		for qmgr, reached := range isReached {
			if !reached {
				rows[qmgr].cutOff = append(rows[qmgr].cutOff, r.qmgr)
			}
		}
		sender := rowOf(r.qmgr)
		sender.Blocked, sender.Daemon = blocked, "answers"
	}
	var out []ClusterMember
	for _, qmgr := range slices.Sorted(maps.Keys(rows)) {
		row := rows[qmgr]
		switch reason, isAsked := whole.silenceOf(qmgr); {
		case qmgr == all[0].qmgr:
			row.Daemon = "own"
		case reason != "":
			row.Daemon = "silent"
		case isAsked:
			row.Daemon = "answers"
		}
		out = append(out, *row)
	}
	return out
}

// raise adds a reason. Call it with the worst status first.
func (s *ClusterSection) raise(status, reason string) {
	if len(s.Reasons) == 0 {
		s.Status = status
	}
	s.Reasons = append(s.Reasons, reason)
}

// blockedChannel is a channel that does not run, with its sender.
type blockedChannel struct {
	ChannelState
	from string
}

// judge sets the status, its reasons and the advice.
func (s *ClusterSection) judge(all []clusterRecords) {
	var (
		blocked               []blockedChannel
		stale, silent, unseen []string
	)
	for i := range all {
		if all[i].lacksRepository(s.Cluster) {
			stale = append(stale, all[i].qmgr)
		}
	}
	for i := range s.Members {
		m := &s.Members[i]
		for _, c := range m.Blocked {
			blocked = append(blocked, blockedChannel{c, m.QMgr})
		}
		if m.Daemon == "silent" {
			silent = append(silent, m.QMgr)
		} else if !m.isSeen() && len(m.cutOff) == 0 {
			unseen = append(unseen, m.QMgr)
		}
	}
	if len(stale) > 0 {
		s.raise("critical", "No full repository can be reached from "+wording.List(stale, maxSiteNotes)+", so the data there may be old.")
	}
	slices.SortStableFunc(blocked, func(x, y blockedChannel) int { return cmp.Compare(y.Queued(), x.Queued()) })
	for i, c := range blocked[:min(len(blocked), maxChannelsInWords)] {
		if reason := c.Channel + " is " + c.Status + " on " + c.from; c.Queued() > 0 {
			s.raise("critical", reason+"; "+c.DescribeQueued()+".")
		} else {
			s.raise("warning", reason+".")
		}
		sharesCause := func(o blockedChannel) bool { return o.Channel == c.Channel && o.Status == c.Status }
		if c.Status == "STOPPED" || !slices.ContainsFunc(blocked[:i], sharesCause) {
			s.advise(&c)
		}
	}
	if more := len(blocked) - maxChannelsInWords; more > 0 {
		s.raise("warning", "The table has "+wording.NumberOf(more, "more such channel")+".")
	}
	if len(silent) > 0 {
		s.raise("unknown", "No answer from "+wording.List(silent, maxSiteNotes)+".")
	}
	if len(unseen) > 0 {
		s.raise("unknown", "No daemon and no running channel shows the state of "+wording.List(unseen, maxSiteNotes)+".")
	}
}

func (s *ClusterSection) advise(c *blockedChannel) {
	name := cmdline.MQSC(c.Channel)
	if c.Status == "STOPPED" {
		s.Advice = append(s.Advice, triage.Text{
			triage.Plain("Unless the channel was stopped on purpose, run "), triage.Code("START CHANNEL(" + name + ")"), triage.Plain(" on "), triage.Name(c.from), triage.Plain("."),
		})
		return
	}
	s.Advice = append(s.Advice, triage.Text{
		triage.Plain("Check that "), triage.Name(c.QMgr), triage.Plain(" and its listener run at "), triage.Name(c.Address), triage.Plain(". If they do, run "),
		triage.Code("DISPLAY CHSTATUS(" + name + ") ALL"), triage.Plain(" on "), triage.Name(c.from), triage.Plain(", and read the error log there. The channel resumes by itself."),
	})
}

// Class returns the CSS class of the status.
func (s *ClusterSection) Class() string {
	return map[string]string{"critical": "open", "warning": "warn", "unknown": "unknown", "ok": "good"}[s.Status]
}

// Queued returns the number of waiting messages, or 0 if it is unknown.
func (c ChannelState) Queued() int { return *cmp.Or(c.Waiting, new(0)) }

// DescribeQueued counts the waiting messages in words.
func (c ChannelState) DescribeQueued() string {
	return wording.NumberOf(c.Queued(), "message") + wording.Agree(c.Queued(), " waits", " wait")
}
