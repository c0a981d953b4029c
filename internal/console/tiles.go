package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

const (
	// maxOpenTiles fit one row of a desktop, and leave a phone room for the grid.
	maxOpenTiles = 6
	maxTiles     = 60
	// maxCount limits a number that a member claims, so that a sum cannot overflow.
	maxCount = 999_999_999
)

// tile sums up one member.
type tile struct {
	triage.Place
	State memberState
	Facts []tileFact
}

type tileFact struct {
	Text      string
	IsTrouble bool
}

// memberState is the state on a tile. The worst has the highest rank.
type memberState struct {
	rank        int
	Word, Class string
}

var (
	memberNormal   = memberState{0, "normal", "good"}
	memberObserves = memberState{1, "only observes", "normal"}
	memberUnknown  = memberState{2, "unknown", "unknown"}
	memberHandled  = memberState{3, "handled", "handled"}
	memberDrained  = memberState{4, "drained", "held"}
	memberPending  = memberState{5, "pending", "pending"}
	memberWarning  = memberState{6, "warning", "warn"}
	memberNeedsYou = memberState{7, "needs you", "open"}
	memberSilent   = memberState{8, "no answer", "open"}

	stateOfLevel = map[incident.Level]memberState{
		incident.NeedsYou: memberNeedsYou, incident.Warning: memberWarning, incident.Pending: memberPending, incident.Handled: memberHandled,
	}
	// stateOfStatus serves for the faults that are no incident, so a level outranks a warning.
	stateOfStatus = map[apitype.QueueStatus]memberState{
		apitype.QueueCritical: memberNeedsYou, apitype.QueueWarning: {2, "warning", "warn"}, apitype.QueueUnknown: memberUnknown,
	}
)

// tileRows has the worst members in Open. Both lists are sorted by name, so a small site's tiles keep their places.
type tileRows struct {
	Open, Folded []tile
	Unlisted     int
}

// Tiles returns a tile for each member, also for those without queues.
func (v *SiteView) Tiles() (rows tileRows) {
	states, unserved := v.whole.memberStates(), v.whole.countUnserved()
	var all []tile
	for i := range v.whole.members {
		m := &v.whole.members[i]
		all = append(all, tile{v.whole.places[m.QMgr], cmp.Or(states[m.QMgr], memberNormal), tileFacts(m, v.whole.senders[m.QMgr], unserved[m.QMgr])})
	}
	byName := func(x, y tile) int { return cmp.Compare(x.QMgr, y.QMgr) }
	slices.SortFunc(all, func(x, y tile) int { return cmp.Or(cmp.Compare(y.State.rank, x.State.rank), byName(x, y)) })
	open, listed := min(len(all), maxOpenTiles), min(len(all), maxTiles)
	rows = tileRows{Open: all[:open], Folded: all[open:listed], Unlisted: len(all) - listed}
	slices.SortFunc(rows.Open, byName)
	slices.SortFunc(rows.Folded, byName)
	return rows
}

// Fold labels the folded tiles.
func (r tileRows) Fold() string {
	hasTrouble := slices.ContainsFunc(r.Folded, func(t tile) bool { return t.State != memberNormal })
	return wording.NumberOf(len(r.Folded)+r.Unlisted, "more member") + textIf(!hasTrouble, ", normal")
}

// memberStates returns the worst state of each member that is not normal.
func (s *siteState) memberStates() map[string]memberState {
	states := map[string]memberState{}
	add := func(qmgr string, state memberState) {
		if state.rank > states[qmgr].rank {
			states[qmgr] = state
		}
	}
	for i := range s.Incidents {
		in := &s.Incidents[i]
		for _, qmgr := range troubledBy(in) {
			add(qmgr, stateOfLevel[in.Level])
		}
	}
	for _, q := range s.Records {
		for i := range q.Instances {
			if in := &q.Instances[i]; in.Depth != nil { // the others have no current report
				add(in.QMgr, stateOfStatus[in.Status])
			}
		}
	}
	for _, note := range s.Drained {
		add(note.QMgr, memberDrained)
	}
	for i := range s.members {
		if m := &s.members[i]; m.Silence == "" || states[m.QMgr] != memberDrained { // a drained member may stop
			add(m.QMgr, reportedState(m))
		}
	}
	return states
}

