package console

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/peers/estate"
)

func TestMembers_AreAskedOnlyForTheClusterPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, asked, two := newFakeDaemon(t, "version: 1\nsituations: []"), 0, 2
		w.judge()
		w.members = func() *estate.Table {
			asked++
			return &estate.Table{Summary: "1 of 2 queue managers answer.", Total: 2, Answering: 1, Members: []estate.Row{
				{QMgr: "QM17", Role: estate.NoAnswer, Daemon: "no answer", Note: "answers as <script>"},
				{QMgr: "QM3", Answers: true, Role: estate.Acts, Daemon: "acts", Console: "https://mq3.example.com:9420", NeedYou: &two},
			}}
		}
		handler := w.handler("")
		get := func(path string, wantAsked int) string {
			r, rec := httptest.NewRequest(http.MethodGet, path, http.NoBody), httptest.NewRecorder()
			r.Header.Set("Accept", "text/html")
			if handler.ServeHTTP(rec, r); rec.Code != http.StatusOK || asked != wantAsked {
				t.Errorf("%s: status %d, members asked %d times, want %d", path, rec.Code, asked, wantAsked)
			}
			return rec.Body.String()
		}
		get("/", 0)
		get("/api/v1/cluster?first_hand=yes", 0)
		page := get("/cluster", 1)
		for _, want := range []string{"1 of 2 queue managers answer.", "answers as &lt;script&gt;", `href="https://mq3.example.com:9420/"`, `"Need you">2<`, `"Need you">–<`} {
			if !strings.Contains(page, want) {
				t.Errorf("the page lacks %s", want)
			}
		}
		get("/api/v1/cluster", 1)
		time.Sleep(membersTTL)
		get("/cluster", 2)
	})
}
