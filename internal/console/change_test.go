package console

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

// lowered returns a daemon that has disabled DCQ1 and is moving its messages.
func lowered(t *testing.T) *fakeDaemon {
	t.Helper()
	w := newFakeDaemon(t, testRules)
	w.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH, a.PUT = 0, 12, "DISABLED" }, "QM3")
	w.judge()
	target := decide.Target{QMgr: "QM2", Queue: "DCQ1"}
	w.facts.Lowered = []decide.Standing{{Claimed: true, Rules: []string{"NoReader"}, Out: decide.Out{
		Target: target, Attr: "PUT", Before: "ENABLED", After: "DISABLED", Situation: "NoReader", Action: "put DISABLED", At: w.facts.At.Add(-time.Minute),
	}}}
	w.facts.Actions.Jobs = []actions.Job{{Target: target, Moved: 30, Remaining: 12, Rate: 3, State: actions.RunMoving}}
	w.facts.Holds = []decide.PersonHold{{Queue: "ORDERS.*", By: "bob", Since: w.facts.At}}
	return w
}

func (w *fakeDaemon) browse(t *testing.T, user, method, path string, form url.Values) (int, string) {
	t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(form.Encode()))
	r.Header.Set("Accept", "text/html")
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	return w.do(t, r, user)
}

// Every change first shows a confirmation page with the command that it will run. It then runs in the name of
// the logged-in user.
func TestChange_ConfirmsThenActs(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		path string
		asks []string
		form url.Values
		done string
	}{
		{"/change/revert?queue=DCQ1", []string{"ALTER QLOCAL(DCQ1) PUT(ENABLED)", "No application reads the queue", "12 stay on QM2", "situationd revert DCQ1 --qmgr QM2"}, url.Values{"queue": {"DCQ1"}, "reason": {"reader is back"}}, "alice reverts DCQ1 (all: false): reader is back"},
		{"/change/hold?queue=DCQ1", []string{"lower nothing", "situationd hold DCQ1 --qmgr QM2"}, url.Values{"queue": {"DCQ1"}, "for": {"2h"}, "reason": {"update"}}, "alice holds DCQ1 for 2h: update"},
		{"/change/release?queue=ORDERS.*", []string{"bob", "situationd release &#39;ORDERS.*&#39; --qmgr QM2"}, url.Values{"queue": {"ORDERS.*"}}, "alice releases ORDERS.*"},
		{"/change/redistribute?queue=DCQ1", []string{"10 to QM3", "2, bound to this instance", "situationd redistribute DCQ1 --qmgr QM2"}, url.Values{"queue": {"DCQ1"}}, "alice moves DCQ1 []"},
		{"/change/cancel?queue=DCQ1", []string{"30 messages", "situationd redistribute DCQ1 --cancel --qmgr QM2"}, url.Values{"queue": {"DCQ1"}}, "alice cancels DCQ1"},
	} {
		w := lowered(t)
		code, text := w.browse(t, "alice", http.MethodGet, c.path, nil)
		for _, want := range append(c.asks, "with your name: <bdi>alice</bdi>", `<button class="go">`) {
			if code != http.StatusOK || !strings.Contains(text, want) {
				t.Errorf("%s: %d, and it lacks %q in\n%s", c.path, code, want, text)
			}
		}
		if len(w.done) > 0 {
			t.Errorf("%s: the confirmation page made the changes %q", c.path, w.done)
		}
		path, _, _ := strings.Cut(c.path, "?")
		if code, text := w.browse(t, "alice", http.MethodPost, path, c.form); code != http.StatusSeeOther || !slices.Equal(w.done, []string{c.done}) {
			t.Errorf("%s: %d, did %q, want %q\n%s", path, code, w.done, c.done, text)
		}
	}
}

// A viewer sees no buttons, and a direct request for a change is refused.
func TestChange_ViewerIsRefused(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	if _, text := w.get(t, "/item/QM2/DCQ1"); strings.Contains(text, "change/") {
		t.Error("a viewer sees buttons")
	}
	if _, text := w.browse(t, "alice", http.MethodGet, "/item/QM2/DCQ1", nil); !strings.Contains(text, "change/revert?queue=DCQ1") {
		t.Error("an operator sees no button")
	}
	for name := range changes {
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			code, text := w.browse(t, "", method, "/change/"+name+"?queue=DCQ1", url.Values{"queue": {"DCQ1"}})
			if code != http.StatusForbidden || !strings.Contains(text, "Back to the overview") {
				t.Errorf("%s %s: %d", method, name, code)
			}
		}
	}
	if len(w.done) > 0 {
		t.Errorf("a viewer did %q", w.done)
	}
}

// A failed change shows the reason on the same page, and the form keeps its input.
func TestChange_FailureIsShown(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	w.refuse = fmt.Errorf("%w: a hold lasts as long as 30m or 2h say", apitype.ErrBadRequest)
	code, text := w.browse(t, "alice", http.MethodPost, "/change/hold", url.Values{"queue": {"DCQ1"}, "for": {"ages"}, "reason": {"<b>update</b>"}})
	if code != http.StatusBadRequest || !strings.Contains(text, "A hold lasts as long as 30m or 2h say.") || !strings.Contains(text, "&lt;b&gt;update&lt;/b&gt;") {
		t.Errorf("%d\n%s", code, text)
	}
}

