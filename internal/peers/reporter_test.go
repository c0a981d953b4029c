package peers

import (
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
)

func TestApplyReading(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		sampled, now       int // readers
		polls, getDisabled bool
		served             bool
	}{
		"the reader stays":                    {sampled: 1, now: 1, served: true},
		"the reader has left":                 {sampled: 1},
		"a polling reader has left":           {sampled: 1, polls: true, served: true},
		"gets are disabled":                   {sampled: 1, now: 1, getDisabled: true},
		"gets are disabled between two polls": {polls: true, getDisabled: true},
	} {
		q := httpapi.PeerQueue{IPProcs: tt.sampled, Polls: tt.polls, Service: "served", State: "busy"}
		ApplyReading(&q, &situations.Row{}, tt.now, tt.getDisabled)
		// Earlier releases read only Service.
		if (q.State == "busy") != tt.served || (q.Service == "served") != tt.served || q.IPProcs != tt.now {
			t.Errorf("%s: %+v", name, q)
		}
	}
}

func TestApplyReading_VerdictOlderThanTheSample(t *testing.T) {
	t.Parallel()
	q := httpapi.PeerQueue{Service: "served", State: "keeps_up"}
	ApplyReading(&q, &situations.Row{}, 0, false)
	if q.State != "unserved" {
		t.Errorf("%+v", q)
	}
}
