package daemon

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
)

// A daemon of an earlier release sends no conclusion, and its silence must not count as "nobody is needed".
func TestNoteOf_PeerOfEarlierRelease(t *testing.T) {
	t.Parallel()
	none, stranded := "", "5 messages stranded"
	for _, c := range []struct {
		queue httpapi.PeerQueue
		want  string
	}{
		{httpapi.PeerQueue{Service: "unserved", CurDepth: 5, NeedsPerson: &stranded}, stranded},
		{httpapi.PeerQueue{Service: "unserved", CurDepth: 5, NeedsPerson: &none}, ""},
		{httpapi.PeerQueue{Service: "unserved", CurDepth: 5}, "its daemon is too old"},
		{httpapi.PeerQueue{Service: "unserved"}, ""},
		{httpapi.PeerQueue{Service: "served", CurDepth: 5}, ""},
	} {
		if got := noteOf(&peers.Report{PeerQueue: c.queue}); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q, want %q", c.queue, got, c.want)
		}
	}
}
