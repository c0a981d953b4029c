package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// QueueView is a queue with all its instances.
type QueueView struct {
	Head
	Queue    string       `json:"queue"`
	Descr    string       `json:"description"`
	Clusters []string     `json:"clusters"`
	State    triage.State `json:"state"`
	// Record is the verdict on the queue, as every page and command prints it. It is null before the first sample.
	Record *apitype.QueueRecord `json:"record"`
	// Summary is one short sentence. Problem, did and helps give the details.
	Summary     string      `json:"summary"`
	Problem     triage.Text `json:"problem"`
	ActionTaken triage.Text `json:"did"`
	Advice      triage.Text `json:"helps"`
	// Instances lists all instances, each with its source: own, peer (another daemon) or repository. A
	// repository reports neither readers nor depths. Unknown values are null.
	Instances []Instance `json:"instances"`
	Move      *Move      `json:"moving"` // null if no messages were moved recently
	triage.Flow
	// Destinations lists the destination of a new message, for each queue manager that reports it.
	Destinations []Way         `json:"new_messages"`
	Applications []Application `json:"applications"`
	// LastReaders lists, for each instance, the application that last had it open for input, if one is known.
	LastReaders []InstanceReader `json:"last_readers"`
	// AppsKnown is set if the local queue manager has reported its open handles.
	AppsKnown bool     `json:"applications_known"`
	Hold      *HoldRow `json:"hold"`
	// Holds lists the holds of all members that cover the queue. Hold is the strictest local one.
	Holds []SiteHold `json:"holds"`
	// Past is the history of the instances. It is null if the request has first_hand=yes.
	Past *QueuePast `json:"history"`
	// Recorded is the history of the local instance, for the charts of other members. Only first_hand=yes has it.
	Recorded *InstanceRecord `json:"recorded,omitempty"`
	// Watchers lists the local rules that watch the queue.
	Watchers []triage.QueueRule `json:"watched_by"`

	Silent       []string `json:"-"` // the members that have an instance, and do not answer
	SummaryClass string   `json:"-"`
	Buttons      []Button `json:"-"`
	FirstHelps   bool     `json:"-"` // the first button is the one that helps
}

// Instance is one instance of a queue.
type Instance struct {
	QMgr      string       `json:"qmgr"`
	Cluster   string       `json:"cluster"`
	State     triage.State `json:"state"` // "" if this daemon does not evaluate the instance
	Readers   *int         `json:"IPPROCS"`
	OwnOpen   int          `json:"situationd_handles"` // situationd's own input handles, which IPPROCS does not count
	Writers   *int         `json:"OPPROCS"`
	Messages  *int         `json:"CURDEPTH"`
	MaxDepth  *int         `json:"MAXDEPTH"`
	OldestS   *int         `json:"MSGAGE"`
	Put       *string      `json:"PUT"`
	Get       *string      `json:"GET"`
	Rank      *int         `json:"CLWLRANK"`
	Priority  *int         `json:"CLWLPRTY"`
	Suspended *bool        `json:"SUSPEND"`
	// Channel is the state of the channel from the local queue manager; "" for the local instance.
	Channel string              `json:"channel_status"`
	Source  apitype.QueueSource `json:"source"`
	AgeS    float64             `json:"age_s"`
	// PutBy is the party that disabled put, or "" if unknown.
	PutBy string `json:"put_by"`
	// Lowerings lists the periods in which the instance's own daemon had lowered it. It is null if unknown.
	Lowerings httpapi.ListOrNull[Lowering] `json:"lowerings"`
	apitype.ServiceStatus

	recorded *InstanceRecord // by the instance's own daemon; nil if that has not sent it
}

// Move is a run that moves messages off the local instance.
type Move struct {
	State     actions.RunState `json:"state"`
	Running   bool             `json:"running"`
	Moved     int              `json:"moved"`
	Remaining int              `json:"remaining"`
	Rate      float64          `json:"rate"` // messages per second
	By        string           `json:"by"`   // rule, or the person who requested the run
	// Stay counts the messages that are not moved, by reason.
	Stay map[string]int `json:"stay"`
}

