package daemon

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/apitype"
)

const (
	observeAllRule = "  - availability: {name: survey, queue: \"*\", by: priority, observe: true}\n"
	observeQRules  = "version: 3\nsituations:\n  - availability: {queue: Q, by: priority, max_wait: 1m, observe: true}\n"
)

// journalLines returns the daemon's journal.
func (s *sharedQMgr) journalLines(d *runningDaemon) []journal.Entry {
	s.t.Helper()
	page, err := d.Actions(s.t.Context(), apitype.ActionsQuery{Limit: 1000})
	s.must(err)
	lines := make([]journal.Entry, len(page.Actions))
	for i := range lines {
		s.must(json.Unmarshal(page.Actions[i], &lines[i]))
	}
	return lines
}

// wantLines checks the actions and results of one situation. It ignores the waits of an acting rule.
func (s *sharedQMgr) wantLines(d *runningDaemon, situation, want string) {
	s.t.Helper()
	var got []string
	for _, line := range s.journalLines(d) {
		if line.Situation == situation && line.Result != journal.Started && (line.Observe || line.Result != journal.Blocked) {
			got = append(got, line.Action+" "+string(line.Result))
		}
	}
	if text := strings.Join(got, ", "); text != want {
		s.t.Errorf("journal of %s: %q, want %q", situation, text, want)
	}
}

// edit replaces the rule file of host a and reloads it.
func (s *sharedQMgr) edit(d *runningDaemon, rules string) string {
	s.t.Helper()
	s.must(os.WriteFile(filepath.Join(s.dir, "a", "rules.yaml"), []byte(rules), 0o600))
	text, err := d.Reload(s.t.Context(), "anna")
	s.must(err)
	return text
}

func TestObserving_EachRuleJournalsWhatItAloneWouldDo(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		d := s.start("a", observeQRules+observeAllRule, false)
		s.wantAfter(10, restored, 0)
		status := d.Status()
		if len(d.Lowered().Lowered)+len(status.Warnings)+len(status.Intents) > 0 || status.Rules.Observing != 2 || status.Protection[0].State != "off" {
			s.t.Errorf("lowered %v, status %+v", d.Lowered(), status)
		}
		if alerts, _ := d.checks.alerts.OpenAlerts(time.Now()); len(alerts) > 0 {
			s.t.Errorf("alerts: %v", alerts)
		}
		d.stop()
		d = s.start("a", observeQRules+observeAllRule, false) // the simulated values survive a restart
		s.read("app")
		s.wantAfter(4, restored, 0)
		s.wantLines(d, "Q.idle", "priority 0 would, revert would")
		s.wantLines(d, "survey.idle", "priority 0 would, revert would")
		if got := s.changed("QLOCAL(Q)"); len(got) > 0 {
			s.t.Errorf("changes: %q", got)
		}
	})
}

func TestObserving_JournalsWouldOnlyIfAnActingRuleWouldAct(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		stop := s.read("app")
		d := s.start("a", observeQRules, false)
		_, err := d.Hold("anna", apitype.HoldRequest{Queue: "Q"})
		s.must(err)
		stop()
		s.waitSamples(4)
		if len(d.Daemon.engine.Blocked(time.Now())) > 0 || len(d.Daemon.engine.Stats().Held) > 0 {
			s.t.Error("the observing rule counts as blocked")
		}
		_, err = d.Release("anna", apitype.ReleaseRequest{Queue: "Q"})
		s.must(err)
		s.waitSamples(1)
		stop = s.read("app")
		s.waitSamples(4)
		s.mqsc("ALTER QLOCAL(Q) CLWLPRTY(0) CLWLUSEQ(ANY)") // the simulated restore must not hide this
		stop()
		s.waitSamples(4)
		s.wantLines(d, "Q.idle", "priority 0 blocked, priority 0 would, revert would, priority 0 no_change")
	})
}

// The week beside AMQSCLM in docs/migrate.md. Either program may be the first to notice a change.
func TestObserving_BesideTheOldTool_JournalsWhatThePagePromises(t *testing.T) {
	const imported = "version: 3\nsituations:\n  - availability: {queue: Q, by: priority, sample: 10s, for: 1 sample, clear_for: 1 sample}\n"
	severalDaemons(t, func(s *sharedQMgr) {
		page, err := os.ReadFile("../../docs/migrate.md")
		s.must(err)
		promise := regexp.MustCompile(`Each event should have .*`).FindString(string(page))
		stop := s.read("app")
		d := s.start("a", imported, true)
		s.waitSamples(4)
		event := func(name string, priority, oldToolsDelay int) {
			before := len(s.journalLines(d))
			s.waitSamples(oldToolsDelay)
			s.mqsc(fmt.Sprintf("ALTER QLOCAL(Q) CLWLPRTY(%d) CLWLUSEQ(ANY)", priority))
			s.waitSamples(12)
			lines := s.journalLines(d)[before:]
			if !slices.ContainsFunc(lines, func(l journal.Entry) bool { return strings.Contains(promise, "`"+string(l.Result)+"`") }) {
				s.t.Errorf("%s, old tool after %d samples: the page has %q, and the journal %+v", name, oldToolsDelay, promise, lines)
			}
		}
		for _, delay := range []int{0, 12} {
			stop()
			event("the reader ends", 0, delay)
			stop = s.read("app")
			event("the reader returns", 1, delay)
		}
	})
}

