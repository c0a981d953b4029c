package console

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/testzone"
)

// A daemon passes the sentences of other members on, and a reader cannot know their zones.
func TestAPI_TimesInSentences_AreInUTC(t *testing.T) {
	t.Parallel()
	if !testzone.Entered(t) {
		return
	}
	seen := time.Now().Add(-time.Minute)
	withoutReader, overdue := lowered(t), lowered(t)
	withoutReader.facts.LastReader = func(string) *apitype.LastReader { return &apitype.LastReader{Application: "app", Seen: seen} }
	overdue.facts.Next = overdue.facts.At.Add(-time.Minute)
	var all string
	for _, w := range []*fakeDaemon{withoutReader, overdue, nineMinuteOutage(t)} {
		for _, path := range []string{
			"/api/v1/overview", "/api/v1/queues/DCQ1", "/api/v1/items/QM2/DCQ1", "/api/v1/routing?queue=DCQ1", apitype.AttentionPath, apitype.SymptomsPath,
		} {
			all += load(t, w.handler(""), path)
		}
	}
	for _, local := range regexp.MustCompile(`.{30} \d\d:\d\d:\d\d(?: UTC)?`).FindAllString(all, -1) {
		if !strings.HasSuffix(local, " UTC") {
			t.Errorf("a time has no zone: %s", local)
		}
	}
	for _, want := range []string{"last seen at 2", "has not answered since 2", "lowered it at 2", "Lowered since 2"} {
		if !strings.Contains(all, want) {
			t.Errorf("no answer has %q", want)
		}
	}
	if page, want := visibleText(load(t, withoutReader.handler(""), "/item/QM2/DCQ1")), "last seen at "+formatClock(seen, time.Now()); !strings.Contains(page, want) {
		t.Errorf("the page lacks %q: %s", want, page)
	}
}