// Way is the destination of a message that is put on one queue manager.
type Way struct {
	From    string      `json:"from"`
	To      string      `json:"to"` // "" if there is no destination, or if it is unknown
	Known   bool        `json:"known"`
	Because triage.Text `json:"because"`
}

// Application is a program that has the queue open.
type Application struct {
	Tag     string `json:"APPLTAG"`
	QMgr    string `json:"qmgr"`
	For     string `json:"for"` // reading, writing, browsing
	User    string `json:"USERID"`
	PID     string `json:"PID"`
	Address string `json:"CONNAME"`
	Channel string `json:"CHANNEL"`
	Own     bool   `json:"situationd"` // the handle belongs to situationd

	reads bool
}

var queueView = &view{
	name: "queue", nav: "queues", queriesLive: true, defaults: query{span: incidentRange},
	params: map[string]param{"first_hand": firstHandParam, "range": rangeParam},
	document: func(s *site, r *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
		name := r.PathValue("queue")
		v, err := s.queue(snap, q, name)
		return v, bidiIsolate(name) + ", situationd " + snap.QMgr, err
	},
}

func (s *site) queue(snap *snapshot, q *query, name string) (*QueueView, error) {
	row := snap.Rows[name]
	if row == nil {
		return nil, s.missingQueue(snap, q, name)
	}
	v := &QueueView{Head: snap.head(q.user), Queue: name, Clusters: row.Clusters, Destinations: []Way{}, Applications: []Application{}, Hold: snap.activeHold(name)}
	if v.Clusters == nil {
		v.Clusters = []string{}
	}
	v.Descr, _ = valueOf(row, "DESCR").(string)
	if items := snap.Find(func(it *triage.Item) bool { return it.Key.Queue == name }); len(items) > 0 {
		v.State = items[0].State
	}
	whole := s.judgeSite(snap, q.localOnly || len(row.Clusters) == 0, sitePatience)
	v.Record = whole.Record(name)
	v.Holds = whole.holdsOn(snap.At, name, row)
	v.addBrief(snap, whole.BriefOn(snap.Judgement, name, membersOf(v.Holds)))
	v.Instances = snap.instances(row, v.State)
	v.Instances[0].Lowerings = s.history().loweringsOf(name)
	if job := snap.Jobs[name]; job != nil && job.Moved+job.Remaining > 0 {
		v.Move = moveOf(job)
	}
	v.Applications, v.AppsKnown = s.applications(snap, row)
	v.Instances[0].countOwnHandles(v.Applications)
	v.State = whole.StateOf(snap.Judgement, name, v.State)
	v.Flow, v.LastReaders = snap.FlowOf(row), []InstanceReader{}
	if r := snap.LastReaderOf(name); r != nil {
		v.LastReaders = append(v.LastReaders, InstanceReader{snap.QMgr, *r})
	}
	v.Destinations = append(v.Destinations, s.destinationFrom(snap, snap.QMgr, name, true))
	if !q.localOnly && len(row.Clusters) > 0 {
		s.addPeerData(snap, v)
	}
	v.addSilence(whole)
	v.Instances[0].recorded = s.history().recordOf(snap, name, "")
	if q.localOnly {
		v.Recorded = v.Instances[0].recorded
	} else {
		v.Past = s.history().queuePast(snap, name, q.span, v.Instances)
	}
	return v, nil
}

// elsewhereError is the error for a queue that only other members have.
type elsewhereError struct {
	error
	Queue     string
	Record    *apitype.QueueRecord
	Instances []apitype.InstanceRecord
	Holds     []SiteHold
}

func (e *elsewhereError) Unwrap() error { return e.error }

// missingQueue returns the error for a queue without a local instance.
func (s *site) missingQueue(snap *snapshot, q *query, name string) error {
	whole := s.judgeSite(snap, q.localOnly, sitePatience)
	if r := whole.Record(name); r != nil {
		others := slices.DeleteFunc(slices.Clone(r.Instances), func(in apitype.InstanceRecord) bool { return in.Local })
		if len(others) > 0 {
			return &elsewhereError{notFound("%s has no queue %s", snap.QMgr, name), name, r, others, whole.holdsOn(snap.At, name, nil)}
		}
	}
	return notFound("%s has no queue %s; names are case-sensitive", snap.QMgr, name)
}

