//go:build integration

package mailtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/e2e/proctest"
)

// request has the fields that the tests read in the requests to any service.
type request struct {
	path string

	Action  string `json:"event_action"`
	Key     string `json:"dedup_key"`
	Payload struct {
		Summary string
		Details texts `json:"custom_details"`
	}
	Alias, Message, Description string
	Attachments                 []struct {
		Title, Text string
		Markdown    []string `json:"mrkdwn_in"`
		Content     struct{ Body []struct{ Text string } }
	}
}

// service is a receiver whose lines stand in a comment of the shipped file.
type service struct {
	key string
	// address replaces the placeholder of those lines. MOCK stands for the mock, so no request leaves the host.
	placeholder, address string
	isNew                bool // Debian's Alertmanager lacks it
	read                 func(r *request) (subject, text string)
	// closes reports whether a request ends the incident of the first. It is nil for a chat, which gets a message.
	closes func(first, r *request) bool
}

// jiraAlerts is the path at which Jira Service Management creates and closes alerts.
const jiraAlerts = "/jsm/ops/integration/v2/alerts"

var services = []service{{
	key: "pagerduty_configs", placeholder: "KEY", address: `key, url: "MOCK/"`,
	read:   func(r *request) (string, string) { return r.Payload.Summary, r.Payload.Details["firing"] },
	closes: func(first, r *request) bool { return r.Action == "resolve" && r.Key == first.Key },
}, {
	key: "opsgenie_configs", placeholder: `"https://api.atlassian.com/`, address: `"MOCK/`,
	read:   func(r *request) (string, string) { return r.Message, r.Description },
	closes: func(first, r *request) bool { return r.path == jiraAlerts+"/"+first.Alias+"/close" },
}, {
	key: "slack_configs", placeholder: "URL", address: `"MOCK/"`,
	read: func(r *request) (string, string) {
		if a := r.Attachments[0]; !slices.Contains(a.Markdown, "text") {
			return a.Title, a.Text
		}
		return "", "the text is sent as markup"
	},
}, {
	key: "msteamsv2_configs", placeholder: "URL", address: `"MOCK/"`, isNew: true,
	read: func(r *request) (string, string) {
		body := r.Attachments[0].Content.Body
		return body[0].Text, body[1].Text
	},
}}

// start runs an Alertmanager with the service's lines, and returns a function that waits for the mock's next POST.
func (s *service) start(t *testing.T) (am *alertmanager, next func() *request) {
	t.Helper()
	program := debians
	if s.isNew {
		program = os.Getenv("NEWER_ALERTMANAGER")
	}
	if program == "" {
		t.Skip("NEWER_ALERTMANAGER names no Alertmanager of 0.28.1 or later; .ci/soak paging builds one")
	}
	requests := make(chan *request, 100)
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost { // no service documents an update
			t.Errorf("the service refuses %s %s", r.Method, r.URL.Path)
			http.NotFound(w, r)
			return
		}
		got := &request{path: r.URL.Path}
		if err := json.NewDecoder(r.Body).Decode(got); err != nil {
			t.Error(err)
		}
		requests <- got
		_, _ = io.WriteString(w, "ok")
	}))
	t.Cleanup(mock.Close)
	comment := regexp.MustCompile(`    # ` + s.key + `:.*\n.*`).FindString(examples.AlertmanagerRoutes)
	address := strings.Replace(s.address, "MOCK", mock.URL, 1)
	lines := strings.NewReplacer("    # ", "    ", s.placeholder, address).Replace(comment)
	if !strings.Contains(lines, mock.URL) {
		t.Fatalf("the lines of %s do not lead to the mock: %q", s.key, lines)
	}
	return startProgram(t, program, comment, lines), func() *request {
		select {
		case r := <-requests:
			return r
		case <-time.After(proctest.Timeout):
			t.Fatal("no request arrives")
			return nil
		}
	}
}

func (s *service) expect(t *testing.T, r *request, mail string) {
	t.Helper()
	subject, text := s.read(r)
	if got := "Subject: " + subject + "\n\n" + strings.TrimRight(text, "\n"); got != mail {
		t.Errorf("got:\n%s\n\nwant:\n%s", got, mail)
	}
}

func TestPaging_EachServiceGetsTheTextOfTheMail(t *testing.T) {
	t.Parallel()
	for _, s := range services {
		t.Run(s.key, func(t *testing.T) {
			t.Parallel()
			am, next := s.start(t)
			for _, c := range []scene{manualScene(t), foreignScene()} {
				am.post(c.alerts...)
				am.expect(pager, c.mail)
				first := next()
				s.expect(t, first, c.mail)
				for i := range c.alerts {
					c.alerts[i] = resolved(c.alerts[i])
				}
				am.post(c.alerts...)
				_, mail := am.next()
				if last := next(); s.closes == nil {
					s.expect(t, last, mail)
				} else if !s.closes(first, last) {
					t.Errorf("the end does not close the incident: %+v", last)
				}
			}
		})
	}
}

// memberFaults has the alerts of each fault of QM3 itself, in the order in which they arrive.
func memberFaults() [][]alert {
	fromPrometheus := func(name, qmgr, host string) alert {
		return alert{Labels: texts{"alertname": name, "severity": "critical", "qmgr": qmgr, "instance": host + ":9420"}}
	}
	tooSlow := critical("Blind", "", nil)
	tooSlow.Labels["cause"] = "slow samples"
	return [][]alert{
		{critical("LogOrDiskFull", "", nil), critical("DiskFull", "", nil)},
		{critical("CannotAct", "", nil)},
		{critical("ListenerDown", "", nil)},
		{tooSlow},
		{fromPrometheus("SituationdNotSampling", "", "mq3")},
		{critical("Blind", "", nil), fromPrometheus("SituationdBlind", "QM3", "mq3"), critical("QueueManagerNotRunning", "", nil)},
		{fromPrometheus("SituationdDown", "", "mq3")},
		{fromPrometheus("SituationdDown", "", "mq4")},
	}
}

// A paging service wakes a person only for a key that has no open incident.
func TestPaging_EachFaultOfAMemberOpensOneIncident(t *testing.T) {
	t.Parallel()
	for _, s := range services[:2] {
		t.Run(s.key, func(t *testing.T) {
			t.Parallel()
			am, next := s.start(t)
			keyOf := func(a alert) string {
				marker := fmt.Sprint(a.Labels)
				a.Annotations = texts{"summary": marker}
				am.post(a)
				for { // next fails if no request arrives
					r := next()
					if _, text := s.read(r); strings.Contains(text, marker) {
						return r.Key + r.Alias
					}
				}
			}
			ofQueues := [][]alert{{critical("MessagesLate", "A", nil), critical("NoReader", "B", nil)}}
			opened := map[string]bool{}
			for _, fault := range append(ofQueues, memberFaults()...) {
				key := keyOf(fault[0])
				if opened[key] {
					t.Errorf("%v joins an open incident", fault[0].Labels)
				}
				opened[key] = true
				for _, symptom := range fault[1:] {
					if keyOf(symptom) != key {
						t.Errorf("%v pages again", symptom.Labels)
					}
				}
			}
		})
	}
}
