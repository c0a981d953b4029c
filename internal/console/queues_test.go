package console

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
)

// manyQueues returns a member with 60 queues APP.Qnn that have an alert rule. The last one is the deepest.
func manyQueues(t testing.TB) *mockMember {
	t.Helper()
	m := memberOf(shop(t, "QM3", ""))
	for i := range 60 {
		m.queues = append(m.queues, apitype.GuardedInstance{
			Queue: fmt.Sprintf("APP.Q%02d", i), Condition: "normal", Clusters: []string{"C2"}, Rules: []string{"Deep"}, Depth: new(10 * i), Readers: new(1), WaitS: new(0.0),
		})
	}
	return m
}

// rowsOf returns the names in the rows of the queues page.
func rowsOf(page string) (names []string) {
	for _, row := range regexp.MustCompile(`<th scope="row">.*?</th>`).FindAllString(page, -1) {
		names = append(names, visibleText(row))
	}
	return names
}

func TestQueues_SortAndSearchCoverTheWholeSite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := shop(t, "QM2", "")
		w.join(manyQueues(t))
		handler := w.handler("")
		for query, want := range map[string]string{
			"sort=-messages":          "50 from APP.Q59",
			"sort=-messages&page=2":   "13 from APP.Q09",
			"sort=-cluster":           "50 from APP.Q00",
			"sort=-name":              "50 from STOCK",
			"q=+app.q0*+":             "10 from APP.Q00",
			"q=APP.Q?9":               "6 from APP.Q09",
			"q=c1":                    "3 from ORDERS",
			"q=qm2":                   "3 from ORDERS",
			"q=Deep&page=2":           "10 from APP.Q50",
			"protection=protected":    "3 from ORDERS",
			"status=ok&q=5&sort=name": "15 from APP.Q05",
		} {
			rows := append(rowsOf(load(t, handler, "/queues?"+query)), "none")
			if got := fmt.Sprint(len(rows)-1, " from ", rows[0]); got != want {
				t.Errorf("%s: %s, want %s", query, got, want)
			}
		}
		if page := load(t, handler, "/queues?q="+url.QueryEscape("(*[\\\xff")); !strings.Contains(page, "No queue matches") {
			t.Error("a pattern with other special characters finds a queue")
		}
	})
}

func TestQueues_ASilentMembersQueuesStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := manyQueues(t)
		w := repository(t, m)
		handler := w.handler("")
		load(t, handler, "/queues")
		m.refuses = true
		for range 3 { // the answer outlasts the rounds, and the pauses between them
			time.Sleep(12 * estate.RoundInterval)
			w.facts.At = time.Now()
			load(t, handler, "/queues")
		}
		want := regexp.MustCompile(`APP.Q59 C2 unknown 590\? – – unprotected \(no rule\) QM3 silent for 3 min.* 590\?`)
		if text := visibleText(load(t, handler, "/queues?q=APP.Q59")); !want.MatchString(text) {
			t.Error(text)
		}
	})
}

func TestSite_LinksUseTheExternalURLOfAMember(t *testing.T) {
	const own = "https://qm3.example.com:9420/"
	for external, want := range map[string]string{
		"https://mq.example.com/qm3/": "https://mq.example.com/qm3/", "": own, "javascript:x": own, "https://ann:secret@mq.example.com/": own, "//mq.example.com": own,
	} {
		synctest.Test(t, func(t *testing.T) {
			m := memberOf(shop(t, "QM3", ""))
			m.external = external
			handler := repository(t, m).handler("")
			for _, path := range []string{"/", "/queues", "/cluster"} {
				links := regexp.MustCompile(`href="((?:[a-z]+:|//)[^"]*)`).FindAllStringSubmatch(load(t, handler, path), -1)
				for _, link := range append(links, []string{"", textIf(len(links) > 0, want)}) {
					if !strings.HasPrefix(link[1], want) {
						t.Errorf("with %q, %s links to %q", external, path, link[1])
					}
				}
			}
		})
	}
}

func TestInstances_LeaveOutTheHealthyShallowQueuesFirst(t *testing.T) {
	t.Parallel()
	queues := []apitype.GuardedInstance{{Queue: "A", Depth: new(1)}, {Queue: "B", Condition: "normal", Depth: new(9)}, {Queue: "C", Condition: "need-you"}}
	if got := mostNotable(queues, 2); len(got) != 2 || got[0].Queue+got[1].Queue != "CB" {
		t.Error(got)
	}
}

func TestTrend_AddsTheInstancesAndBreaksWhereNothingIsKnown(t *testing.T) {
	t.Parallel()
	now, h := time.Now(), newHistory()
	depthAt := func(steps int, depth int32) point {
		return point{now.Add(-time.Duration(steps) * trendStep).UnixMilli(), levels{Depth: depth}}
	}
	h.Series["Q"] = []*series{
		{Points: []point{depthAt(4, 0), depthAt(3, 5), depthAt(2, unknown), depthAt(1, 5)}},
		{QMgr: "QM3", Points: []point{depthAt(0, 5)}},
	}
	if got, want := h.trendOf("Q", now)+h.trendOf("OTHER", now), "M26 20L27 10M29 10L30 0"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