// instances lists the local instance first, and then the known data of the others.
func (snap *snapshot) instances(row *sample.Row, state triage.State) []Instance {
	local := Instance{QMgr: snap.QMgr, State: state, Source: apitype.SourceOwn, AgeS: snap.At.Sub(snap.Sample.At).Seconds()}
	if env, ok := triage.EnvOf(row); ok {
		local.Cluster = env.CLUSTER
		local.Readers = apitype.Sampled(row, "IPPROCS", env.IPPROCS)
		local.Writers = apitype.Sampled(row, "OPPROCS", env.OPPROCS)
		local.Messages, local.MaxDepth = apitype.Sampled(row, "CURDEPTH", env.CURDEPTH), apitype.Sampled(row, "MAXDEPTH", env.MAXDEPTH)
		local.Put, local.Get = apitype.Sampled(row, "PUT", env.PUT), apitype.Sampled(row, "GET", env.GET)
		local.Rank, local.Priority = apitype.Sampled(row, "CLWLRANK", env.CLWLRANK), apitype.Sampled(row, "CLWLPRTY", env.CLWLPRTY)
		if env.CURDEPTH > 0 && !slices.Contains(row.Missing, "MSGAGE") {
			local.OldestS = &env.MSGAGE
		}
		if local.Put != nil && env.PUT == sample.Disabled {
			local.PutBy = "somebody else"
			if s := snap.ownLowering(row.Queue, snap.QMgr, sample.AttrPut); s != nil {
				local.PutBy = "situationd"
			}
		}
	}
	out := []Instance{local}
	for i := range snap.Queues {
		q := &snap.Queues[i]
		if q.Queue != row.Queue {
			continue
		}
		if q.Source == apitype.SourceOwn {
			out[0].ServiceStatus = q.ServiceStatus
			continue
		}
		out = append(out, Instance{
			QMgr: q.QMgr, Cluster: q.Cluster, Readers: q.IPProcs, Writers: q.OPProcs, Messages: q.CurDepth, Put: q.Put,
			Rank: q.ClwlRank, Priority: q.ClwlPrty, Source: q.Source, AgeS: q.AgeS, ServiceStatus: q.ServiceStatus,
		})
	}
	for i := range row.Instances {
		in := &row.Instances[i]
		for j := range out {
			if out[j].QMgr != in.QMgr || out[j].Suspended != nil {
				continue
			}
			out[j].Suspended = &in.Suspended
			if !in.Local && !in.Reachable {
				out[j].Channel = channelNotRunning
			}
		}
	}
	return out
}

func moveOf(j *actions.Job) *Move {
	m := &Move{State: j.State, Running: j.State == actions.RunMoving, Moved: j.Moved, Remaining: j.Remaining, Rate: j.Rate, By: j.By, Stay: map[string]int{}}
	if m.By == "" {
		m.By = "rule"
	}
	for _, r := range j.Left.Reasons(j.Target.QMgr) {
		m.Stay[r.Text] = r.Count
	}
	return m
}

// Ending describes the state of a run that is not moving.
func (m *Move) Ending() string {
	return map[actions.RunState]string{
		actions.RunWaiting:   "The move has not begun.",
		actions.RunEmpty:     "The move emptied the queue.",
		actions.RunLeft:      "The other messages cannot move, or arrived later.",
		actions.RunReader:    "The move stopped, because an application reads the queue.",
		actions.RunNoTarget:  "No other instance is ready for the messages.",
		actions.RunRefused:   "The move was refused.",
		actions.RunCancelled: "The move was stopped.",
		actions.RunFailed:    "The move failed.",
	}[m.State]
}

// Percent returns the progress of a run.
func (m *Move) Percent() float64 {
	if m.Moved+m.Remaining == 0 {
		return 100
	}
	return float64(m.Moved) / float64(m.Moved+m.Remaining) * 100
}