// ibmForecast forecasts as on IBM MQ, for a queue with DEFBIND(OPEN).
func ibmForecast(r *apitype.RedistributeRequest) apitype.Forecast {
	if r.EvenIfBound {
		return apitype.Forecast{}
	}
	return apitype.Forecast{Prevented: &apitype.Prevention{Reason: "DEFBIND(OPEN)"}}
}

func TestChange_ARefusedMoveLeadsToItsOptions(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.queue("DCQ1", func(a *sample.Attributes) { a.DEFBIND = "OPEN" }, "QM3")
	w.judge()
	w.facts.OnIBM = true
	const options = "even_if_bound=true&nonpersistent=false&queue=DCQ1"
	for query, want := range map[string]string{
		"queue=DCQ1": "even_if_bound=true&amp;queue=DCQ1",
		options:      `name="nonpersistent" value="false" checked`,
	} {
		if _, text := w.browse(t, "alice", http.MethodGet, "/change/redistribute?"+query, nil); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q in\n%s", query, want, text)
		}
	}
	w.browse(t, "alice", http.MethodPost, "/change/redistribute?"+options, url.Values{"queue": {"DCQ1"}, "nonpersistent": {"false"}})
	if want := []string{"alice moves DCQ1 [--nonpersistent=false]"}; !slices.Equal(w.done, want) {
		t.Errorf("did %q, want %q", w.done, want)
	}
}

func TestChange_AdvisedReleaseEndsOneHold(t *testing.T) {
	t.Parallel()
	w := outage(t, "", 5)
	w.facts.Holds = []decide.PersonHold{{Queue: "*", By: "ops", Reason: "CHG12"}, {Queue: "OTHER", By: "bob"}}
	const path = "change/release?queue=%2A&reason=CHG12"
	_, page := w.browse(t, "alice", http.MethodGet, "/queue/PAY", nil)
	if n := strings.Count(page, strings.Replace(path, "&", "&amp;", 1)); n < 2 || n != strings.Count(page, "change/release") {
		t.Errorf("want a link and a button with the reason, and none without:\n%s", page)
	}
	_, page = w.browse(t, "alice", http.MethodGet, "/"+path, nil)
	if !strings.Contains(visibleText(page), "Stays the hold of OTHER") || !strings.Contains(page, `name="reason" value="CHG12"`) {
		t.Error(page)
	}
	w.browse(t, "alice", http.MethodPost, "/change/release", url.Values{"queue": {"*"}, "reason": {"CHG12"}})
	if !slices.Equal(w.done, []string{"alice releases * for CHG12"}) {
		t.Error(w.done)
	}
}

func TestChange_AFormThatIsSentTwiceActsOnce(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	console := w.handler("alice")
	for i, once := range []string{"first", "first", "second"} {
		r := httptest.NewRequest(http.MethodPost, "/change/redistribute", strings.NewReader("queue=DCQ1&once="+once))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		answer := httptest.NewRecorder()
		console.ServeHTTP(answer, r)
		if want := []int{http.StatusSeeOther, http.StatusSeeOther, http.StatusConflict}[i]; answer.Code != want {
			t.Errorf("request %d: status %d, want %d", i, answer.Code, want)
		}
		w.refuse = apitype.ErrBusy
	}
}

// A user whom a proxy or a certificate has identified has no password for the other members.
func TestChange_WithoutAPassword_NamesTheMembersThatGoOnActing(t *testing.T) {
	t.Parallel()
	w := shop(t, "QM2", "", "QM3")
	w.join(memberOf(shop(t, "QM3", "", "QM2")))
	_, page := w.browse(t, "alice", http.MethodGet, "/change/hold?queue=PAY", nil)
	if text := visibleText(page); strings.Contains(page, `name="scope"`) || !strings.Contains(text, "on QM3 goes on acting") || !strings.Contains(text, "hold PAY --site") {
		t.Error(text)
	}
	_, page = w.browse(t, "alice", http.MethodPost, "/change/hold", url.Values{"queue": {"PAY"}, "scope": {scopeSite}})
	if text := visibleText(page); !strings.Contains(text, "QM3 may go on acting: the console can forward your login to other daemons only if it has a password") {
		t.Error(text)
	}
}

// The daemon's last sample and its job still show 12 messages.
func TestChange_ThePageAfterAMoveShowsThatRun(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	r := httptest.NewRequest(http.MethodPost, "/change/redistribute", strings.NewReader("queue=DCQ1"))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	answer := httptest.NewRecorder()
	w.handler("alice").ServeHTTP(answer, r)
	_, page := w.browse(t, "alice", http.MethodGet, strings.TrimPrefix(answer.Header().Get("Location"), ".."), nil)
	const want = "Before 12 messages on QM2 Moved 10 messages (10 to QM3) After 2 messages on QM2 Not moved 2, bound"
	if text := visibleText(page); !strings.Contains(text, want) || strings.Contains(page, "<form") {
		t.Error(text)
	}
}

func TestChange_TitlesSpellOutTheAsterisk(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	w.facts.Holds[0].Queue = "*"
	for path, want := range map[string]string{
		"hold?queue=*": "Hold everything?", "release?queue=*": "Release the hold of everything?", "release?queue=*&all=true": "Release all holds?",
	} {
		_, page := w.browse(t, "alice", http.MethodGet, "/change/"+path, nil)
		if text := strings.ReplaceAll(visibleText(page), " ?", "?"); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q: %s", path, want, text)
		}
	}
}
