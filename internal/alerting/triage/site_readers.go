package triage

import (
	"cmp"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

// readerStates has the diagnoses that decide the state of an instance's readers.
var readerStates = map[incident.Reader]apitype.ReaderState{
	incident.ReaderNone: apitype.ReaderNone, incident.ReaderStalled: apitype.ReaderStalled, incident.ReaderSlow: apitype.ReaderSlow,
	incident.ReaderCrashing: apitype.ReaderFailing, incident.ReaderGetDisabled: apitype.ReaderFailing,
	incident.ReaderReturning: apitype.ReaderFailing, incident.ReaderFailing: apitype.ReaderFailing,
	incident.ReaderBack: apitype.ReaderOK, incident.ReaderOver: apitype.ReaderOK,
}

// diagnosedReaders returns the state of the readers for each queue of the member that is part of an incident.
func (m *SiteMember) diagnosedReaders() map[string]apitype.ReaderState {
	states := map[string]apitype.ReaderState{}
	for i := range m.Symptoms {
		s := &m.Symptoms[i]
		if state, decides := readerStates[s.Reader]; decides && !states[s.Item].Lacks() {
			states[s.Item] = state
		}
	}
	return states
}

// reportedInstance returns the record of a guarded instance. The member's diagnosis decides the state of its readers, so
// that the record agrees with the incident. The values decide for a rule that observes, and for an unconfirmed fault.
func reportedInstance(m *SiteMember, in *apitype.GuardedInstance, diagnosed apitype.ReaderState) apitype.InstanceRecord {
	record := sampledInstance(m, in)
	if !m.answers() {
		return record
	}
	switch record.Condition {
	case apitype.ConditionUnknown:
	case apitype.ConditionNormal:
		record.Reader = measuredReader(in)
	default:
		record.Reader = cmp.Or(diagnosed, measuredReader(in))
	}
	record.State = describeReader(&record)
	if in.Lowered {
		record.State += ", lowered"
	}
	if m.Drained != nil {
		record.State += ", drained"
	}
	return record
}

// unguardedInstance returns the record of an instance whose readers no rule judges.
func unguardedInstance(m *SiteMember, in *apitype.GuardedInstance) apitype.InstanceRecord {
	record := sampledInstance(m, in)
	if in.Condition == "" {
		record.Condition, record.Status = apitype.ConditionNormal, ""
	}
	if m.answers() {
		record.State = cmp.Or(string(record.Status), stateNoRule)
		if lacksReader(in) {
			record.Reader = apitype.ReaderNone
		}
	}
	return record
}

// sampledInstance returns the status and the numbers of an instance. Those of a silent member are old.
func sampledInstance(m *SiteMember, in *apitype.GuardedInstance) apitype.InstanceRecord {
	record := apitype.InstanceRecord{
		Place: m.place(), Status: apitype.QueueUnknown, Condition: apitype.ConditionUnknown, Reader: apitype.ReaderUnknown, Drained: m.isDrained(),
	}
	if !m.answers() {
		record.State = describeUnreported(m)
		record.LastDepth, record.LastSampled = in.Depth, m.SampledAt
		return record
	}
	if in.Condition.Rank() >= 0 {
		record.Condition, record.Status = in.Condition, statusOf(in.Condition, in.Depth)
	}
	record.Depth, record.Readers = in.Depth, in.Readers
	record.Lowered = in.Lowered
	return record
}

// statusOf returns the status of an instance. A fault that is only observed counts while messages may wait.
func statusOf(c apitype.Condition, depth *int) apitype.QueueStatus {
	isEmpty := depth != nil && *depth == 0
	switch {
	case GroupOf(c) == GroupNeedsYou:
		return apitype.QueueCritical
	case c == apitype.ConditionUnknown:
		return apitype.QueueUnknown
	case c == apitype.ConditionNormal, c == apitype.ConditionObserved && isEmpty:
		return apitype.QueueOK
	}
	return apitype.QueueWarning
}

// measuredReader returns the state of the readers as the values of an instance show it.
func measuredReader(in *apitype.GuardedInstance) apitype.ReaderState {
	hasUnjudgedReaders := in.Service == "" && in.Readers != nil
	switch {
	case lacksReader(in):
		return apitype.ReaderNone
	case in.Service == sample.StateUnserved:
		return apitype.ReaderStalled
	case in.Service == sample.StateBehind:
		return apitype.ReaderSlow
	case (sample.IsServed(in.Service) || hasUnjudgedReaders) && !hasUnknownWait(in):
		return apitype.ReaderOK
	}
	return apitype.ReaderUnknown
}

// describeReader returns the word for the readers of an instance, and that for its condition if they do not explain it.
func describeReader(in *apitype.InstanceRecord) string {
	word := string(in.Reader)
	isExplained := in.Reader.Lacks() || in.Reader == apitype.ReaderSlow
	if in.Reader == apitype.ReaderNone {
		word = "no reader"
	}
	switch {
	case in.Condition == apitype.ConditionLate && isExplained:
		return "late, " + word
	case in.Status == apitype.QueueCritical && !isExplained:
		return in.Condition.Word()
	case in.Reader == apitype.ReaderUnknown && in.Condition != apitype.ConditionUnknown:
		return "reader unknown"
	}
	return word
}

const stateNoRule = "no rule"

// describeUnreported returns the state of an instance that its own member does not judge.
func describeUnreported(m *SiteMember) string {
	switch {
	case m.answers():
		return stateNoRule
	case m.isDrained():
		return "drained"
	case m.Awaited:
		return "no answer yet"
	}
	return "silent"
}

// hasUnknownWait reports whether an instance has messages of unknown age, as without MONQ.
func hasUnknownWait(in *apitype.GuardedInstance) bool {
	return in.Depth != nil && *in.Depth > 0 && in.WaitS == nil
}

func lacksReader(in *apitype.GuardedInstance) bool { return in.Readers != nil && *in.Readers == 0 }
