package console

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/situations/sample"
)

var tagPattern = regexp.MustCompile(`<[^>]*>`)

// visibleText returns the words of a page, with single spaces between them.
func visibleText(page string) string {
	page = tagPattern.ReplaceAllString(strings.ReplaceAll(page, "<wbr>", ""), " ")
	return strings.Join(strings.Fields(html.UnescapeString(page)), " ")
}

func load(t testing.TB, handler http.Handler, path string) string {
	t.Helper()
	r, rec := httptest.NewRequest(http.MethodGet, path, http.NoBody), httptest.NewRecorder()
	r.Header.Set("Accept", "text/html")
	if handler.ServeHTTP(rec, r); rec.Code != http.StatusOK {
		t.Errorf("%s: status %d: %s", path, rec.Code, rec.Body)
	}
	return rec.Body.String()
}

func (c *pageCase) checkText(t *testing.T, page string) {
	t.Helper()
	text := visibleText(page)
	for _, want := range c.has {
		if !strings.Contains(text, want) {
			t.Errorf("%s: the page lacks %q: %s", c.name, want, text)
		}
	}
	for _, unwanted := range c.lacks {
		if strings.Contains(text, unwanted) {
			t.Errorf("%s: the page has %q", c.name, unwanted)
		}
	}
}

func (c *pageCase) check(t *testing.T, page string) {
	t.Helper()
	c.checkText(t, page)
	if class := regexp.MustCompile(`(?:<h1>|"lead">)<span class="st (\w+)"`).FindStringSubmatch(page); class == nil || class[1] != c.class {
		t.Errorf("%s: the headline has the class %q, want %s", c.name, class, c.class)
	}
}

func TestSite_OnAMemberWithoutQueues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range siteCases(t) {
			handler := c.daemon.handler("")
			page := load(t, handler, "/")
			c.check(t, page)
			(&pageCase{name: c.name, has: c.table, lacks: c.lacks}).checkText(t, load(t, handler, "/queues"))
			if !strings.Contains(page, `<a href="https://qm2.example.com:9420/item/QM2/PAY"`) {
				t.Errorf("%s: the instance on QM2 has no link to its console", c.name)
			}
			status := load(t, handler, apitype.AttentionPath)
			isWell := c.name == "healthy" || c.name == "handled"
			if strings.Contains(status, `"good":true,"headline":"Nothing needs you"`) != isWell || strings.Contains(status, "Nothing is watched") {
				t.Errorf("%s: the headline of status is %s", c.name, status)
			}
		}
	})
}

func TestQueuePage_OpensWithOneSentenceAndTheHelpfulButton(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := regexp.MustCompile(`class="ops"><a [^>]*>([^<]*)<`)
		for _, c := range queueCases(t) {
			page := load(t, c.daemon.handler("alice"), "/queue/PAY")
			c.check(t, page)
			if got := first.FindStringSubmatch(page); got == nil || got[1] != c.button {
				t.Errorf("%s: the first button is %q, want %s", c.name, got, c.button)
			}
			if page := load(t, c.daemon.handler(""), "/queue/PAY"); strings.Contains(page, "change/") {
				t.Errorf("%s: a user who may only read is offered a change", c.name)
			}
		}
	})
}

func TestCounters_CountQueuesNotRules(t *testing.T) {
	t.Parallel()
	w := largeDaemon(t, 2) // six rules watch each of 1,000 queues
	var o Overview
	w.view(t, "/api/v1/overview", &o)
	if got := fmt.Sprint(o.Counts); got != "[{need-you 12 2} {handled 0 0} {pending 0 0} {unknown 0 0} {normal 5988 998}]" {
		t.Errorf("the counts are %s", got)
	}
}

func TestSite_TextFromAPeerStaysText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const markup = `"><script>x</script>`
		m := stalledGateway()
		m.status.Drained = &apitype.Drained{By: markup}
		m.status.StalledChannels[0] = apitype.StalledChannel{Channel: markup, Level: markup, Problem: markup, Helps: markup, Queues: []apitype.WaitingQueue{{Queue: markup, WaitS: 1e300}}}
		m.status.Attention.Problems = []apitype.Concern{{QMgr: "GW1", Item: "PAY", Problem: markup, Did: markup, Helps: markup}, {QMgr: "javascript:x", Item: markup}}
		m.instances = []apitype.GuardedInstance{{
			Queue: "//evil.example/" + markup, Condition: markup, Service: markup, Protection: markup, Others: []string{"javascript:x", markup},
			Gap: &apitype.Gap{Text: strings.Repeat(markup, 50_000)},
		}}
		w := shop(t, "QM2", "", "GW1")
		current := &mockMember{status: apitype.Status{QMgr: "GW2", Ready: true, Attention: &apitype.Attention{}}, symptoms: &apitype.Symptoms{
			Timeline: []incident.Event{eventOf(markup, 1, markup)},
		}}
		for _, level := range []incident.Level{markup, incident.Standing} {
			for _, kind := range []string{markup, incident.KindReaders, incident.KindRule, incident.KindChannel} {
				current.symptoms.Symptoms = append(current.symptoms.Symptoms, incident.Symptom{
					Kind: kind, Level: level, QMgr: markup, Item: markup, Rule: markup, Problem: markup, Helps: markup, Commands: []string{markup},
					Runbook: "javascript://x/", To: []string{markup},
				})
			}
		}
		w.join(m, current)
		for _, path := range []string{"/", "/queues", "/queue/PAY", "/cluster"} {
			page := load(t, w.handler("alice"), path)
			if strings.Contains(page, "<script>x") || len(page) > maxPageBytes {
				t.Errorf("%s has a peer's markup, or %d bytes", path, len(page))
			}
			for _, link := range regexp.MustCompile(`href="([a-z]*:|//)[^"]*`).FindAllString(page, -1) {
				if !regexp.MustCompile(`^href="https://gw[12]\.example\.com:9420/`).MatchString(link) {
					t.Errorf("%s has the link %s", path, link)
				}
			}
		}
	})
}