// TimeLeft estimates the remaining time of a run, or returns "".
func (m *Move) TimeLeft() string {
	if m.Rate <= 0 || m.Remaining == 0 {
		return ""
	}
	return wording.Duration(time.Duration(float64(m.Remaining) / m.Rate * float64(time.Second)))
}

// applications lists the programs that have the queue open, and reports whether the query worked.
func (s *site) applications(snap *snapshot, row *sample.Row) ([]Application, bool) {
	handles, err := s.display("QSTATUS", row.Base, true)
	if err != nil {
		s.logger.Debug("cannot ask for the open handles", "queue", row.Base, "error", err)
		return []Application{}, false
	}
	out := make([]Application, 0, len(handles))
	for _, h := range handles {
		a := Application{
			Tag: h["APPLTAG"], QMgr: snap.QMgr, User: h["USERID"], PID: h["PID"], Address: h["CONNAME"], Channel: h["CHANNEL"], Own: strings.HasPrefix(h["APPLTAG"], "situationd"),
		}
		var modes []string
		a.reads = h["INPUT"] != "" && h["INPUT"] != "NO"
		if a.reads {
			modes = append(modes, "reading")
		}
		if h["OUTPUT"] == "YES" {
			modes = append(modes, "writing")
		}
		if h["BROWSE"] == "YES" {
			modes = append(modes, "browsing")
		}
		a.For = strings.Join(modes, ", ")
		if a.For == "" {
			a.For = "inquiring"
		}
		out = append(out, a)
	}
	slices.SortStableFunc(out, func(x, y Application) int { return strings.Compare(x.For+"\x00"+x.Tag, y.For+"\x00"+y.Tag) })
	return out, true
}

// countOwnHandles counts situationd's own input handles, which formulas do not see.
func (i *Instance) countOwnHandles(apps []Application) {
	for k := range apps {
		if apps[k].Own && apps[k].reads {
			i.OwnOpen++
		}
	}
}

// destinationFrom finds the destination of a message that is put on the queue manager from.
func (s *site) destinationFrom(snap *snapshot, from, queue string, localOnly bool) Way {
	r, err := s.route(RouteQuery{From: from, Queue: queue, Bind: "notfixed"}, localOnly)
	if err != nil {
		return Way{From: from, Because: triage.Text{triage.Plain("Not known: "), triage.Name(apitype.Text(err)), triage.Plain(".")}}
	}
	w := Way{From: from, Known: true, Because: triage.Text{}}
	if r.Chosen != nil {
		w.To = r.formatShares()
		if len(r.Share) <= 1 {
			w.To = *r.Chosen
		}
	}
	for _, s := range r.Steps {
		for _, c := range s.Candidates {
			if !c.Kept && s.Number != lastStep {
				w.Because = append(append(w.Because, r.describeExclusion(snap, &s, &c)...), triage.Plain(" "))
			}
		}
	}
	switch {
	case r.Chosen == nil:
		w.Because = append(w.Because, triage.Plain("A put fails with "+r.Reason+"."))
	case len(r.Steps) == 0 && len(r.Path) > 0:
		w.Because = triage.Text{triage.Plain("The name resolves through "), triage.Name(strings.Join(r.Path, " and ")), triage.Plain(".")}
	case len(r.Steps) > 0 && len(r.Steps[0].Candidates) == 1:
		w.Because = triage.Text{triage.Plain(from + " knows no other instance.")}
	}
	return w
}

