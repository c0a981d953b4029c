package cli

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/rivo/uniseg"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

// The most used tables fit an 80-column terminal.
func TestTables_Fit80Columns(t *testing.T) {
	t.Parallel()
	put, n, at := "DISABLED", 5000, time.Now()
	status := apitype.Status{
		QMgr: "QM2", NotReady: "no sample of QM2 yet: MQCONN QM2: MQRC_Q_MGR_NAME_ERROR (2058): there is no folder /var/lib/situationd/qmgrs/QM2",
		Warnings: []apitype.Warning{{Code: catalog.WatchesNothing, Situation: "OrdersPileUp", Text: "it finds nothing to watch: SHOP has no queue ORDER.IN; did you mean ORDERS.IN?"}},
		Items:    []apitype.Item{{Situation: "MQQueueDisable", QMgr: "QM2", Queue: "ORDERS.INCOMING", State: "recovering", Verdict: "unknown", Since: &at, Held: []string{"last_instance", "repository stale"}, Intent: "redistribute"}},
		Queues:   []apitype.Queue{{Queue: "ORDERS.INCOMING", Cluster: "PRODUCTION", QMgr: "QM2", Source: "repository", IPProcs: &n, OPProcs: &n, CurDepth: &n, Put: &put, ClwlRank: &n, ClwlPrty: &n, AgeS: 12.3}},
		Jobs:     []apitype.Job{{Queue: "ORDERS.INCOMING", QMgr: "QM2", State: "running", Moved: 123456, Remaining: 123456, Rate: 5200}},
	}
	var out bytes.Buffer
	if err := writeStatusTable(&out, &status, 80); err != nil {
		t.Fatal(err)
	}
	for _, g := range sample.Groups() {
		if err := writeAttributes(&out, sample.AttributeTable(g), 80); err != nil {
			t.Fatal(err)
		}
	}
	for line := range strings.SplitSeq(out.String(), "\n") {
		if uniseg.StringWidth(line) > 80 {
			t.Errorf("%d columns: %s", uniseg.StringWidth(line), line)
		}
	}
}
