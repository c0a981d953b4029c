package rest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

const inputMessage = "v3/messaging/qmgr/QM1/queue/APP.IN/message"

func (c *client) putText(body string, headers ...string) answer {
	return c.do("POST", inputMessage, body, append([]string{"Content-Type", "text/plain"}, headers...)...)
}

func TestProperties_ComeBackInIBMsForm(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	const numbers = "a;-1;byte,b;-300;short,c;70000;integer,d;5;long,e;0.1;float,f;0.1;double,g;true;boolean"
	for header, want := range map[string]string{
		numbers:                                 numbers,
		`a;"x;y,z \"q\" \\";string,b;"";string`: `a;"x;y,z \"q\" \\";string,b;"";string`,
		`a ; north ; String , b;"7";long`:       `a;"north";string,b;7;long`,
		`a;"string";string`:                     `a;"string";string`,
		`a;string;long`:                         `a;"long";string`, // the form of 0.7.0 wins
		`a;string;x,b;1;long`:                   `a;"x,b;1;long";string`,
		`a;float;1e100`:                         `a;1e+100;double`,
	} {
		if a := c.putText("x", headerProperty, header); a.StatusCode != http.StatusCreated {
			t.Fatalf("%s: %s %s", header, a.Status, a.body)
		}
		if got := c.do("DELETE", inputMessage, "").Header.Get(headerProperty); got != want {
			t.Errorf("%s came back as %s, want %s", header, got, want)
		}
	}
	for _, bad := range []string{"a;128;byte", "a;1e100;float", "a;1;long,b", `a;"open;string`, ";1;long", "a;1;", "a;;1"} {
		c.wantError(c.putText("x", headerProperty, bad), http.StatusBadRequest, "MQWB0302E")
	}
}

func TestLongCorrelationID_FindsItsOwnReply(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	const shared = "o'reilly-order-2027-0102" // 24 bytes
	get := func(id string) answer { return c.do("DELETE", inputMessage+"?correlationId="+url.QueryEscape(id), "") }
	ids := []string{shared + "-1", shared, shared + "-2"}
	for _, id := range ids {
		c.putText(id, headerCorrelID, id)
	}
	if a := get(shared + "-3"); a.StatusCode != http.StatusNoContent {
		t.Errorf("got the reply to %s", a.body)
	}
	if a := c.do("GET", inputMessage+"list?correlationId="+url.QueryEscape(ids[2]), ""); strings.Count(a.body, "messageId") != 1 {
		t.Errorf("the list has not one reply: %s", a.body)
	}
	cut := c.do("GET", strings.Replace(inputMessage, "v3", "v2", 1), "").Header.Get(headerCorrelID)
	for _, id := range []string{ids[2], ids[1]} {
		if a := get(id); a.body != id || a.Header.Get(headerCorrelID) != id || a.Header.Get(headerProperty) != "" {
			t.Errorf("get of %s: %q with %v", id, a.body, a.Header)
		}
	}

	c.putText("from a replier that copies the descriptor", headerCorrelID, idPrefix+cut)
	if a := get(shared + "-3"); !strings.HasPrefix(a.body, "from a replier") {
		t.Errorf("a reply without a whole identifier: %s %q", a.Status, a.body)
	}
	if a := get(idPrefix + cut); a.body != ids[0] {
		t.Errorf("get by the 24 bytes: %s %q", a.Status, a.body)
	}
	c.wantError(get(strings.Repeat("x", maxWholeID+1)), http.StatusBadRequest, "MQWB0302E")
}