func TestObserving_DoesNotAffectActingRules(t *testing.T) {
	t.Parallel()
	changesWith := func(rules string) (changes []string) {
		t.Run("", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSharedQMgr(t, true)
				begin := time.Now()
				s.before = func(_, command string) bool {
					if strings.Contains(command, "QLOCAL(Q)") {
						changes = append(changes, fmt.Sprint(time.Since(begin).Truncate(time.Second), " ", command))
					}
					return true
				}
				s.start("a", rules, false)
				for _, samples := range []int{5, 2, 7} {
					s.waitSamples(samples)
					stop := s.read("app")
					s.waitSamples(9)
					stop()
				}
			})
		})
		return changes
	}
	alone := changesWith(byPriority)
	first := strings.Replace(byPriority, "situations:\n", "situations:\n"+strings.Replace(observeAllRule, "priority", "rank", 1), 1)
	if beside := changesWith(first + strings.Replace(observeAllRule, "survey", "other", 1)); len(alone) != 6 || !slices.Equal(alone, beside) {
		t.Errorf("alone: %q\nwith observing rules: %q", alone, beside)
	}
}

func TestObserving_SwitchedOnAndOff(t *testing.T) {
	observing := func(keys string) string { return keys + ", observe: true" }
	const claimed, listed, opens = "name: S, on_clear: revert, " + disables, "name: S, on_clear: [{put: ENABLED}], " + disables, "name: S, " + disables
	const enables = "name: T, formula: IPPROCS > 0, actions: [{put: ENABLED}]"
	for name, c := range map[string]struct{ acts, observes, lowered, restored, situation, lines string }{
		"availability": {byPriority, observeQRules, lowered, restored, "Q.idle", "priority 0 done, revert done, priority 0 would"},
		"revert":       {plainRules(claimed), plainRules(observing(claimed)), "PUT(DISABLED)", "PUT(ENABLED)", "S", "put DISABLED done, revert done, put DISABLED would"},
		"on_clear":     {plainRules(listed), plainRules(observing(listed)), "PUT(DISABLED)", "PUT(ENABLED)", "S", "put DISABLED done, put ENABLED done, put DISABLED would"},
		"pair": {
			plainRules(opens, enables), plainRules(observing(opens), observing(enables)), "PUT(DISABLED)", "PUT(ENABLED)", "S",
			"put DISABLED done, revert done, put DISABLED would",
		},
	} {
		for _, restart := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/restart=", restart), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					s := newSharedQMgr(t, true)
					d := s.start("a", c.acts, false)
					change := func(rules string) {
						if restart {
							d.stop()
							d = s.start("a", rules, false)
						} else {
							s.edit(d, rules)
						}
					}
					s.wantAfter(3, c.lowered, 1)
					change(c.observes)
					s.wantAfter(4, c.restored, 0)
					s.wantLines(d, c.situation, c.lines)
					change(c.acts)
					s.wantAfter(3, c.lowered, 1)
				})
			})
		}
	}
}

func TestObserving_ConfigFileOverrules(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		d := s.start("a", strings.Replace(observeQRules, "observe: true", "observe: false", 1)+observeAllRule, true)
		s.wantAfter(4, restored, 0)
		s.wantLines(d, "Q.idle", "priority 0 would")
		s.wantLines(d, "survey.idle", "")
	})
}

func TestSurvey_LeavesAQueueToItsActingRule(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		const surveyAlone = "version: 3\nsituations:\n" + observeAllRule
		d := s.start("a", surveyAlone, false)
		s.wantAfter(4, restored, 0)
		s.edit(d, byPriority+observeAllRule+"  - availability: {name: trial, queue: Q, by: rank, observe: true}\n")
		s.wantAfter(4, lowered, 1)
		if _, err := d.Explain("survey", "Q"); err == nil || !strings.Contains(err.Error(), "an acting rule protects") {
			s.t.Errorf("explain survey: %v", err)
		}
		_, err := d.Explain("trial", "Q")
		s.must(err)
		stop := s.read("app")
		s.wantAfter(4, restored, 0)
		s.wantLines(d, "survey.idle", "priority 0 would")

		s.edit(d, surveyAlone)
		stop()
		s.wantAfter(6, restored, 0)
		s.wantLines(d, "survey.idle", "priority 0 would, priority 0 would")
	})
}

