package protection

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/protection/rating"
)

func TestJudge_SlowHeartbeat(t *testing.T) {
	t.Parallel()
	within := func(maxWait string) string {
		return "availability: {queue: Q, by: priority, max_wait: " + maxWait + "}"
	}
	const formula = "{name: S, watch: {queue: Q}, formula: IPPROCS == 0, actions: [{priority: 0}], on_clear: revert}"
	for name, c := range map[string]struct {
		rule, heartbeat, keepAlive, cluster string
		connect                             config.Connect
		wantFix, wantTime                   string
	}{
		"IBM's default":           {within("1m"), "300", "AUTO", "C1", config.MQI, "HBINT(15)", "for about 6 min"},
		"a formula":               {formula, "300", "AUTO", "C1", config.MQI, "HBINT(15)", "for about 6 min"},
		"KAINT on IBM MQ":         {within("1m"), "300", "2", "C1", config.RunMQSC, "HBINT(15)", "for about 6 min"},
		"as long as max_wait":     {within("1m"), "30", "AUTO", "C1", config.MQI, "HBINT(15)", "for about 1 min"},
		"a short max_wait":        {within("12s"), "20", "AUTO", "C1", config.MQI, "HBINT(10)", "for about 40 s"},
		"no heartbeat":            {within("1h"), "0", "AUTO", "C1", config.MQI, "HBINT(60)", "until TCP gives up"},
		"the advised one":         {within("1m"), "15", "AUTO", "C1", config.MQI, "", ""},
		"the shortest safe one":   {within("12s"), "10", "AUTO", "C1", config.MQI, "", ""},
		"a long max_wait":         {within("10m"), "300", "AUTO", "C1", config.MQI, "", ""},
		"another cluster":         {within("1m"), "300", "AUTO", "C2", config.MQI, "", ""},
		"embedded, by plain MQSC": {within("1m"), "300", "AUTO", "C1", config.Local, "KAINT(2)", "for about 6 min"},
		"embedded, by a file":     {within("1m"), "300", "2", "C1", config.Local, "", ""},
	} {
		w := newFixture(t, c.rule)
		w.row.Env, w.Config.QueueManager.Connect = w.env, c.connect
		w.Receivers = []map[string]string{{"CHANNEL": "TO.QM2", "CLUSTER": c.cluster, "HBINT": c.heartbeat, "KAINT": c.keepAlive}}
		var got Gap
		for _, gap := range Judge(&w.Facts)[0].Gaps {
			if gap.Code == rating.SlowHeartbeat && gap.Level == rating.Advice {
				got = gap
			}
		}
		if strings.TrimPrefix(got.Fix, "ALTER CHANNEL('TO.QM2') CHLTYPE(CLUSRCVR) ") != c.wantFix || !strings.Contains(got.Text, c.wantTime) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
