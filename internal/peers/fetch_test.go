package peers

import (
	"bufio"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// cannedPeer answers each request with the next of its responses.
type cannedPeer []cannedResponse

type cannedResponse struct{ status, body string }

func (c *cannedPeer) RoundTrip(r *http.Request) (*http.Response, error) {
	next := (*c)[0]
	*c = (*c)[1:]
	return http.ReadResponse(bufio.NewReader(strings.NewReader("HTTP/1.0 "+next.status+"\r\n\r\n"+next.body)), r)
}

func TestRequestReports_OddAnswers(t *testing.T) {
	t.Parallel()
	for want, answers := range map[string]cannedPeer{
		"QM\ufffd[2J 3":   {{"200 OK", `{"protocol":6,"qmgr":"QM\u001b[2J\n3"}`}},
		"500 \ufffd[2J":   {{"500 \x1b[2J", ""}},
		"200,000 entries": {{"200 OK", `{"qmgr":"QM3","queues":[` + strings.Repeat("{},", maxEntries) + `{}]}`}},
		"not a daemon":    {{"404 Not Found", ""}},
		"http://peer: the daemon's release is older than 0.10.0": {{"200 OK", `{"protocol":5,"qmgr":"QM3","role":"acts"}`}},
		"QM3 acts <nil>": {{"200 OK", `{"protocol":7,"qmgr":"QM3","role":"acts"}`}},
	} {
		status, err := newPeer("http://peer", "", &http.Client{Transport: &answers}).requestReports(t.Context(), nil, fromSample)
		if got := fmt.Sprintln(status.QMgr, status.Role, err); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