// addPeerData adds the data that the daemons of the other instances report.
func (s *site) addPeerData(snap *snapshot, v *QueueView) {
	known := map[string]bool{snap.QMgr: true}
	for _, p := range peerDocuments[QueueView](s.Console, "/api/v1/queues/"+url.PathEscape(v.Queue)+"?first_hand=yes") {
		if len(p.Instances) == 0 || known[p.QMgr] {
			continue
		}
		known[p.QMgr] = true
		local := p.Instances[0]
		for i := range v.Instances {
			if in := &v.Instances[i]; in.QMgr == p.QMgr {
				local.Channel = in.Channel
				local.Suspended = in.Suspended
				local.Source = apitype.SourcePeer
				local.recorded = p.Recorded
				local.AgeS += max(0, snap.At.Sub(p.Now).Seconds())
				*in = local
			}
		}
		v.Applications = append(v.Applications, p.Applications...)
		v.LastReaders = append(v.LastReaders, p.LastReaders...)
		v.Destinations = append(v.Destinations, p.Destinations...)
	}
	for _, qmgr := range s.source.Neighbours() {
		if !known[qmgr] {
			known[qmgr] = true
			if w := s.destinationFrom(snap, qmgr, v.Queue, true); w.Known {
				v.Destinations = append(v.Destinations, w)
			}
		}
	}
	for i := range v.Instances {
		if in := &v.Instances[i]; !known[in.QMgr] {
			known[in.QMgr] = true
			v.Destinations = append(v.Destinations, Way{From: in.QMgr, Because: triage.Text{triage.Plain("Not known here. Ask on " + in.QMgr + ".")}})
		}
	}
	slices.SortStableFunc(v.Destinations, func(x, y Way) int { return strings.Compare(x.From, y.From) })
	s.addChannelStates(v)
}

// addChannelStates fills in the states of the channels to the other instances.
func (s *site) addChannelStates(v *QueueView) {
	records, err := s.display("CLUSQMGR", "*", false)
	if err != nil {
		return
	}
	for i := range v.Instances {
		for _, r := range records {
			if in := &v.Instances[i]; i > 0 && r["CLUSQMGR"] == in.QMgr && r["STATUS"] != "" {
				in.Channel = r["STATUS"]
			}
		}
	}
}

// Bar is a gauge of how full a queue is. Its colour changes at 70 and at 85 percent.
type Bar struct{ Width, Class string }

// Full returns the gauge of the queue's depth, or nil if that is unknown.
func (i *Instance) Full() *Bar {
	if i.Messages == nil || i.MaxDepth == nil || *i.MaxDepth == 0 {
		return nil
	}
	percent := min(100, 100*float64(*i.Messages)/float64(*i.MaxDepth))
	b := &Bar{Width: strconv.FormatFloat(percent, 'f', 1, 64) + "%"}
	switch {
	case percent >= 85:
		b.Class = "full"
	case percent >= 70:
		b.Class = "high"
	}
	return b
}

// LoweredFrom returns the value that an attribute had before situationd lowered it, or "" if it is not lowered.
func (i *Instance) LoweredFrom(attribute string) string {
	for k := range i.Lowerings {
		if l := &i.Lowerings[k]; l.Attribute == attribute && l.To.IsZero() {
			return l.Before
		}
	}
	return ""
}

// channelNotRunning is the state of a channel whose STATUS is unknown, and whose partner cannot be reached.
const channelNotRunning = "not running"

// Trouble reports whether the channel to the instance cannot carry messages.
func (i *Instance) Trouble() bool {
	return slices.Contains(blockedChannelStates, i.Channel) || i.Channel == channelNotRunning
}

// RecordOf returns the record of one instance, or nil.
func (v *QueueView) RecordOf(qmgr string) *apitype.InstanceRecord {
	instances := cmp.Or(v.Record, &apitype.QueueRecord{}).Instances
	if i := slices.IndexFunc(instances, func(in apitype.InstanceRecord) bool { return in.QMgr == qmgr }); i >= 0 {
		return &instances[i]
	}
	return nil
}

// Reporter names the source of the instance's values.
func (i *Instance) Reporter() string {
	if i.Source == apitype.SourceRepository {
		return "the cluster"
	}
	return "its daemon"
}

// HasServiceStates reports whether the state of some instance's readers is known.
func (v *QueueView) HasServiceStates() bool {
	return slices.ContainsFunc(v.Instances, func(in Instance) bool { return in.ServiceState != "" })
}

// addBrief fills in the top of the page.
func (v *QueueView) addBrief(snap *snapshot, b triage.QueueBrief) {
	v.Summary, v.SummaryClass = b.Summary, b.Class()
	v.Problem = b.Problem
	v.ActionTaken = b.Did
	v.Advice = b.Helps
	v.Buttons, v.FirstHelps = queueButtons(snap, v.Queue, b.Step, v.User)
	v.Watchers = triage.RulesOf(snap.Judgement, v.Queue)
}