// largeSite returns 200 members with 1,000 queues, each with the given number of instances. Every tenth member hangs.
func largeSite(instances int) []*mockMember {
	members := make([]*mockMember, 200)
	for i := range members {
		members[i] = &mockMember{status: apitype.Status{QMgr: fmt.Sprintf("QM%03d", i), Ready: true, Attention: &apitype.Attention{Good: true}}, hangs: i%10 == 9}
	}
	for q := range 1000 {
		var names []string
		for k := range instances {
			names = append(names, members[(q+k)%len(members)].status.QMgr)
		}
		for k := range instances {
			m := members[(q+k)%len(members)]
			m.instances = append(m.instances, apitype.GuardedInstance{
				Queue: fmt.Sprintf("DEPARTMENT.APPLICATION.QUEUE.%04d", q), Condition: "normal", Service: sample.StateKeepsUp, Protection: "protected",
				Depth: new(q), WaitS: new(1.0), MaxWaitS: new(60.0), Others: names[:min(len(names), 16)],
			})
		}
	}
	return members
}

func TestSite_MembersThatHangDelayNoPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler := repository(t, largeSite(3)...).handler("")
		begin := time.Now()
		first := visibleText(load(t, handler, "/"))
		if waited := time.Since(begin); waited != sitePatience || !strings.Contains(first, "and 17 more have not answered yet") || !strings.Contains(first, "988 more") {
			t.Errorf("after %v: %.600s", waited, first)
		}
		time.Sleep(estate.RoundInterval) // during the next round, the previous answers count
		if page := load(t, handler, "/?all=site&page=2"); !strings.Contains(page, "No answer from situationd on QM009, QM019, QM029 and 17 more") || len(page) > maxPageBytes {
			t.Errorf("%d bytes: %.600s", len(page), visibleText(page))
		}
		time.Sleep(estate.RoundInterval) // the round ends
	})
}

func TestSite_ANewHoldOutdatesTheAnswersOfTheMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := memberOf(shop(t, "QM2", ""))
		w := repository(t, m)
		handler := w.handler("")
		isAskedAfter := func(pause time.Duration) bool {
			before := m.requests.Load()
			time.Sleep(pause)
			load(t, handler, "/queues")
			return m.requests.Load() > before
		}
		got := []bool{isAskedAfter(0), isAskedAfter(time.Second)}
		w.facts.Holds = []decide.PersonHold{{Queue: "*", By: "anna", Since: time.Now()}}
		got = append(got, isAskedAfter(time.Second), isAskedAfter(time.Second), isAskedAfter(time.Second))
		if want := []bool{true, false, true, true, false}; !slices.Equal(got, want) {
			t.Errorf("the member was asked: %v, want %v", got, want)
		}
	})
}

func TestSite_TenBrowsersCostTheMembersNoMoreThanOne(t *testing.T) {
	const refresh, loads = 5 * time.Second, 6 // as in live.js
	requests := func(browsers int) (n int32) {
		synctest.Test(t, func(t *testing.T) {
			m := memberOf(shop(t, "QM2", ""))
			handler := repository(t, m).handler("")
			var open sync.WaitGroup
			for i := range browsers {
				open.Go(func() {
					time.Sleep(time.Duration(i) * refresh / 10)
					for range loads {
						load(t, handler, []string{"/", "/cluster", apitype.AttentionPath}[i%3])
						time.Sleep(refresh)
					}
				})
			}
			open.Wait()
			load(t, handler, "/?first_hand=yes")
			load(t, handler, "/api/v1/cluster?first_hand=yes")
			load(t, handler, apitype.InstancesPath)
			n = m.requests.Load()
		})
		return n
	}
	const perRound = 4
	if one, ten := requests(1), requests(10); one != loads*perRound || ten != one {
		t.Errorf("one browser causes %d requests and ten cause %d, want %d", one, ten, loads*perRound)
	}
}

func TestCluster_ListsTheDaemons(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		liar := memberOf(shop(t, "QM17", ""))
		w := repository(t, liar, memberOf(shop(t, "QM3", "", "QM2").loseReader(5, time.Hour)))
		liar.status.QMgr = "<script>"
		page := load(t, w.handler(""), "/cluster")
		for _, want := range []string{"1 of 2 queue managers answer.", "answers as &lt;script&gt;", `href="https://qm3.example.com:9420/"`, `"Need you">1<`, `"Need you">–<`} {
			if !strings.Contains(page, want) {
				t.Errorf("the page lacks %s", want)
			}
		}
	})
}

// BenchmarkSite_200Members measures the first page, for which all members are asked. 20 of them hang.
func BenchmarkSite_200Members(b *testing.B) {
	for _, instances := range []int{3, 20} {
		b.Run(fmt.Sprint(instances, " instances"), func(b *testing.B) {
			w := repository(b, largeSite(instances)...)
			for i := range w.members { // over real connections
				e := &w.members[i].Endpoints[0]
				mock := e.HTTP.Transport
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if answer, err := mock.RoundTrip(r); err == nil {
						defer answer.Body.Close()
						_, _ = io.Copy(w, answer.Body) // the console reports an incomplete answer
					}
				}))
				b.Cleanup(server.Close)
				e.URL, e.HTTP = server.URL, server.Client()
			}
			for b.Loop() {
				if page := load(b, w.handler(""), "/"); !strings.Contains(page, "988 more") {
					b.Error("the table is incomplete")
				}
			}
		})
	}
}
