package sampler

import (
	"errors"
	"testing"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

func TestIBM_SampleFails_ConnectionIsDropped(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	s := NewSource(link, SourceOptions{QMgr: "QM2"})
	if _, err := s.Sample(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.Failing, f.Err = "DISPLAY", mqi.MQRC_CONNECTION_BROKEN
	obs, err := s.Sample(t.Context())
	if _, _, lost := link.Conn(); obs != nil || !errors.Is(err, f.Err) || lost == nil || !s.Latest().Stale {
		t.Errorf("%+v, %v; link error: %v", obs, err, lost)
	}
}

func TestSample_RecordsRefused_TheLeaseEntryIsUnknown(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	var got *backend.Records
	source := NewSource(link, SourceOptions{QMgr: "QM2", OnRecords: func(_ *sample.Observation, r *backend.Records) { got = r }})
	for failing, unknown := range map[string]bool{"": false, "DISPLAY NAMELIST": true} {
		f.Failing, f.Refusal = failing, "AMQ8149S: IBM MQ object damaged."
		if _, err := source.Sample(t.Context()); err != nil || (got.Entry() == nil) != unknown {
			t.Errorf("%q fails: entry %+v, %v", failing, got.Entry(), err)
		}
	}
}
