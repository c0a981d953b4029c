package availability

import (
	"testing"

	"github.com/situationd/situationd/situations/formula"
)

func TestAssessRow_AgreesWithALook(t *testing.T) {
	t.Parallel()
	read := formula.Attributes{IPPROCS: 1}
	putOnly := formula.Attributes{IPPROCS: 1, GET: formula.Disabled}
	for name, tt := range map[string]struct {
		row  formula.Row
		want formula.ServiceState
	}{
		"a reader":          {formula.Row{Env: read}, keepsUp},
		"no reader":         {formula.Row{Env: formula.Attributes{}}, unserved},
		"a trigger":         {formula.Row{Env: formula.Attributes{TRIGGER: formula.Yes}}, keepsUp},
		"gets are disabled": {formula.Row{Env: putOnly}, unserved},
		"a put-only alias":  {formula.Row{Type: "QALIAS", Env: putOnly}, keepsUp},
		"a disabled base":   {formula.Row{Type: "QALIAS", Env: read, BaseGetDisabled: true}, unserved},
		"unknown readers":   {formula.Row{Env: read, Missing: []string{"IPPROCS"}}, ""},
		"no instance":       {formula.Row{Env: read, Indirect: true}, ""},
	} {
		if got := AssessRow(&tt.row); got.State != tt.want {
			t.Errorf("%s: %+v", name, got)
		}
		look, ok := LookOf(&tt.row)
		if got := AfterLook(formula.ServiceReport{}, look); ok && got.State != tt.want {
			t.Errorf("%s, at a look: %+v", name, got)
		}
	}
}

func TestAfterLook(t *testing.T) {
	t.Parallel()
	type report = formula.ServiceReport
	steady := report{Service: formula.ServiceServed, State: keepsUp}
	polls := report{Service: formula.ServiceServed, State: busy, Polls: true}
	for name, tt := range map[string]struct {
		report report
		look   Look
		want   formula.ServiceState
	}{
		"the reader stays":                {steady, Look{Readers: 1}, keepsUp},
		"the reader has left":             {steady, Look{}, unserved},
		"it works with the queue closed":  {steady, Look{JustGot: true}, busy},
		"it polls":                        {polls, Look{}, busy},
		"it was away at the sample too":   {report{Service: formula.ServiceServed, State: busy, ReaderAway: true}, Look{}, busy},
		"it hangs":                        {report{Service: formula.ServiceUnserved, State: unserved}, Look{Readers: 1}, unserved},
		"gets are disabled":               {steady, Look{Readers: 1, GetDisabled: true}, unserved},
		"gets are disabled between polls": {polls, Look{GetDisabled: true}, unserved},
		"a known trigger has messages":    {steady, Look{Triggered: true, Depth: 1}, keepsUp},
		"an unknown trigger has messages": {report{}, Look{Triggered: true, Depth: 1}, ""},
		"an unknown reader gets":          {report{}, Look{JustGot: true}, busy},
	} {
		got := AfterLook(tt.report, tt.look)
		isServed := got.Service == formula.ServiceServed // earlier releases read only Service
		if got.State != tt.want || isServed != formula.IsServed(tt.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