func TestSurvey_OnlyMeasuresBesideACustomRule(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		custom := plainRules("name: S, on_clear: revert, " + disables)
		d := s.start("a", custom+observeAllRule, false)
		s.wantAfter(6, "PUT(DISABLED)", 1)
		if d.Daemon.runner.ServiceStatus("Q").State == "" {
			s.t.Error("no rule measures the queue")
		}
		isSurveyOfQ := func(i apitype.Item) bool { return i.Observe && i.Queue == "Q" }
		if items := d.Status().Items; slices.ContainsFunc(items, isSurveyOfQ) {
			s.t.Errorf("the status shows the survey beside the acting rule: %+v", items)
		}
		s.read("app")
		s.wantAfter(6, "PUT(ENABLED)", 0)
		s.wantLines(d, "survey.idle", "")
	})
}

func TestLoads_AreInTheJournal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSharedQMgr(t, true)
		const a, b = "name: A, formula: CURDEPTH > 1, severity: minor", "name: B, formula: CURDEPTH > 2, severity: minor"
		d := s.start("a", plainRules(a, b), false)
		if text := s.edit(d, plainRules(strings.Replace(a, "1", "5", 1), b)); !strings.Contains(text, "changed A;") || strings.Contains(text, "kept") {
			t.Errorf("reload: %s", text)
		}
		s.edit(d, "# a comment\n"+plainRules(b, strings.Replace(a, "1", "5", 1)))
		d.stop()
		d = s.start("a", plainRules(a), false)
		var got []string
		var revision *string
		for _, line := range s.journalLines(d) {
			if got = append(got, fmt.Sprint(line.By, *line.Rules)); (revision == nil) != (line.Before == nil) || revision != nil && *revision != *line.Before {
				t.Errorf("line %+v does not follow the revision before it", line)
			}
			revision = line.After
		}
		want := []string{"start{[A B] [] [] 0}", "anna{[] [A] [] 0}", "anna{[] [] [] 0}", "start{[] [A] [B] 0}"}
		if !slices.Equal(got, want) || *revision != d.Status().Rules.Revision {
			t.Errorf("loads %q, want %q", got, want)
		}
	})
}

func TestLoads_FileOfVersion1IsRead(t *testing.T) {
	t.Parallel()
	last, err := readLoadedRules("testdata/rules-v1.json")
	if err != nil || last.Revision != "8fc2d7debd7a" || len(last.Digests) != 2 {
		t.Errorf("%+v, %v", last, err)
	}
}

func TestDryRun_SamplesWhatTheDraftNeedsAndChangesNothing(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.mqsc("DEFINE QLOCAL(NEW) CLWLPRTY(3)")
		d := s.loweredBy("a")
		before, revision := len(s.journalLines(d)), d.Status().Rules.Revision
		draft := observeQRules + "  - availability: {queue: NEW, by: priority}\n  - availability: {queue: NEWS, by: priority}\n"
		text, err := d.DryRun(s.t.Context(), []apitype.Draft{{Name: "rules.yaml", Data: []byte(draft)}})
		s.must(err)
		for _, want := range []string{
			"added NEW.idle NEWS.idle, removed none, changed Q.idle", "+ observe: true",
			"Q.idle Q clear revert would run CLWLPRTY from 0 to 5", "NEW.idle NEW open priority 0 would run CLWLPRTY from 3 to 0",
			"warning: NEWS finds no NEWS",
		} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				s.t.Errorf("%q is not in:\n%s", want, text)
			}
		}
		s.wantAfter(3, lowered, 1)
		if len(s.journalLines(d)) != before || d.Status().Rules.Revision != revision || len(s.changed("NEW")) > 0 {
			s.t.Errorf("the dry run had an effect: %q", s.changed(""))
		}
	})
}

const toggleQ = "version: 3\nsituations:\n  - {name: Toggle, watch: {queue: Q}, sample: 10s, formula: IPPROCS == 0, actions: [{put: DISABLED}]}\n"

// The message is younger than a minute, so only the survey finds it late.
func TestSurvey_ReportsAHungReaderThroughTheFormula(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.mqsc("ALTER QLOCAL(Q) MONQ(MEDIUM)")
		s.read("app")
		d := s.start("a", toggleQ+strings.Replace(observeAllRule, "by:", "max_wait: 20s, by:", 1), false)
		s.putOne()
		s.waitSamples(5)
		if list := d.checks.judge.brief().Attention().Problems; len(list) != 1 || list[0].Situation != "Toggle" {
			t.Errorf("got %+v", list)
		}
	})
}
