package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// serveMovesByName answers as the queue's name suggests.
func serveMovesByName(w http.ResponseWriter, r *http.Request) {
	ask := apitype.RedistributeRequest{Queue: r.URL.Query().Get("queue")}
	_ = json.NewDecoder(r.Body).Decode(&ask) // a forecast has no body
	isCancel := strings.HasSuffix(r.URL.Path, "/cancel")
	answer := `"state":"empty","moved":2,"to":{"QM2":2}`
	switch {
	case strings.HasPrefix(ask.Queue, "READ"):
		http.Error(w, `{"error":"an application reads `+ask.Queue+`"}`, http.StatusConflict)
		return
	case isCancel && ask.Queue != "MOVING":
		http.Error(w, `{"error":"nothing moves"}`, http.StatusNotFound)
		return
	case isCancel:
		answer = `"moved_for":["anna"]`
	case r.Method == http.MethodGet:
		answer = fmt.Sprintf(`"depth":2,"move":2,"backed_out_messages":{"count":1,"messages":[{"msg_id":"AB","backout_count":%d}]}`, len(ask.Queue))
	case ask.Queue == "CANCELLED":
		answer = `"state":"cancelled","reason":"cancelled by anna"`
	case ask.Queue == "HELD":
		answer = `"state":"cancelled","reason":"on hold by anna"`
	case ask.Queue == "BOUND":
		answer = `"state":"left","remaining":3,"left":{"bound":3},"in_doubt":true`
	}
	fmt.Fprintf(w, `{"qmgr":"QM3","queue":%q,"over":true,%s}`, ask.Queue, answer)
}

func numberedQueues(n int) (queues []string) {
	for i := range n {
		queues = append(queues, fmt.Sprintf("APP.Q%02d", i))
	}
	return queues
}

func TestRedistribute_SeveralQueues(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(serveMovesByName))
	defer server.Close()
	thirty := strings.Join(numberedQueues(30), " ")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{thirty + " APP.Q01", 0, `^30 queues on QM3: 60 messages moved, 0 there now\n +60  to QM2\n$`},
		{"READ1 HELD A READ2", 5, `2 messages moved.*\n.*\nREAD1, READ2: .*reads <queue>\nHELD: on hold by anna\n.*3 of 4 queues\n$`},
		{"A BOUND", 0, `3  stay: bound .* \(BOUND\)\nBOUND: it is unknown whether`},
		{"A CANCELLED B C", 1, `(?s)2 messages moved.*\nB, C: not started`},
		{"A MOVING --cancel", 0, `^MOVING: the run of anna ends.*\n$`},
		{"A B --cancel", 1, `^A, B: .*nothing moves`},
		{thirty + " POISONOUS --dry-run", 0, `62 would move.*\n31 messages were.*\n  POISONOUS  MsgId AB  backout count 9\n(.*\n){9}  and 21 more`},
		{"READ1 A -o jsonl", 5, `^{"queue":"READ1","exit_code":5,"error":.*\n{"queue":"A","exit_code":0,"run":{`},
		{"A A -o json", 0, `^{\s+"queues": \[`},
	} {
		var out bytes.Buffer
		code := Run(t.Context(), strings.Fields("situationd redistribute --url "+server.URL+" "+c.args), &cmdutil.Env{Stdout: &out, Stderr: &out})
		if code != c.code || !regexp.MustCompile(c.want).Match(out.Bytes()) {
			t.Errorf("%s: exit code %d, want %d and %s in\n%s", c.args, code, c.code, c.want, &out)
		}
	}
}

func TestIsCancelledByPerson_IgnoresTheWordsOfAHold(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]bool{
		"cancelled by anna, at the end of a unit of work":    true,
		"bert has put PAY on hold: order cancelled by sales": false,
	} {
		if m := (queueMove{Run: &apitype.Redistribution{State: "cancelled", Reason: reason}}); m.isCancelledByPerson() != want {
			t.Errorf("%s: want %t", reason, want)
		}
	}
}
