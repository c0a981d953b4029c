package triage

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/sample"
)

var updateScenes = flag.Bool("update", false, "rewrite the files in testdata")

func killServer(s *stage, from int) {
	for i := from; i < len(s.queues); i++ {
		backedOut := 0
		if i%5 == 0 {
			backedOut = 1
		}
		s.fail("QM3", i, 0, backedOut)
		s.rescue("QM3", i, 1, backedOut)
	}
}

var scenes = map[string]func(*stage){
	"healthy":     func(*stage) {},
	"reader-dead": func(s *stage) { s.fail("QM2", 0, 0, 0); s.rescue("QM2", 0, 1, 0) },
	"server-dead": func(s *stage) { killServer(s, 0) },
	"all-stalled": func(s *stage) {
		for i := range 2 * len(s.queues) {
			it := s.fail(stageMembers[1+i%2], i/2, 3, 10)
			it.Service.Spared = "no other instance is served"
			it.Service.Held = availability.HeldGets{Connections: 3, For: time.Minute, Host: "10.0.0.7", ShortJobs: true}
		}
	},
	"crash-loop": func(s *stage) {
		s.fail("QM2", 0, 0, 1).Service = situations.ServiceStatus{State: sample.StateBehind, Polls: true, Period: 15 * time.Second}
		s.rescue("QM2", 0, 15, 1)
	},
	"slow-reader": func(s *stage) {
		s.fail("QM2", 0, 1, 0).Service.State = sample.StateBehind
		s.rescue("QM2", 0, 60, 0)
	},
	"failed-messages": func(s *stage) {
		s.fail("QM2", 0, 0, 3).Wait = -50 * time.Second
		s.rescue("QM2", 0, 9, 3)
		s.facts["QM2"].Actions.Jobs[0].Left = journal.Left{Deferred: 3}
	},
	"returning": func(s *stage) {
		f := s.facts["QM2"]
		f.Sample.Rows[0].Env = stageQueue(s.queues[0], 1, 1)
		f.Sample.Rows[0].Returning.IsOn = true
		f.Runner.Items[0].Wait = 70 * time.Second
	},
	"daemon-killed": func(s *stage) {
		s.killed["QM3"] = true
		s.facts["QM2"].Protection[0].Gaps = []apitype.Gap{{Reason: "backlog", Level: "limit", Text: "no peer reports"}}
		s.facts["QM2"].Peers = []Peer{{QMgr: "QM3", Fault: Fault{Text: "connection refused", Since: s.now}}}
	},
	"qmgr-killed": func(s *stage) {
		s.facts["QM2"].Runner.SampleErr = "MQCONN: MQRC_Q_MGR_NOT_AVAILABLE (2059)"
		s.facts["QM3"].Warnings = []apitype.Warning{{Code: catalog.Marooned, Text: "3 messages of APP.PAY were on QM2", Partner: "QM2", Since: s.now}}
	},
	"channel-stopped": func(s *stage) {
		s.facts["QM1"].Way = &xmitq.Report{Backlogs: []xmitq.Backlog{{
			Sender:  xmitq.Sender{Channel: "TO.QM3", Member: "QM3", State: "STOPPED", XmitQ: xmitq.Shared, Clusters: []string{"C1"}},
			Waiting: []xmitq.Waiting{{Queue: "APP.PAY", Messages: 3, Since: s.now}},
		}}}
	},
	"host-lost": func(s *stage) {
		s.killed["QM3"] = true
		s.silence = "mq:9464: timeout: no complete answer within 2s"
		for _, qmgr := range []string{"QM1", "QM2"} {
			s.facts[qmgr].Peers = []Peer{{QMgr: "QM3", Fault: Fault{Text: s.silence, Since: s.now}}}
		}
		s.facts["QM1"].OnIBM = true
		s.facts["QM1"].Way = &xmitq.Report{Backlogs: []xmitq.Backlog{{
			Sender:  xmitq.Sender{Channel: "TO.QM3", Member: "QM3", State: "RUNNING", XmitQ: xmitq.Shared, Clusters: []string{"C1"}},
			Waiting: []xmitq.Waiting{{Queue: "APP.PAY", Messages: 30, Since: s.now}},
		}}}
	},
	"disk-full": func(s *stage) {
		s.facts["QM2"].Storage = Fault{Text: "cannot write the journal /var/lib/situationd/daemon/QM2/actions.jsonl: no space left on device", Since: s.now}
	},
	"disk-hangs": func(s *stage) {
		f := s.facts["QM2"]
		f.Storage = Fault{Text: "the daemon's disk hangs: a write in /var/lib/situationd/daemon/QM2 has not ended after 20s", Since: s.now}
		f.DiskHangs = true
		f.StorageFix = catalog.HungDiskFix
		s.fail("QM2", 0, 0, 5)
		s.rescue("QM2", 0, 2, 0)
		f.Actions.Jobs[0].State = actions.RunMoving
		f.Actions.Jobs[0].Remaining = 5
	},
	"freeze":       func(s *stage) { hindrances()["freeze"](s, s.facts["QM2"], s.fail("QM2", 0, 0, 5), 0) },
	"wrong-helper": func(s *stage) { s.facts["QM2"].Runner.SampleErr = "situationd-mqi is of another release" },
	"custom-rule": func(s *stage) {
		for i := range s.queues {
			s.openCustom("QM2", i)
		}
	},
	"two-faults": func(s *stage) {
		killServer(s, 1)
		s.fail("QM3", 0, 1, 0)
		s.rescue("QM3", 0, 4, 0)
		s.facts["QM1"].Holds = []decide.PersonHold{{Queue: "OTHER", By: "anna", Since: s.now}}
	},
	"unknown-wait": func(s *stage) {
		row := &s.facts["QM2"].Sample.Rows[0]
		row.Env, row.Missing = stageQueue(row.Queue, 1, 90), []string{"MSGAGE", "LGETAGE"}
	},
}

