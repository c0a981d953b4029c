package rest

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestQueueResource(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	const path = "v1/admin/qmgr/QM1/queue"
	if a := c.do("GET", path+"/APP.IN", ""); a.body != `{"queue":[{"name":"APP.IN","type":"local"}]}`+"\n" {
		t.Errorf("%s %s", a.Status, a.body)
	}
	if a := c.do("GET", path+"?type=local&name=APP.*&status=status.currentDepth", ""); a.body !=
		`{"queue":[{"name":"APP.IN","status":{"currentDepth":0},"type":"local"},{"name":"APP.OUT","status":{"currentDepth":0},"type":"local"}]}`+"\n" {
		t.Errorf("%s %s", a.Status, a.body)
	}
	if a := c.do("GET", path+"/APP.FAR", ""); !strings.Contains(a.body, `"remote":{"qmgrName":"QM9","queueName":"X","transmissionQueueName":"APP.IN"}`) {
		t.Errorf("%s %s", a.Status, a.body)
	}
	a := c.do("POST", path, `{"name":"R.1","type":"local","storage":{"maximumDepth":12},"general":{"inhibitGet":true,"description":"made"},"trigger":{"enabled":true},"events":{"depth":{"highEnabled":true}}}`)
	if a.StatusCode != http.StatusCreated || !strings.HasSuffix(a.Header.Get("Location"), "/queue/R.1") {
		t.Fatalf("%s %s", a.Status, a.body)
	}
	if a = c.do("PATCH", path+"/R.1", `{"general":{"inhibitGet":false},"trigger":{"enabled":false}}`); a.StatusCode != http.StatusNoContent {
		t.Errorf("%s %s", a.Status, a.body)
	}
	a = c.do("GET", path+"/R.1?attributes=*&status=*", "")
	var got struct{ Queue []map[string]any }
	if err := json.Unmarshal([]byte(a.body), &got); err != nil {
		t.Fatalf("%v: %s", err, a.body)
	}
	q := got.Queue[0]
	if d := cmp.Diff(map[string]any{"description": "made", "inhibitGet": false, "inhibitPut": false, "isTransmissionQueue": false}, q["general"]); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(map[string]any{"highEnabled": true, "fullEnabled": true, "lowEnabled": false, "highPercentage": 80.0, "lowPercentage": 20.0}, q["events"].(map[string]any)["depth"]); d != "" {
		t.Error(d)
	}
	if q["trigger"].(map[string]any)["enabled"] != false || q["cluster"].(map[string]any)["workloadQueueUse"] != "asQmgr" || q["status"].(map[string]any)["openInputCount"] != 0.0 {
		t.Error(a.body)
	}
	c.wantError(c.do("POST", path, `{"name":"R.1"}`), http.StatusBadRequest, "MQWB0004E")
	c.wantError(c.do("PATCH", path+"/R.1", `{"general":{"colour":"red"}}`), http.StatusBadRequest, "MQWB0120E")
	c.wantError(c.do("PATCH", path+"/R.1", `{"general":{"inhibitGet":"maybe"}}`), http.StatusBadRequest, "MQWB0120E")
	if a = c.do("DELETE", path+"/R.1?purge", ""); a.StatusCode != http.StatusNoContent {
		t.Errorf("%s %s", a.Status, a.body)
	}
	c.wantError(c.do("GET", path+"/R.1", ""), http.StatusNotFound, "MQWB0102E")
	c.wantError(c.do("DELETE", path+"/R.1", ""), http.StatusNotFound, "MQWB0102E")
	c.wantError(c.do("GET", "v2/admin/qmgr/QM1/queue", ""), http.StatusNotFound, "MQWB0007E")
}

func TestQueueResource_RejectsUnknownTypes(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	const path = "v1/admin/qmgr/QM1/queue"
	for _, name := range []string{"QLOCAL", "QALIAS", "QCLUSTER", "topic"} {
		c.wantError(c.do("GET", path+"?type="+name, ""), http.StatusBadRequest, "MQWB0007E")
		c.wantError(c.do("POST", path, `{"name":"R.1","type":"`+name+`"}`), http.StatusBadRequest, "MQWB0007E")
		c.wantError(c.do("PATCH", path+"/APP.IN", `{"type":"`+name+`"}`), http.StatusBadRequest, "MQWB0007E")
	}
	c.wantError(c.do("GET", path+"/R.1", ""), http.StatusNotFound, "MQWB0102E")
}

func TestChannelResource(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	a := c.do("GET", "v1/admin/qmgr/QM1/channel/TO.QM1", "")
	if a.body != `{"channel":[{"clusterReceiver":{"clusterName":"C1","clusterNamelist":"","connection":[{"host":"127.0.0.1","port":1}]},"name":"TO.QM1","type":"clusterReceiver"}]}`+"\n" {
		t.Errorf("%s %s", a.Status, a.body)
	}
	if a = c.do("GET", "v1/admin/qmgr/QM1/channel?name=APP.*", ""); a.body != `{"channel":[]}`+"\n" {
		t.Errorf("channels of clients: %s", a.body)
	}
	if a = c.do("GET", "v1/admin/qmgr/QM1/subscription", ""); a.body != `{"subscription":[]}`+"\n" {
		t.Error(a.body)
	}
}
