package rest

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

func conformsMessages(t *testing.T, c *client) {
	c.mqsc("DEFINE QLOCAL(MAIL)")
	const path = "/messaging/qmgr/QM1/queue/MAIL/message"
	if a := c.do("DELETE", "v2"+path, ""); a.StatusCode != http.StatusNoContent || a.body != "" {
		t.Errorf("get of an empty queue: %s %q", a.Status, a.body)
	}
	a := c.do("POST", "v2"+path, "grüße", "Content-Type", "text/plain", headerExpiry, "60000", headerPersistence, "persistent", headerReplyTo, "BACK@QM7",
		headerCorrelID, strings.Repeat("ab", 24))
	id := a.Header.Get(headerMessageID)
	if a.StatusCode != http.StatusCreated || a.body != "" || len(id) != 48 || !strings.HasPrefix(id, "414d5120") {
		t.Fatalf("put: %s, id %q, %q", a.Status, id, a.body)
	}
	a = c.do("GET", "v2"+path, "")
	if a.StatusCode != http.StatusOK || a.body != "grüße" || a.Header.Get(headerPersistence) != "persistent" || a.Header.Get(headerReplyTo) != "BACK@QM7" ||
		a.Header.Get(headerCorrelID) != strings.Repeat("ab", 24) || a.Header.Get(headerExpiry) == "unlimited" || a.Header.Get(headerPriority) != "" {
		t.Errorf("browse: %s %v %q", a.Status, a.Header, a.body)
	}
	if a = c.do("GET", "v3"+path+"?messageId=ID:"+id, ""); a.Header.Get(headerMessageID) != "ID:"+id || a.Header.Get(headerPriority) != "0" {
		t.Errorf("browse by id in version 3: %s %v", a.Status, a.Header)
	}
	c.wantError(c.do("GET", "v3"+path+"?messageId="+id, ""), http.StatusBadRequest, "MQWB0302E")
	if a = c.do("GET", "v2"+path+"list", ""); a.body != `{"messages":[{"format":"MQSTR","messageId":"`+id+`"}]}`+"\n" {
		t.Errorf("list: %s", a.body)
	}
	if a = c.do("DELETE", "v2"+path+"?messageId="+strings.Repeat("00", 23)+"01", ""); a.StatusCode != http.StatusNoContent {
		t.Errorf("get of another id: %s", a.Status)
	}
	if a = c.do("DELETE", "v2"+path+"?messageId="+id, ""); a.StatusCode != http.StatusOK || a.body != "grüße" {
		t.Errorf("get: %s %q", a.Status, a.body)
	}
	if a = c.do("GET", "v2"+path+"list", ""); a.body != `{"messages":[]}`+"\n" {
		t.Errorf("list of an empty queue: %s", a.body)
	}
}

func TestMessageProperties(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	c.header["Ibm-Mq-Usr"] = []string{`color;string;"dark; red"`, "count;integer;-7", "ratio;double;0.5", "urgent;boolean;true"}
	const path = "v3/messaging/qmgr/QM1/queue/APP.IN/message"
	if a := c.do("POST", path, "x", "Content-Type", "text/plain", headerPriority, "4", headerCorrelID, "order 4711"); a.StatusCode != http.StatusCreated {
		t.Fatalf("%s %s", a.Status, a.body)
	}
	delete(c.header, "Ibm-Mq-Usr")
	a := c.do("DELETE", path+"?correlationId=order+4711", "")
	want := []string{`color;"dark; red";string,count;-7;long,ratio;0.5;double,urgent;true;boolean`}
	if d := cmp.Diff(want, a.Header.Values(headerProperty)); d != "" || a.Header.Get(headerPriority) != "4" {
		t.Errorf("%s %v\n%s", a.Status, a.Header, d)
	}
	for _, bad := range []string{"color", "color;string", "n;integer;x", "n;short;70000", "n;number;1", `c;string;"open`} {
		c.wantError(c.do("POST", path, "x", "Content-Type", "text/plain", headerProperty, bad), http.StatusBadRequest, "MQWB0302E")
	}
}

// The API cannot return a binary message, so it must leave the message on the queue.
func TestBinaryMessageStays(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	conn, err := c.qm.Connect(t.Context(), api.Appl{Tag: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Disconnect(context.Background()) }()
	if _, err := conn.Put1(t.Context(), mqi.OD{ObjectName: "APP.IN"}, &local.Message{MD: mqi.NewMD(), Body: []byte{0, 1}}, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	const path = "v3/messaging/qmgr/QM1/queue/APP.IN/message"
	c.wantError(c.do("GET", path, ""), http.StatusNotImplemented, "MQWB0303E")
	c.wantError(c.do("DELETE", path, ""), http.StatusNotImplemented, "MQWB0303E")
	if r := c.command(displayDepth); r.CommandResponse[0].Parameters["curdepth"] != 1.0 {
		t.Errorf("%+v", r)
	}
}

func TestMessageFaults(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	put := func(queue string, headers ...string) answer {
		return c.do("POST", "v2/messaging/qmgr/QM1/queue/"+queue+"/message", "x", append([]string{"Content-Type", "text/plain"}, headers...)...)
	}
	c.wantError(put("MISSING"), http.StatusNotFound, "MQWB0300E")
	c.wantError(put("APP.OUT"), http.StatusMethodNotAllowed, "MQWB0303E")
	c.wantError(put("APP.IN", headerExpiry, "soon"), http.StatusBadRequest, "MQWB0302E")
	c.wantError(put("APP.IN", headerPersistence, "yes"), http.StatusBadRequest, "MQWB0302E")
	c.wantError(put("APP.IN", headerCorrelID, "zz"), http.StatusBadRequest, "MQWB0302E")
	c.wantError(c.do("PUT", "v2/messaging/qmgr/QM1/queue/APP.IN/message", ""), http.StatusMethodNotAllowed, "MQWB0005E")
	c.wantError(c.do("POST", "v2/messaging/qmgr/QM1/topic/news/message", "x"), http.StatusNotImplemented, "MQWB0301E")
}

// A get with a wait returns a message that arrives later.
func TestWaitingGet(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	got := make(chan answer, 1)
	go func() { got <- c.do("DELETE", "v2/messaging/qmgr/QM1/queue/APP.IN/message?wait=20000", "") }()
	eventually(t, "the get has opened the queue", func() bool {
		return strings.Contains(c.mqsc("DISPLAY QSTATUS(APP.IN) IPPROCS").Responses[0].String(), "IPPROCS(1)")
	})
	if a := c.do("POST", "v2/messaging/qmgr/QM1/queue/APP.IN/message", "late", "Content-Type", "text/plain"); a.StatusCode != http.StatusCreated {
		t.Fatal(a.Status)
	}
	if a := <-got; a.body != "late" {
		t.Errorf("%s %q", a.Status, a.body)
	}
}
