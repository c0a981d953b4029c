package triage

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
)

func TestReaderFaults(t *testing.T) {
	t.Parallel()
	fails := func(shared bool) func(*fixture) {
		return func(s *fixture) {
			s.item.Service.Failure = availability.Failure{Since: s.At.Add(-time.Minute), Queue: "PAY.FAILED", Rejects: 30, Shared: shared, Proven: true}
		}
	}
	holds := func(shortJobs bool) func(*fixture) {
		return func(s *fixture) {
			s.item.Service.Held = availability.HeldGets{Connections: 8, For: 70 * time.Second, Host: "10.0.0.7", ShortJobs: shortJobs}
			if shortJobs {
				s.item.Wait = 70 * time.Second
			}
		}
	}
	const advice = `Check the client's host first: 10\.0\.0\.7.*stop-connection.*HBINT`
	for _, c := range []struct {
		name, keys   string
		change       func(*fixture)
		alerts, text string // text is a pattern for the description and the next step
	}{
		{"a failing reader", "", fails(false), "ReaderFailing:warning", `QM2 rejects its messages.*PAY\.FAILED has gained 30 messages.*Read the log`},
		{"a shared backout queue", "", fails(true), "ReaderFailing:warning", `may be rejecting.*a BOQNAME of its own`},
		{"a dead client host", "", holds(true), "MessagesLate:critical", `8 connections have had uncommitted.*host may be dead.*` + advice},
		{"its readers begin to look hung", "", func(s *fixture) { holds(true)(s); looksHung(nil)(s) }, "MessagesLate:critical", advice},
		{"perhaps long jobs", "", holds(false), "MessagesHeld:warning", `The reader has a long job.*` + advice},
		{"failing, without alerts", "alert: never", fails(false), "", ""},
		{"dead, without alerts", "alert: never", holds(true), "", ""},
	} {
		s := newOutage(t, c.keys, inPhase(situations.Inactive, formula.False), withQueue(8, 0), waited(0), c.change)
		s.item.Reason, s.OnIBM = "", true
		var names []string
		text := ""
		for _, a := range s.alerts() {
			names = append(names, fmt.Sprint(a.Name(), ":", a.Labels["severity"]))
			text += a.Annotations["description"] + " " + a.Annotations["next_step"]
		}
		if got := strings.Join(names, " "); got != c.alerts || !regexp.MustCompile(c.text).MatchString(text) {
			t.Errorf("%s: got %q with %q, want %q with %q", c.name, got, text, c.alerts, c.text)
		}
		if j := Judge(&s.Facts, nil); j.Headline().Good || j.Items[0].Group != GroupNeedsYou {
			t.Errorf("%s: the item is in %s under %q", c.name, j.Items[0].Group, j.Headline().Text)
		}
	}
}

func TestReaderFailing_NeedsProof(t *testing.T) {
	t.Parallel()
	s := newOutage(t, "", inPhase(situations.Inactive, formula.False), withQueue(1, 0), waited(0))
	s.item.Reason = ""
	s.item.Service.Failure = availability.Failure{Since: s.At.Add(-time.Minute), Queue: "PAY.FAILED", Rejects: 28}
	if j := Judge(&s.Facts, nil); len(s.alerts()) > 0 || j.Items[0].Group != GroupNormal {
		t.Errorf("the item is in %s, with the alerts %v", j.Items[0].Group, s.alerts())
	}
}

func TestHeldGets_OfAnAMQPClient_PointAtTheApplication(t *testing.T) {
	t.Parallel()
	s := newOutage(t, "", inPhase(situations.Inactive, formula.False), withQueue(1, 0), waited(0))
	s.item.Service.Held = availability.HeldGets{Connections: 1, For: 70 * time.Second, Host: "10.0.0.7"}
	notes := s.alerts()[0].Annotations
	text := notes["description"] + notes["next_step"]
	if !strings.Contains(text, "application on 10.0.0.7 waits for") || regexp.MustCompile("HBINT|dead").MatchString(text) {
		t.Error(text)
	}
}

func TestMissingClient_MayStillRun(t *testing.T) {
	t.Parallel()
	start := regexp.QuoteMeta(incident.ReaderNone.Step("QM2"))
	mayHaveLeft := regexp.QuoteMeta(adviceOf(incident.Remark{Code: incident.MayHaveLeft}))
	refusedLogin := regexp.QuoteMeta(adviceOf(incident.Remark{Code: incident.RefusedLogin}))
	for _, c := range []struct{ host, refused, want string }{
		{"10.0.0.7", "", start + ".*" + mayHaveLeft},
		{"10.0.0.7", "wrong password", "refused a client: wrong password.*" + start + ".*" + refusedLogin},
		{"", "wrong password", ""},
	} {
		s := newOutage(t, "")
		s.RefusedLogin = c.refused
		s.LastReader = func(string) *apitype.LastReader { return &apitype.LastReader{Application: "pay", Host: c.host} }
		j := Judge(&s.Facts, nil)
		text := j.Response(j.Items[0]).String() + j.Remedy(j.Items[0]).String()
		if !regexp.MustCompile(c.want).MatchString(text) || regexp.MustCompile(mayHaveLeft+"|"+refusedLogin).MatchString(text) != (c.want != "") {
			t.Errorf("%+v: got %q", c, text)
		}
	}
}

func TestMissingClient_AfterAnOverrun_IsBlamedOnItsJob(t *testing.T) {
	t.Parallel()
	s := newOutage(t, "")
	s.item.Service.Overran = true
	s.LastReader = func(string) *apitype.LastReader { return &apitype.LastReader{Application: "pay", Host: "10.0.0.7"} }
	j := Judge(&s.Facts, nil)
	text := j.Response(j.Items[0]).String() + j.Remedy(j.Items[0]).String()
	if !regexp.MustCompile("longer than max_job.*what that job waits for").MatchString(text) || strings.Contains(text, "failed over") {
		t.Error(text)
	}
}

func TestStalledReader_AfterAnOverrun_GetsItsAdviceOnce(t *testing.T) {
	t.Parallel()
	s := stageOutage(t, "hung", 1)
	items := s.facts["QM2"].Runner.Items
	for i := range items {
		items[i].Service.Overran = true
	}
	text := s.screenOf("QM2")
	if strings.Count(text, "waits for") != 1 || !strings.Contains(text, "longer than max_job") || strings.Contains(text, "disconnects") {
		t.Error(text)
	}
}

func TestReconnectedReader_AfterAnOverrun_MayStillBeBlocked(t *testing.T) {
	t.Parallel()
	s := stageOutage(t, "works-off", 1)
	s.facts["QM2"].Runner.Items[0].Service.Overran = true
	if text := s.screenOf("QM2"); !hasWords(text, "restart it") || hasWords(text, incident.ReaderBack.Step("QM2")) {
		t.Error(text)
	}
}