// troubledBy returns the members of an incident. The messages of a channel wait at its sending end.
func troubledBy(in *incident.Incident) (qmgrs []string) {
	if kind, _, _ := strings.Cut(in.Key, "/"); kind != incident.KindChannel {
		return in.QMgrs
	}
	for _, o := range in.Objects {
		qmgrs = append(qmgrs, o.QMgr)
	}
	return qmgrs
}

// reportedState returns the state that a member's own report shows, or its lack.
func reportedState(m *triage.SiteMember) memberState {
	switch {
	case m.Awaited, m.Standby:
		return memberUnknown
	case m.Silence != "":
		return memberSilent
	case m.Observes:
		return memberObserves
	}
	return memberNormal
}

// countUnserved counts, for each member, the instances whose fault is the lack of a working reader.
func (s *siteState) countUnserved() map[string]int {
	counts := map[string]int{}
	for _, q := range s.Records {
		for i := range q.Instances {
			in := &q.Instances[i]
			counts[in.QMgr] += oneIf(q.Guarded && isUnserved(in))
		}
	}
	return counts
}

func isUnserved(in *apitype.InstanceRecord) bool {
	return in.Reader.Lacks() && (in.Status == apitype.QueueCritical || in.Status == apitype.QueueWarning)
}

func tileFacts(m *triage.SiteMember, senders apitype.Senders, unserved int) []tileFact {
	if m.Awaited || m.Silence != "" {
		return []tileFact{{Text: "readers, messages and channels unknown"}}
	}
	return []tileFact{readersFact(m.Instances, unserved), waitingFact(m, senders), channelsFact(m.Stalled, senders)}
}

// total is a sum of which some parts may be unknown.
type total struct {
	n         int
	isPartial bool
}

func (t *total) add(n *int) {
	if n == nil {
		t.isPartial = true
		return
	}
	t.n += min(max(*n, 0), maxCount)
}

func (t *total) of(noun string) string {
	switch {
	case !t.isPartial:
		return wording.NumberOf(t.n, noun)
	case t.n == 0:
		return noun + "s unknown"
	}
	return wording.Number(t.n) + "+ " + noun + "s"
}

func readersFact(instances []apitype.GuardedInstance, unserved int) tileFact {
	if len(instances) == 0 {
		return tileFact{Text: "no protected queue"}
	}
	var readers total
	for i := range instances {
		readers.add(instances[i].Readers)
	}
	if unserved > 0 {
		return tileFact{readers.of("reader") + ", " + wording.NumberOf(unserved, "queue") + " unserved", true}
	}
	return tileFact{Text: readers.of("reader") + " on " + wording.NumberOf(len(instances), "queue")}
}

// waitingFact counts the messages on the protected queues, and those behind stalled channels.
func waitingFact(m *triage.SiteMember, senders apitype.Senders) tileFact {
	var waiting total
	isLate := false
	for i := range m.Instances {
		waiting.add(m.Instances[i].Depth)
		isLate = isLate || m.Instances[i].Condition == apitype.ConditionLate
	}
	for i := range m.Stalled {
		c := &m.Stalled[i]
		waiting.add(&c.Others)
		for _, q := range c.Queues {
			waiting.add(&q.Messages)
		}
		isLate = isLate || c.Level == apitype.StallLate
		waiting.isPartial = true // a look reads only the first messages
	}
	isUncounted := len(m.Instances) == 0 && !senders.Watched
	switch {
	case waiting.n > 0:
		return tileFact{waiting.of("message") + " waiting", isLate}
	case waiting.isPartial, isUncounted:
		return tileFact{"backlog unknown", isLate}
	}
	return tileFact{Text: "no backlog"}
}

func channelsFact(stalled []apitype.StalledChannel, senders apitype.Senders) tileFact {
	switch {
	case senders.Down > 0 && senders.Down >= len(stalled):
		return tileFact{wording.NumberOf(senders.Down, "channel") + " down", true}
	case len(stalled) > 0:
		return tileFact{wording.NumberOf(len(stalled), "channel") + " stalled", true}
	case senders.Running > 0:
		return tileFact{Text: wording.NumberOf(senders.Running, "channel") + " running"}
	case senders.Watched:
		return tileFact{Text: "no channel stalled"}
	}
	return tileFact{Text: "channels unknown"}
}