// Each scene lasts 70 s, with a max_wait of one minute. Its file has the screen, an alert and the timeline.
func TestScenes(t *testing.T) {
	t.Parallel()
	for name, begin := range scenes {
		s, timeline := newStage(t), ""
		trackers := make([]incident.Tracker, len(stageMembers))
		play := func(steps int) {
			for range steps {
				s.advance(10 * time.Second)
				for i, qmgr := range stageMembers {
					for _, e := range trackers[i].Step(IncidentView(Judge(s.facts[qmgr], nil))) {
						timeline += e.Line(s.now) + "\n"
					}
				}
			}
		}
		begin(s)
		play(7)
		got := s.shortScreen() + "-- page --\n" + firstPage(s)
		s.heal()
		play(2)
		got += "-- timeline --\n" + timeline
		checkManual(t, name, got)
		checkGolden(t, filepath.Join("testdata", "scenes", name+".txt"), got)
	}
}

func checkGolden(t *testing.T, file, got string) {
	t.Helper()
	if *updateScenes {
		if err := os.WriteFile(file, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(readText(t, file), got); diff != "" {
		t.Errorf("%s: -want +got\n%s", file, diff)
	}
}

func readText(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func firstPage(s *stage) (text string) {
	for _, qmgr := range stageMembers {
		j := Judge(s.facts[qmgr], nil)
		alerts := j.OwnAlerts(&AlertFacts{}, ItemPath)
		if AddIncidents(j, alerts); len(alerts) == 0 {
			continue
		}
		for _, name := range []string{"incident", "brief", "command", "next_step"} {
			text += strings.TrimSpace(name+": "+alerts[0].Annotations[name]) + "\n"
		}
		break
	}
	return text
}

func TestRescue_KeepsItsJSON(t *testing.T) {
	t.Parallel()
	for _, gap := range []rating.Code{rating.NoneServed, rating.NoneAvailable} { // the second follows the levers put and rank
		s := newStage(t)
		scenes["reader-dead"](s)
		s.facts["QM3"].Protection[0].Gaps[0].Reason = gap
		checkRescue(t, s)
	}
}

func checkRescue(t *testing.T, s *stage) {
	t.Helper()
	site := s.site()
	if h := site.Headline; h.Good || h.NeedYou != 0 || site.Queues[0].Protection != "unprotected" {
		t.Errorf("got %+v and %s", h, site.Queues[0].Protection)
	}
	for _, qmgr := range stageMembers {
		a := site.AttentionOn(Judge(s.facts[qmgr], nil))
		if text := a.Headline + a.More; !strings.Contains(text, "Handled: No reader") || strings.Contains(text, "is unprotected") {
			t.Errorf("%s shows %q", qmgr, text)
		}
	}
}

func TestSiteTable_ClaimsOnlyWhatWasSeen(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	scenes["unknown-wait"](s)
	s.rescue("QM2", 0, 0, 0)
	s.facts["QM2"].Lowered[0].Attr = "CLWLUSEQ" // the priority was 0 already
	if row := s.site().Queues[0]; row.LongestWait() != "" || strings.Contains(row.Instances[0].State, "lowered") {
		t.Errorf("the wait is %q, and the instance is %q", row.LongestWait(), row.Instances[0].State)
	}
}

// randomFaults each break one thing. A fault that returns a text must show that text.
var randomFaults = []func(s *stage, qmgr string, i int) string{
	func(s *stage, qmgr string, i int) string { s.fail(qmgr, i, 0, 0); s.rescue(qmgr, i, 2, 0); return "" },
	func(s *stage, qmgr string, i int) string {
		s.fail(qmgr, i, 0, 1)
		s.rescue(qmgr, i, 0, 1)
		return "backed-out"
	},
	func(s *stage, qmgr string, i int) string { s.fail(qmgr, i, 2, 9); return "stalled" },
	func(s *stage, qmgr string, i int) string {
		s.openCustom(qmgr, i)
		return s.queues[i] + " on " + qmgr + " has"
	},
	func(s *stage, qmgr string, i int) string {
		s.fail(qmgr, i, 0, 3).Blind = true
		return "could not be evaluated"
	},
	func(s *stage, qmgr string, i int) string {
		s.fail(qmgr, i, 0, 3)
		s.fail(otherOf(qmgr), i, 1, 3)
		return "cannot help"
	},
	func(s *stage, qmgr string, i int) string {
		failure := fmt.Sprint("reason ", 2000+i)
		s.facts[qmgr].Actions.Items[s.fail(qmgr, i, 0, 3).Key] = actions.ItemState{Intent: "priority 0", Failure: failure}
		return failure
	},
	func(s *stage, qmgr string, i int) string {
		kinds := slices.DeleteFunc(slices.Clone(catalog.Kinds()), func(k catalog.Kind) bool { return !k.IsWarning })
		w := apitype.Warning{Code: kinds[i%len(kinds)].Code, Text: "Fault of " + s.queues[i], Since: s.now}
		s.facts[qmgr].Warnings = append(s.facts[qmgr].Warnings, w)
		return w.Text
	},
}

func TestIncidents_HaveEachProblemOnce(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for seed := range uint64(40) {
		r, s := rand.New(rand.NewPCG(seed, 0)), newStage(t)
		var wanted []string
		for _, i := range r.Perm(len(s.queues))[:6] {
			before := s.screen()
			wanted = append(wanted, randomFaults[r.IntN(len(randomFaults))](s, stageMembers[1+r.IntN(2)], i))
			if s.screen() == before {
				t.Fatalf("seed %d: a fault of %s changes nothing in\n%s", seed, s.queues[i], before)
			}
			s.advance(time.Duration(r.IntN(50)) * time.Second)
		}
		all := strings.Join(strings.Fields(s.screen()), " ")
		for _, text := range wanted {
			if n := strings.Count(all, text); n == 0 || n > 1 && strings.HasPrefix(text, "Fault") {
				t.Fatalf("seed %d: %q is %d times in\n%s", seed, text, n, s.screen())
			}
		}
		site := s.site()
		for _, p := range site.Problems {
			lacksProblem := func(in incident.Incident) bool {
				return in.Level != incident.NeedsYou || !slices.Contains(in.Objects, incident.Object{QMgr: p.QMgr, Item: p.Item})
			}
			if n := len(slices.DeleteFunc(slices.Clone(site.Incidents), lacksProblem)); n != 1 && p.Item != "" {
				t.Fatalf("seed %d: %d incidents have %+v", seed, n, p)
			}
		}
	}
}

func TestIncidents_QuoteAnEarlierRelease(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	killServer(s, 0)
	s.advance(70 * time.Second)
	m := OwnMember(Judge(s.facts["QM3"], nil))
	m.Symptoms = nil
	list := JudgeSite([]SiteMember{m}).Incidents
	if len(list) != 1 || list[0].Title != "No working readers for 30 queues on QM3" || !list[0].Late {
		t.Fatalf("got %+v", list)
	}
	if text := fmt.Sprint(list[0].Parts); !strings.Contains(text, m.Attention.Problems[0].Helps) {
		t.Errorf("the daemon's advice is missing in %s", text)
	}
}

// checkManual compares the incident and the timeline of a scene with the pages that show them.
func checkManual(t *testing.T, name, scene string) {
	t.Helper()
	const runbook = "../../../docs/operations.md"
	pages := map[string]string{
		"reader-dead": "../../../README.md", "server-dead": runbook, "crash-loop": runbook, "all-stalled": runbook, "freeze": runbook,
		"channel-stopped": runbook, "qmgr-killed": runbook, "daemon-killed": runbook, "disk-full": runbook,
	}
	if pages[name] == "" {
		return
	}
	firstIncident := strings.Split(scene, "\n\n")[1] + "\n"
	if pages[name] == runbook {
		firstIncident = strings.ReplaceAll(firstIncident, "APP.PAY", "ORDERS") // the queue of all its examples
	}
	manualtest.Shows(t, pages[name], name, firstIncident)
	if name == "server-dead" {
		_, timeline, _ := strings.Cut(scene, "-- timeline --\n")
		manualtest.Shows(t, runbook, "timeline", timeline)
	}
}

func TestManual_ListsTheAnnotationsOfMessagesLate(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	scenes["server-dead"](s)
	scenes["channel-stopped"](s)
	s.advance(70 * time.Second)
	sent, listed := map[string]bool{}, map[string]bool{}
	for _, facts := range s.facts {
		j := Judge(facts, nil)
		alerts := j.OwnAlerts(&AlertFacts{}, ItemPath)
		AddIncidents(j, alerts)
		for _, alert := range alerts {
			for name := range alert.Annotations {
				sent[name] = true
			}
		}
	}
	_, table, _ := strings.Cut(readText(t, "../../../docs/reference/metrics.md"), "| annotation |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, m := range regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(table, -1) {
		listed[m[1]] = true
	}
	if diff := cmp.Diff(sent, listed); diff != "" {
		t.Errorf("the alerts (-) and metrics.md (+):\n%s", diff)
	}
}

func TestIncidents_NoneForADrainedMemberThatHasJustStopped(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.facts["QM2"].DrainedPeers = map[string][]string{"APP.PAY": {"QM3"}}
	s.killed["QM3"] = true
	if site := s.site(); len(site.Incidents) > 0 || len(site.Drained) != 1 {
		t.Error(s.screen())
	}
}
