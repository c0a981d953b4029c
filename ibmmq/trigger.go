package ibmmq

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// TriggerObject is the state of the initiation queue or the process of a triggered queue. The zero value means
// that no fault is known.
type TriggerObject struct {
	Absent bool
	// Forbidden is set if the user may not display the object.
	Forbidden bool
	// The other fields describe an initiation queue. Unread means that no trigger monitor has it open.
	Unread, GetDisabled, PutDisabled, Transmission bool
}

// triggerAttributes are the attributes of local queues that Need.Triggers adds.
var triggerAttributes = []string{"PROCESS", "TRIGDPTH"}

const (
	// processInterval is the time between two inquiries for a process that exists.
	processInterval = 5 * time.Minute
	// forbiddenInterval is the same for an object that the user may not display. It is long, because the queue
	// manager writes each refusal to its error log.
	forbiddenInterval = time.Hour
)

// triggerAnswer is an answer about an initiation queue or a process. Samples reuse it until the given time.
type triggerAnswer struct {
	TriggerObject
	until time.Time
}

func initQOf(q *queueRecord) Display   { return Display{Noun: "QUEUE", Name: q.attributes.InitQ} }
func processOf(q *queueRecord) Display { return Display{Noun: "PROCESS", Name: q.attributes.Process} }

// triggerObjects returns the initiation queues and processes that the triggers of the sample need, the queues
// first. It omits the triggers of unclustered queues that only a pattern matches, such as the SYSTEM queues.
func (sb *sampleBuilder) triggerObjects() []Display {
	if !sb.need.Triggers {
		return nil
	}
	bases := map[string]bool{}
	for _, alias := range sb.aliases {
		bases[alias.Base] = true
	}
	var objects []Display
	for name, q := range sb.locals {
		if q.attributes.Triggered() && (q.isClustered() || bases[name] || slices.Contains(sb.need.Queues, name)) {
			objects = append(objects, initQOf(q), processOf(q))
		}
	}
	objects = slices.DeleteFunc(objects, func(d Display) bool { return d.Name == "" })
	slices.SortFunc(objects, func(a, b Display) int {
		return cmp.Or(strings.Compare(b.Noun, a.Noun), strings.Compare(a.Name, b.Name))
	})
	return slices.Compact(objects)
}

// addTriggerInquiries adds a command for each object without a recent answer. It requests them by name, because
// the user may not be allowed to display others. Objects beyond the first maxFollowUps stay unknown.
func (sb *sampleBuilder) addTriggerInquiries(b *batch, objects []Display) {
	last := &sb.conn.last
	maps.DeleteFunc(last.triggerAnswers, func(_ Display, a triggerAnswer) bool { return !sb.at.Before(a.until) })
	for _, d := range objects {
		_, asked := sb.triggers[d]
		if _, recent := last.triggerAnswers[d]; asked || recent || len(sb.triggers) == maxFollowUps {
			continue
		}
		sb.triggers[d] = TriggerObject{}
		show := []string{"IPPROCS", "GET", "PUT", "USAGE"}
		if d.Noun == "PROCESS" {
			show = []string{"APPLTYPE"}
		}
		b.add(displayCommand(d.Noun, d.Name, show...), func(result mqsc.Result, refusal *Refusal) { sb.readTriggerObject(d, result, refusal) })
	}
}

func (sb *sampleBuilder) readTriggerObject(d Display, result mqsc.Result, refusal *Refusal) {
	o := TriggerObject{Absent: Missing(result), Forbidden: refusal != nil && refusal.Reason == mqi.MQRC_NOT_AUTHORIZED}
	var valid time.Duration
	for row := range eachRow(result) {
		switch {
		case d.Noun == "PROCESS":
			valid = processInterval
		case row["TYPE"] == "QLOCAL": // the state of an alias says nothing about its base
			o.Unread, o.Transmission = strings.TrimSpace(row["IPPROCS"]) == "0", row["USAGE"] == "XMITQ"
			o.GetDisabled, o.PutDisabled = row["GET"] == "DISABLED", row["PUT"] == "DISABLED"
		}
	}
	if o.Forbidden {
		valid = forbiddenInterval
	}
	sb.triggers[d] = o
	last := &sb.conn.last
	if last.triggerAnswers == nil {
		last.triggerAnswers = map[Display]triggerAnswer{}
	}
	last.triggerAnswers[d] = triggerAnswer{o, sb.at.Add(valid)}
}

// addTriggerObjects completes a local queue with the state of its initiation queue and its process.
func (sb *sampleBuilder) addTriggerObjects(q *queueRecord) {
	state := func(d Display) TriggerObject {
		return cmp.Or(sb.triggers[d], sb.conn.last.triggerAnswers[d].TriggerObject)
	}
	q.InitQ, q.Process = state(initQOf(q)), state(processOf(q))
}
