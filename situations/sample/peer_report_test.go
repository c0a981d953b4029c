package sample

import (
	"strings"
	"testing"
)

// answers lists the questions that an instance answers with yes.
func answers(x *Instance) string {
	var yes []string
	for _, q := range []struct {
		name   string
		answer bool
	}{
		{"served", x.IsServed()}, {"keeps-up", x.KeepsUp()}, {"may-keep-up", x.MayKeepUp()},
		{"gets", x.MayGetMoved(false)}, {"gets-paced", x.MayGetMoved(true)},
	} {
		if q.answer {
			yes = append(yes, q.name)
		}
	}
	return strings.Join(yes, " ")
}

func TestInstance_Health(t *testing.T) {
	t.Parallel()
	reported := func(readers int, r ServiceReport) Instance {
		return Instance{Readers: readers, ReadersKnown: true, Peer: PeerReport{ServiceReport: r, Known: true}}
	}
	const all, busy = "served keeps-up may-keep-up gets gets-paced", "served gets gets-paced"
	for name, tt := range map[string]struct {
		in      Instance
		want    Health
		answers string
	}{
		"keeps up":     {reported(1, ServiceReport{State: StateKeepsUp}), Health{State: StateKeepsUp, Basis: BasisReported}, all},
		"polls":        {reported(0, ServiceReport{State: StateBusy}), Health{State: StateBusy, Basis: BasisReported}, busy},
		"behind":       {reported(1, ServiceReport{State: StateBehind}), Health{State: StateBehind, Basis: BasisReported}, "gets-paced"},
		"hangs":        {reported(1, ServiceReport{State: StateUnserved}), Health{State: StateUnserved, Basis: BasisReported}, ""},
		"inconclusive": {reported(0, ServiceReport{}), Health{State: StateBusy, Basis: BasisNone}, "may-keep-up"},
		"no daemon":    {Instance{}, Health{State: StateBusy, Basis: BasisNone}, "may-keep-up gets gets-paced"},
		"remembered":   {Instance{Peer: PeerReport{ServiceReport: ServiceReport{State: StateUnserved}}}, Health{State: StateUnserved, Basis: BasisRemembered}, ""},

		"only Service, served":         {reported(1, ServiceReport{Service: ServiceServed}), Health{State: StateKeepsUp, Basis: BasisReported}, all},
		"only Service, growing":        {reported(1, ServiceReport{Service: ServiceServed, Growing: true}), Health{State: StateBusy, Basis: BasisReported}, busy},
		"only Service, behind":         {reported(1, ServiceReport{Service: ServiceBehind}), Health{State: StateBehind, Basis: BasisReported}, ""},
		"only Service, behind, unread": {reported(0, ServiceReport{Service: ServiceBehind}), Health{State: StateUnserved, Basis: BasisReported}, ""},
		"only Service, unserved":       {reported(1, ServiceReport{Service: ServiceUnserved}), Health{State: StateUnserved, Basis: BasisReported}, ""},
		"only a count of readers":      {Instance{Readers: 2, ReadersKnown: true}, Health{State: StateBusy, Basis: BasisReported}, "served may-keep-up gets gets-paced"},
		"only a count of none":         {Instance{ReadersKnown: true}, Health{State: StateUnserved, Basis: BasisReported}, ""},
	} {
		if got := tt.in.Health(); got != tt.want || answers(&tt.in) != tt.answers {
			t.Errorf("%s: %+v and %q, want %+v and %q", name, got, answers(&tt.in), tt.want, tt.answers)
		}
	}
}
