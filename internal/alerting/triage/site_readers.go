package triage

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

// leavesUnserved has the states of readers that decide whether an instance is served.
var leavesUnserved = map[incident.Reader]bool{
	incident.ReaderNone: true, incident.ReaderCrashing: true, incident.ReaderStalled: true, incident.ReaderGetDisabled: true, incident.ReaderReturning: true,
	incident.ReaderFailing: false, incident.ReaderSlow: false, incident.ReaderBack: false, incident.ReaderOver: false,
}

// Unserved returns the member's queues that lack a working reader which a rule expects. The member's diagnosis decides.
// The values decide for a rule that observes, and for a fault that is not confirmed yet.
func (m *SiteMember) Unserved() map[string]bool {
	diagnosed := map[string]bool{}
	for i := range m.Symptoms {
		s := &m.Symptoms[i]
		if is, decides := leavesUnserved[s.Reader]; decides {
			diagnosed[s.Item] = diagnosed[s.Item] || is
		}
	}
	out := map[string]bool{}
	for i := range m.Instances {
		in := &m.Instances[i]
		is, isDiagnosed := diagnosed[in.Queue]
		if !isDiagnosed {
			is = in.Service == sample.StateUnserved || (in.Service == "" && lacksReader(in))
		}
		if c := in.Condition; is && c != apitype.ConditionNormal && c != apitype.ConditionUnknown {
			out[in.Queue] = true
		}
	}
	return out
}

// describeReading adds the state of the readers to an instance whose condition is known.
func (s *SiteInstance) describeReading(in *apitype.GuardedInstance, isUnserved bool) {
	service := in.Service
	hasUnjudgedReaders := service == "" && in.Readers != nil
	isRead := sample.IsServed(service) || hasUnjudgedReaders
	// A rule also calls an empty instance without readers normal.
	seemsToWork := s.Condition == apitype.ConditionNormal && isRead && !lacksReader(in)
	s.mayHang = seemsToWork && hasUnknownWait(in)
	s.Works = seemsToWork && !s.mayHang
	s.Unserved = isUnserved
	switch {
	case s.mayHang:
		s.Note = "wait unknown"
	case service != "": // State has it
	case lacksReader(in):
		s.Note = "no reader"
	case isUnserved:
		s.Note = "unserved"
	}
}

// hasUnknownWait reports whether an instance has messages of unknown age, as without MONQ.
func hasUnknownWait(in *apitype.GuardedInstance) bool {
	return in.Depth != nil && *in.Depth > 0 && in.WaitS == nil
}

func lacksReader(in *apitype.GuardedInstance) bool { return in.Readers != nil && *in.Readers == 0 }
