package rest

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const displayDepth = `{"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"APP.IN","responseParameters":["CURDEPTH"]}`

// Each subtest checks one behaviour of mqweb that clients rely on.
func TestConformance(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	for name, test := range map[string]func(*testing.T, *client){
		"keys are lower case and numbers are numbers":           conformsKeys,
		"success has neither message nor error":                 conformsSuccess,
		"nothing found is 200 with reason codes":                conformsNothingFound,
		"an unknown queue manager is 404":                       conformsUnknownManager,
		"keywords are case-insensitive":                         conformsCase,
		"commands need not be complete":                         conformsTolerance,
		"all versions run commands":                             conformsVersions,
		"queue manager state, with or without a trailing slash": conformsManager,
		"the CSRF header is required":                           conformsCSRF,
		"messages":                                              conformsMessages,
		"media types":                                           conformsMediaTypes,
		"segments are decoded one by one":                       conformsEncoding,
		"where, type and cluster select":                        conformsSelectors,
		"the gateway":                                           conformsGateway,
		"plain text commands":                                   conformsText,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mine := *c
			mine.t = t
			test(t, &mine)
		})
	}
}

func conformsKeys(t *testing.T, c *client) {
	a := c.do("POST", "v2/admin/action/qmgr/QM1/mqsc", displayDepth, "Content-Type", "application/json")
	want := `{"commandResponse":[{"completionCode":0,"reasonCode":0,"parameters":{"curdepth":0,"queue":"APP.IN","type":"QLOCAL"}}],"overallCompletionCode":0,"overallReasonCode":0}` + "\n"
	if d := cmp.Diff(want, a.body); d != "" {
		t.Error(d)
	}
	if got := a.Header.Get("Content-Type"); got != "application/json; charset=utf-8" {
		t.Errorf("Content-Type %q", got)
	}
}

func conformsSuccess(t *testing.T, c *client) {
	r := c.command(`{"type":"runCommandJSON","command":"define","qualifier":"qlocal","name":"NEW","parameters":{"maxdepth":9,"replace":"yes","share":"yes","notrigger":"yes","descr":"a 'new' one"}}`)
	if d := cmp.Diff(reply{CommandResponse: []item{{}}}, r); d != "" {
		t.Error(d)
	}
	r = c.command(`{"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"NEW","responseParameters":["maxdepth","descr","share","trigger"]}`)
	want := map[string]any{"queue": "NEW", "type": "QLOCAL", "maxdepth": 9.0, "descr": "a 'new' one", "share": "YES", "trigger": "NO"}
	if d := cmp.Diff(want, r.CommandResponse[0].Parameters); d != "" || r.CommandResponse[0].Message != nil {
		t.Error(d)
	}
}

func conformsNothingFound(t *testing.T, c *client) {
	for qualifier, want := range map[string]int{"qlocal": 2085, "chstatus": 3065} {
		r := c.command(`{"type":"runCommandJSON","command":"display","qualifier":"` + qualifier + `","name":"FAKE","responseParameters":["all"]}`)
		if len(r.CommandResponse) != 1 || r.CommandResponse[0].ReasonCode != want || r.CommandResponse[0].Parameters != nil || len(r.CommandResponse[0].Message) != 1 ||
			r.OverallCompletionCode != 2 || r.OverallReasonCode != 3008 {
			t.Errorf("%s: %+v", qualifier, r)
		}
	}
}

func conformsUnknownManager(_ *testing.T, c *client) {
	c.wantError(c.do("POST", "v1/admin/action/qmgr/qm1/mqsc", displayDepth), http.StatusNotFound, "MQWB0009E")
	c.wantError(c.do("GET", "v1/admin/qmgr/QM7", ""), http.StatusNotFound, "MQWB0009E")
	c.wantError(c.do("GET", "v1/admin/action/qmgr/QM1", ""), http.StatusNotFound, "MQWB0007E")
}

func conformsCase(t *testing.T, c *client) {
	r := c.command(`{"type":"runCommandJSON","command":"DISPLAY","qualifier":"QLocal","name":"APP.IN","responseParameters":["CurDepth","ALL"]}`)
	if r.CommandResponse[0].Parameters["maxdepth"] != 7.0 {
		t.Errorf("%+v", r)
	}
	r = c.command(`{"type":"runCommandJSON","command":"Alter","qualifier":"qlocal","name":"APP.IN","parameters":{"GET":"enabled","maxDepth":"7"}}`)
	if r.OverallCompletionCode != 0 {
		t.Errorf("%+v", r)
	}
}

// Clients omit parameters that MQSC requires, and display object types that the engine does not implement.
func conformsTolerance(t *testing.T, c *client) {
	if r := c.command(`{"type":"runCommandJSON","command":"ALTER","qualifier":"CHANNEL","name":"APP.SVRCONN","parameters":{"DESCR":"x"}}`); r.OverallCompletionCode != 0 {
		t.Errorf("without CHLTYPE: %+v", r)
	}
	if r := c.command(`{"type":"runCommandJSON","command":"DISPLAY","qualifier":"TOPIC","name":"NO.SUCH*"}`); r.CommandResponse[0].ReasonCode != 2085 {
		t.Errorf("topics: %+v", r)
	}
}

