package console

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/situations/sample"
)

var markup = regexp.MustCompile(`(<[^>]*>|\s)+`)

// glance returns the words from the headline to the last tile.
func glance(t *testing.T, w *fakeDaemon) string {
	t.Helper()
	_, page := w.get(t, "/")
	_, page, _ = strings.Cut(page, "<h1>")
	page, _, _ = strings.Cut(page, "</section>")
	return html.UnescapeString(strings.TrimSpace(markup.ReplaceAllString(page, " ")))
}

func TestOverview_NamesTheWorstFaultAndEachMember(t *testing.T) {
	t.Parallel()
	want := map[string]string{
		"healthy":        `^Nothing needs you .* FR1 normal no protected queue .* QM2 normal 3 readers on 3 queues 9 messages waiting`,
		"handled":        `^Handled: No reader for PAY on QM3 Next ` + regexp.QuoteMeta(incident.ReaderNone.Step("QM3")) + ` Nothing needs you\. .* QM3 handled 2 readers, 1 queue unserved`,
		"handled-of-two": `^Handled: No reader for PAY on QM3 .* QM2 normal`,
		"late":           `^No reader for PAY on QM3 Next ` + regexp.QuoteMeta(incident.ReaderNone.Step("QM3")) + ` Messages are late\. .* QM2 normal .* QM3 needs you .* 343 messages waiting`,
		"silent":         `^No answer from situationd on QM3 .*Next Check that the host of QM3 is up.* QM3 no answer readers, messages and channels unknown QM4 drained`,
		"earlier":        `QM3 needs you readers unknown, 1 queue unserved 14 messages waiting channels unknown`,
		"stalled":        `^Messages for QM3 wait on GW1 .* GW1 needs you no protected queue 337\+ messages waiting 1 channel stalled .* QM3 normal`,
		"unprotected":    `^STOCK is unprotected`,
	}
	for _, c := range siteCases(t) {
		if got := glance(t, c.daemon); !regexp.MustCompile(want[c.name]).MatchString(got) {
			t.Errorf("%s: %s\nwant %s", c.name, got, want[c.name])
		}
	}
}

func TestTiles_CountEachSendingChannelOnce(t *testing.T) {
	t.Parallel()
	for status, want := range map[string]string{"RUNNING": "1 channel running", "STOPPED": "1 channel down", "INACTIVE": "no channel stalled"} {
		w := shop(t, "QM2", "", "QM3")
		w.facts.Way = &xmitq.Report{}
		in := &w.facts.Sample.Rows[0].Instances[1]
		in.Channel, in.Running, in.Reachable = "TO.QM3", status == "RUNNING", status != "STOPPED"
		w.facts.Sample.Others = []sample.Row{
			{Queue: "CHANNEL(TO.QM3)", Env: sample.ChannelAttributes{CHANNEL: "TO.QM3", CHLTYPE: "CLUSSDR", STATUS: status}},
			{Queue: "CHANNEL(APP)", Env: sample.ChannelAttributes{CHANNEL: "APP", CHLTYPE: "SVRCONN", STATUS: "STOPPED"}},
		}
		for _, viewer := range []*fakeDaemon{w, repository(t, memberOf(w))} {
			if got := glance(t, viewer); !strings.HasSuffix(got, want) {
				t.Errorf("%s on %s: %s", status, viewer.facts.QMgr, got)
			}
		}
	}
}

func TestTiles_FoldOnlyTheBestMembers(t *testing.T) {
	t.Parallel()
	var members []*mockMember
	for name := range strings.FieldsSeq("A B C D E F Z") {
		members = append(members, memberOf(shop(t, name, "")))
	}
	members[6].refuses = true
	if got := glance(t, repository(t, members...)); !regexp.MustCompile(`Z no answer .* 2 more members, normal F normal`).MatchString(got) {
		t.Error(got)
	}
}

func TestGrid_OnlyAWorkingInstanceHasATick(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		condition apitype.Condition
		service   sample.ServiceState
		readers   *int
		symbol    string
	}{
		{"normal", "keeps_up", new(1), "good"},
		{"normal", "busy", nil, "good"},
		{"normal", "", new(1), "good"},
		{"normal", "", nil, "normal"},
		{"normal", "", new(0), "normal"},
		{"normal", "keeps_up", new(0), "normal"},
		{"normal", "unserved", new(1), "normal"},
		{"handled", "keeps_up", new(1), "handled"},
		{"handled", "unserved", new(1), "handled dead"},
		{"handled", "", new(0), "handled dead"},
		{"late", "unserved", new(0), "open dead"},
		{"late", "behind", new(1), "open"},
	} {
		m := memberOf(shop(t, "QM2", ""))
		m.instances = []apitype.GuardedInstance{{Queue: "PAY", Condition: c.condition, Service: c.service, Readers: c.readers, Depth: new(77), WaitS: new(1.0)}}
		if _, page := repository(t, m).get(t, "/"); !strings.Contains(page, `"st `+c.symbol+`">77<`) {
			t.Errorf("%+v: the cell has another symbol", c)
		}
		m.instances[0].WaitS = nil
		if _, page := repository(t, m).get(t, "/"); strings.Contains(page, `"st good">77<`) {
			t.Errorf("%+v: the cell has a tick although the wait is unknown", c)
		}
	}
}

func TestGrid_FollowsTheDiagnosis(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		reader  incident.Reader
		service sample.ServiceState
		symbol  string
	}{
		{incident.ReaderGetDisabled, "", "handled dead"}, // a formula, and the reader is still connected
		{incident.ReaderStalled, "busy", "handled dead"},
		{incident.ReaderBack, "unserved", "handled"},
		{incident.ReaderUnconfirmed, "unserved", "handled dead"},
	} {
		m := memberOf(shop(t, "QM2", ""))
		m.instances = []apitype.GuardedInstance{{Queue: "PAY", Condition: "handled", Service: c.service, Readers: new(1), Depth: new(77)}}
		m.symptoms.Symptoms = []incident.Symptom{{Kind: incident.KindReaders, Level: incident.Handled, QMgr: "QM2", Item: "PAY", Reader: c.reader}}
		_, page := repository(t, m).get(t, "/")
		if !strings.Contains(page, `"st `+c.symbol+`">77<`) || strings.Contains(page, "1 queue unserved") != strings.HasSuffix(c.symbol, "dead") {
			t.Errorf("%+v: the cell or the tile differs", c)
		}
	}
}

func TestOverview_NamesAStandingWarningAfterTheOutage(t *testing.T) {
	t.Parallel()
	cases := siteCases(t)
	w := cases[slices.IndexFunc(cases, func(c pageCase) bool { return c.name == "handled" })].daemon
	w.facts.Reload = "r.yaml:1:1"
	if got := glance(t, w); !regexp.MustCompile(`^Handled: No reader for PAY on QM3 .* Also: Rules not loaded on FR1\.`).MatchString(got) {
		t.Error(got)
	}
}

func TestTiles_OnlyAnObservingDaemonOnlyObserves(t *testing.T) {
	t.Parallel()
	for observes, want := range map[bool]string{false: "QM2 normal", true: "QM2 only observes"} {
		w := shop(t, "QM2", ", observe: true", "QM3").loseReader(0, time.Minute)
		w.facts.Observe = observes
		if got := glance(t, w); !strings.Contains(got, want) {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}
