package daemon

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The formula's samples show the reader before the built-in rule has judged it.
func TestReturningReader_BesideAQuickFormula_HasNotStalled(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newGatewaySite(t, "http://alerts.example", &switchedAlertmanager{})
		s.must(s.daemon.stop())
		s.write("rules.yaml", `version: 3
situations:
  - availability: {queue: HERE, by: priority}
  - {name: Quick, watch: {queue: HERE}, formula: CURDEPTH > 9, sample: 1s, actions: [{event: deep}]}
`)
		s.mqsc("GW", "DEFINE QLOCAL(HERE) MONQ(MEDIUM) CLUSTER(C1) CLWLPRTY(5)")
		s.startDaemon()
		s.send("HERE")
		time.Sleep(2*time.Minute + 1500*time.Millisecond)
		reader, err := s.running["GW"].Connect(t.Context(), api.Appl{Tag: "back"})
		s.must(err)
		_, _, err = reader.Open(t.Context(), mqi.OD{ObjectName: "HERE"}, mqi.MQOO_INPUT_SHARED)
		s.must(err)
		for second := range 10 {
			time.Sleep(time.Second)
			worst := s.daemon.Status().Attention.Problems[0]
			if worst.Note != "messages are late, and the reader is recovering" || !strings.HasPrefix(worst.Helps, "Wait.") {
				t.Fatalf("after %d s: %+v", second+1, worst)
			}
		}
	})
}