func conformsVersions(t *testing.T, c *client) {
	for _, v := range []string{"v1", "v2", "v3"} {
		if r := c.read(c.do("POST", v+"/admin/action/qmgr/QM1/mqsc", displayDepth)); len(r.CommandResponse) != 1 {
			t.Errorf("%s: %+v", v, r)
		}
	}
	c.wantError(c.do("POST", "v4/admin/action/qmgr/QM1/mqsc", displayDepth), http.StatusNotFound, "MQWB0007E")
}

func conformsManager(t *testing.T, c *client) {
	for _, path := range []string{"v2/admin/qmgr", "v2/admin/qmgr/", "v3/admin/qmgr/QM1", "v1/admin/qmgr/?state=running"} {
		if a := c.do("GET", path, ""); a.StatusCode != http.StatusOK || a.body != `{"qmgr":[{"name":"QM1","state":"running"}]}`+"\n" {
			t.Errorf("%s: %s %s", path, a.Status, a.body)
		}
	}
	a := c.do("GET", "v3/admin/qmgr/QM1?status=*", "")
	if !strings.Contains(a.body, `"channelInitiatorState":"running"`) || !strings.Contains(a.body, `Z"`) {
		t.Error(a.body)
	}
	if a := c.do("GET", "v3/admin/installation", ""); !strings.Contains(a.body, `"version":"9.3.0.0"`) {
		t.Error(a.body)
	}
}

