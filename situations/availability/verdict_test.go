package availability

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestAssessRow_AgreesWithALook(t *testing.T) {
	t.Parallel()
	read := sample.Attributes{IPPROCS: 1}
	putOnly := sample.Attributes{IPPROCS: 1, GET: sample.Disabled}
	for name, tt := range map[string]struct {
		row  sample.Row
		want sample.ServiceState
	}{
		"a reader":          {sample.Row{Env: read}, keepsUp},
		"no reader":         {sample.Row{Env: sample.Attributes{}}, unserved},
		"a trigger":         {sample.Row{Env: sample.Attributes{TRIGGER: sample.Yes}}, keepsUp},
		"gets are disabled": {sample.Row{Env: putOnly}, unserved},
		"a put-only alias":  {sample.Row{Type: "QALIAS", Env: putOnly}, keepsUp},
		"a disabled base":   {sample.Row{Type: "QALIAS", Env: read, BaseGetDisabled: true}, unserved},
		"unknown readers":   {sample.Row{Env: read, Missing: []string{"IPPROCS"}}, ""},
		"no instance":       {sample.Row{Env: read, Indirect: true}, ""},
	} {
		if got := AssessRow(&tt.row); got.State != tt.want {
			t.Errorf("%s: %+v", name, got)
		}
		look, ok := LookOf(&tt.row)
		if got := AfterLook(sample.ServiceReport{}, look); ok && got.State != tt.want {
			t.Errorf("%s, at a look: %+v", name, got)
		}
	}
}

func TestAfterLook(t *testing.T) {
	t.Parallel()
	type report = sample.ServiceReport
	steady := report{Service: sample.ServiceServed, State: keepsUp}
	polls := report{Service: sample.ServiceServed, State: busy, Polls: true}
	for name, tt := range map[string]struct {
		report report
		look   Look
		want   sample.ServiceState
	}{
		"the reader stays":                {steady, Look{Readers: 1}, keepsUp},
		"the reader has left":             {steady, Look{}, unserved},
		"it works with the queue closed":  {steady, Look{JustGot: true}, busy},
		"it polls":                        {polls, Look{}, busy},
		"it was away at the sample too":   {report{Service: sample.ServiceServed, State: busy, ReaderAway: true}, Look{}, busy},
		"it hangs":                        {report{Service: sample.ServiceUnserved, State: unserved}, Look{Readers: 1}, unserved},
		"gets are disabled":               {steady, Look{Readers: 1, GetDisabled: true}, unserved},
		"gets are disabled between polls": {polls, Look{GetDisabled: true}, unserved},
		"a known trigger has messages":    {steady, Look{Triggered: true, Depth: 1}, keepsUp},
		"an unknown trigger has messages": {report{}, Look{Triggered: true, Depth: 1}, ""},
		"an unknown reader gets":          {report{}, Look{JustGot: true}, busy},
	} {
		got := AfterLook(tt.report, tt.look)
		isServed := got.Service == sample.ServiceServed // earlier releases read only Service
		if got.State != tt.want || isServed != sample.IsServed(tt.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