func conformsCSRF(t *testing.T, c *client) {
	c.wantError(c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", displayDepth, headerCSRF, "-"), http.StatusForbidden, "MQWB0100E")
	if a := c.do("GET", "v3/admin/qmgr", "", headerCSRF, "-"); a.StatusCode != http.StatusOK {
		t.Errorf("GET: %s", a.Status)
	}
	if a := c.do("POST", "v3/login", `{"username":"u","password":"p"}`, headerCSRF, "-"); a.StatusCode != http.StatusNoContent {
		t.Errorf("login: %s", a.Status)
	}
}

func conformsSelectors(t *testing.T, c *client) {
	r := c.command(`{"type":"runCommandJSON","command":"display","qualifier":"queue","name":"APP.*","parameters":{"where":"maxdepth eq 7"},"responseParameters":["maxdepth"]}`)
	if len(r.CommandResponse) != 1 || r.CommandResponse[0].Parameters["queue"] != "APP.IN" {
		t.Errorf("where: %+v", r)
	}
	r = c.command(`{"type":"runCommandJSON","command":"display","qualifier":"qstatus","name":"SYSTEM.ADMIN.COMMAND.QUEUE","parameters":{"type":"handle"},"responseParameters":["all"]}`)
	objects, _ := r.CommandResponse[0].Parameters["objects"].([]any)
	if len(objects) != 1 {
		t.Fatalf("handles: %+v", r)
	}
	if one, _ := objects[0].(map[string]any); one["appltag"] != "amqpcsea" || one["input"] != "SHARED" {
		t.Errorf("handles: %+v", r)
	}
	r = c.command(`{"type":"runCommandJSON","command":"display","qualifier":"clusqmgr","name":"*","parameters":{"cluster":"C1"},"responseParameters":["qmtype","suspend"]}`)
	if len(r.CommandResponse) != 1 || r.CommandResponse[0].Parameters["qmtype"] != "REPOS" {
		t.Errorf("cluster: %+v", r)
	}
	r = c.command(`{"type":"runCommandJSON","command":"display","qualifier":"namelist","name":"CLUSTERS","responseParameters":["names"]}`)
	if d := cmp.Diff([]any{"C1", "C2"}, r.CommandResponse[0].Parameters["names"]); d != "" {
		t.Error(d)
	}
	r = c.command(`{"type":"runCommandJSON","command":"display","qualifier":"conn","name":"*","parameters":{"type":"all"},"responseParameters":["all"]}`)
	if i := slices.IndexFunc(r.CommandResponse, func(i item) bool { return i.Parameters["appltag"] == "amqpcsea" }); i < 0 || len(r.CommandResponse[i].Parameters["objects"].([]any)) != 1 {
		t.Errorf("connections: %+v", r)
	}
}

func conformsGateway(t *testing.T, c *client) {
	a := c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", displayDepth, headerGateway, "QM1")
	if r := c.read(a); len(r.CommandResponse) != 1 || a.Header.Get(headerGateway) != "QM1" {
		t.Errorf("%+v", r)
	}
	c.wantError(c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", displayDepth, headerGateway, "QM9"), http.StatusNotFound, "MQWB0009E")
	if a := c.do("POST", "v3/admin/action/qmgr/QM9/mqsc", displayDepth, headerGateway, "QM1"); a.StatusCode < 400 {
		t.Errorf("a queue manager that cannot be reached: %s %s", a.Status, a.body)
	}
}

func conformsText(t *testing.T, c *client) {
	r := c.command(`{"type":"runCommand","parameters":{"command":"DISPLAY QLOCAL(APP.*) MAXDEPTH"}}`)
	if len(r.CommandResponse) != 2 || r.CommandResponse[0].Text[0] != "AMQ8409I: Display Queue details.   QUEUE(APP.IN)   TYPE(QLOCAL)   MAXDEPTH(7)" {
		t.Errorf("%+v", r)
	}
	r = c.command(`{"type":"runCommand","parameters":{"command":"DISPLAY QLOCAL(FAKE)"}}`)
	if r.OverallReasonCode != 3008 || r.CommandResponse[0].ReasonCode != 2085 || r.CommandResponse[0].Text[0] != "AMQ8147E: IBM MQ object FAKE not found." {
		t.Errorf("%+v", r)
	}
	if r = c.command(`{"type":"runCommand","parameters":{"command":"DROP TABLE"}}`); r.OverallCompletionCode != 2 {
		t.Errorf("%+v", r)
	}
}

func conformsEncoding(t *testing.T, c *client) {
	body := `{"type":"runCommandJSON","command":"display","qualifier":"qlocal","name":"lower/case%","responseParameters":["descr"]}`
	if r := c.command(body); r.CommandResponse[0].Parameters["descr"] != "odd name" {
		t.Errorf("%+v", r)
	}
	if a := c.do("POST", "v3/admin/action/qmgr/%51M1/mqsc", body); a.StatusCode != http.StatusOK {
		t.Errorf("an encoded name: %s", a.Status)
	}
	if a := c.do("POST", "v2/messaging/qmgr/QM1/queue/lower%2Fcase%25/message", "x", "Content-Type", "text/plain"); a.StatusCode != http.StatusCreated {
		t.Errorf("%s %s", a.Status, a.body)
	}
	if a := c.do("GET", "v1/admin/qmgr/QM1/queue/lower%2Fcase%25?attributes=general.description", ""); !strings.Contains(a.body, "odd name") {
		t.Errorf("%s %s", a.Status, a.body)
	}
	c.wantError(c.do("GET", "v1/admin/qmgr/QM1/queue/lower/case%25", ""), http.StatusNotFound, "MQWB0007E")
}

func conformsMediaTypes(t *testing.T, c *client) {
	path := "v1/messaging/qmgr/QM1/queue/NEWS/message"
	c.mqsc("DEFINE QLOCAL(NEWS)")
	for _, media := range []string{"text/plain", "text/plain;charset=utf-8", "text/plain; charset=UTF-8", "application/json"} {
		if a := c.do("POST", path, "x", "Content-Type", media); a.StatusCode != http.StatusCreated {
			t.Errorf("%s: %s %s", media, a.Status, a.body)
		}
	}
	c.wantError(c.do("POST", path, "x", "Content-Type", "application/octet-stream"), http.StatusUnsupportedMediaType, "MQWB0306E")
	c.wantError(c.do("POST", path, "x", "Content-Type", "text/plain;charset=latin1"), http.StatusUnsupportedMediaType, "MQWB0305E")
	c.wantError(c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", displayDepth, "Content-Type", "text/xml"), http.StatusUnsupportedMediaType, "MQWB0306E")
}

// KEDA's scaler requests a queue depth, and treats any "message" in the first item as a failure.
func TestKEDAScaler(t *testing.T) {
	t.Parallel()
	c := newClient(t, users(t))
	c.header = http.Header{"Ibm-Mq-Rest-Csrf-Token": {"value"}, "Content-Type": {"application/json"}}
	for range 3 {
		a := c.do("POST", "v2/messaging/qmgr/QM1/queue/APP.IN/message", "order", "Content-Type", "text/plain", "Authorization", "Basic YWRtaW46c2VjcmV0")
		if a.StatusCode != http.StatusCreated {
			t.Fatal(a.Status)
		}
	}
	depth := func(queue string) (int, []string) {
		a := c.do("POST", "v2/admin/action/qmgr/QM1/mqsc",
			`{"type": "runCommandJSON", "command": "display", "qualifier": "qlocal", "name": "`+queue+`", "responseParameters" : ["CURDEPTH"]}`, "Authorization", "Basic YWRtaW46c2VjcmV0")
		var r struct {
			CommandResponse []struct {
				Parameters *struct{ Curdepth int }
				Message    []string
			}
		}
		if err := json.Unmarshal([]byte(a.body), &r); err != nil || len(r.CommandResponse) == 0 {
			t.Fatalf("%v: %s", err, a.body)
		}
		first := r.CommandResponse[0]
		if first.Parameters == nil {
			return -1, first.Message
		}
		return first.Parameters.Curdepth, first.Message
	}
	if n, message := depth("APP.IN"); n != 3 || len(message) > 0 {
		t.Errorf("depth %d, %q", n, message)
	}
	if n, message := depth("MISSING"); n != -1 || len(message) == 0 {
		t.Errorf("a queue that is not there: depth %d, %q", n, message)
	}
}
